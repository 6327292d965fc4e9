//! Applies CSS to an item's text: reads its stylesheets, and rewrites the meaningful rules and inline styles as
//! elements.

use super::{pictures::Source, place::TextContext, walk::Walk};
use crate::{
    fault::Fault,
    files::resolve,
    markup::{Stylesheet, restyle},
    xml::Element,
};
use protocol::paper::Node;

/// The maximum total size of the stylesheets that are read for one text. Classes in further stylesheets count as
/// undefined.
const CSS_BYTES_MAX: usize = 512 * 1024;

impl Walk<'_> {
    /// Converts `body` after applying its styles. `owner` is the element that names the stylesheets.
    pub(super) fn styled_content(
        &mut self,
        owner: &Element,
        body: &Element,
        place: TextContext,
    ) -> Vec<Node> {
        let mut restyled = body.clone();
        match restyle(&mut restyled, &stylesheet(owner, self.source)) {
            Ok(()) => self.content(&restyled, place),
            Err(lost) => {
                // Report the body's other faults too, and first, because an unknown element is a more useful message
                // than its style.
                let nodes = self.content(body, place);
                self.faults.add(Fault {
                    line: lost.line,
                    problem: lost.loss.to_string(),
                });
                nodes
            }
        }
    }
}

fn stylesheet(owner: &Element, source: Source<'_>) -> Stylesheet {
    let mut named = owner.elements_named("stylesheet").peekable();
    let (package, folder) = match source {
        Source::Package(package, folder) => (package, folder),
        Source::Alone if named.peek().is_some() => return Stylesheet::unseen(),
        Source::Alone => return Stylesheet::default(),
    };
    let files = named
        .filter(|sheet| sheet.attribute("media") != Some("print"))
        .filter_map(|sheet| package.get(&resolve(folder, sheet.attribute("href")?)?));
    let mut css = String::new();
    for file in files {
        if css.len() + file.len() <= CSS_BYTES_MAX {
            css.push_str(String::from_utf8_lossy(file).trim_start_matches('\u{feff}'));
        }
    }
    Stylesheet::parse(&css)
}
