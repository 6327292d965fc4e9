//! Shares of a paper's key that are dealt to accounts. A share is derived when its holder fetches it, and only after
//! the state has recorded the fetch.

use cluster::keys::paper_key::{make_check, paper_key, shares_of};
use ops_api::{
    Permission, ShareRow,
    prepare::shares::{DealToAccounts, DealingRow, FetchShare, HolderRow, ListDealings, OwnShare},
};
use protocol::ids::PaperRef;
use state::{
    Act, Command, Rejection, SubjectCommand,
    shares::{Dealing, Holder, NewDealing, ShareCommand},
};

use crate::{
    APPLIED_WITHIN, Caller, Handler, Remedy, Service, ServiceError, access::approvals, lookup::paper_ref,
};

impl Handler for DealToAccounts {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let paper = paper_ref(&self.paper)?;
        // Use each account's stored spelling, so that two officers who type a name differently approve the same act.
        let holders = service.centre.read(|state| {
            let spelled = |name: &String| Ok(state.account(name)?.profile.name.clone());
            let names = self.body.holders.iter().map(spelled);
            names.collect::<Result<Vec<_>, Rejection>>()
        })?;
        let key = paper_key(&service.centre, &service.cluster_key, paper)?;
        if !service.is_dry_run() {
            make_check(&service.centre, &key, paper).await?;
        }
        let deal = ShareCommand::Deal(NewDealing {
            paper,
            holders,
            need: self.body.need,
        });
        approvals::decide(&service, &caller, Act::Subject(SubjectCommand::Shares(deal))).await
    }
}

impl Handler for ListDealings {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let is_shown = |dealing: &Dealing| {
            caller.has(Permission::Records)
                || account_name(&caller).is_some_and(|name| dealing.place_of(name).is_some())
        };
        Ok(service.centre.read(|state| {
            let shown = state.dealings().filter(|(_, dealing)| is_shown(dealing));
            shown.map(|(paper, dealing)| row(paper, dealing)).collect()
        }))
    }
}

impl Handler for FetchShare {
    async fn run(self, service: Service, caller: Caller) -> Result<Self::Output, ServiceError> {
        let paper = paper_ref(&self.paper)?;
        let account = account_name(&caller).ok_or_else(|| {
            ServiceError::not_found("a token holds no share; its holder must sign in").remedy(Remedy::SignIn)
        })?;
        if !service.centre.is_up_to_date(APPLIED_WITHIN).await {
            return Err(ServiceError::unavailable(
                "a share needs a majority of the main server's machines; try again",
            )
            .remedy(Remedy::CheckStatus));
        }
        let (dealing, place) = service.centre.read(|state| {
            let held = state.share_of(paper, account);
            held.map(|(dealing, place)| (dealing.clone(), place))
        })?;
        let key = paper_key(&service.centre, &service.cluster_key, paper)?;
        let fetch = ShareCommand::Fetch {
            paper,
            dealing: dealing.number,
            account: account.to_owned(),
        };
        let command = Command::Subject(SubjectCommand::Shares(fetch));
        service.propose(&caller, command).await?;
        let all = shares_of(&service.cluster_key, &key, paper, &dealing).map_err(ServiceError::fault)?;
        Ok(OwnShare {
            paper: paper.to_string(),
            shares: all.len(),
            need: dealing.need,
            share: ShareRow {
                number: all[place].number,
                words: all[place].to_string(),
            },
        })
    }
}

/// Returns the name of the caller's account, if they are signed in. A named token may have a person's name, and must
/// not be mistaken for that person.
fn account_name(caller: &Caller) -> Option<&str> {
    match caller {
        Caller::Person(profile) => Some(&profile.name),
        Caller::Anonymous(_)
        | Caller::Operator
        | Caller::Officer(_)
        | Caller::Examiner(..)
        | Caller::Acting(_)
        | Caller::Token(_)
        | Caller::Program(_)
        | Caller::Host => None,
    }
}

fn row(paper: PaperRef, dealing: &Dealing) -> DealingRow {
    let holder = |one: &Holder| HolderRow {
        account: one.name.clone(),
        fetched: one.fetched.map(|at| at.0),
        forfeited: one.is_forfeited,
    };
    DealingRow {
        paper: paper.to_string(),
        at: dealing.at.0,
        by: dealing.by.clone(),
        need: dealing.need,
        holders: dealing.holders.iter().map(holder).collect(),
    }
}
