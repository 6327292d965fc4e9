//! The state of converting an item's text. [`super::flow`] uses it for texts, and [`super::interaction`] for
//! interactions.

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

const REMARKS_MAX: usize = 50;

/// The inputs for converting an item's text, and everything that the conversion collects besides the content nodes.
pub(super) struct Walk<'a> {
    pub(super) source: Source<'a>,
    pub(super) program: &'a Program,
    pub(super) language: String,
    /// The seed for shuffling options once at import, so that the paper does not keep the file's order.
    pub(super) order_seed: String,
    /// The values of the template variables, which are the same for every candidate.
    pub(super) templates: BTreeMap<String, Value>,
    pub(super) parts: Vec<(paper::Part, Answered, Occurrence)>,
    pub(super) gaps: Vec<Name>,
    pub(super) hottexts: Vec<Name>,
    pub(super) pictures: BTreeMap<String, Picture>,
    /// The pictures that were referenced but not loaded, because the file is checked without its package.
    pub(super) references: BTreeSet<String>,
    pub(super) faults: Faults,
    pub(super) remarks: Vec<Remark>,
    /// Remarks about pictures that lack an alternative text.
    pub(super) wordless: Vec<Remark>,
    /// The number of elements converted so far.
    pub(super) nodes: usize,
}

/// Properties of an interaction that decide the item's shape and how it is marked.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) struct Occurrence {
    /// Whether the interaction appears within a line of text.
    pub(super) is_inline: bool,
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
