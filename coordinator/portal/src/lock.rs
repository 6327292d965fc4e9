//! Mutex locking that ignores poisoning. The guarded data is valid after every statement, so one request that panics
//! must not stop all later ones.

use std::sync::{Mutex, MutexGuard, PoisonError};

pub(crate) fn lock<T>(mutex: &Mutex<T>) -> MutexGuard<'_, T> {
    mutex.lock().unwrap_or_else(PoisonError::into_inner)
}
