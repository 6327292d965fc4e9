//! The `inside` operator, which tests whether a point is inside a shape.

use super::{Operator, Reading};
use crate::{fault::Fault, shape, tag::Tag};

pub(super) fn read(tag: Tag<'_>) -> Result<Option<Reading<'_>>, Fault> {
    if tag.name() != "inside" {
        return Ok(None);
    }
    Ok(Some(Reading::plain(Operator::Inside(shape::of(tag)?), 1..=1)))
}
