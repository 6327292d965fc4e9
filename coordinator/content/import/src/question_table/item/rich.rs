//! Converts the pictures and tables in a cell to HTML. A picture is named as `[map.png: the rivers of Pune]` or
//! anchored to the cell. An anchored picture is shown below the text, or where the text says `[picture 1: the rivers]`. A
//! table's lines begin and end with `|`.

use crate::{beside::is_picture, tables::table::AnchoredPicture};

/// The prefix of a cell that is written in HTML, as in GIFT.
pub(crate) const HTML: &str = "[html]";

/// Converts a cell to HTML. Returns `None` if it is plain text.
pub(super) fn html(text: &str, formatted: Option<&str>, laid: &[&AnchoredPicture]) -> Option<String> {
    if formatted.is_none() && laid.is_empty() && !text.contains(['|', '[']) {
        return None;
    }
    let mut pictures = Laid::new(laid);
    let written = text.strip_prefix(HTML);
    let mut shown = |line: &str| with_pictures(line, &mut pictures);
    let mut html = match (written, formatted) {
        (Some(html), _) => shown(html),
        (None, Some(html)) => with_tables(&lines_of(html).iter().map(|line| shown(line)).collect::<Vec<_>>()),
        (None, None) => with_tables(&text.lines().map(|line| shown(&escaped(line))).collect::<Vec<_>>()),
    };
    for picture in pictures.unplaced {
        let (name, words) = (escaped(&picture.name), escaped(&picture.words));
        html.extend(["<br>", &image(&name, &words)]);
    }
    let is_plain = written.or(formatted).is_none() && !html.contains("<img ") && !html.contains("<table>");
    (!is_plain).then_some(html)
}

/// Splits formatted text into lines. LibreOffice counts a line end to the formatting before it, so the closing tags that
/// would hide the `|` of a table's row go back to the line above.
fn lines_of(html: &str) -> Vec<String> {
    let mut lines: Vec<String> = Vec::new();
    for mut line in html.split("<br>") {
        if let Some((before, _)) = line.split_once('|')
            && before
                .split_inclusive('>')
                .all(|tag| tag.starts_with("</") && tag.ends_with('>'))
            && let Some(above) = lines.last_mut()
        {
            above.push_str(before);
            line = &line[before.len()..];
        }
        lines.push(line.to_owned());
    }
    lines
}

/// The pictures that are anchored to a cell.
struct Laid<'a> {
    /// The order in which the text counts them, which is from left to right.
    counted: Vec<&'a AnchoredPicture>,
    /// The pictures that the text has not named so far.
    unplaced: Vec<&'a AnchoredPicture>,
}

