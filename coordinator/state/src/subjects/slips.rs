//! Records which exams were created from a list of names. Their candidates get printed sign-in slips instead of seats
//! and admit cards, and the centre derives the access codes on those slips from the cluster key.

use numbered::numbered;
use protocol::{
    exam::ExamId,
    ids::CandidateId,
    sign_in_link::{Sealed, TestLink},
    site::{Site, rehash},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use crate::{
    model::{
        command::{
            Audit::Audited,
            CommandSpec,
            Retry::{AtMostOnce, Idempotent},
        },
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    rules::Rules,
    state::State,
    storage::{any_table::tables, table::Table},
    tables::registry::Terms,
};

tables! {
    pub(crate) struct Slips {
        since: Table<ExamId, Instant> = Table::new(240_u8),
        /// When each person's slip last got a new access code. The code is derived from this time.
        renewed: Table<CandidateId, Instant> = Table::new(241_u8),
        /// When each exam was hidden from the console's lists.
        hidden: Table<ExamId, Instant> = Table::new(242_u8),
    }
}

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum SlipCommand {
    /// Makes an exam use sign-in slips instead of admit cards. This cannot be undone.
    Use(ExamId) = 0,
    /// Derives a new access code for a person's sign-in slip. It takes effect when a later command writes it to their
    /// registration.
    Renew(CandidateId) = 1,
    /// Hides an exam from the console's lists if the bool is true, or else shows it again.
    Hide(ExamId, bool) = 2,
}

impl State {
    /// Returns when an exam began to use slips. Its access codes are derived from this time, so an exam that is
    /// recreated after a restore has different codes.
    pub fn slips_since(&self, exam: ExamId) -> Option<Instant> {
        self.subjects.slips.since.get(&exam).copied()
    }

    /// Returns a person's first exam, if it uses sign-in slips. Their access code is derived from that exam, and stays
    /// the same in their later exams.
    pub fn first_slip(&self, id: CandidateId) -> Option<ExamId> {
        self.exams_of(id)
            .first()
            .copied()
            .filter(|exam| self.slips_since(*exam).is_some())
    }

    /// When a person's sign-in slip last got a new access code.
    pub fn slip_renewed(&self, id: CandidateId) -> Option<Instant> {
        self.subjects.slips.renewed.get(&id).copied()
    }

    /// Returns the sitting in force for a candidate, at the site where they sit: their newest resit, or else their
    /// own sitting.
    pub fn own_terms(&self, exam: ExamId, id: CandidateId) -> Option<Terms<'_>> {
        let row = self.registered(exam, id).filter(|row| row.removed.is_none())?;
        let (one, timetable) = (&row.registration, self.timetable_of(self.sittings_in(Some(exam))));
        let sitting = self.sitting(self.seated_for(&timetable, (exam, id), one)?)?;
        Some(self.selected(sitting, row.seated_at()?))
    }

    /// Like [`Self::own_terms`], unless that sitting is cancelled, closed, or over even with their extra time.
    pub fn terms_to_sit(&self, exam: ExamId, id: CandidateId, now: Instant) -> Option<Terms<'_>> {
        let permille = self.registered(exam, id)?.registration.extra_permille;
        self.own_terms(exam, id).filter(|terms| {
            let extra_ms = i64::from(terms.planned.duration_ms) * i64::from(permille) / 1000;
            terms.takes_place()
                && self.closing_of(terms.original).is_none()
                && now < terms.ends().plus_ms(extra_ms)
        })
    }

    /// Returns the address of the portal through which links to a site's nodes lead. There is none unless the portal
    /// can send a browser on to one of those nodes.
    pub fn link_portal(&self, site: Site) -> Option<&str> {
        let portal = self.approved_portals().find(|portal| !portal.is_offline)?;
        (!self.is_one_pc() && !self.public_urls(site).is_empty()).then_some(portal.url.as_str())
    }

    /// Seals a link for one test, so that the nodes of `site` accept it until the candidate's code changes.
    pub fn seal_link(&self, site: Site, link: TestLink) -> Option<Sealed> {
        let (id, code_hash) = (link.candidate, self.code_hash(link.candidate)?);
        let code_key = self.registry.code_key(site);
        let at_site = code_key.map_or(code_hash, |key| rehash(&key, id, code_hash));
        Some(link.seal(&self.registry.token_key(site), at_site))
    }

    /// Whether the console's lists leave this exam out.
    pub fn is_hidden(&self, exam: ExamId) -> bool {
        self.subjects.slips.hidden.contains(&exam)
    }

    /// Returns when a sitting with slips was ended early, by withdrawing its paper after it opened. Such a sitting has
    /// taken place, although [`Terms::takes_place`] is false from then on.
    pub fn ended_early(&self, terms: &Terms<'_>) -> Option<Instant> {
        let at = self
            .slips_since(terms.exam?)
            .and(self.withdrawal(terms.planned.paper))?
            .at;
        (terms.is_selected() && !terms.is_cancelled() && terms.opens() <= at).then_some(at)
    }
}

impl Rules for SlipCommand {
    fn spec(&self) -> CommandSpec {
        match self {
            Self::Use(_) => CommandSpec::new("use slips", 10, Idempotent, Audited),
            Self::Renew(_) => CommandSpec::new("renew slip", 11, AtMostOnce, Audited),
            Self::Hide(_, true) => CommandSpec::new("hide exam", 11, Idempotent, Audited),
            Self::Hide(_, false) => CommandSpec::new("list exam again", 11, Idempotent, Audited),
        }
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        false
    }

    fn check(&self, state: &State, _: Instant) -> Result<(), Rejection> {
        match *self {
            Self::Use(exam) | Self::Hide(exam, _) => state.known_exam(exam).map(drop),
            Self::Renew(_) => Ok(()),
        }
    }

    fn apply(
        &self,
        state: &mut State,
        _: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let tables = &mut state.subjects.slips;
        match *self {
            Self::Use(exam) if tables.since.contains(&exam) => {}
            Self::Use(exam) => tables.since.put(changes, exam, at),
            Self::Renew(id) => {
                // Keep the time increasing, so that a clock that went back cannot reproduce an old code.
                let later = tables.renewed.get(&id).map_or(at, |last| at.max(last.plus_ms(1)));
                tables.renewed.put(changes, id, later);
            }
            Self::Hide(exam, true) => tables.hidden.put(changes, exam, at),
            Self::Hide(exam, false) => tables.hidden.remove(changes, &exam),
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        match *self {
            Self::Use(exam) | Self::Hide(exam, _) => format!("exam {}", state.exam_name(exam)),
            Self::Renew(id) => format!("candidate {id}"),
        }
    }
}

#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    crate::tests::Golden {
        commands: vec![
            (
                "14 00 fdd3a0a2e1de315a80",
                crate::SubjectCommand::Slips(SlipCommand::Use(ExamId::of("g"))),
                "level 10|use slips|exam g||",
            ),
            (
                "14 01 07",
                crate::SubjectCommand::Slips(SlipCommand::Renew(CandidateId(7))),
                "level 11|renew slip|candidate 7||",
            ),
            (
                "14 02 fdd3a0a2e1de315a80 01",
                crate::SubjectCommand::Slips(SlipCommand::Hide(ExamId::of("g"), true)),
                "level 11|hide exam|exam g||",
            ),
        ],
        rows: &[
            "f0805a31dee1a2a0d3, 01 c8",
            "f1 00000007, 01 c8",
            "f2805a31dee1a2a0d3, 01 c8",
        ],
    }
}
