//! Renders dates, times and durations in formats such as `dd-mm-yyyy`, `d mmm yy`, `h:mm AM/PM` and `[h]:mm`.

use calamine::ExcelDateTime;

const MONTHS: [&str; 12] = [
    "January",
    "February",
    "March",
    "April",
    "May",
    "June",
    "July",
    "August",
    "September",
    "October",
    "November",
    "December",
];

/// The weekdays, indexed by a date's serial number modulo 7. Spreadsheets treat day 1 as a Sunday.
const DAYS: [&str; 7] = [
    "Saturday",
    "Sunday",
    "Monday",
    "Tuesday",
    "Wednesday",
    "Thursday",
    "Friday",
];

enum Piece {
    Text(String),
    Letters(char, usize),
    /// `AM/PM`, or `A/P` if the flag is set.
    HalfOfDay(bool),
    /// `[h]`: the total hours, which may exceed a day.
    AllHours,
}

/// Renders the date. `None` if `code` contains something unsupported.
pub(super) fn shown(value: &ExcelDateTime, code: &str) -> Option<String> {
    let pieces = pieces(code)?;
    let has_halves = pieces.iter().any(|piece| matches!(piece, Piece::HalfOfDay(_)));
    let (year, month, day, hour, minute, second, _) = value.to_ymd_hms_milli();
    let is_minute = |place: usize| {
        let letter = |piece: &Piece| match piece {
            Piece::Letters(letter, _) => Some(*letter),
            Piece::AllHours => Some('h'),
            Piece::Text(_) | Piece::HalfOfDay(_) => None,
        };
        pieces[..place].iter().rev().find_map(letter) == Some('h')
            || pieces[place + 1..].iter().find_map(letter) == Some('s')
    };
    let mut shown = String::new();
    for (place, piece) in pieces.iter().enumerate() {
        let part = match piece {
            Piece::Text(text) => text.clone(),
            Piece::HalfOfDay(is_short) => {
                let half = if hour < 12 { "AM" } else { "PM" };
                half[..if *is_short { 1 } else { 2 }].to_owned()
            }
            Piece::AllHours => ((value.as_f64() * 24.0 + 1e-6).floor() as i64).to_string(),
            Piece::Letters('y', 1..=2) => format!("{:02}", year % 100),
            Piece::Letters('y', _) => year.to_string(),
            Piece::Letters('m', width @ 1..=2) if is_minute(place) => padded(minute, *width),
            Piece::Letters('m', width @ 1..=2) => padded(month, *width),
            Piece::Letters('m', width) => {
                let name = MONTHS.get(usize::from(month).checked_sub(1)?)?;
                shortened(name, *width)
            }
            Piece::Letters('d', width @ 1..=2) => padded(day, *width),
            Piece::Letters('d', width) => shortened(DAYS[(value.as_f64() as usize) % 7], *width),
            Piece::Letters('h', width) if has_halves => padded((hour + 11) % 12 + 1, *width),
            Piece::Letters('h', width) => padded(hour, *width),
            Piece::Letters(_, width) => padded(second, *width),
        };
        shown.push_str(&part);
    }
    Some(shown.trim().to_owned())
}

/// Returns whether the date may have been typed as a fraction or a range. LibreOffice takes `3/4` for a date, gives the
/// cell a short format, and shows `03/04/26`.
pub(super) fn is_accidental(value: &ExcelDateTime, code: &str) -> bool {
    let (_, _, day, ..) = value.to_ymd_hms_milli();
    let code = code.split_once(']').map_or(code, |(_, code)| code);
    let is_short = matches!(
        code.replace('\\', "").to_ascii_lowercase().as_str(),
        "mm/dd/yy" | "dd/mm/yy" | "m/d/yy" | "d/m/yy" | "m/d/yyyy" | "dd-mm-yy" | "dd.mm.yy"
    );
    is_short && day <= 12
}

fn padded(number: u8, width: usize) -> String {
    format!("{number:0width$}")
}

/// Shortens a month's or weekday's name by the width of its format code: to three letters for `mmm`, and to the initial
/// for `mmmmm`. Other widths keep the whole name.
fn shortened(name: &str, width: usize) -> String {
    let letters = match width {
        3 => 3,
        5 => 1,
        _ => name.len(),
    };
    name[..letters].to_owned()
}

fn pieces(code: &str) -> Option<Vec<Piece>> {
    let mut pieces = Vec::new();
    // The section after a semicolon applies to text values.
    let mut rest = code.split(';').next()?;
    while let Some(first) = rest.chars().next() {
        let lower = first.to_ascii_lowercase();
        let after = &rest[first.len_utf8()..];
        let (piece, after) = match lower {
            '"' => {
                let (text, after) = after.split_once('"')?;
                (Piece::Text(text.to_owned()), after)
            }
            '\\' | '_' => {
                let next = after.chars().next()?;
                let text = if first == '_' { ' ' } else { next };
                (Piece::Text(text.to_string()), &after[next.len_utf8()..])
            }
            '[' => {
                let (inside, after) = after.split_once(']')?;
                match inside.to_ascii_lowercase().as_str() {
                    "h" | "hh" => (Piece::AllHours, after),
                    _ if inside.starts_with("$-") => (Piece::Text(String::new()), after),
                    _ => return None,
                }
            }
            'a' => {
                let is_short = !rest
                    .get(..5)
                    .is_some_and(|word| word.eq_ignore_ascii_case("am/pm"));
                let length = if is_short { 3 } else { 5 };
                if is_short && !rest.get(..3)?.eq_ignore_ascii_case("a/p") {
                    return None;
                }
                (Piece::HalfOfDay(is_short), &rest[length..])
            }
            'y' | 'm' | 'd' | 'h' | 's' => {
                let same = rest
                    .chars()
                    .take_while(|c| c.eq_ignore_ascii_case(&lower))
                    .count();
                (Piece::Letters(lower, same), &rest[same..])
            }
            '-' | '/' | ':' | ' ' | '.' | ',' => (Piece::Text(first.to_string()), after),
            // Codes such as `ss.0` and `@` are not supported.
            _ => return None,
        };
        rest = after;
        pieces.push(piece);
    }
    Some(pieces)
}
