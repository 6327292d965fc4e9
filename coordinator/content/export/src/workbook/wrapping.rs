//! Splits a long text over several rows so that all of it is visible. A spreadsheet limits a row's height to 409 points
//! and cannot scroll within a row, so the text is cut, between words, into pieces that each fit on a laptop's screen.
//!
//! The reader's fonts are not known here. Widths are estimated generously, and every row gets a spare line.

/// The maximum number of text lines in one row. With the spare line, they take at most 336 points.
const LINES_PER_ROW: usize = 15;

/// The height of a line in points: fonts for Indian scripts need room above and below their letters.
const LATIN_LINE_POINTS: f64 = 15.0;
const OTHER_LINE_POINTS: f64 = 21.0;

/// The width of a digit. Character widths here are in tenths of it, whereas column widths are in whole digits.
const DIGIT: usize = 10;

/// The part of a text that goes into one row.
#[derive(Debug, PartialEq)]
pub(crate) struct Piece<'a> {
    pub(crate) text: &'a str,
    pub(crate) height_points: f64,
}

/// Splits `text` into rows for a column of `column_width`. Returns at least one piece, and the pieces concatenate to
/// `text`.
pub(crate) fn pieces(text: &str, column_width: u16) -> Vec<Piece<'_>> {
    let starts = line_starts(text, usize::from(column_width) * DIGIT);
    let ends = starts.iter().skip(LINES_PER_ROW).step_by(LINES_PER_ROW);
    let piece = |(lines, end): (&[usize], usize)| {
        let text = &text[lines[0]..end];
        let line_points = if text.is_ascii() {
            LATIN_LINE_POINTS
        } else {
            OTHER_LINE_POINTS
        };
        Piece {
            text,
            height_points: (lines.len() + 1) as f64 * line_points,
        }
    };
    let rows = starts
        .chunks(LINES_PER_ROW)
        .zip(ends.copied().chain([text.len()]));
    rows.map(piece).collect()
}

/// Returns the byte offset at which each line begins when `text` is wrapped to the width `room`.
fn line_starts(text: &str, room: usize) -> Vec<usize> {
    let mut starts = vec![0];
    // The widths of the line and of its last word so far, and where that word begins.
    let (mut line, mut word, mut word_start) = (0, 0, 0);
    for (place, letter) in text.char_indices() {
        let (next, width) = (place + letter.len_utf8(), width(letter));
        if line + width > room && !letter.is_whitespace() && !is_sign(letter) {
            if word == line {
                (word, word_start) = (0, place);
            }
            starts.push(word_start);
            line = word;
        }
        line += width;
        word += width;
        if letter.is_whitespace() {
            (word, word_start) = (0, next);
        }
        if letter == '\n' && next < text.len() {
            starts.push(next);
            line = 0;
        }
    }
    starts
}

/// Returns whether `letter` is a Devanagari sign or joiner that attaches to the preceding letter.
fn is_sign(letter: char) -> bool {
    matches!(letter, '\u{900}'..='\u{903}' | '\u{93a}'..='\u{94f}' | '\u{200c}' | '\u{200d}')
}

fn width(letter: char) -> usize {
    match letter {
        'M' | 'W' | 'm' | 'w' | '@' | '%' => 18,
        'A'..='Z' => 14,
        ' ' | 'i' | 'l' | '.' | ',' => 6,
        '\t' => 40,
        _ if letter.is_ascii() => 11,
        // Vowel signs beside their letter take room; those above and below it take none.
        '\u{903}' | '\u{93e}'..='\u{940}' | '\u{949}'..='\u{94c}' => 7,
        _ if is_sign(letter) => 0,
        '\u{80}'..='\u{97f}' => 16,
        _ => 22,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_short_text_is_one_low_row() {
        for text in ["", "Because."] {
            assert_eq!(
                pieces(text, 80),
                [Piece {
                    text,
                    height_points: 30.0
                }]
            );
        }
    }

    #[test]
    fn a_long_text_is_cut_between_words_and_no_row_is_too_high() {
        let essay = "नदी डोंगरातून वाहत येते आणि समुद्राला मिळते. ".repeat(100);
        let rows = pieces(&essay, 80);
        assert!(rows.len() > 2 && rows.iter().all(|row| row.text.ends_with(' ')));
        for text in [
            essay,
            "W".repeat(40_000),
            "a\n".repeat(2000),
            "कि".repeat(2250),
            " x".repeat(3000),
        ] {
            let rows = pieces(&text, 80);
            assert_eq!(rows.iter().map(|row| row.text).collect::<String>(), text);
            for row in rows {
                assert!(row.height_points <= 409.0 && row.text.chars().count() <= 32_767);
                assert!(row.text.lines().count() <= LINES_PER_ROW && !row.text.starts_with(is_sign));
            }
        }
    }
}
