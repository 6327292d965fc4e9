//! What a text of an item is read with, and what came of it beside its nodes. [`super::flow`] reads texts with it,
//! [`super::interaction`] interactions.

use std::collections::{BTreeMap, BTreeSet};

use protocol::paper::{self, Picture};

use super::{
    answered::{Answered, Name},
    pictures::Source,
    reason::Reason,
};
use crate::{
    fault::{Fault, Faults},
    program::{Program, Remark},
    value::Value,
};

/// Remarks of one item.
const REMARKS_MAX: usize = 50;

/// What a text is read with, and what came of it beside its nodes.
pub(super) struct Walk<'a> {
    pub(super) source: Source<'a>,
    pub(super) program: &'a Program,
    /// The paper's language.
    pub(super) language: String,
    /// What decides the order of shuffled options in the paper, which must not be that of the file.
    pub(super) order_seed: String,
    /// What template variables hold; they are the same for everybody.
    pub(super) templates: BTreeMap<String, Value>,
    pub(super) parts: Vec<(paper::Part, Answered, Occurrence)>,
    pub(super) gaps: Vec<Name>,
    pub(super) hottexts: Vec<Name>,
    pub(super) pictures: BTreeMap<String, Picture>,
    /// Files that were named and not looked for.
    pub(super) references: BTreeSet<String>,
    pub(super) faults: Faults,
    pub(super) remarks: Vec<Remark>,
    /// Pictures without a text.
    pub(super) wordless: Vec<Remark>,
    /// Elements that were read.
    pub(super) nodes: usize,
}

/// Where an interaction was met, and what it is.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Occurrence {
    /// Within a line of text.
    pub(super) is_inline: bool,
    /// A person marks it.
    pub(super) is_by_hand: bool,
}

impl<'a> Walk<'a> {
    pub(super) fn new(source: Source<'a>, program: &'a Program, language: &str, order_seed: String) -> Self {
        Self {
            source,
            program,
            language: language.to_owned(),
            order_seed,
            templates: BTreeMap::new(),
            parts: Vec::new(),
            gaps: Vec::new(),
            hottexts: Vec::new(),
            pictures: BTreeMap::new(),
            references: BTreeSet::new(),
            faults: Faults::default(),
            remarks: Vec::new(),
            wordless: Vec::new(),
            nodes: 0,
        }
    }

    pub(super) fn refuse(&mut self, line: u32, reason: &Reason) {
        self.faults.add(reason.at(line));
    }

    pub(super) fn remark(&mut self, line: u32, text: impl Into<String>) {
        let remark = Remark {
            line,
            text: text.into(),
        };
        if self.remarks.len() < REMARKS_MAX && !self.remarks.contains(&remark) {
            self.remarks.push(remark);
        }
    }

    pub(super) fn fault<T>(&mut self, fault: Fault) -> Option<T> {
        self.faults.add(fault);
        None
    }
}
