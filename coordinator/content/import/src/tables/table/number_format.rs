//! Renders a number as a spreadsheet shows it, from its number format code (ECMA-376 part 1, 18.8.31). People mean what
//! they see in a cell: `20%`, `007`, `1/2`, `₹ 1,250`, `15-08-1947`. The crate `ssfmt` does the work.

use rust_decimal::Decimal;
use ssfmt::{DateSystem, FormatOptions};

use crate::fault::Problem;

/// Why a number cannot be rendered as its author saw it.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum NotShown {
    #[error(
        "is a number of more than 15 digits, of which spreadsheets keep only 15; format the column as Text and type it again"
    )]
    TooLong,
    #[error(
        "is a date or time whose form depends on the computer; give it a fixed format such as dd-mm-yyyy, or type it as text"
    )]
    OfTheComputer,
    #[error(
        "is a date (`{0}`), which the spreadsheet program may have made of a fraction or a range; format the column as Text and type it again"
    )]
    Instead(String),
    #[error(
        "is a number in the format `{0}`, which is not read; type it as text (put an apostrophe before it)"
    )]
    Format(String),
}

impl From<NotShown> for Problem {
    fn from(why: NotShown) -> Self {
        Self::Message(why.to_string())
    }
}

/// From this magnitude on, spreadsheets have lost digits.
pub(super) const TOO_LONG: f64 = 1e15;

/// What a format code has if its digits are grouped as in India, which `ssfmt` does not know.
const INDIAN: [&str; 5] = ["#,##,##0", "[$₹", "-4009]", "-439]", "-44E]"];

/// Rounds to 15 significant digits as spreadsheets do, so that 3 * 1.1 is 3.3.
pub(crate) fn exact(value: f64) -> Result<Decimal, NotShown> {
    if value.abs() >= TOO_LONG {
        return Err(NotShown::TooLong);
    }
    let rounded: f64 = format!("{value:.14e}").parse().unwrap_or(value);
    let exact = Decimal::from_scientific(&format!("{rounded:e}"));
    exact
        .map(|exact| exact.normalize())
        .map_err(|_| NotShown::Format("General".to_owned()))
}

/// Renders a number that is not a date. `General`, the code of cells without a format, shows all digits.
pub(crate) fn number(value: Decimal, code: &str) -> Result<String, NotShown> {
    if matches!(code, "General" | "@") {
        return Ok(value.to_string());
    }
    let code = match value.abs().trunc().to_string().len() {
        digits @ 6.. if INDIAN.iter().any(|sign| code.contains(sign)) => code
            .replace("#,##,##0", "#,##0")
            .replace("#,##0", &format!("{}##0", r"##\,".repeat(digits / 2 - 1))),
        _ => code.to_owned(),
    };
    let value = value.to_string().parse().unwrap_or_default();
    rendered(value, &code, &FormatOptions::default())
}

/// Renders a date, a time or a duration.
pub(crate) fn date(value: &calamine::ExcelDateTime, code: &str, id: Option<u32>) -> Result<String, NotShown> {
    // Formats 14 and 22, and codes with `[$-F`, follow the computer's regional settings.
    if matches!(id, Some(14 | 22)) || code.contains("[$-F") {
        return Err(NotShown::OfTheComputer);
    }
    let in_1900 = calamine::ExcelDateTime::new(value.as_f64(), calamine::ExcelDateTimeType::DateTime, false);
    let (parts, mut options) = (value.to_ymd_hms_milli(), FormatOptions::default());
    if parts != in_1900.to_ymd_hms_milli() {
        options.date_system = DateSystem::Date1904;
    }
    let shown = rendered(value.as_f64(), code, &options)?;
    if is_short_date(code) && parts.2 <= 12 {
        return Err(NotShown::Instead(shown));
    }
    Ok(shown)
}

pub(super) fn rendered(value: f64, code: &str, options: &FormatOptions) -> Result<String, NotShown> {
    let format = ssfmt::NumberFormat::parse(code).ok();
    let shown = format.and_then(|format| format.try_format(value, options).ok());
    let shown = shown.ok_or_else(|| NotShown::Format(code.to_owned()))?;
    Ok(shown.split_whitespace().collect::<Vec<_>>().join(" "))
}

/// Returns whether LibreOffice gives this format to a cell in which it has taken `3/4` for a date.
fn is_short_date(code: &str) -> bool {
    let code = code.split_once(']').map_or(code, |(_, code)| code);
    matches!(
        code.replace('\\', "").to_ascii_lowercase().as_str(),
        "mm/dd/yy" | "dd/mm/yy" | "m/d/yy" | "d/m/yy" | "m/d/yyyy" | "dd-mm-yy" | "dd.mm.yy"
    )
}

#[cfg(test)]
mod tests;
