//! The context that is passed down while walking an item's text.

/// The nesting depth and the enclosing constructs at the current position in a text.
#[derive(Debug, Clone, Copy)]
pub(super) struct TextContext {
    pub(super) depth: usize,
    pub(super) math: bool,
    pub(super) pre: bool,
    pub(super) within: Within,
}

/// The construct that encloses a text, which determines what it may contain.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Within {
    /// The item's body, which may contain interactions.
    Item,
    /// A choice, a prompt or a shared text, which may contain nothing answerable.
    Words,
    /// A gap match interaction, which may contain gaps.
    Gaps,
    /// A hot text interaction, which may contain hot texts.
    Hottexts,
}

impl TextContext {
    pub(super) const TOP: Self = Self {
        depth: 0,
        math: false,
        pre: false,
        within: Within::Item,
    };

    pub(super) fn within(self, within: Within) -> Self {
        Self { within, ..self }
    }

    /// Returns this context with interactions, gaps and hot texts disallowed.
    pub(super) fn inside(self) -> Self {
        self.within(Within::Words)
    }
}