impl<'a> Laid<'a> {
    fn new(laid: &[&'a AnchoredPicture]) -> Self {
        let mut counted = laid.to_vec();
        counted.sort_by_key(|picture| (picture.column != laid[0].column, picture.left));
        Self {
            counted,
            unplaced: laid.to_vec(),
        }
    }

    /// Returns the `img` element for the words in square brackets, if they name a picture.
    fn image(&mut self, inside: &str) -> Option<String> {
        let (name, words) = inside.split_once(':').unwrap_or((inside, ""));
        let words = words.trim().replace('"', "&quot;");
        let Some((number, size)) = numbered(inside) else {
            return is_picture(name.trim()).then(|| image(name.trim(), &words));
        };
        let picture = *self.counted.get(number - 1)?;
        self.unplaced.retain(|other| other.name != picture.name);
        let words = if words.is_empty() {
            escaped(&picture.words)
        } else {
            words
        };
        Some(format!(
            "<img src=\"{}\" alt=\"{words}\"{size}>",
            escaped(&picture.name)
        ))
    }
}

/// Parses `picture 2: words` or `picture 2, 240x120: words`. Returns the number, and the size as attributes of HTML.
fn numbered(inside: &str) -> Option<(usize, String)> {
    let (head, _) = inside.strip_prefix("picture ")?.split_once(':')?;
    let (number, size) = head.split_once(',').unwrap_or((head, "x"));
    let (width, height) = size.trim().split_once('x')?;
    let mut attributes = String::new();
    for (name, side) in [(" width=", width), (" height=", height)] {
        if !side.is_empty() {
            attributes.extend([name, "\"", &side.parse::<u16>().ok()?.to_string(), "\""]);
        }
    }
    Some((
        number.trim().parse().ok().filter(|number| *number > 0)?,
        attributes,
    ))
}

/// Returns whether `text` names an anchored picture beyond the `laid` ones that its cell has.
pub(super) fn lacks_picture(text: &str, laid: usize) -> bool {
    let mut named = text.split('[').skip(1).filter_map(numbered);
    named.any(|(number, _)| number > laid)
}

/// Returns whether `text` mentions a picture's file name without the brackets that would show it.
pub(super) fn only_names_a_picture(text: &str) -> bool {
    let signs = |letter: char| letter.is_whitespace() || matches!(letter, '(' | ')' | ',' | ';' | '"' | ':');
    !text.contains('[') && text.split(signs).any(is_picture)
}

/// Returns whether `text` seems to contain a table in which some lines lack the closing `|`.
pub(super) fn has_open_table(text: &str) -> bool {
    let lines: Vec<&str> = text.lines().map(str::trim).collect();
    let is_row = |line: &str| line.starts_with('|') && line.matches('|').count() > 1;
    let mut pairs = lines.windows(2);
    pairs.any(|pair| pair.iter().all(|line| is_row(line)) && !pair.iter().all(|line| line.ends_with('|')))
}

fn escaped(text: &str) -> String {
    let text = text.replace('&', "&amp;").replace('<', "&lt;");
    text.replace('>', "&gt;").replace('"', "&quot;")
}

fn image(name: &str, words: &str) -> String {
    format!("<img src=\"{name}\" alt=\"{words}\">")
}

/// Replaces each `[name: description]` in `line` with an `img` element.
fn with_pictures(line: &str, laid: &mut Laid<'_>) -> String {
    let mut shown = String::with_capacity(line.len());
    let mut rest = line;
    while let Some((before, after)) = rest.split_once('[') {
        let named = after
            .split_once(']')
            .and_then(|(inside, after)| Some((laid.image(inside)?, after)));
        shown.push_str(before);
        rest = if let Some((image, after)) = named {
            shown.push_str(&image);
            after
        } else {
            shown.push('[');
            after
        };
    }
    shown + rest
}

/// Joins `lines` as HTML, turning runs of `|` lines into tables. A single such line is not a table, because `|x|` is an
/// absolute value.
fn with_tables(lines: &[String]) -> String {
    let is_row = |line: &String| {
        let line = line.trim();
        line.len() > 2 && line.starts_with('|') && line.ends_with('|')
    };
    let mut html = String::new();
    let mut place = 0;
    while place < lines.len() {
        let rows = lines[place..].iter().take_while(|line| is_row(line)).count();
        if rows > 1 {
            html.push_str(&table(&lines[place..place + rows]));
            place += rows;
            continue;
        }
        html.push_str(&lines[place]);
        place += 1;
        if place < lines.len() {
            html.push_str("<br>");
        }
    }
    html
}

/// Builds an HTML table. If the second row is a line of dashes, the first row is the header.
fn table(rows: &[String]) -> String {
    let cells = |row: &String| -> Vec<String> {
        let inner = row.trim().trim_start_matches('|');
        let inner = inner.strip_suffix('|').unwrap_or(inner);
        // `\|` is a literal bar.
        let inner = inner.replace("\\|", "&#124;");
        inner.split('|').map(|cell| cell.trim().to_owned()).collect()
    };
    let is_line = |row: &String| row.chars().all(|letter| matches!(letter, '|' | '-' | ':' | ' '));
    let has_names = is_line(&rows[1]);
    let mut html = "<table>".to_owned();
    for (place, row) in rows.iter().enumerate().filter(|(_, row)| !is_line(row)) {
        let tag = if has_names && place == 0 { "th" } else { "td" };
        html.push_str("<tr>");
        for cell in cells(row) {
            html.extend(["<", tag, ">", &cell, "</", tag, ">"]);
        }
        html.push_str("</tr>");
    }
    html + "</table>"
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pictures_and_tables_are_told_from_text() {
        let of = |text: &str| html(text, None, &[]);
        for plain in [
            "a < b",
            "|x| = 3",
            "[1, 2]",
            "[see below]",
            "|x|\nand more",
            "a|b",
        ] {
            assert_eq!(of(plain), None, "{plain}");
        }
        assert_eq!(
            of("Look: [my map.png: rivers \"A\" & B]\nWhich?").unwrap(),
            "Look: <img src=\"my map.png\" alt=\"rivers &quot;A&quot; &amp; B\"><br>Which?"
        );
        assert_eq!(
            of("Read:\n| Town | People |\n|---|---|\n| Pune | 31 |\nWhich?").unwrap(),
            "Read:<br><table><tr><th>Town</th><th>People</th></tr><tr><td>Pune</td><td>31</td></tr></table>Which?"
        );
        assert_eq!(
            of("|a|b|\n|c|d|").unwrap(),
            "<table><tr><td>a</td><td>b</td></tr><tr><td>c</td><td>d</td></tr></table>"
        );
    }

    #[test]
    fn a_picture_that_lies_on_a_cell_stands_below_its_text() {
        let laid = AnchoredPicture {
            name: "laid-2.png".to_owned(),
            words: "a map".to_owned(),
            ..AnchoredPicture::default()
        };
        assert_eq!(
            html("Which river?", Some("Which <b>river</b>?"), &[&laid]).unwrap(),
            "Which <b>river</b>?<br><img src=\"laid-2.png\" alt=\"a map\">"
        );
    }

    #[test]
    fn a_table_below_a_formatted_line_keeps_its_first_row() {
        assert_eq!(
            html("x\n|a|\n|b|", Some("<i>x<br></i>|a|<br>|b|"), &[]).unwrap(),
            "<i>x</i><br><table><tr><td>a</td></tr><tr><td>b</td></tr></table>"
        );
    }

    #[test]
    fn a_picture_named_in_another_way_is_noticed() {
        assert!(only_names_a_picture("See the map (map.png)."));
        assert!(!only_names_a_picture("See [map.png: rivers]."));
        assert!(!only_names_a_picture("Save it as PNG."));
    }
}
