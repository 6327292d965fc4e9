//! Records who holds the shares of a paper's key. Two officers name an account for each share, and only that account
//! can fetch it. Such an assignment is a **dealing**.
//!
//! No share is stored: the service derives them from the cluster key and the [`Dealing`]. The older [`Act::DealShares`]
//! gives all shares to the second officer, so the state records its use and refuses it for an exam's papers.

use std::collections::BTreeSet;

use numbered::numbered;
use protocol::{
    ids::PaperRef,
    shares::{NEED_MIN, OFFICERS_MAX, SharesError},
    time::Instant,
};
use serde::{Deserialize, Serialize};

use crate::{
    SubjectCommand,
    model::{
        act::Act,
        command::{
            Audit::Audited,
            CommandSpec,
            Retry::{AtMostOnce, Idempotent},
        },
        effects::{Changes, Outcome},
        rejection::Rejection,
        wording::list,
    },
    rules::Rules,
    state::State,
    storage::{any_table::tables, table::Table},
};

/// The level from which a dealing fixes a paper's sittings, as a release does.
const FIXED_SITTINGS_LEVEL: u16 = 13;

#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum ShareCommand {
    /// Assigns the shares of a paper's key to accounts, replacing any earlier assignment. Shares that were fetched
    /// earlier still work with each other.
    Deal(NewDealing) = 0,
    /// Records that an account fetches its key share. The service reveals the share only after this is applied.
    Fetch {
        paper: PaperRef,
        /// The [`Dealing::number`] that the service will derive the share from.
        dealing: u32,
        /// The name of the account that the service has authenticated.
        account: String,
    } = 1,
}

/// A proposed assignment of a paper's key shares to accounts, which two officers approve.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct NewDealing {
    pub paper: PaperRef,
    /// The names of distinct, activated accounts. The first gets share 1.
    pub holders: Vec<String>,
    /// The number of shares needed to recover the key.
    pub need: u8,
}

/// An approved assignment of a paper's key shares to accounts. Only the latest is kept.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Dealing {
    /// Counts how often the paper's key shares have been assigned, starting at 1.
    pub number: u32,
    /// When the second officer approved it.
    pub at: Instant,
    /// The names of the approving officers, or `ops` for the operators' token.
    pub by: String,
    /// The number of shares needed to recover the key.
    pub need: u8,
    /// The holders, in the order of their key shares' numbers.
    pub holders: Vec<Holder>,
}

/// The account that one key share belongs to.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Holder {
    /// The account's name, spelt as the account spells it. A name is never reused for another person.
    pub name: String,
    /// When the holder first fetched the key share.
    pub fetched: Option<Instant>,
    /// Whether the account was reset or removed since it was assigned the key share. An officer may have seen its new
    /// invitation, so the share is no longer given out.
    pub is_forfeited: bool,
}

#[derive(Debug, Clone, Default, PartialEq, Eq, Serialize, Deserialize)]
struct PaperShares {
    was_dealt_openly: bool,
    dealing: Option<Dealing>,
    /// The accounts that have ever fetched a share of the paper's key.
    fetchers: BTreeSet<String>,
}

tables! {
    pub(crate) struct Shares {
        papers: Table<PaperRef, PaperShares> = Table::new(97_u8),
    }
}

impl Shares {
    fn update(&mut self, paper: PaperRef, changes: &mut Changes, edit: impl FnOnce(&mut PaperShares)) {
        let mut row = self.papers.get(&paper).cloned().unwrap_or_default();
        edit(&mut row);
        self.papers.put(changes, paper, row);
    }
}

impl Dealing {
    /// The index in [`Self::holders`] of the account with exactly this name.
    pub fn place_of(&self, account: &str) -> Option<usize> {
        self.holders.iter().position(|holder| holder.name == account)
    }
}

impl State {
    /// Whether one person was given all shares of this paper's key. Cases from before feature level 9 are recovered
    /// from the audit log. Below level 7 the log kept only its latest lines, so very old cases may be missed.
    pub fn was_dealt_openly(&self, paper: PaperRef) -> bool {
        let row = self.subjects.shares.papers.get(&paper);
        row.is_some_and(|row| row.was_dealt_openly)
    }

    /// Returns each account that has ever fetched a key share, together with the paper.
    pub fn share_fetchers(&self) -> impl Iterator<Item = (PaperRef, &str)> {
        let rows = self.subjects.shares.papers.iter();
        rows.flat_map(|(paper, row)| row.fetchers.iter().map(move |name| (*paper, name.as_str())))
    }

