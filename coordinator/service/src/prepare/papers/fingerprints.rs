//! Fingerprints that recognise a question in another paper, regardless of its number, its marks, the order of its
//! options, or its source file.
//!
//! A question's fingerprints never depend on the answer key. They are kept only in memory, because they could confirm a
//! guess at a sealed question.

use std::hash::{DefaultHasher, Hash as _, Hasher as _};

use papers::{ItemKey, Key, Marks, answer_key::words};
use protocol::paper::{Choice, Flow, Image, Item, KindOf, Node, Paper, Text};

/// Punctuation and invisible joiners, which are ignored because they change when a question is retyped. Signs such as
/// `+` and `-` are kept, because they carry meaning.
const IGNORED: &str = ".,:;?!'\"‘’“”।\u{200c}\u{200d}";

/// A question has one fingerprint in each language of its paper. Two questions are the same if they share any.
pub(crate) type Fingerprints = Vec<u64>;

/// Collects the words and pictures of one question in one language.
struct Content<'a> {
    paper: &'a Paper,
    language: &'a str,
    pieces: Vec<String>,
}

/// Returns the fingerprints of each question. A hand-marked question has no answer key to leak, and gets none.
pub(super) fn of_paper(paper: &Paper) -> Vec<Fingerprints> {
    let of_item = |item: &Item| {
        if item.is_marked_by_hand {
            Vec::new()
        } else {
            of_question(paper, item)
        }
    };
    paper.items.iter().map(of_item).collect()
}

/// Returns the fingerprints of one question, even a hand-marked one.
pub(crate) fn of_question(paper: &Paper, item: &Item) -> Fingerprints {
    paper
        .languages
        .iter()
        .filter_map(|language| fingerprint(paper, item, language))
        .collect()
}

/// Returns the fingerprints of a key's right answers, based on the options' text rather than their positions. No API
/// response may depend on them while the key is sealed.
pub(crate) fn of_key(paper: &Paper, item: &Item, key: &ItemKey) -> Fingerprints {
    let in_language = |language: &String| {
        let mut content = Content {
            paper,
            language,
            pieces: Vec::new(),
        };
        for one in [&key.key].into_iter().chain(&key.also) {
            content.add_key(item, one);
        }
        content.finish()
    };
    paper.languages.iter().filter_map(in_language).collect()
}

fn fingerprint(paper: &Paper, item: &Item, language: &str) -> Option<u64> {
    let mut content = Content {
        paper,
        language,
        pieces: Vec::new(),
    };
    content.add(&item.stem, &item.body);
    if let Some(passage) = item
        .stimulus
        .and_then(|index| paper.stimuli.get(usize::from(index)))
    {
        content.add(&Text::new(), passage);
    }
    content.add_options(&item.kind);
    if let KindOf::Parts(parts) = &item.kind {
        for part in parts {
            content.add(&part.label, &part.body);
            content.add_options(&part.kind);
        }
    }
    content.finish()
}

impl Content<'_> {
    fn finish(self) -> Option<u64> {
        let mut pieces = self.pieces;
        pieces.retain(|piece| !piece.is_empty());
        pieces.sort_unstable();
        let mut hasher = DefaultHasher::new();
        pieces.hash(&mut hasher);
        (!pieces.is_empty()).then(|| hasher.finish())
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
            self.pieces
                .push(words(item, &alone, &[self.language.to_owned()]).to_lowercase());
        }
        for option in item.kind.options().iter().filter(|one| chosen.contains(&one.id)) {
            self.add(&option.text, &option.body);
        }
    }

    /// Adds a text and its pictures. It prefers the plain text if there is one, so that formatting makes no difference.
    fn add(&mut self, plain: &Text, formatted: &Flow) {
        let mut words = String::new();
        if let Some(nodes) = formatted.get(self.language) {
            self.walk(nodes, &mut words);
        }
        let words = plain
            .get(self.language)
            .filter(|text| !text.is_empty())
            .unwrap_or(&words);
        let letters = words
            .chars()
            .filter(|sign| !sign.is_whitespace() && !IGNORED.contains(*sign));
        self.pieces.push(letters.flat_map(char::to_lowercase).collect());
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
                Node::Element(element) => self.walk(&element.content, words),
                Node::Hottext { content, .. } => self.walk(content, words),
                Node::Image(image) => self.add_picture(image),
                Node::Part { .. } | Node::Gap { .. } => {}
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use protocol::{
        ids::{ItemNo, OptionId},
        paper::{PaperOrder, Picture},
    };

    use super::*;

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
