//! Gives a bank its file. A preview and the act make the same [`Plan`], and only the act goes on to seal anything.

mod plan;
mod target;

use std::collections::BTreeSet;

use ops_api::prepare::test_banks::{BankSaved, SaveBank};
use papers::plural::counted;
use protocol::ids::PaperRef;
use state::{
    Act, Command, SubjectCommand,
    examiners::Side,
    test_banks::{BankFile, TestBankCommand},
};

use self::plan::Plan;
pub(crate) use self::plan::is_sealed_as;
use super::doubts;
use crate::{
    Caller, Handler, Service, ServiceError, access::approvals, blocking, lookup, prepare::papers::publish,
};

impl Handler for SaveBank {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        super::check_manager(&caller, self.programme.as_deref())?;
        let _turn = if self.confirmed {
            Some(service.caches.saving_bank.lock().await)
        } else {
            None
        };
        let (worker, own, asked) = (service.clone(), caller.clone(), self.clone());
        let plan = blocking::run(move || Plan::new(&worker, &own, &asked)).await??;
        if !self.confirmed {
            return Ok(plan.reply);
        }
        doubts::check_settled(&plan.reply.doubts)?;
        check_gone(&plan.reply, self.gone)?;
        Box::pin(carry_out(&service, &caller, &self, plan)).await
    }
}

/// Refuses a file that lacks questions of its bank, unless the request has agreed to just that many.
fn check_gone(found: &BankSaved, agreed: Option<u32>) -> Result<(), ServiceError> {
    if found.gone() == 0 || agreed == Some(found.gone()) {
        return Ok(());
    }
    Err(ServiceError::conflict(format!(
        "the bank “{}” would lose {}; agree to that number as `gone`, give the whole file, or make it a bank of its own",
        found.title,
        counted(found.gone(), "question", "questions")
    )))
}

async fn carry_out(
    service: &Service,
    caller: &Caller,
    asked: &SaveBank,
    plan: Plan,
) -> Result<BankSaved, ServiceError> {
    let Plan {
        mut reply,
        owner,
        held,
        reworded,
        ruled,
    } = plan;
    let is_same = reply.changes.as_ref().is_some_and(|changes| changes.is_same);
    let papers: Vec<PaperRef> = if is_same {
        held.papers.iter().copied().collect()
    } else {
        let side = owner.map_or(Side::Shared, Side::Examiner);
        // The bank's own preview has asked about rulings.
        let imported = publish::import(service, caller, asked.import(&reply.title), side, |_| {
            Ok(Vec::new())
        })
        .await?;
        reply.warnings = imported.warnings;
        let rows = std::iter::once(imported.row).chain(imported.further);
        rows.map(|row| lookup::paper_ref(&row.paper))
            .collect::<Result<_, _>>()?
    };
    let reworded = reworded
        .into_iter()
        .map(|((place, item), former)| ((papers[usize::from(place)], item), former));
    let file = Box::new(BankFile {
        title: reply.title.clone(),
        papers: BTreeSet::from_iter(papers.clone()),
        reworded: if is_same {
            held.reworded.clone()
        } else {
            reworded.collect()
        },
        overruled: held.overruled.clone(),
    });
    reply.papers = papers.iter().map(ToString::to_string).collect();
    if let Some(owner) = owner {
        if *file != held {
            let keep = TestBankCommand::Keep(owner, file, reply.bank);
            service
                .propose(caller, Command::Subject(SubjectCommand::TestBanks(keep)))
                .await?;
        }
        doubts::rule_for_file(service, caller, (owner, &papers), &ruled).await?;
    } else if *file != held {
        let share = Act::Subject(SubjectCommand::TestBanks(TestBankCommand::Share(
            file, reply.bank,
        )));
        reply.decided = Some(approvals::decide(service, caller, share).await?);
    }
    if reply.decided.as_ref().is_none_or(|decided| decided.done) {
        reply.bank = Some(
            service
                .wait_until_applied(|state| state.test_bank_number(papers[0]))
                .await?,
        );
    }
    Ok(reply)
}