    /// Returns the latest assignment of a paper's key shares, which are the ones that can be fetched now.
    pub fn dealing(&self, paper: PaperRef) -> Option<&Dealing> {
        self.subjects.shares.papers.get(&paper)?.dealing.as_ref()
    }

    /// Whether one officer may no longer plan or change a sitting on this paper, because two have dealt its key.
    pub(crate) fn is_fixed_by_dealing(&self, paper: PaperRef) -> bool {
        self.level() >= FIXED_SITTINGS_LEVEL && self.dealing(paper).is_some()
    }

    pub fn dealings(&self) -> impl Iterator<Item = (PaperRef, &Dealing)> {
        let rows = self.subjects.shares.papers.iter();
        rows.filter_map(|(paper, row)| Some((*paper, row.dealing.as_ref()?)))
    }

    /// Updates the records of key shares after `act`: notes if one person got all shares of a key, and forfeits the
    /// shares of reset or removed accounts.
    pub(crate) fn update_shares_after(&mut self, act: &Act, changes: &mut Changes) {
        if !self.has_exams() {
            return;
        }
        if let Some(paper) = act.dealt_openly() {
            self.note_open_dealing(paper, changes);
        }
        if matches!(act, Act::Access(_) | Act::DismissOfficer { .. }) {
            self.forfeit_shares(changes);
        }
    }

    pub(crate) fn note_open_dealing(&mut self, paper: PaperRef, changes: &mut Changes) {
        let shares = &mut self.subjects.shares;
        shares.update(paper, changes, |row| row.was_dealt_openly = true);
    }

    /// Forfeits the key shares of every account that has no password now, and drops the pending requests that would
    /// give such an account a share.
    fn forfeit_shares(&mut self, changes: &mut Changes) {
        let is_lost = |name: &str| !self.account(name).is_ok_and(|one| one.credentials.is_some());
        let mut lost = Vec::new();
        for (paper, dealing) in self.dealings() {
            let holders = dealing.holders.iter().enumerate();
            let forfeited = holders.filter(|(_, one)| !one.is_forfeited && is_lost(&one.name));
            lost.extend(forfeited.map(|(place, _)| (paper, place)));
        }
        let names_one = |act: &Act| {
            let asked = act.dealing();
            asked.is_some_and(|asked| asked.holders.iter().any(|name| is_lost(name)))
        };
        let requests = self.approvals().filter(|row| names_one(&row.act));
        let requests: Vec<_> = requests.map(|row| row.act.subject()).collect();
        for subject in requests {
            self.registry.consent.approvals.remove(changes, &subject);
        }
        for (paper, place) in lost {
            self.subjects.shares.update(paper, changes, |row| {
                if let Some(dealing) = &mut row.dealing {
                    dealing.holders[place].is_forfeited = true;
                }
            });
        }
    }

    fn check_dealing(&self, dealing: &NewDealing) -> Result<(), Rejection> {
        let count = u8::try_from(dealing.holders.len()).unwrap_or(u8::MAX);
        if count > OFFICERS_MAX || !(NEED_MIN..=count).contains(&dealing.need) {
            return Err(Rejection::Invalid(SharesError::Numbers.to_string()));
        }
        let mut numbers = BTreeSet::new();
        for name in &dealing.holders {
            let account = self.account(name)?;
            if !numbers.insert(account.number) {
                return Err(Rejection::Invalid(format!(
                    "{} is named twice; each share needs another person",
                    account.profile.name
                )));
            }
            // Until the account is activated, an officer knows its invitation and could take it over.
            if account.credentials.is_none() {
                return Err(Rejection::NotPossible(format!(
                    "{} must activate their account before they can hold a share",
                    account.profile.name
                )));
            }
        }
        Ok(())
    }

    /// Returns the assignment of a paper's key shares, and the index of this account's share in it. Fails if the
    /// account has no share, or has forfeited it.
    pub fn share_of(&self, paper: PaperRef, account: &str) -> Result<(&Dealing, usize), Rejection> {
        let held = self.dealing(paper);
        let found = held.and_then(|dealing| Some((dealing, dealing.place_of(account)?)));
        let (dealing, place) =
            found.ok_or_else(|| Rejection::NotFound(format!("{account} holds no share of paper {paper}")))?;
        if dealing.holders[place].is_forfeited {
            return Err(Rejection::NotPossible(format!(
                "the account of {account} was reset after the dealing, so its share is given out no more; deal again"
            )));
        }
        Ok((dealing, place))
    }
}

