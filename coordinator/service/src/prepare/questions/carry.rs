//! Carries a corrected key to another copy of its question. The copy may list its options in another order, so they are
//! matched by their words. Where that is not certain, the key is not carried. Responses are carried in the same way.

use papers::{
    ItemKey, Key, Marks,
    answer_key::{ItemStatus, NamedKey, PairsKey},
};
use protocol::{
    ids::OptionId,
    paper::{Item, KindOf, Paper},
    response::Response,
};

use super::fingerprints::{self, OptionPrints};

/// A corrected key, with the options to which it refers.
pub(super) struct Correction {
    key: ItemKey,
    options: Options,
}

/// A question's lists of options. The first two are the sides of a pair, and those of its parts follow.
struct Options(Vec<Vec<OptionPrints>>);

/// One paper's copy of a question, with its key.
pub(crate) type KeyedCopy<'a> = (&'a Paper, &'a Item, &'a ItemKey);

/// Rewrites the responses to one copy of a question for the options of another.
pub(crate) struct Translation {
    from: Options,
    to: Options,
}

impl Translation {
    /// Returns `None` unless the keys of both copies accept the same answers.
    pub(crate) fn between(from: KeyedCopy<'_>, (paper, item, key): KeyedCopy<'_>) -> Option<Self> {
        let source = Correction::new(from.0, from.1, from.2);
        let carried = source.carry_to(paper, item, key)?;
        accept_the_same(&carried, key).then(|| Self {
            from: source.options,
            to: Options::new(paper, item),
        })
    }

    /// Returns `None` for a response with parts, and if an option has no certain counterpart.
    pub(crate) fn response(&self, response: &Response) -> Option<Response> {
        let first = |id: &OptionId| counterpart(*id, &self.from.0[0], &self.to.0[0]);
        let second = |id: &OptionId| counterpart(*id, &self.from.0[1], &self.to.0[1]);
        Some(match response {
            Response::Choice(id) => Response::Choice(first(id)?),
            Response::Choices(ids) => Response::Choices(ids.iter().map(first).collect::<Option<_>>()?),
            Response::Order(ids) => Response::Order(ids.iter().map(first).collect::<Option<_>>()?),
            Response::Pairs(pairs) => {
                let pairs = pairs.iter().map(|(row, column)| first(row).zip(second(column)));
                Response::Pairs(pairs.collect::<Option<_>>()?)
            }
            Response::Number(_) | Response::Text(_) => response.clone(),
            Response::Parts(_) => return None,
        })
    }
}

impl Correction {
    pub(super) fn new(paper: &Paper, item: &Item, key: &ItemKey) -> Self {
        Self {
            key: key.clone(),
            options: Options::new(paper, item),
        }
    }

    pub(super) fn status(&self) -> ItemStatus {
        self.key.standing
    }

    /// Returns the key `own` of `item` with the corrected answers. Its marks and negative marks remain.
    pub(super) fn carry_to(&self, paper: &Paper, item: &Item, own: &ItemKey) -> Option<ItemKey> {
        let options = Options::new(paper, item);
        let carried = |key: &Key| {
            let mut key = self.options.translate(key, &options)?;
            if self.key.marks != own.marks {
                key.set_marks(own.marks);
            }
            Some(key)
        };
        let main = carried(&self.key.key)?;
        let key = ItemKey {
            // The next correction may name the options as this copy's file does.
            key: match own.key.names().filter(|_| main.names().is_none()) {
                Some(names) => Key::Named(Box::new(NamedKey { key: main, names })),
                None => main,
            },
            also: self.key.also.iter().map(carried).collect::<Option<_>>()?,
            ..own.clone()
        };
        key.fits(&item.outline()).then_some(key)
    }
}

/// Whether two keys of one copy of a question accept the same answers, whatever marks they give.
pub(crate) fn accept_the_same(one: &ItemKey, other: &ItemKey) -> bool {
    let accepted = |key: &ItemKey| {
        let mut all: Vec<Key> = [&key.key]
            .into_iter()
            .chain(&key.also)
            .map(|own| own.itself().clone())
            .collect();
        for own in &mut all {
            own.set_marks(Marks::ONE);
        }
        all
    };
    let (one, other) = (accepted(one), accepted(other));
    one.iter().all(|key| other.contains(key)) && other.iter().all(|key| one.contains(key))
}

impl Options {
    fn new(paper: &Paper, item: &Item) -> Self {
        let mut lists = Vec::from(fingerprints::of_options(paper, &item.kind));
        if let KindOf::Parts(parts) = &item.kind {
            lists.extend(
                parts
                    .iter()
                    .flat_map(|part| fingerprints::of_options(paper, &part.kind)),
            );
        }
        Self(lists)
    }

