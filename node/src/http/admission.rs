//! Admission control: limits how many requests are handled concurrently. It is checked once a request's body has arrived,
//! so a slow client occupies no slot. An overloaded node rejects further requests at once, so that the admitted ones stay
//! fast. The last quarter of the slots is reserved for saves, which candidates wait for.

use std::sync::atomic::{AtomicUsize, Ordering};

use daemon::metrics::Counter;

/// Counts the requests in progress against the limit.
#[derive(Debug)]
pub struct Admission {
    taken: AtomicUsize,
    places: usize,
    turned_away: Counter,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Priority {
    /// A request that saves responses, which may use any free slot.
    Exam,
    /// Any other request, which is admitted only while more than a quarter of the slots is free.
    Other,
}

/// An occupied slot, which is released on drop.
#[derive(Debug)]
pub struct AdmissionPermit<'a>(&'a Admission);

impl Admission {
    /// Creates the limiter for at most `places` concurrent requests.
    pub fn new(places: usize, metrics: &daemon::Metrics) -> Self {
        Self {
            taken: AtomicUsize::new(0),
            places: places.max(1),
            turned_away: metrics.counter("http_turned_away", "Requests that found the node over its limit"),
        }
    }

    /// Takes a slot, or returns `None` if none is available for this priority.
    pub fn enter(&self, priority: Priority) -> Option<AdmissionPermit<'_>> {
        let limit = match priority {
            Priority::Exam => self.places,
            Priority::Other => self.places - self.places / 4,
        };
        // Increment first and undo it on rejection, so that concurrent callers never exceed the limit.
        if self.taken.fetch_add(1, Ordering::Relaxed) < limit {
            return Some(AdmissionPermit(self));
        }
        self.taken.fetch_sub(1, Ordering::Relaxed);
        self.turned_away.inc();
        None
    }

    /// Returns the number of requests in progress.
    pub fn taken(&self) -> usize {
        self.taken.load(Ordering::Relaxed)
    }
}

impl Drop for AdmissionPermit<'_> {
    fn drop(&mut self) {
        self.0.taken.fetch_sub(1, Ordering::Relaxed);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_last_quarter_of_the_places_is_for_saves() {
        let admission = Admission::new(4, &daemon::Metrics::new("test"));
        let mut places: Vec<_> = (0..3)
            .map(|_| admission.enter(Priority::Other).unwrap())
            .collect();
        assert!(admission.enter(Priority::Other).is_none());
        places.push(admission.enter(Priority::Exam).unwrap());
        assert!(admission.enter(Priority::Exam).is_none());
        assert_eq!(admission.taken(), 4);
        places.pop();
        assert!(admission.enter(Priority::Other).is_none());
        assert!(admission.enter(Priority::Exam).is_some());
    }
}
