//! Keeps arithmetic in left-to-right order within Urdu and Sindhi text, where a browser would draw `15 - 3` as
//! `3 - 15`. The input is HTML that the proof itself wrote, in which `<`, `>` and `&` occur only in tags and entities.

/// Inline elements that can be part of an arithmetic expression.
const INLINE: [&str; 8] = ["math", "sup", "sub", "i", "em", "b", "strong", "u"];

pub(super) fn is_arabic_letter(character: char) -> bool {
    is_arabic(character) && character.is_alphabetic()
}

fn is_arabic(character: char) -> bool {
    matches!(character, '\u{600}'..='\u{6ff}' | '\u{750}'..='\u{77f}' | '\u{fb50}'..='\u{fdff}' | '\u{fe70}'..='\u{fefc}')
}

/// Forces each run of digits, Latin letters and symbols to be drawn left to right, with `<bdo>`. Bidi isolation would
/// not be enough, because numbers in Arabic-Indic digits are reordered even then.
pub(super) fn isolated(html: &str) -> String {
    if !html.contains(is_arabic) {
        return html.to_owned();
    }
    let (mut written, mut run, mut rest) = (String::new(), Vec::new(), html);
    while let Some((token, is_in_run)) = token(rest) {
        rest = &rest[token.len()..];
        if is_in_run {
            run.push(token);
        } else {
            write_run(&std::mem::take(&mut run), &mut written);
            written.push_str(token);
        }
    }
    write_run(&run, &mut written);
    written
}

/// Returns the first token of `html` (a character, entity, tag or inline element), and whether it can be part of an
/// expression.
fn token(html: &str) -> Option<(&str, bool)> {
    let through = |end: &str| html.find(end).map_or(html, |place| &html[..place + end.len()]);
    Some(match html.chars().next()? {
        '&' => (through(";"), true),
        '<' => {
            let name = html[1..].split([' ', '>']).next()?;
            let whole = INLINE.contains(&name).then(|| through(&format!("</{name}>")));
            let is_simple = |whole: &&str| {
                name == "math" || (whole.matches('<').count() == 2 && !whole.contains(is_arabic_letter))
            };
            whole
                .filter(is_simple)
                .map_or((through(">"), false), |whole| (whole, true))
        }
        first => (
            &html[..first.len_utf8()],
            !is_arabic(first) || first.is_numeric() || ('\u{66a}'..='\u{66c}').contains(&first),
        ),
    })
}

/// Appends `run` to `html`, wrapping the expression in `<bdo>`. Sentence punctuation and unmatched brackets at either
/// end stay outside.
fn write_run(run: &[&str], html: &mut String) {
    let mut is_paired = vec![false; run.len()];
    let mut open = Vec::new();
    for (place, token) in run.iter().enumerate() {
        if matches!(*token, "(" | "[" | "{") {
            open.push(place);
        } else if matches!(*token, ")" | "]" | "}")
            && let Some(start) = open.pop()
        {
            (is_paired[start], is_paired[place]) = (true, true);
        }
    }
    let is_operand = |place: &usize| {
        is_paired.get(*place) == Some(&true)
            || run.get(*place).is_some_and(|token| {
                token.starts_with(|first: char| first.is_alphanumeric() || "<√∠₹%°_".contains(first))
            })
    };
    let is_start = |place: &usize| {
        is_operand(place) || (matches!(run[*place], "-" | "−" | "+" | "±" | ".") && is_operand(&(place + 1)))
    };
    let is_end = |place: &usize| is_operand(place) || run[..=*place].ends_with(&["=", " ", "?"]);
    match ((0..run.len()).find(is_start), (0..run.len()).rfind(is_end)) {
        (Some(start), Some(end)) => html.extend(
            [
                &run[..start],
                &["<bdo dir=\"ltr\">"],
                &run[start..=end],
                &["</bdo>"],
                &run[end + 1..],
            ]
            .concat(),
        ),
        _ => html.extend(run.iter().copied()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn expressions_are_wrapped_whole_and_nothing_else_is() {
        for marked in [
            "حل: «15 - 3»۔",
            "«١٥ - ٣»",
            "حل «(-2 + x<sup>2</sup>) &lt; 5%».",
            "(حل «-3»)<br>«4 = ?»",
            "<b>حل «2»</b> «<math><mtext>حل 1</mtext></math>»",
            "15 - 3",
        ] {
            let expected = marked.replace('«', "<bdo dir=\"ltr\">").replace('»', "</bdo>");
            assert_eq!(isolated(&marked.replace(['«', '»'], "")), expected);
        }
    }
}
