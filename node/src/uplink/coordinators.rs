//! Where the coordinators are: as the configuration has them, and as the centre's directory does. Those of the file may have been replaced
//! long ago. Asked by whoever dials the centre.

use std::{fmt, sync::Arc};

/// Addresses to dial, `host:port`. Clones are the same.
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
    /// Those of the configuration, and those that the directory lists whenever it is asked.
    pub fn of(configured: &[String], listed: impl Fn() -> Vec<String> + Send + Sync + 'static) -> Self {
        Self {
            configured: configured.to_vec(),
            listed: Arc::new(listed),
        }
    }

    /// Those of the configuration alone.
    #[cfg(test)]
    pub(crate) fn configured(addresses: &[String]) -> Self {
        Self::of(addresses, Vec::new)
    }

    /// All that are known now, each once.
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
