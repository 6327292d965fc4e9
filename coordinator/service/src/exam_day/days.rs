//! Parses the day of a hall code, as in `2027-01-31`.

use jiff::{civil::Date, tz::Offset};
use protocol::hall::Day;

use crate::ServiceError;

const DAY_SECONDS: i64 = 86_400;

pub(crate) fn parse_day(text: &str) -> Result<Day, ServiceError> {
    let midnight = text
        .parse::<Date>()
        .and_then(|date| Offset::UTC.to_timestamp(date.into()));
    midnight.map(|at| Day(at.as_second() / DAY_SECONDS)).map_err(|_| {
        ServiceError::bad_request(format!("`{text}` is not a day; write for example 2027-01-31"))
    })
}
