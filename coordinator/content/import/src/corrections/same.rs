//! Decides whether a row gives the same question as its file. Two questions are the same if candidates see the same and
//! every response gets the same marks. Spacing between lines and words may differ.

use std::collections::{BTreeMap, BTreeSet};

use papers::{ItemKey, Key, scoring::score_answers};
use protocol::{
    ids::OptionId,
    paper::{Choice, Flow, Item, ItemKind, Match, Node, Text},
    response::Response,
};
use rust_decimal::Decimal;

use super::as_tex;
use crate::{
    markup::pieces::{self, Piece, Style},
    question::{explanation::Explanation, tags::Tags},
    sanitise::of_plain,
    tables::table::{lowered, raised},
};

/// The most options for which every selection is scored to compare two keys.
const SELECTED_MAX: usize = 10;
/// The most options for which every order is scored to compare two keys.
const ORDERED_MAX: usize = 5;

/// Everything that an import keeps of one question.
pub(super) struct Question {
    pub(super) item: Item,
    pub(super) about: Flow,
    pub(super) key: ItemKey,
    pub(super) elective: Option<String>,
    pub(super) tags: Tags,
    pub(super) explanation: Flow,
}

impl Question {
    /// Names the first part in which `other` differs.
    pub(super) fn difference(&self, other: &Self) -> Option<&'static str> {
        let (one, two) = (&self.item, &other.item);
        let none = Text::new();
        let parts = [
            (
                "text",
                is_same_text((&one.stem, &one.body), (&two.stem, &two.body)),
            ),
            ("passage", looks(&none, &self.about) == looks(&none, &other.about)),
            ("way of answering", is_same_kind(one, two)),
            ("rules for marks", self.is_scored_like(other)),
            // Options that refer to each other keep their order in a table, even if QTI would shuffle them.
            ("order of options", !one.is_fixed || two.is_fixed),
            (
                "section",
                one.section == two.section && self.elective == other.elective,
            ),
            ("tags", self.tags == other.tags),
            ("explanation", self.explanation_look() == other.explanation_look()),
        ];
        parts.iter().find(|(_, is_same)| !is_same).map(|(part, _)| *part)
    }

    fn explanation_look(&self) -> Look {
        let Explanation { text, body } = Explanation::new(&self.explanation, &self.item.stem, &mut 0);
        looks(&text, &body)
    }

    fn is_scored_like(&self, other: &Self) -> bool {
        let (one, two) = (&self.key, &other.key);
        if (one.marks, one.standing) != (two.marks, two.standing) {
            return false;
        }
        if let (ItemKind::Match(own), ItemKind::Match(others), Key::Pairs(pairs), Key::Pairs(other_pairs)) =
            (&self.item.kind, &other.item.kind, &one.key, &two.key)
        {
            return (pairs.each, one.penalty, &one.also) == (other_pairs.each, two.penalty, &two.also)
                && matched(own, &pairs.pairs) == matched(others, &other_pairs.pairs);
        }
        // A table numbers the items of an order by their texts.
        let [own, others] = [self, other].map(|question| by_looks(question.item.kind.options()));
        let renumbered = |response: &Response| match response {
            Response::Order(ids) => {
                let place = |id: &OptionId| own.iter().position(|(_, own)| own == id);
                Response::Order(
                    ids.iter()
                        .filter_map(|id| Some(others.get(place(id)?)?.1))
                        .collect(),
                )
            }
            response => response.clone(),
        };
        let is_same = |response: &Response| marks(one, response.clone()) == marks(two, renumbered(response));
        if let (Key::Order(right), Key::Order(_)) = (&one.key, &two.key) {
            return one.penalty == two.penalty && is_same(&Response::Order(right.clone()));
        }
        one == two || responses(&self.item.kind).is_some_and(|all| all.iter().all(is_same))
    }
}

pub(super) fn marks(key: &ItemKey, response: Response) -> Decimal {
    score_answers(key, &[Some(response)], None).marks
}

/// Returns every response to an item, if they are few.
fn responses(kind: &ItemKind) -> Option<Vec<Response>> {
    let ids: Vec<OptionId> = kind.options().iter().map(|option| option.id).collect();
    match kind {
        ItemKind::Choice(_) => Some(ids.into_iter().map(Response::Choice).collect()),
        ItemKind::Choices(_) if ids.len() <= SELECTED_MAX => {
            let chosen = |bits: u32| {
                let chosen = (0..).zip(&ids).filter(|(place, _)| (bits >> place) & 1_u32 == 1);
                Response::Choices(chosen.map(|(_, id)| *id).collect())
            };
            Some((1..1 << ids.len()).map(chosen).collect())
        }
        ItemKind::Order(order) if order.options.len() <= ORDERED_MAX => {
            let mut orders = vec![Vec::new()];
            for option in &order.options {
                let inserted = |order: &Vec<OptionId>| -> Vec<Vec<OptionId>> {
                    let at = |place| [&order[..place], &[option.id], &order[place..]].concat();
                    (0..=order.len()).map(at).collect()
                };
                orders = orders.iter().flat_map(inserted).collect();
            }
            Some(orders.into_iter().map(Response::Order).collect())
        }
        _ => None,
    }
}