impl Act {
    /// Returns the requested assignment of key shares, if this act is a [`ShareCommand::Deal`].
    pub fn dealing(&self) -> Option<&NewDealing> {
        match self {
            Self::Subject(SubjectCommand::Shares(ShareCommand::Deal(dealing))) => Some(dealing),
            _ => None,
        }
    }
}

impl ShareCommand {
    fn paper(&self) -> PaperRef {
        match self {
            Self::Deal(NewDealing { paper, .. }) | Self::Fetch { paper, .. } => *paper,
        }
    }
}

impl Rules for ShareCommand {
    fn spec(&self) -> CommandSpec {
        match self {
            Self::Deal(_) => CommandSpec::new("deal shares", 9, AtMostOnce, Audited),
            Self::Fetch { .. } => CommandSpec::new("fetch share", 9, Idempotent, Audited),
        }
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        match self {
            Self::Deal(_) => true,
            Self::Fetch { .. } => false,
        }
    }

    fn check(&self, state: &State, _: Instant) -> Result<(), Rejection> {
        let paper = self.paper();
        state.registry.known_paper(paper)?;
        if state.withdrawal(paper).is_some() {
            return Err(Rejection::Withdrawn(paper));
        }
        match self {
            Self::Deal(dealing) => state.check_dealing(dealing),
            Self::Fetch { dealing, account, .. } => {
                if state.share_of(paper, account)?.0.number == *dealing {
                    return Ok(());
                }
                Err(Rejection::NotPossible(format!(
                    "paper {paper} was dealt again just now; fetch the new share"
                )))
            }
        }
    }

    fn apply(
        &self,
        state: &mut State,
        by: &str,
        at: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let paper = self.paper();
        match self {
            Self::Deal(new) => {
                let holder = |name: &String| {
                    Ok(Holder {
                        name: state.account(name)?.profile.name.clone(),
                        fetched: None,
                        is_forfeited: false,
                    })
                };
                let dealing = Dealing {
                    number: state.dealing(paper).map_or(0, |held| held.number) + 1,
                    at,
                    by: by.into(),
                    need: new.need,
                    holders: new.holders.iter().map(holder).collect::<Result<_, Rejection>>()?,
                };
                let shares = &mut state.subjects.shares;
                shares.update(paper, changes, |row| row.dealing = Some(dealing));
            }
            Self::Fetch { account, .. } => {
                let (_, place) = state.share_of(paper, account)?;
                state.subjects.shares.update(paper, changes, |row| {
                    row.fetchers.insert(account.clone());
                    if let Some(dealing) = &mut row.dealing {
                        dealing.holders[place].fetched.get_or_insert(at);
                    }
                });
            }
        }
        Ok(Outcome::Done)
    }

    fn describe(&self, state: &State) -> String {
        match self {
            Self::Deal(NewDealing { paper, holders, need }) => {
                format!("paper {paper}, one each to {}; any {need} open it", list(holders))
            }
            Self::Fetch {
                paper,
                dealing,
                account,
            } => {
                let place = state.dealing(*paper).and_then(|held| held.place_of(account));
                let share = place.map_or(0, |place| place + 1);
                format!("paper {paper}, dealing {dealing}: share {share}, of {account}")
            }
        }
    }
}

#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    let paper = "2v1".parse().unwrap();
    let deal = ShareCommand::Deal(NewDealing {
        paper,
        holders: vec!["Asha".into(), "Balu".into()],
        need: 2,
    });
    let fetch = ShareCommand::Fetch {
        paper,
        dealing: 1,
        account: "Asha".into(),
    };
    crate::tests::Golden {
        commands: vec![
            (
                "08 00 0201 02 0441736861 0442616c75 02",
                SubjectCommand::Shares(deal),
                "level 9|deal shares|paper 2v1, one each to Asha, Balu; any 2 open it||asked by  Asha",
            ),
            (
                "08 01 0201 01 0441736861",
                SubjectCommand::Shares(fetch),
                "level 9|fetch share|paper 2v1, dealing 1: share 1, of Asha||",
            ),
        ],
        rows: &[
            "61 00000002 0001, 01 00 01 01 c8 0d4173686120616e642042616c75 02 \
                 02 0441736861 01c8 00 0442616c75 00 00 01 0441736861",
        ],
    }
}
