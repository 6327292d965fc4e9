//! Fingerprints that recognise a question in another paper, regardless of its number, its marks, the order of its
//! options, or its source file.
//!
//! A question's fingerprints never depend on the answer key. They are kept only in memory, because they could confirm a
//! guess at a sealed question.

use std::hash::{DefaultHasher, Hash, Hasher as _};

use papers::{ItemKey, Key, Marks, answer_key::words};
use protocol::{
    ids::OptionId,
    paper::{Choice, Element, Flow, Image, Item, KindOf, Node, Paper, Text},
};
use qti::typed;

use super::spelling;

/// A question has one fingerprint in each language of its paper. Two questions are the same if they share any.
pub(crate) type Fingerprints = Vec<u64>;

/// What identifies one option of a question.
#[derive(PartialEq, Eq)]
pub(super) struct OptionPrints {
    pub(super) id: OptionId,
    /// The fingerprints of its words with their capitals and punctuation.
    pub(super) exact: Fingerprints,
    pub(super) loose: Fingerprints,
}

/// Collects the words and pictures of one question in one language.
struct Content<'a> {
    paper: &'a Paper,
    language: &'a str,
    /// Reduces a text to what is compared.
    reduce: fn(&str) -> String,
    pieces: Vec<String>,
}

/// Returns the fingerprints of a question, regardless of its key.
pub(crate) fn of_question(paper: &Paper, item: &Item) -> Fingerprints {
    paper
        .languages
        .iter()
        .filter_map(|language| in_language(paper, item, language))
        .collect()
}

/// Like [`of_question`], except that capitals and punctuation count.
pub(super) fn of_exact_words(paper: &Paper, item: &Item) -> Fingerprints {
    let each = paper.languages.iter().filter_map(|language| {
        let content = Content {
            reduce: typed::comparable,
            ..Content::new(paper, language)
        };
        content.of_item(item)
    });
    each.collect()
}

pub(super) fn share_any(one: &[u64], other: &[u64]) -> bool {
    one.iter().any(|print| other.contains(print))
}

/// Returns the fingerprints of a key's right answers, based on the options' text rather than their positions. No API
/// response may depend on them while the key is sealed.
pub(crate) fn of_key(paper: &Paper, item: &Item, key: &ItemKey) -> Fingerprints {
    let of_language = |language: &String| {
        let mut content = Content::new(paper, language);
        for one in [&key.key].into_iter().chain(&key.also) {
            content.add_key(item, one);
        }
        content.finish()
    };
    paper.languages.iter().filter_map(of_language).collect()
}

/// Returns the fingerprints of the options that a key can name. For pairs, the second list has their second members.
pub(super) fn of_options<P>(paper: &Paper, kind: &KindOf<P>) -> [Vec<OptionPrints>; 2] {
    let prints = |option: &Choice, reduce: fn(&str) -> String| -> Fingerprints {
        let each = paper.languages.iter().filter_map(|language| {
            let mut content = Content {
                reduce,
                ..Content::new(paper, language)
            };
            content.add(&option.text, &option.body);
            content.finish()
        });
        each.collect()
    };
    let listed = |options: &[Choice]| -> Vec<OptionPrints> {
        let each = options.iter().map(|option| OptionPrints {
            id: option.id,
            exact: prints(option, typed::comparable),
            loose: prints(option, spelling::essence),
        });
        each.collect()
    };
    match kind {
        KindOf::Match(table) => [listed(&table.rows), listed(&table.columns)],
        KindOf::Associate(select) => [listed(&select.options), listed(&select.options)],
        KindOf::Gaps(gaps) => [listed(&gaps.words), Vec::new()],
        KindOf::Hotspot(spots) => {
            let areas = spots.areas.iter().map(|area| OptionPrints {
                id: area.id,
                exact: vec![hash(&area.coordinates)],
                loose: Vec::new(),
            });
            [areas.collect(), Vec::new()]
        }
        other => [listed(other.options()), Vec::new()],
    }
}

pub(super) fn in_language(paper: &Paper, item: &Item, language: &str) -> Option<u64> {
    Content::new(paper, language).of_item(item)
}

