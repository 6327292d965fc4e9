//! Divides the questions of a long file among several papers. A passage stays with all its questions.

use std::{collections::BTreeSet, mem::take};

use papers::answer_key::SECTIONS_MAX;
use protocol::{ids::ItemNo, limits::ITEMS_MAX};

use super::{Collected, Questions};
use crate::question::{draft::Delivered, limits::PICTURES_BYTES_MAX};

impl Collected {
    /// Splits the questions into as many parts as the limits of a paper require. The first part has the errors and
    /// warnings. If there are several parts, the sections' minimum marks and the instructions are dropped, because they
    /// refer to the whole file.
    pub(crate) fn split(mut self) -> Vec<Self> {
        let all = &mut self.questions;
        if all.delivered.len() <= ITEMS_MAX {
            return vec![self];
        }
        let mut parts = Vec::new();
        let mut part = Questions {
            warnings: take(&mut all.warnings),
            ..Questions::after(take(&mut all.errors))
        };
        let mut sections = BTreeSet::new();
        for group in by_passage(take(&mut all.delivered)) {
            let is_full = part.delivered.len() + group.len() > ITEMS_MAX
                || sections.len() + group.len() > SECTIONS_MAX
                || all.pictures_bytes(&part, &group) > PICTURES_BYTES_MAX;
            if is_full && !part.delivered.is_empty() {
                parts.push(take(&mut part));
                sections.clear();
            }
            for made in group {
                sections.insert(made.item.section.clone());
                all.move_to(&mut part, made);
            }
        }
        parts.push(part);
        parts
            .into_iter()
            .map(|questions| Self {
                questions,
                languages: self.languages.clone(),
                ..Self::default()
            })
            .collect()
    }
}

impl Questions {
    /// Returns the total size that the pictures of `part` would have with `group` added.
    fn pictures_bytes(&self, part: &Self, group: &[Delivered]) -> usize {
        let added = group
            .iter()
            .filter_map(|made| self.shown.get(&made.item.no))
            .flatten();
        let names: BTreeSet<&String> = added.chain(part.pictures.keys()).collect();
        names
            .into_iter()
            .filter_map(|name| self.pictures.get(name))
            .map(|picture| picture.data.len() / 4 * 3)
            .sum()
    }

    /// Moves an item into `part` under that part's next number. The key's layout records the item's number in the file.
    fn move_to(&mut self, part: &mut Self, mut made: Delivered) {
        let no = ItemNo(u16::try_from(part.delivered.len() + 1).unwrap_or(u16::MAX));
        let former = std::mem::replace(&mut made.item.no, no);
        let number = self
            .layout
            .numbers
            .remove(&former)
            .unwrap_or_else(|| former.0.to_string());
        part.layout.numbers.insert(no, number);
        part.layout
            .pairs
            .extend(self.layout.pairs.remove(&former).map(|pairs| (no, pairs)));
        part.tags
            .insert(no, self.tags.remove(&former).unwrap_or_default());
        part.explanations
            .extend(self.explanations.remove(&former).map(|text| (no, text)));
        for (elective, _) in self
            .electives
            .0
            .iter()
            .filter(|(_, items)| items.contains(&former))
        {
            part.electives.0.entry(elective.clone()).or_default().insert(no);
        }
        for name in self.shown.remove(&former).unwrap_or_default() {
            if let Some(picture) = self.pictures.get(&name) {
                part.pictures.entry(name).or_insert_with(|| picture.clone());
            }
        }
        if let Some(names) = self.section_names.get(&made.item.section) {
            part.section_names
                .insert(made.item.section.clone(), names.clone());
        }
        part.delivered.push(made);
    }
}

/// Groups the questions that share a passage. Every other question is a group of its own.
fn by_passage(all: Vec<Delivered>) -> Vec<Vec<Delivered>> {
    let mut groups: Vec<Vec<Delivered>> = Vec::new();
    for made in all {
        let earlier =
            (!made.about.is_empty()).then(|| groups.iter().rposition(|group| group[0].about == made.about));
        match earlier.flatten() {
            Some(place) => groups[place].push(made),
            None => groups.push(vec![made]),
        }
    }
    groups
}
