//! Converts a draft's texts to the form in which a paper stores them: plain text, plus content nodes and pictures if
//! they are formatted. Anything that cannot be shown as intended is an error.

use std::{
    collections::{BTreeMap, btree_map::Entry},
    sync::Arc,
};

use protocol::paper::{Choice, Flow, Node, Picture, Text};
use qti::{
    markup::Loss,
    picture::{NotAPicture, picture},
};

use super::{Undeliverable, typeset::Typesetter};
use crate::{
    draft::{AttachedFile, Passage, Passages, Shown},
    markup::raw_text::{Topic, check_characters},
    question::limits::PICTURES_BYTES_MAX,
    sanitise::{of_plain, plain_of},
    text::spaces,
};

/// A text in every language. `text` is the plain version. `body` is the formatted version, and is empty if no language
/// has formatting.
pub(super) struct Content {
    pub(super) text: Text,
    pub(super) body: Flow,
}

impl Content {
    /// Returns the text as content nodes, even if it has no formatting.
    pub(super) fn flow(self) -> Flow {
        if !self.body.is_empty() {
            return self.body;
        }
        let plain = self.text.into_iter();
        plain
            .map(|(language, text)| (language, of_plain(&text)))
            .collect()
    }
}

/// The picture cache and the running MathML size, shared by all questions of a file.
#[derive(Default)]
pub(crate) struct Seen {
    /// Processed pictures, keyed by the memory address of the file's content, so that a picture which many questions
    /// show is processed once.
    pictures: BTreeMap<usize, (Arc<[u8]>, String, Picture)>,
    mathml_bytes: usize,
}

impl Seen {
    /// Converts a picture file's `content`. Returns the name that the picture has in the paper, and the picture.
    fn picture(&mut self, content: &Arc<[u8]>) -> Result<(&str, &Picture), NotAPicture> {
        // The cache keeps the `Arc` alive, so no other file can get the same address.
        let address = Arc::as_ptr(content).cast::<u8>().addr();
        let (_, name, picture) = match self.pictures.entry(address) {
            Entry::Occupied(seen) => seen.into_mut(),
            Entry::Vacant(unseen) => {
                let (name, taken) = picture(content)?;
                unseen.insert((Arc::clone(content), name, taken))
            }
        };
        Ok((name, picture))
    }
}

/// Converts the texts of one question to content, and collects the pictures that they show.
pub(super) struct Writer<'a> {
    files: &'a [AttachedFile],
    topic: Topic,
    seen: &'a mut Seen,
    pub(super) pictures: BTreeMap<String, Picture>,
    bytes: usize,
}

impl<'a> Writer<'a> {
    pub(super) fn new(files: &'a [AttachedFile], topic: Topic, seen: &'a mut Seen) -> Self {
        Self {
            files,
            topic,
            seen,
            pictures: BTreeMap::new(),
            bytes: 0,
        }
    }

    /// Converts one text in all its languages. `part` names it in errors.
    pub(super) fn content(
        &mut self,
        part: &str,
        passages: &Passages,
        chars_max: usize,
    ) -> Result<Content, Undeliverable> {
        let (mut text, mut body) = (Text::new(), Flow::new());
        for (language, passage) in passages {
            let (plain, nodes) = self.one(part, passage)?;
            let (plain, nodes) = self.typeset(part, plain, nodes)?;
            let held = plain.chars().count();
            match held {
                // A picture without alternative text is not an empty text. The checks report it separately.
                0 if nodes.as_ref().is_none_or(Vec::is_empty) => {
                    return Err(Undeliverable::Empty(part.to_owned()));
                }
                held if held > chars_max => {
                    return Err(Undeliverable::TooLong {
                        part: part.to_owned(),
                        held,
                        max: chars_max,
                    });
                }
                _ => {}
            }
            text.insert(language.clone(), plain);
            if let Some(nodes) = nodes {
                body.insert(language.clone(), nodes);
            }
        }
        if !body.is_empty() {
            for (language, plain) in &text {
                body.entry(language.clone()).or_insert_with(|| of_plain(plain));
            }
        }
        Ok(Content { text, body })
    }

