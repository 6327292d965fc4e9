//! Checks the invariants that must hold after every command. Tests call it after each step. It loads every table into
//! memory.

use std::collections::{BTreeMap, BTreeSet};

use protocol::{
    hash::Hash,
    ids::{NodeId, SittingId},
    limits::ROSTER_PAGE_MAX,
};

use crate::{
    model::bounds::{ALARMS_MAX, AUDIT_MAX, FORKS_PER_LOG_MAX, MARKS_PER_SCRIPT_MAX},
    state::State,
    tables::{
        cohorts::{Cohorts, Group},
        marks::MARKERS,
    },
};

impl State {
    /// Returns a description of each violated invariant.
    pub fn check(&self) -> Vec<String> {
        let mut broken = Vec::new();
        self.check_ledger(&mut broken);
        self.check_answers(&mut broken);
        self.check_roster(&mut broken);
        self.check_papers(&mut broken);
        self.check_counters(&mut broken);
        self.check_feed(&mut broken);
        broken
    }

    fn check_ledger(&self, broken: &mut Vec<String>) {
        for (log, folded, watermark) in self.unfolded() {
            let held = watermark.sequence;
            broken.push(format!(
                "log {log} is folded up to {folded} but its watermark is {held}"
            ));
        }
        for log in self.ledger.folded.keys() {
            if !self.ledger.watermarks.contains(log) {
                broken.push(format!("log {log} is folded but has no watermark"));
            }
            if self.ledger.forks_of(*log).count() > FORKS_PER_LOG_MAX {
                broken.push(format!("log {log} has more forks than are kept"));
            }
        }
        for (log, _) in self.ledger.watermarks.iter() {
            if !self.registry.nodes.contains(&log.node) {
                broken.push(format!("log {log} is of a node that does not exist"));
            }
        }
    }

    /// Checks that the attempts contain each answer in the logs exactly once, by comparing counts per node and sitting.
    /// Evicted sittings are skipped.
    fn check_answers(&self, broken: &mut Vec<String>) {
        let mut balance: BTreeMap<(NodeId, SittingId), i64> = BTreeMap::new();
        for (log, folded) in &self.ledger.folded {
            let sittings: BTreeSet<SittingId> = folded.sittings().collect();
            for sitting in sittings {
                *balance.entry((log.node, sitting)).or_default() += folded.answers_of(sitting) as i64;
            }
        }
        balance.retain(|(_, sitting), _| !self.attempts.is_evicted(*sitting));
        for (key, attempt) in self
            .attempts
            .iter()
            .filter(|(key, _)| !self.attempts.is_evicted(key.sitting))
        {
            for (node, answers) in attempt.answers() {
                *balance.entry((node, key.sitting)).or_default() -= i64::from(answers);
            }
        }
        for ((node, sitting), left) in balance.into_iter().filter(|(_, left)| *left != 0) {
            broken.push(format!(
                "{left} answers of node {node} in sitting {sitting} were not merged once"
            ));
        }
    }

    fn check_roster(&self, broken: &mut Vec<String>) {
        for ((district, page), held) in &self.retired.roster.page_index {
            if held.len() > ROSTER_PAGE_MAX as u64 {
                broken.push(format!(
                    "roster page {} of district {district} is too long",
                    page.0
                ));
            }
            if self.retired.roster.pages.get(&(*district, *page)).is_none() {
                broken.push(format!(
                    "roster page {} of district {district} has no revision",
                    page.0
                ));
            }
        }
        let placed: usize = self
            .retired
            .roster
            .page_index
            .values()
            .map(|ids| ids.len() as usize)
            .sum();
        if placed != self.retired.roster.candidates.len() {
            broken.push(format!("{placed} candidates stand on pages, not all"));
        }
        let mut cohorts = Cohorts::default();
        let all = || {
            self.retired
                .roster
                .candidates
                .range(..)
                .map(|(_, row)| &row.candidate)
        };
        all().for_each(|one| cohorts.insert(one.id, one.district, Group::Batch(&one.batch)));
        self.check_exams(&mut cohorts, broken);
        if cohorts != self.registry.cohorts {
            broken.push("the index of cohorts differs from the roster".into());
        }
        for candidate in all() {
            if self.district(candidate.district).is_none() {
                broken.push(format!("candidate {} is of no district", candidate.id));
            }
            if self.removal(candidate.id).is_some() {
                broken.push(format!(
                    "candidate {} is both registered and removed",
                    candidate.id
                ));
            }
        }
    }

    fn check_papers(&self, broken: &mut Vec<String>) {
        let blobs: BTreeSet<Hash> = self.papers().map(|(_, row)| row.blob).collect();
        for (hash, head) in self.blobs.heads.iter() {
            if head.is_whole() && self.blobs.hash_of(hash) != *hash {
                broken.push(format!("the blob {hash} is damaged"));
            }
        }
        for hash in blobs {
            if self.blobs.whole(&hash).is_none() {
                broken.push(format!("a paper's blob {hash} is missing"));
            }
        }
        for (paper, row) in self.papers() {
            if self.answer_key(paper, row.key_version).is_none() {
                broken.push(format!("paper {paper} has no answer key {}", row.key_version));
            }
        }
        for sitting in self.sittings() {
            if self.paper(sitting.paper).is_none() {
                broken.push(format!("sitting {} has no paper", sitting.id));
            }
        }
        for (((sitting, item), script), row) in self.marks.scripts.range(..) {
            if self.sitting(*sitting).is_none() {
                broken.push(format!(
                    "script {script} of sitting {sitting}, which does not exist"
                ));
            }
            if row.markers().len() > MARKERS || row.given.len() > MARKS_PER_SCRIPT_MAX {
                broken.push(format!(
                    "script {script} of item {item} has too many markers or marks"
                ));
            }
        }
        for (set, _) in self.retired.scores.sets.iter() {
            if self.sitting(set.sitting).is_none() {
                broken.push(format!("scores of sitting {}, which does not exist", set.sitting));
            }
        }
    }

    fn check_counters(&self, broken: &mut Vec<String>) {
        let counters = self.registry.counters();
        let within = [
            self.districts().all(|(id, _)| id <= counters.district),
            self.nodes().all(|(id, _)| id <= counters.node),
            self.coordinators().all(|(id, _)| id <= counters.coordinator),
            self.papers().all(|(paper, _)| paper.paper <= counters.paper),
            self.sittings().all(|sitting| sitting.id <= counters.sitting),
            self.alarms.len() <= ALARMS_MAX,
            self.audit.lines.len() <= AUDIT_MAX,
        ];
        if within.contains(&false) {
            broken.push("an id is greater than its counter, or a bounded table is too long".into());
        }
    }

    /// Checks that no two feed documents of a district share a revision, and that none has a revision above the feed's
    /// current one.
    fn check_feed(&self, broken: &mut Vec<String>) {
        for (district, _) in self.districts() {
            let mut seen = BTreeSet::new();
            for (revision, key) in self.feed_index(district) {
                if !seen.insert(revision) || revision > self.revision() {
                    broken.push(format!(
                        "feed of district {district}: {key:?} at {revision} is misplaced"
                    ));
                }
            }
        }
    }
}
