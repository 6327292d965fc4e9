//! Errors and warnings about documents, with their locations.

/// A location in a document, described so that its author can find it.
#[derive(Debug, Clone, Default)]
pub(crate) struct SourceLocation {
    /// The index of the file among the paper's files.
    pub(crate) file: usize,
    /// The line number in a text file, or 0 if there is none.
    pub(crate) line: u64,
    /// The section and the question, in words. Empty if the location is the whole file.
    pub(crate) within: String,
    /// The index of the question in the paper.
    pub(crate) question: Option<usize>,
    /// If the location is not a question, the indices of the affected lines in the file's `Source`.
    pub(crate) lines: Vec<usize>,
}

/// An error or a warning.
#[derive(Debug, Clone)]
pub(crate) struct Note {
    pub(crate) place: SourceLocation,
    pub(crate) text: String,
}

impl Note {
    pub(crate) fn of_file(file: usize, text: String) -> Self {
        Self::of_lines(Vec::new(), text).in_file(file)
    }

    pub(super) fn of_lines(lines: Vec<usize>, text: String) -> Self {
        let place = SourceLocation {
            lines,
            ..SourceLocation::default()
        };
        Self { place, text }
    }

    pub(super) fn in_file(mut self, file: usize) -> Self {
        self.place.file = file;
        self
    }
}