    pub(super) fn choice(
        &mut self,
        id: u8,
        part: &str,
        passages: &Passages,
        chars_max: usize,
    ) -> Result<Choice, Undeliverable> {
        let content = self.content(part, passages, chars_max)?;
        Ok(Choice {
            body: content.body,
            ..Choice::plain(protocol::ids::OptionId(id), content.text)
        })
    }

    /// Replaces the TeX in a text with formulas. Refuses anything that candidates would still see raw.
    fn typeset(
        &mut self,
        part: &str,
        plain: String,
        nodes: Option<Vec<Node>>,
    ) -> Result<(String, Option<Vec<Node>>), Undeliverable> {
        let raw = |raw| Undeliverable::raw(part, &raw);
        check_characters(&plain).map_err(raw)?;
        if !self.topic.is_tex() && plain.contains(['$', '\\']) {
            let mut typesetter = Typesetter::new(&mut self.seen.mathml_bytes);
            let typeset = typesetter.nodes(nodes.as_deref().unwrap_or(&[Node::Text(plain.clone())]), 0);
            let typeset = typeset.map_err(|why| Undeliverable::Lost {
                part: part.to_owned(),
                loss: Loss::Formula(why),
            })?;
            if typesetter.has_formulas {
                self.topic.check(&typesetter.prose).map_err(raw)?;
                return Ok((plain_of(&typeset), Some(typeset)));
            }
        }
        self.topic.check(&plain).map_err(raw)?;
        Ok((plain, nodes))
    }

    fn one(&mut self, part: &str, passage: &Passage) -> Result<(String, Option<Vec<Node>>), Undeliverable> {
        let fragment = match passage.shown() {
            Shown::Plain(text) => return Ok((spaces::trimmed(text).to_owned(), None)),
            Shown::Unrendered => return Err(Undeliverable::Markdown(part.to_owned())),
            Shown::Html(fragment) => fragment,
        };
        if let Some(loss) = fragment.loss() {
            return Err(Undeliverable::Lost {
                part: part.to_owned(),
                loss: loss.clone(),
            });
        }
        if let Ok(plain) = fragment.plain() {
            return Ok((plain, None));
        }
        if let Some(element) = fragment.dropped().first() {
            return Err(Undeliverable::Markup {
                part: part.to_owned(),
                element: element.clone(),
            });
        }
        let mut nodes = fragment.nodes().map_err(|max| Undeliverable::TooDeep {
            part: part.to_owned(),
            max,
        })?;
        self.name_pictures(&mut nodes, passage)?;
        Ok((plain_of(&nodes), Some(nodes)))
    }

    /// Gives each picture the name that it has in the paper.
    fn name_pictures(&mut self, nodes: &mut [Node], passage: &Passage) -> Result<(), Undeliverable> {
        for node in nodes {
            match node {
                Node::Image(image) => image.name = self.picture(&image.name, passage)?,
                Node::Element(element) => self.name_pictures(&mut element.content, passage)?,
                Node::Hottext { content, .. } => self.name_pictures(content, passage)?,
                Node::Text(_) | Node::Part { .. } | Node::Gap { .. } => {}
            }
        }
        Ok(())
    }

    fn picture(&mut self, name: &str, passage: &Passage) -> Result<String, Undeliverable> {
        let file = file_named(passage.files(), name).or_else(|| file_named(self.files, name));
        let file = file.ok_or_else(|| Undeliverable::NoPicture(name.to_owned()))?;
        let read = self.seen.picture(&file.content);
        let (own_name, taken) = read.map_err(|why| Undeliverable::Picture {
            name: file.name.clone(),
            why,
        })?;
        if !self.pictures.contains_key(own_name) {
            self.bytes += file.content.len();
            if self.bytes > PICTURES_BYTES_MAX {
                return Err(Undeliverable::Pictures);
            }
            self.pictures.insert(own_name.to_owned(), taken.clone());
        }
        Ok(own_name.to_owned())
    }
}

/// Finds the file that a text calls `name`. Texts may write spaces as `%20`.
pub(crate) fn file_named<'a>(files: &'a [AttachedFile], name: &str) -> Option<&'a AttachedFile> {
    let spaced = name.replace("%20", " ");
    files.iter().find(|file| file.name == name || file.name == spaced)
}
