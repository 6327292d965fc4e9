//! Builds a draft's interaction from a row's kind, options and key cells.

use papers::answer_key::{NumberShare, TextShare};
use protocol::ids::OptionId;

use super::{Kind, pairs};
use crate::{
    draft::{
        AcceptedNumber, AcceptedText, ChoicesRule, DraftOption, Fraction, Interaction, NumberRange, Passage,
        Passages,
    },
    fault::Problem,
    question_table::key_text::{self, Named},
    text::numbers::FileSign,
};

/// The name of a column, and the fault in it.
type LocatedFault = (&'static str, Problem);

const OPTIONS: [&str; 26] = [
    "a", "b", "c", "d", "e", "f", "g", "h", "i", "j", "k", "l", "m", "n", "o", "p", "q", "r", "s", "t", "u",
    "v", "w", "x", "y", "z",
];

/// Parses the cells `key` and `also`. `options` are the contents of the option columns `a` to `z`, in every language.
pub(super) fn read(
    kind: Kind,
    key: &str,
    also: &str,
    options: Vec<Passages>,
    (is_case_sensitive, signs): (bool, [FileSign; 2]),
) -> Result<Interaction, LocatedFault> {
    let in_key = |problem| ("key", problem);
    let count = options.len();
    if !also.is_empty() && !matches!(kind, Kind::Choice | Kind::Number | Kind::Text) {
        let why =
            "only one option, a number or a text can have other answers; correct the key after the import";
        return Err(("also", Problem::KeyNotEmpty(why)));
    }
    Ok(match (kind, key) {
        (Kind::Match, "") => pairs::matched(&options)
            .map_err(|(place, problem)| (OPTIONS.get(place).copied().unwrap_or("a"), problem))?,
        (Kind::Match, _) => {
            let why = "the pairs themselves say what is right";
            return Err(in_key(Problem::KeyNotEmpty(why)));
        }
        (Kind::Long, "") => Interaction::ExtendedText,
        (Kind::Long, _) => return Err(in_key(Problem::KeyNotEmpty("a person marks the question"))),
        (_, "") => return Err(in_key(Problem::EmptyCell("write what is right"))),
        (Kind::Choice, _) => {
            let mut named = key_text::choice(key, count).map_err(in_key)?;
            if !also.is_empty() {
                let others = key_text::other_choices(also, count).map_err(|problem| ("also", problem))?;
                named.shares.extend(others.shares);
            }
            Interaction::Choice(weighed(options, &named))
        }
        (Kind::Choices, _) => {
            let named = key_text::choices(key, count).map_err(in_key)?;
            let rule = if named.is_weighed {
                ChoicesRule::SumOfFractions
            } else {
                ChoicesRule::AllOrNothing
            };
            Interaction::Choices(weighed(options, &named), rule)
        }
        (Kind::Order, _) => Interaction::Order {
            right: key_text::order(key, count).map_err(in_key)?,
            options,
        },
        (Kind::Number, _) => {
            let mut numbers = key_text::numbers(key, signs[0]).map_err(in_key)?;
            if !also.is_empty() {
                numbers.extend(key_text::other_numbers(also, signs[1]).map_err(|problem| ("also", problem))?);
            }
            Interaction::Number(numbers.into_iter().map(number).collect())
        }
        (Kind::Text, _) => {
            let mut texts = key_text::texts(key).map_err(in_key)?;
            if !also.is_empty() {
                texts.extend(key_text::other_texts(also).map_err(|problem| ("also", problem))?);
            }
            Interaction::ShortText {
                accepted: texts.into_iter().map(text).collect(),
                is_case_sensitive,
            }
        }
    })
}

fn weighed(options: Vec<Passages>, named: &Named) -> Vec<DraftOption> {
    let option = |(id, text): (u8, Passages)| DraftOption {
        text,
        fraction: named
            .shares
            .get(&OptionId(id))
            .map_or(Fraction::NONE, |share| Fraction::from(*share)),
    };
    (1..).zip(options).map(option).collect()
}

fn number(number: NumberShare) -> AcceptedNumber {
    let NumberShare { from, to, share } = number;
    AcceptedNumber {
        range: NumberRange::Between { from, to },
        fraction: Fraction::from(share),
    }
}

fn text(text: TextShare) -> AcceptedText {
    AcceptedText {
        text: Passage::of_cell(text.text),
        fraction: Fraction::from(text.share),
    }
}
