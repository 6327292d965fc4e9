//! Converts blocks to the text of a question: plain text if they have no formatting, and otherwise HTML, which is
//! sanitised like all imported HTML.

use quick_xml::escape::{escape, partial_escape};

use super::{Block, Line, Object, Style, lines, text_of};
use crate::{
    draft::{Markup, PASSAGE_CHARS_MAX, Passage},
    question::remains::missing,
};

const TAGS: [(Style, &str); 5] = [
    (Style::BOLD, "b"),
    (Style::ITALIC, "i"),
    (Style::UNDERLINE, "u"),
    (Style::SUPERSCRIPT, "sup"),
    (Style::SUBSCRIPT, "sub"),
];

/// Converts `blocks` to a [`Passage`], ignoring the character formats in `hidden`. The error describes what cannot be
/// shown to candidates.
pub(crate) fn passage(blocks: &[Block], hidden: Style) -> Result<Passage, String> {
    let all = lines(blocks);
    if let Some(loss) = all.iter().find_map(|line| line.loss.as_deref()) {
        return Err(loss.to_owned());
    }
    let is_plain = |line: &Line| {
        line.spans
            .iter()
            .all(|span| span.object.is_none() && tags(span.style.without(hidden)).next().is_none())
    };
    let passage = if blocks.iter().all(|block| block.as_line().is_some_and(is_plain)) {
        let texts: Vec<String> = all.iter().map(|line| line.text.replace('\t', " ")).collect();
        Passage::new(Markup::Plain, &texts.join("\n"))
    } else {
        let mut html = String::new();
        write_blocks(blocks, hidden, &mut html);
        Passage::new(Markup::Html, &html)
    };
    passage.map_err(|fault| fault.to_string())
}

/// Like [`passage`], but gives what can be read of any blocks. A note stands where something cannot be shown.
pub(crate) fn despite_losses(blocks: &[Block], hidden: Style) -> Passage {
    let mut blocks = blocks.to_vec();
    for block in &mut blocks {
        block.for_each_line(&mut |line| {
            if let Some(loss) = line.loss.take() {
                line.push(&format!(" {}", missing(&loss)), Style::default());
            }
        });
    }
    passage(&blocks, hidden).unwrap_or_else(|why| {
        let text = text_of(&blocks);
        let start = text
            .chars()
            .filter(|one| !one.is_control())
            .take(PASSAGE_CHARS_MAX / 2);
        Passage::of_cell(format!("{} {}", start.collect::<String>(), missing(&why)))
    })
}

fn tags(style: Style) -> impl DoubleEndedIterator<Item = &'static str> {
    TAGS.into_iter()
        .filter(move |(format, _)| style.has(*format))
        .map(|(_, tag)| tag)
}

/// Appends `blocks` to `html`. Each paragraph and cell gets a newline, so that numbers in neighbouring ones do not run
/// together when translations are compared.
fn write_blocks(blocks: &[Block], hidden: Style, html: &mut String) {
    for block in blocks {
        match block {
            Block::Line(line) if blocks.len() == 1 => write_line(line, hidden, html),
            Block::Line(line) => {
                html.push_str("<p>");
                write_line(line, hidden, html);
                html.push_str("\n</p>");
            }
            Block::Table(rows) => {
                html.push_str("<table>");
                for row in rows {
                    html.push_str("<tr>");
                    for cell in row {
                        html.push_str("<td");
                        let spans = [("colspan", cell.colspan), ("rowspan", cell.rowspan)].into_iter();
                        html.extend(
                            spans
                                .filter(|(_, span)| *span > 1)
                                .map(|(name, span)| format!(" {name}=\"{span}\"")),
                        );
                        html.push('>');
                        write_blocks(&cell.blocks, hidden, html);
                        html.push_str("</td>\n");
                    }
                    html.push_str("</tr>");
                }
                html.push_str("</table>");
            }
        }
    }
}

fn write_line(line: &Line, hidden: Style, html: &mut String) {
    for span in &line.spans {
        match span.object.as_deref() {
            Some(Object::Formula(mathml)) => html.push_str(mathml),
            Some(Object::Picture(picture)) => {
                html.extend([
                    "<img src=\"",
                    &picture.file.name,
                    "\" alt=\"",
                    &escape(picture.alt.as_str()),
                    "\"",
                ]);
                html.extend(
                    picture
                        .size
                        .map(|(width, height)| format!(" width=\"{width}\" height=\"{height}\"")),
                );
                html.push('>');
            }
            None => {
                let style = span.style.without(hidden);
                html.extend(tags(style).flat_map(|tag| ["<", tag, ">"]));
                html.push_str(&partial_escape(&line.text[span.range.clone()]));
                html.extend(tags(style).rev().flat_map(|tag| ["</", tag, ">"]));
            }
        }
    }
}
