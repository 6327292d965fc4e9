//! As much of Markdown as the checks need: headings, links and code.

use std::{
    collections::{BTreeMap, BTreeSet},
    path::Path,
};

/// Each file's text, by its path from the root of the checkout.
pub(super) type Files = BTreeMap<String, String>;

pub(super) type Pages<'a> = BTreeMap<&'a str, Page>;

#[derive(Default)]
pub(super) struct Page {
    pub(super) anchors: BTreeSet<String>,
    /// The targets of links and pictures.
    pub(super) links: Vec<String>,
    /// The code between backticks.
    pub(super) spans: Vec<String>,
    /// The lines of fenced blocks. A line that ends in a backslash is joined with the next.
    pub(super) block_lines: Vec<String>,
}

pub(super) fn is_page(path: &str) -> bool {
    Path::new(path).extension().is_some_and(|ending| ending == "md")
}

pub(super) fn parse_all(files: &Files) -> Pages<'_> {
    files
        .iter()
        .filter(|(path, _)| is_page(path))
        .map(|(path, text)| (path.as_str(), Page::parse(text)))
        .collect()
}

/// The anchor that GitHub gives a heading.
pub(super) fn anchor(heading: &str) -> String {
    let dashed = heading.trim().to_lowercase().replace(' ', "-");
    dashed.replace(
        |letter: char| !letter.is_alphanumeric() && !"-_".contains(letter),
        "",
    )
}

impl Page {
    fn parse(text: &str) -> Self {
        let (mut page, mut prose, mut is_fenced) = (Self::default(), Vec::new(), false);
        let text = text.replace("\\\n", " ");
        for line in text.lines().map(str::trim) {
            if line.starts_with("```") {
                is_fenced = !is_fenced;
            } else if is_fenced {
                page.block_lines.push(line.to_owned());
            } else {
                page.add_heading(line);
                prose.push(line);
            }
        }
        for paragraph in prose.split(|line| line.is_empty()) {
            for (index, part) in paragraph.join(" ").split('`').enumerate() {
                match index % 2 {
                    0 => page.add_links(part),
                    _ => page.spans.push(part.to_owned()),
                }
            }
        }
        page
    }

    fn add_heading(&mut self, line: &str) {
        let Some(heading) = line.trim_start_matches('#').strip_prefix(' ') else {
            return;
        };
        let first = anchor(heading);
        let (mut name, mut repeats) = (first.clone(), 0);
        while !self.anchors.insert(name) {
            repeats += 1;
            name = format!("{first}-{repeats}");
        }
    }

    fn add_links(&mut self, text: &str) {
        for opening in ["](", "src=\"", "href=\""] {
            let targets = text
                .split(opening)
                .skip(1)
                .filter_map(|rest| rest.split([')', '"', ' ']).next());
            self.links.extend(targets.map(str::to_owned));
        }
    }
}
