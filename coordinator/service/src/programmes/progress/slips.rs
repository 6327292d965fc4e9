//! Collects the slips and the invigilators' sheets of a round's groups. [`ListSlips`] decides who reads a code.

use std::collections::BTreeSet;

use ops_api::{
    Paging,
    prepare::slips::ListSlips,
    programmes::progress::{GroupSlips, ListRoundSlips, ROUND_SLIPS_AT_ONCE, RoundSlips},
};
use protocol::exam::ExamId;

use super::{check_district, find, survey};
use crate::{
    Caller, Handler, Service, ServiceError,
    exam_day::{deliveries::Sessions, halls::test_sheets},
};

/// The most groups in one reply, however small they are.
const GROUPS_AT_ONCE: usize = 100;

impl Handler for ListRoundSlips {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let paging = Paging::new(self.skip, self.limit, GROUPS_AT_ONCE)?;
        let (programme, id) = find(&service, &self.programme, &self.round)?;
        let tests = survey(&service, &caller, (programme, id), &Sessions::new()).await?;
        check_district(&tests, self.district.as_deref())?;
        let districts: BTreeSet<_> = tests.iter().map(|one| one.row.district.clone()).collect();
        let fits = |asked: Option<&str>, name: &str| {
            asked.is_none_or(|one| one.to_lowercase() == name.to_lowercase())
        };
        let mut asked: Vec<_> = tests.into_iter().map(|one| one.row).collect();
        asked.retain(|one| {
            fits(self.district.as_deref(), &one.district) && fits(self.trainer.as_deref(), &one.trainer)
        });
        if let (Some(name), []) = (&self.trainer, &asked[..]) {
            return Err(ServiceError::not_found(format!(
                "trainer {} has no group here; give the name with which they sign in",
                name.escape_debug()
            )));
        }
        let (mut groups, mut people) = (Vec::new(), 0);
        for group in paging.rows(&asked) {
            people += group.counts.expected;
            if people > ROUND_SLIPS_AT_ONCE && !groups.is_empty() {
                break;
            }
            let request = ListSlips {
                exam: group.test.clone(),
                language: self.language.clone(),
                qr: self.qr.clone(),
            };
            groups.push(GroupSlips {
                sheets: test_sheets::of_open_test(&service, &caller, &group.test)?,
                slips: request.run(service.clone(), caller.clone()).await?,
                test: group.test.clone(),
                district: group.district.clone(),
                trainer: group.trainer.clone(),
                batch: group.batch.clone(),
                opens: group.opens,
            });
        }
        let next = Some(paging.next_skip(groups.len())).filter(|next| (*next as usize) < asked.len());
        Ok(service.centre.read(|state| {
            let round = state.round(programme, id);
            let first = asked.first().and_then(|one| state.exam(ExamId::of(&one.test)));
            RoundSlips {
                title: round.map_or_default(|round| round.title.clone()),
                board: first.map_or_default(|exam| exam.settings.board.clone()),
                groups,
                total: asked.iter().map(|one| one.counts.expected).sum(),
                next,
                districts: districts.into_iter().collect(),
            }
        }))
    }
}
