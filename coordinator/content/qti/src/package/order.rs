//! Determines whether a test's items may be shuffled. QTI can express more kinds of shuffling than a paper can. If a
//! paper cannot express the test's shuffling, the test's order is kept, with a warning.

use protocol::paper::PaperOrder;

/// Collects the shuffling settings found in a test.
#[derive(Debug, Default)]
pub(super) struct Ordering {
    shuffled: usize,
    fixed: usize,
    are_sections_shuffled: bool,
    /// The items' sections in document order, with consecutive duplicates removed.
    sections: Vec<String>,
}

impl Ordering {
    pub(super) fn item(&mut self, section: &str, is_shuffled: bool) {
        *(if is_shuffled {
            &mut self.shuffled
        } else {
            &mut self.fixed
        }) += 1;
        if self.sections.last().map(String::as_str) != Some(section) {
            self.sections.push(section.to_owned());
        }
    }

    pub(super) fn sections_shuffled(&mut self) {
        self.are_sections_shuffled = true;
    }

    /// Returns the paper's order. Items are shuffled within their sections only if all of them may be shuffled, and
    /// each section's items are contiguous.
    pub(super) fn order(&self) -> PaperOrder {
        let mut distinct = self.sections.clone();
        distinct.sort();
        distinct.dedup();
        let stand_together = distinct.len() == self.sections.len();
        if self.shuffled > 0 && self.fixed == 0 && stand_together {
            PaperOrder::Sections
        } else {
            PaperOrder::Fixed
        }
    }

    /// Returns a warning if `order` loses some of the test's shuffling.
    pub(super) fn lost(&self, order: PaperOrder) -> Option<&'static str> {
        if self.shuffled > 0 && order == PaperOrder::Fixed {
            return Some("only some items may be shuffled: the paper keeps the test's order for everybody");
        }
        self.are_sections_shuffled
            .then_some("sections are not shuffled: they keep the test's order for everybody")
    }
}