    /// Rewrites `key`, which refers to these options, for the options `to`.
    fn translate(&self, key: &Key, to: &Self) -> Option<Key> {
        let first = |id: &OptionId| counterpart(*id, &self.0[0], &to.0[0]);
        let second = |id: &OptionId| counterpart(*id, &self.0[1], &to.0[1]);
        let with_share = |(id, share): (&OptionId, &_)| Some((first(id)?, *share));
        Some(match key {
            Key::Choice(id) => Key::Choice(first(id)?),
            Key::Choices(ids) => Key::Choices(ids.iter().map(first).collect::<Option<_>>()?),
            Key::Order(ids) => Key::Order(ids.iter().map(first).collect::<Option<_>>()?),
            Key::Shares(shares) => Key::Shares(shares.iter().map(with_share).collect::<Option<_>>()?),
            Key::Sum(shares) => Key::Sum(shares.iter().map(with_share).collect::<Option<_>>()?),
            Key::Pairs(right) => {
                let pairs = right
                    .pairs
                    .iter()
                    .map(|(row, column)| first(row).zip(second(column)));
                Key::Pairs(PairsKey {
                    pairs: pairs.collect::<Option<_>>()?,
                    each: right.each,
                })
            }
            Key::Named(named) => self.translate(&named.key, to)?,
            // A QTI program refers to the options' positions, and cannot be rewritten.
            Key::Program(_) => self.has_order_of(to).then(|| key.clone())?,
            Key::Number { .. } | Key::Numbers(_) | Key::Texts(_) | Key::ByHand => key.clone(),
        })
    }

    fn has_order_of(&self, other: &Self) -> bool {
        let stays = |(from, to): (&Vec<OptionPrints>, &Vec<OptionPrints>)| {
            from.iter()
                .all(|one| counterpart(one.id, from, to) == Some(one.id))
        };
        self.0.len() == other.0.len() && self.0.iter().zip(&other.0).all(stays)
    }
}

/// Finds option `id` of the list `from` in the list `to`. Gaps and selectable words are in no list: they are numbered
/// within the question's text, which is the same in both copies.
fn counterpart(id: OptionId, from: &[OptionPrints], to: &[OptionPrints]) -> Option<OptionId> {
    if from == to {
        return Some(id);
    }
    let own = from.iter().find(|one| one.id == id)?;
    let only = |prints: fn(&OptionPrints) -> &[u64]| {
        let mut alike = to
            .iter()
            .filter(|other| prints(other).iter().any(|print| prints(own).contains(print)));
        alike
            .next()
            .filter(|_| alike.next().is_none())
            .map(|other| other.id)
    };
    // In a question on grammar, options may differ only in their capitals or punctuation.
    only(|one| &one.exact).or_else(|| only(|one| &one.loose))
}

#[cfg(test)]
mod tests {
    use protocol::ids::ItemNo;

    use super::*;

    /// Carries the key of the first file's question to the second file's, and returns whether it is that file's key.
    fn agrees(corrected: &str, copy: &str) -> Option<bool> {
        let [corrected, copy] = [corrected, copy].map(|row| {
            let file = format!("kind,key,stem,a,b,c\n{row}\n");
            import::csv::paper(file.as_bytes(), "T").unwrap()
        });
        let [key, own] = [&corrected, &copy].map(|one| &one.key.items[&ItemNo(1)]);
        let correction = Correction::new(&corrected.paper, &corrected.paper.items[0], key);
        let carried = correction.carry_to(&copy.paper, &copy.paper.items[0], own)?;
        Some(carried == *own)
    }

    #[test]
    fn a_key_follows_the_words_of_its_options() {
        assert_eq!(
            agrees("choice,A,Which?,p,q,r", "choice,C,Which?,q,r,P."),
            Some(true)
        );
        assert_eq!(
            agrees("choice,A,Which?,p,q,r", "choice,A,Which?,q,r,p"),
            Some(false)
        );
        assert_eq!(
            agrees("choice,B,Which?,its,it's,it is", "choice,A,Which?,it's,its,it is"),
            Some(true)
        );
    }

    #[test]
    fn a_key_is_not_carried_by_a_guess_or_to_another_kind_of_question() {
        assert_eq!(
            agrees("choice,A,Which?,Its,it's,it is", "choice,A,Which?,it's,its,it is"),
            None
        );
        assert_eq!(agrees("number,7,How many?,,,", "text,seven,How many?,,,"), None);
    }
}
