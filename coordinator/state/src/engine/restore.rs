//! Converts the state to rows and restores it from rows. Merged attempts are not stored as rows: after
//! [`State::restore`], [fold the stored frames again](super::refold). [`State::unfolded`] must then be
//! empty.

use std::{iter, sync::Arc};

use protocol::{
    ids::{CandidateId, LogId, Sequence},
    watermark::Watermark,
};

use super::directory::{CANDIDATES_TAG, NUMBER_HISTORIES_TAG, PAPERS_TAG};
use crate::{
    state::State,
    storage::{
        any_table::{AnyTable, Tables},
        paged_table::{RowSource, StoredRow},
        row::RowKey,
        table::{RestoreError, Tag},
    },
    subjects::exam::REGISTRATIONS_TAG,
};

impl State {
    /// Returns all rows in key order, except those of evicted scores.
    pub fn rows(&self) -> impl Iterator<Item = StoredRow> {
        let mut tables: Vec<_> = self.tables().map(|table| (table.tag(), table.rows())).collect();
        tables.sort_by_key(|(tag, _)| *tag);
        tables.into_iter().flat_map(|(_, rows)| rows)
    }

    /// Builds the state from its rows, given in any order. All tables stay in memory.
    pub fn restore(rows: impl IntoIterator<Item = StoredRow>) -> Result<Self, RestoreError> {
        Self::new().with_rows(rows)
    }

    /// Builds the state from the contents of `source`. `directories` stand for some paged tables, each with its tag, and
    /// `rows` are those of all other tables, in key order. Paged tables are only indexed; their rows are read from
    /// `source` on demand.
    pub fn restore_paged(
        directories: &[(u8, Vec<u8>)],
        rows: impl IntoIterator<Item = StoredRow>,
        source: &Arc<dyn RowSource>,
    ) -> Result<Self, RestoreError> {
        let mut state = Self::new();
        for table in state.paged_tables_mut() {
            table.attach(source.clone());
        }
        for (tag, directory) in directories {
            state.load_directory(*tag, directory)?;
        }
        state.with_rows(rows)
    }

    fn with_rows(mut self, rows: impl IntoIterator<Item = StoredRow>) -> Result<Self, RestoreError> {
        let mut rows = rows.into_iter().peekable();
        while let Some((key, _)) = rows.peek() {
            let tag = *key.first().ok_or(RestoreError::Key { table: 0 })?;
            let of_table = iter::from_fn(|| rows.next_if(|(key, _)| key.first() == Some(&tag)));
            self.load_table(tag, of_table)?;
        }
        self.retired.roster.index_empty_pages();
        for id in self.sittings().map(|sitting| sitting.id).collect::<Vec<_>>() {
            self.registry.index_sitting(id);
        }
        self.index_active_exams();
        self.registry.index_papers();
        self.blobs.index();
        for id in self.registry.nodes.iter().map(|(id, _)| *id).collect::<Vec<_>>() {
            self.registry.index_node(id);
        }
        self.retired.scores.index();
        Ok(self)
    }

    /// Loads rows whose keys begin with `tag`. Each row is indexed immediately, while its page is still in memory.
    /// An index that is built here must also be in its table's [directory](super::directory).
    fn load_table(&mut self, tag: u8, mut rows: impl Iterator<Item = StoredRow>) -> Result<(), RestoreError> {
        let id = |key: &[u8]| CandidateId::read(key).ok_or(RestoreError::Key { table: tag });
        match tag {
            CANDIDATES_TAG => rows.try_for_each(|(key, value)| {
                self.retired.roster.candidates.load(&key[1..], &value)?;
                self.retired.roster.index(&mut self.registry, id(&key[1..])?);
                Ok(())
            }),
            NUMBER_HISTORIES_TAG => rows.try_for_each(|(key, value)| {
                self.retired.roster_history.numbers.load(&key[1..], &value)?;
                self.retired.roster_history.index(id(&key[1..])?);
                Ok(())
            }),
            PAPERS_TAG => rows.try_for_each(|(key, value)| self.registry.load_paper(&key[1..], &value)),
            REGISTRATIONS_TAG => rows.try_for_each(|(key, value)| self.load_registration(&key[1..], &value)),
            _ => {
                let table = self.table_mut(tag).ok_or(RestoreError::Table(tag))?;
                rows.try_for_each(|(key, value)| table.load(&key[1..], &value))
            }
        }
    }

