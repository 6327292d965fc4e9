//! The coordinators' addresses, from both the configuration and the feed, because the configured coordinators may have
//! been replaced long ago. Used by all code that dials the centre.

use std::{fmt, sync::Arc};

/// The coordinators' addresses, each as `host:port`. Clones share their state.
#[derive(Clone)]
pub struct Coordinators {
    configured: Vec<String>,
    listed: Arc<dyn Fn() -> Vec<String> + Send + Sync>,
}

impl fmt::Debug for Coordinators {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.debug_list().entries(self.addresses()).finish()
    }
}

impl Coordinators {
    /// Combines the `configured` addresses with those that `listed` returns, which is called on every look-up.
    pub fn of(configured: &[String], listed: impl Fn() -> Vec<String> + Send + Sync + 'static) -> Self {
        Self {
            configured: configured.to_vec(),
            listed: Arc::new(listed),
        }
    }

    #[cfg(test)]
    pub(crate) fn configured(addresses: &[String]) -> Self {
        Self::of(addresses, Vec::new)
    }

    /// Returns all currently known addresses without duplicates, the configured ones first.
    pub fn addresses(&self) -> Vec<String> {
        let mut addresses = self.configured.clone();
        for address in (self.listed)() {
            if !addresses.contains(&address) {
                addresses.push(address);
            }
        }
        addresses
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn coordinators_that_took_the_place_of_those_in_the_file_are_dialled_too() {
        let known = Coordinators::of(&["c1:7400".into()], || vec!["c1:7400".into(), "c4:7400".into()]);
        assert_eq!(known.addresses(), ["c1:7400", "c4:7400"]);
    }
}
