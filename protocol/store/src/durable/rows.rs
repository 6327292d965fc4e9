//! An iterator over rows in key order, from either end.

use bytes::Bytes;

use super::Durable;
use crate::StoreError;

/// An iterator over rows, which keeps the store open while it lives. It ends after the first error.
pub struct Rows {
    store: Durable,
    iterator: sled::Iter,
    ended: bool,
}

type Row = (Bytes, Bytes);

impl Rows {
    pub(super) fn new(store: Durable, rows: sled::Iter) -> Self {
        Self {
            store,
            iterator: rows,
            ended: false,
        }
    }

    fn step(
        &mut self,
        step: impl FnOnce(&mut sled::Iter) -> Option<sled::Result<(sled::IVec, sled::IVec)>>,
    ) -> Option<Result<Row, StoreError>> {
        if self.ended {
            return None;
        }
        let row = self.store.guarded(|| {
            let Some((key, value)) = step(&mut self.iterator).transpose()? else {
                return Ok(None);
            };
            let value = self.store.copy_out(&key, &value)?;
            Ok(Some((Bytes::copy_from_slice(&key), value)))
        });
        self.ended = !matches!(row, Ok(Some(_)));
        row.transpose()
    }
}

impl Iterator for Rows {
    type Item = Result<Row, StoreError>;

    fn next(&mut self) -> Option<Self::Item> {
        self.step(Iterator::next)
    }
}

impl DoubleEndedIterator for Rows {
    fn next_back(&mut self) -> Option<Self::Item> {
        self.step(DoubleEndedIterator::next_back)
    }
}