fn hash(value: &impl Hash) -> u64 {
    let mut hasher = DefaultHasher::new();
    value.hash(&mut hasher);
    hasher.finish()
}

/// Whether `element` raises its text as a power. The raised ending of `1st` is only a style.
fn is_exponent(element: &Element) -> bool {
    let is_ordinal = matches!(element.content.as_slice(), [Node::Text(text)] if ["st", "nd", "rd", "th"].contains(&text.trim()));
    element.tag == "sup" && !is_ordinal
}

impl<'a> Content<'a> {
    fn new(paper: &'a Paper, language: &'a str) -> Self {
        Self {
            paper,
            language,
            reduce: spelling::essence,
            pieces: Vec::new(),
        }
    }

    fn of_item(mut self, item: &Item) -> Option<u64> {
        self.add(&item.stem, &item.body);
        let stimuli = &self.paper.stimuli;
        if let Some(passage) = item.stimulus.and_then(|index| stimuli.get(usize::from(index))) {
            self.add(&Text::new(), passage);
        }
        self.add_options(&item.kind);
        if let KindOf::Parts(parts) = &item.kind {
            for part in parts {
                self.add(&part.label, &part.body);
                self.add_options(&part.kind);
            }
        }
        self.finish()
    }

    fn finish(self) -> Option<u64> {
        let mut pieces = self.pieces;
        pieces.retain(|piece| !piece.is_empty());
        pieces.sort_unstable();
        (!pieces.is_empty()).then(|| hash(&pieces))
    }

    fn add_key(&mut self, item: &Item, key: &Key) {
        let chosen: Vec<_> = match key {
            Key::Named(named) => return self.add_key(item, &named.key),
            Key::Choice(id) => vec![*id],
            Key::Choices(ids) => ids.iter().copied().collect(),
            _ => Vec::new(),
        };
        if chosen.is_empty() || item.kind.options().is_empty() {
            let alone = ItemKey::new(key.clone(), Marks::ONE, Marks::ZERO);
            let answer = words(item, &alone, &[self.language.to_owned()]);
            self.pieces.push(typed::comparable(&answer).to_lowercase());
        }
        for option in item.kind.options().iter().filter(|one| chosen.contains(&one.id)) {
            self.add(&option.text, &option.body);
        }
    }

    /// Adds a text and its pictures. It prefers the plain text, so that formatting makes no difference. The exception
    /// is a formula whose plain text lacks its signs, and so has `102` for ten squared.
    fn add(&mut self, plain: &Text, formatted: &Flow) {
        let mut words = String::new();
        if let Some(nodes) = formatted.get(self.language) {
            self.walk(nodes, &mut words);
        }
        let has_all_signs = |text: &str| {
            let count = |text: &str, sign: char| text.matches(sign).count();
            "^/√".chars().all(|sign| count(text, sign) >= count(&words, sign))
        };
        let words = plain
            .get(self.language)
            .filter(|text| !text.is_empty() && has_all_signs(text))
            .unwrap_or(&words);
        self.pieces.push((self.reduce)(words));
    }

    fn add_options<P>(&mut self, kind: &KindOf<P>) {
        let lists: [&[Choice]; 2] = match kind {
            KindOf::Match(table) => [&table.rows, &table.columns],
            KindOf::Gaps(gaps) => [&gaps.words, &[]],
            KindOf::Hotspot(spots) => return self.add_picture(&spots.image),
            other => [other.options(), &[]],
        };
        for option in lists.into_iter().flatten() {
            self.add(&option.text, &option.body);
        }
    }

    fn add_picture(&mut self, image: &Image) {
        let picture = self.paper.pictures.get(&image.name);
        self.pieces.extend(picture.map(|picture| picture.data.clone()));
    }

    /// Collects the text and pictures of `nodes`. The recursion is bounded by the depth limit of the JSON parser that
    /// read the paper.
    fn walk(&mut self, nodes: &[Node], words: &mut String) {
        for node in nodes {
            match node {
                Node::Text(text) => words.push_str(text),
                Node::Element(element) => self.walk_element(element, words),
                Node::Hottext { content, .. } => self.walk(content, words),
                Node::Image(image) => self.add_picture(image),
                Node::Part { .. } | Node::Gap { .. } => {}
            }
        }
    }