    /// Returns each log that still lacks frames, with the sequence replayed so far and the watermark that it must
    /// reach. The receiver of a snapshot fetches the missing frames. The list must be empty before a coordinator serves
    /// requests.
    pub fn unfolded(&self) -> Vec<(LogId, Sequence, Watermark)> {
        self.ledger.unfolded().collect()
    }
}

/// Lists the tables outside the `subjects` modules. Omitting a [`Tag`] from the list is a compile error.
macro_rules! tagged_tables {
    ($($tag:ident => $($field:ident).+,)+) => {
        impl Tables for State {
            fn tables(&self) -> impl Iterator<Item = &dyn AnyTable> {
                [$(&self.$($field).+ as &dyn AnyTable),+].into_iter().chain(self.registry.sites.tables()).chain(self.registry.amendments.venues.tables()).chain(self.subjects.tables())
            }

            fn tables_mut(&mut self) -> impl Iterator<Item = &mut dyn AnyTable> {
                [$(&mut self.$($field).+ as &mut dyn AnyTable),+].into_iter().chain(self.registry.sites.tables_mut()).chain(self.registry.amendments.venues.tables_mut()).chain(self.subjects.tables_mut())
            }
        }

        impl State {
            fn table_mut(&mut self, tag: u8) -> Option<&mut dyn AnyTable> {
                match [$(Tag::$tag),+].into_iter().find(|known| *known as u8 == tag) {
                    $(Some(Tag::$tag) => Some(&mut self.$($field).+),)+
                    None => self.subjects.tables_mut().chain(self.registry.sites.tables_mut()).chain(self.registry.amendments.venues.tables_mut()).find(|table| table.tag() == tag),
                }
            }
        }
    };
}

tagged_tables! {
    Counters => registry.counters,
    Cluster => registry.cluster,
    Districts => registry.districts,
    Nodes => registry.nodes,
    Coordinators => registry.coordinators,
    Joins => registry.joins,
    Candidates => retired.roster.candidates,
    Pages => retired.roster.pages,
    BlobHeads => blobs.heads,
    BlobChunks => blobs.chunks,
    Papers => registry.papers,
    AnswerKeys => registry.answer_keys,
    Sittings => registry.sittings,
    Releases => registry.releases,
    Watermarks => ledger.watermarks,
    Forks => ledger.forks,
    ScoreSets => retired.scores.sets,
    Scores => retired.scores.rows,
    Alarms => alarms,
    Audit => audit.lines,
    Evidence => evidence.keys,
    Heads => evidence.heads,
    Marks => marks.scripts,
    Tolerances => marks.tolerances,
    Officers => registry.consent.officers,
    Approvals => registry.consent.approvals,
    Authorised => registry.consent.authorised,
    Schedules => registry.consent.schedules,
    Withdrawals => registry.consent.withdrawals,
    Checks => registry.gates.checks,
    Gates => registry.gates.of_sittings,
    Versions => registry.gates.versions,
    Hosts => registry.hosts,
    Moves => retired.roster.moves,
    Level => registry.level,
    Left => registry.left,
    FormerKeys => registry.former_keys,
    Lost => registry.lost,
    Certificates => registry.certificates,
    Authorities => registry.authorities,
    Reopenings => registry.reopenings,
    OpsUrls => registry.ops_urls,
    Needs => retired.roster.needs,
    NeedsPages => retired.roster.needs_pages,
    Web => registry.web,
    ScoreRecords => retired.scores.records,
    Decisions => decisions.items,
    RosterSnapshots => retired.roster_history.snapshots,
    NumberHistories => retired.roster_history.numbers,
    CorrectedNames => retired.roster_history.corrections,
    WithdrawnMarks => marks.withdrawn,
    FormerDistrictNames => registry.former_district_names,
    Removals => retired.removals.numbers,
    Amendments => registry.amendments.by_district,
    SittingRevisions => registry.amendments.revisions,
    Replacements => registry.amendments.replacements,
    LostAmendments => registry.amendments.lost,
    TelephoneKeys => registry.amendments.telephone_keys,
    Accounts => registry.access.accounts,
    Tokens => registry.access.tokens,
    Strict => registry.access.strict,
    AuditChain => audit.chain,
    Claims => duty.claims,
    Backups => duty.backups,
    Seats => retired.roster.seats,
    SeatsPages => retired.roster.seats_pages,
    Choices => retired.roster.choices,
    ChoicesPages => retired.roster.choices_pages,
    Electives => registry.electives,
}