/// Returns each right pair as its row and the look of its answer. The answers' ids depend on how they are written.
fn matched(kind: &Match, pairs: &BTreeSet<(OptionId, OptionId)>) -> Vec<(OptionId, Option<Look>)> {
    let answer = |id: &OptionId| kind.columns.iter().find(|column| column.id == *id);
    let look = |column: &Choice| looks(&column.text, &column.body);
    pairs
        .iter()
        .map(|(row, id)| (*row, answer(id).map(look)))
        .collect()
}

fn by_looks(options: &[Choice]) -> Vec<(Look, OptionId)> {
    let mut all: Vec<_> = options
        .iter()
        .map(|one| (looks(&one.text, &one.body), one.id))
        .collect();
    all.sort();
    all
}

fn is_same_kind(item: &Item, other: &Item) -> bool {
    let are_same = |own: &[Choice], others: &[Choice]| {
        own.len() == others.len()
            && own.iter().zip(others).all(|(one, two)| {
                (one.id, one.uses_max) == (two.id, two.uses_max)
                    && (item.is_fixed || one.is_fixed == two.is_fixed)
                    && is_same_text((&one.text, &one.body), (&two.text, &two.body))
            })
    };
    let answers = |kind: &Match| -> BTreeSet<(Look, u8)> {
        let look = |one: &Choice| (looks(&one.text, &one.body), one.uses_max);
        kind.columns.iter().map(look).collect()
    };
    match (&item.kind, &other.kind) {
        (ItemKind::Choice(own), ItemKind::Choice(others))
        | (ItemKind::Choices(own), ItemKind::Choices(others)) => are_same(own, others),
        (ItemKind::Order(own), ItemKind::Order(others)) => {
            (own.min, own.max) == (others.min, others.max)
                && by_looks(&own.options)
                    .iter()
                    .map(|one| &one.0)
                    .eq(by_looks(&others.options).iter().map(|one| &one.0))
        }
        (ItemKind::Match(own), ItemKind::Match(others)) => {
            own.max == others.max && are_same(&own.rows, &others.rows) && answers(own) == answers(others)
        }
        // The size of the field for an essay is no part of the question.
        (ItemKind::Text(own), ItemKind::Text(others)) if own.lines > 1 => others.lines > 1,
        (own, others) => own == others,
    }
}

/// Plain text is shown with all its spaces, so it must come back letter for letter.
fn is_same_text((text, body): (&Text, &Flow), (other_text, other_body): (&Text, &Flow)) -> bool {
    (!body.is_empty() || text == other_text) && looks(text, body) == looks(other_text, other_body)
}

/// What candidates see of a text, by language, in a form that is only good for comparing.
type Look = BTreeMap<String, String>;

fn looks(text: &Text, body: &Flow) -> Look {
    let plain = text.iter().filter(|(language, _)| !body.contains_key(*language));
    let plain = plain.map(|(language, text)| (language.clone(), look(&of_plain(text))));
    let formatted = body
        .iter()
        .map(|(language, nodes)| (language.clone(), look(nodes)));
    plain.chain(formatted).collect()
}

fn look(nodes: &[Node]) -> String {
    let mut look = String::new();
    for piece in pieces::of_nodes(nodes) {
        // The table reader turns a raised 2 into `²`.
        let letter = match piece {
            Piece::Letter(' ', style) => Some(if style.has(Style::UNDERLINE) { '\u{1}' } else { ' ' }),
            Piece::Letter(letter, Style::SUPERSCRIPT) => raised(letter),
            Piece::Letter(letter, Style::SUBSCRIPT) => lowered(letter),
            Piece::Letter(letter, style) if style == Style::default() => Some(letter),
            _ => None,
        };
        match (letter, piece) {
            (Some(letter), _) => look.push(letter),
            (None, Piece::Formula(math)) => look.extend(["\0", &as_tex::look(math), "\0"]),
            (None, other) => look.extend(["\0", &format!("{other:?}"), "\0"]),
        }
    }
    look
}