    /// Writes the signs that an element only draws, so that a fraction or a power differs from its digits in a row.
    fn walk_element(&mut self, element: &Element, words: &mut String) {
        let (before, between) = match element.tag.as_str() {
            "sup" if is_exponent(element) => ("^", ""),
            "msqrt" => ("√", ""),
            "mfrac" => (" ", "/"),
            "msup" => ("", "^"),
            "p" | "div" | "br" | "li" | "td" | "th" | "mtd" => (" ", ""),
            _ => ("", ""),
        };
        words.push_str(before);
        for (index, node) in element.content.iter().enumerate() {
            words.push_str(if index == 0 { "" } else { between });
            self.walk(std::slice::from_ref(node), words);
        }
    }
}

#[cfg(test)]
mod tests {
    use protocol::{
        ids::ItemNo,
        paper::{PaperOrder, Picture},
    };

    use super::*;

    fn of_paper(paper: &Paper) -> Fingerprints {
        of_question(paper, &paper.items[0])
    }

    fn paper(stem: &str, options: [&str; 2]) -> Paper {
        let text = |text: &str| Text::from([("en".into(), text.into())]);
        let options = (1..)
            .zip(options)
            .map(|(id, words)| Choice::plain(OptionId(id), text(words)));
        Paper {
            paper: "1v1".parse().unwrap(),
            title: Text::new(),
            languages: vec!["en".into()],
            items: vec![Item::plain(
                ItemNo(1),
                KindOf::Choice(options.collect()),
                text(stem),
            )],
            order: PaperOrder::Fixed,
            stimuli: Vec::new(),
            pictures: [].into(),
        }
    }

    #[test]
    fn typing_and_the_order_of_options_do_not_count_but_signs_and_options_do() {
        let original = of_paper(&paper("What is 3 + 2?", ["Five", "One"]));
        assert_eq!(original, of_paper(&paper("what is  3+2", ["one.", "five."])));
        assert_ne!(original, of_paper(&paper("What is 3 - 2?", ["Five", "One"])));
        assert_ne!(original, of_paper(&paper("What is 3 + 2?", ["Six", "One"])));
    }

    #[test]
    fn a_raised_digit_is_an_exponent_however_it_is_written() {
        let mut formatted = paper("What is 102?", ["Much", "Little"]);
        let flat = of_paper(&formatted);
        let body = r#"{"en":["What is 10",{"tag":"sup","content":["2"]},"?"]}"#;
        formatted.items[0].body = serde_json::from_str(body).unwrap();
        assert_ne!(of_paper(&formatted), flat);
        assert_eq!(
            of_paper(&formatted),
            of_paper(&paper("What is 10²?", ["Much", "Little"]))
        );
    }

    #[test]
    fn a_drawn_fraction_is_not_its_digits_in_a_row() {
        let mut formatted = paper("Is 12 whole?", ["Yes", "No"]);
        let body = r#"{"en":["Is ",{"tag":"mfrac","content":["1","2"]}," whole?"]}"#;
        formatted.items[0].body = serde_json::from_str(body).unwrap();
        assert_eq!(
            of_paper(&formatted),
            of_paper(&paper("Is 1/2 whole?", ["Yes", "No"]))
        );
    }

    #[test]
    fn the_same_words_about_another_passage_or_picture_are_another_question() {
        let about = |passage: &str, name: &str, data: &str| {
            let mut paper = paper("Is this right?", ["Yes", "No"]);
            let image = Image {
                name: name.into(),
                alt: String::new(),
                width: None,
                height: None,
            };
            let picture = Picture {
                media_type: "image/png".into(),
                data: data.into(),
            };
            let nodes = vec![Node::Text(passage.into()), Node::Image(image)];
            paper.pictures.insert(name.into(), picture);
            paper.stimuli.push([("en".into(), nodes)].into());
            paper.items[0].stimulus = Some(0);
            of_paper(&paper)
        };
        let original = about("A map", "a.png", "AAAA");
        assert_eq!(original, about("A map", "b.png", "AAAA"));
        assert_ne!(original, about("A map", "a.png", "BBBB"));
        assert_ne!(original, about("A plan", "a.png", "AAAA"));
    }
}
