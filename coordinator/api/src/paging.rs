//! How every list is read in pages: `skip` leaves out rows, and `limit` bounds their number.
//!
//! A list that is costly to build declares both parameters, and its handler builds only one page. Every other GET that
//! returns an array is a *whole list*. It declares neither, and the HTTP adapter cuts its result.

use std::{
    iter::{Skip, Take},
    marker::PhantomData,
};

use crate::BadRequest;

/// The parameters that a whole list takes without declaring them.
pub(crate) const PARAMETERS: [&str; 2] = ["skip", "limit"];

/// The part of a list that a request asks for.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Paging {
    skip: usize,
    limit: usize,
}

impl Paging {
    /// Checks a request's parameters. `rows_max` is the largest page, and the default. A higher `limit` is refused,
    /// because its caller would mistake the shorter page for the last.
    pub fn new(skip: Option<u32>, limit: Option<u32>, rows_max: usize) -> Result<Self, BadRequest> {
        match limit.map_or(rows_max, |limit| limit as usize) {
            0 => Err(BadRequest("limit: give at least 1, or leave it out".into())),
            limit if limit > rows_max => Err(BadRequest(format!(
                "limit: a page of this list has at most {rows_max} rows; ask for the others as further pages"
            ))),
            limit => Ok(Self {
                skip: skip.unwrap_or_default() as usize,
                limit,
            }),
        }
    }

    /// Returns the rows of the page.
    pub fn rows<I: IntoIterator>(self, all: I) -> Take<Skip<I::IntoIter>> {
        all.into_iter().skip(self.skip).take(self.limit)
    }

    /// Returns the `skip` of the next page, if this page has `taken` rows.
    pub fn next_skip(self, taken: usize) -> u32 {
        (self.skip + taken) as u32
    }
}

/// Tells `operations!` whether a result of type `T` is an array. Rust prefers the inherent items below to those of
/// [`NoArray`].
pub(crate) struct Shape<T>(PhantomData<T>);

impl<T> Shape<Vec<T>> {
    pub(crate) const IS_ARRAY: bool = true;

    pub(crate) fn cut(all: Vec<T>, paging: Paging) -> Vec<T> {
        paging.rows(all).collect()
    }
}

pub(crate) trait NoArray<T> {
    const IS_ARRAY: bool = false;

    fn cut(output: T, _: Paging) -> T {
        output
    }
}

impl<T> NoArray<T> for Shape<T> {}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn pages_of_any_size_have_each_row_once_and_name_the_next() {
        for limit in [None, Some(1), Some(2), Some(3)] {
            let (mut skip, mut all) = (0, Vec::new());
            while skip < 6 {
                let paging = Paging::new(Some(skip), limit, 3).unwrap();
                let page = Vec::from_iter(paging.rows(0..6));
                assert_eq!(page.len(), limit.unwrap_or(3) as usize);
                skip = paging.next_skip(page.len());
                all.extend(page);
            }
            assert_eq!(all, [0, 1, 2, 3, 4, 5]);
        }
        let beyond = Paging::new(Some(u32::MAX), None, 3).unwrap();
        assert_eq!(beyond.rows(0..6).count(), 0);
    }

    #[test]
    fn a_limit_that_a_page_cannot_meet_is_refused() {
        let refusal = |limit| Paging::new(None, Some(limit), 50).unwrap_err().0;
        assert!(refusal(0).contains("at least 1"));
        assert!(refusal(51).contains("at most 50 rows"));
    }
}
