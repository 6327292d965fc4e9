//! Parses ranges of accepted numbers.

use qti::number::Number;

use crate::{digits, draft::NumberRange, drafts::Reason};

pub(crate) fn exactly(text: &str) -> Result<NumberRange, Reason> {
    number(text).map(NumberRange::Exactly)
}

pub(crate) fn within(text: &str, tolerance: &str) -> Result<NumberRange, Reason> {
    let range = NumberRange::Within {
        number: number(text)?,
        tolerance: number(tolerance)?,
    };
    let is_negative = digits::plain(tolerance).trim().starts_with('-')
        && exactly(tolerance)?.bounds() != exactly("0")?.bounds();
    if is_negative {
        return Err(Reason::EmptyRange(text.trim().to_owned()));
    }
    // Compute the bounds once here, so that later code can rely on them being computable.
    range.bounds().ok_or_else(|| Reason::number(text))?;
    Ok(range)
}

pub(crate) fn between(from: &str, to: &str) -> Result<NumberRange, Reason> {
    let (least, greatest) = (number(from)?, number(to)?);
    if least > greatest {
        return Err(Reason::EmptyRange(from.trim().to_owned()));
    }
    Ok(NumberRange::Between {
        from: least,
        to: greatest,
    })
}

fn number(text: &str) -> Result<Number, Reason> {
    digits::plain(text)
        .trim()
        .parse()
        .map_err(|_| Reason::number(text.trim()))
}

#[cfg(test)]
mod tests {
    use super::*;

    fn shown(range: Result<NumberRange, Reason>) -> String {
        let (from, to) = range.unwrap().bounds().unwrap();
        format!("{from} to {to}")
    }

    #[test]
    fn bounds_are_exact_decimals() {
        assert_eq!(shown(exactly("1822")), "1822 to 1822");
        assert_eq!(shown(within("3.1415", "0.0005")), "3.141 to 3.142");
        assert_eq!(shown(within("-3.142", "0.001")), "-3.143 to -3.141");
        assert_eq!(shown(within("0.1", "0.2")), "-0.1 to 0.3");
        assert_eq!(shown(between("-5", "5")), "-5 to 5");
        assert_eq!(shown(within("5", "-0")), "5 to 5");
    }

    #[test]
    fn what_is_no_range_is_refused() {
        assert!(between("5", "1").is_err());
        assert!(within("5", "-1").is_err());
        assert!(exactly("1e3").is_err());
        assert!(within("1000000000000000000000000000", "0.00000000000000000001").is_err());
    }
}
