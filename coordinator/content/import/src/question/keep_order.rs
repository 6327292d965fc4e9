//! Lets whoever publishes a paper keep the file's order for all candidates. By default, each candidate gets the
//! questions and options in a different order.

use std::str::FromStr;

use papers::answer_key::{AnswerKey, Key};
use protocol::{
    ids::OptionId,
    paper::{Item, ItemKind, PaperOrder},
};

use super::questions::Imported;
use crate::fault::RowError;

/// The part of a paper that is not shuffled: the value of `--keep-order`.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum KeepOrder {
    /// Sections keep the file's order, and the questions within each are shuffled.
    Sections,
    /// All questions keep their order, and their options are shuffled.
    Questions,
    /// Both questions and options keep their order.
    All,
}

/// The error for a word that is not a [`KeepOrder`].
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
#[error("`{0}` is nothing that can keep its order; write sections, questions or all")]
pub struct UnknownKeepOrder(String);

impl FromStr for KeepOrder {
    type Err = UnknownKeepOrder;

    fn from_str(text: &str) -> Result<Self, UnknownKeepOrder> {
        match text {
            "sections" => Ok(Self::Sections),
            "questions" => Ok(Self::Questions),
            "all" => Ok(Self::All),
            other => Err(UnknownKeepOrder(other.chars().take(20).collect())),
        }
    }
}

impl KeepOrder {
    /// Returns the word that [`KeepOrder::from_str`] parses.
    pub fn name(self) -> &'static str {
        match self {
            Self::Sections => "sections",
            Self::Questions => "questions",
            Self::All => "all",
        }
    }

    /// Applies the setting to a paper. Anything that the file itself fixes stays fixed.
    pub fn keep(self, imported: &mut Imported) {
        let order = &mut imported.paper.order;
        match self {
            Self::Sections if *order == PaperOrder::Shuffled => *order = PaperOrder::Sections,
            Self::Sections => {}
            Self::Questions | Self::All => *order = PaperOrder::Fixed,
        }
        if self != Self::All {
            return;
        }
        for item in &mut imported.paper.items {
            if !restore_order(item, &mut imported.key) {
                let problem = format!(
                    "question {}: its options stand in the right order in the file, and are shuffled all the same; write them in another one",
                    item.no
                );
                imported.warnings.push(RowError::whole(0, problem));
                continue;
            }
            item.is_fixed = true;
            if let ItemKind::Parts(parts) = &mut item.kind {
                for part in parts {
                    part.is_fixed = true;
                }
            }
        }
    }
}

/// Puts the items of an ordering question back into the file's order. Returns `false` instead if that is the solution.
fn restore_order(item: &mut Item, key: &mut AnswerKey) -> bool {
    let Some(own) = key.items.get_mut(&item.no) else {
        return true;
    };
    let lines = key
        .layout
        .as_mut()
        .and_then(|layout| layout.pairs.get_mut(&item.no));
    let listed: Vec<OptionId> = match &lines {
        Some(lines) => lines.iter().map(|line| line.column).collect(),
        None => item.kind.options().iter().map(|option| option.id).collect(),
    };
    if matches!(own.key.itself(), Key::Order(right) if *right == listed) {
        return false;
    }
    if let (ItemKind::Order(order), Some(lines)) = (&mut item.kind, lines) {
        let keys = std::iter::once(&mut own.key).chain(&mut own.also);
        let of_keys = keys.flat_map(|key| {
            if let Key::Order(ids) = key {
                &mut ids[..]
            } else {
                &mut []
            }
        });
        let of_lines = lines
            .iter_mut()
            .flat_map(|line| line.row.iter_mut().chain([&mut line.column]));
        for id in of_keys
            .chain(of_lines)
            .chain(order.options.iter_mut().map(|option| &mut option.id))
        {
            *id = (1..)
                .zip(&listed)
                .find(|(_, former)| *former == id)
                .map_or(*id, |(place, _)| OptionId(place));
        }
        order.options.sort_by_key(|option| option.id);
    }
    true
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::csv::paper;

    #[test]
    fn each_word_keeps_what_it_says_but_no_solution() {
        let table = "section,kind,key,stem,a,b,c\nS,choice,A,One?,x,y,z\nT,order,A;B;C,Two?,x,y,z\nT,order,C;A;B,Three?,x,y,z\n";
        let kept = |word: &str| {
            let mut imported = paper(table.as_bytes(), "T").unwrap();
            word.parse::<KeepOrder>().unwrap().keep(&mut imported);
            let fixed: Vec<bool> = imported.paper.items.iter().map(|item| item.is_fixed).collect();
            (imported.paper.order, fixed, imported.warnings.len())
        };
        assert_eq!(kept("sections"), (PaperOrder::Sections, vec![false; 3], 0));
        assert_eq!(kept("questions"), (PaperOrder::Fixed, vec![false; 3], 0));
        assert_eq!(kept("all"), (PaperOrder::Fixed, vec![true, false, true], 1));
        assert!("none".parse::<KeepOrder>().is_err());
    }
}
