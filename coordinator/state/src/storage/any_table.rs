//! A type-erased interface to tables, through which snapshots, restoring and eviction visit all of them.

use std::iter;

use crate::storage::{
    paged_table::{Evict, PagedTable, StoredRow},
    row::{RowKey, RowValue},
    table::{RestoreError, Table},
};

/// A [`Table`] or a [`PagedTable`].
pub(crate) trait AnyTable {
    /// Returns the table's tag, which is the first byte of its rows' keys.
    fn tag(&self) -> u8;

    fn rows(&self) -> Box<dyn Iterator<Item = StoredRow> + Send + '_>;

    /// Inserts a stored row while restoring. `key` excludes the tag.
    fn load(&mut self, key: &[u8], value: &[u8]) -> Result<(), RestoreError>;

    fn paged(&self) -> Option<&dyn Evict> {
        None
    }

    fn paged_mut(&mut self) -> Option<&mut dyn Evict> {
        None
    }
}

/// A single table, or a struct of tables declared with [`tables!`].
pub(crate) trait Tables {
    fn tables(&self) -> impl Iterator<Item = &dyn AnyTable>;

    fn tables_mut(&mut self) -> impl Iterator<Item = &mut dyn AnyTable>;
}

/// Declares a struct of tables, each with its empty value. The macro generates `new` and implements [`Tables`], so no
/// field can be left out of snapshots, restoring or eviction.
macro_rules! tables {
    ($(#[$doc:meta])* $vis:vis struct $name:ident {
        $($(#[$field_doc:meta])* $field_vis:vis $field:ident: $type:ty = $empty:expr,)+
    }) => {
        $(#[$doc])*
        #[derive(Debug, Clone, PartialEq)]
        $vis struct $name {
            $($(#[$field_doc])* $field_vis $field: $type,)+
        }

        impl $name {
            $vis fn new() -> Self {
                Self { $($field: $empty,)+ }
            }
        }

        impl $crate::storage::any_table::Tables for $name {
            fn tables(&self) -> impl Iterator<Item = &dyn $crate::storage::any_table::AnyTable> {
                std::iter::empty()$(.chain($crate::storage::any_table::Tables::tables(&self.$field)))+
            }

            fn tables_mut(&mut self) -> impl Iterator<Item = &mut dyn $crate::storage::any_table::AnyTable> {
                std::iter::empty()$(.chain($crate::storage::any_table::Tables::tables_mut(&mut self.$field)))+
            }
        }
    };
}
pub(crate) use tables;

impl<T: AnyTable> Tables for T {
    fn tables(&self) -> impl Iterator<Item = &dyn AnyTable> {
        iter::once(self as &dyn AnyTable)
    }

    fn tables_mut(&mut self) -> impl Iterator<Item = &mut dyn AnyTable> {
        iter::once(self as &mut dyn AnyTable)
    }
}

impl<K: RowKey + Sync, V: RowValue + Sync> AnyTable for Table<K, V> {
    fn tag(&self) -> u8 {
        self.tag
    }

    fn rows(&self) -> Box<dyn Iterator<Item = StoredRow> + Send + '_> {
        Box::new(Table::rows(self))
    }

    fn load(&mut self, key: &[u8], value: &[u8]) -> Result<(), RestoreError> {
        Table::load(self, key, value)
    }
}

impl<K, V> AnyTable for PagedTable<K, V>
where
    K: RowKey + Send + Sync + 'static,
    V: RowValue + Send + Sync + 'static,
{
    fn tag(&self) -> u8 {
        self.tag
    }

    fn rows(&self) -> Box<dyn Iterator<Item = StoredRow> + Send + '_> {
        Box::new(PagedTable::rows(self))
    }

    fn load(&mut self, key: &[u8], value: &[u8]) -> Result<(), RestoreError> {
        PagedTable::load(self, key, value)
    }

    fn paged(&self) -> Option<&dyn Evict> {
        Some(self)
    }

    fn paged_mut(&mut self) -> Option<&mut dyn Evict> {
        Some(self)
    }
}
