//! An open signed file of any kind.

use std::{fs::File, sync::Arc};

use portal_format::{
    Error, ExamFile, FileName, board::Board, codes::Codes, completions::CompletionsFile, marks::MarksFile,
    publication::PublicationFile, schedule::Schedule, signed_file::SignedFile,
};

#[derive(Clone)]
pub(super) enum Opened {
    Board(Arc<Board>, Arc<SignedFile>),
    Codes(Arc<Codes>),
    Publication(Arc<PublicationFile>),
    Schedule(Arc<Schedule>),
    Marks(Arc<MarksFile>),
    Completions(Arc<CompletionsFile>),
}

impl Opened {
    /// Opens `file`. Fails if it is malformed, or the board has not signed it under `name`.
    pub(super) fn new(file: File, name: &FileName, board_key: &str) -> Result<Self, Error> {
        let file = SignedFile::open(file, board_key)?;
        if file.name() != name {
            return Err(Error::Damaged(format!("it was signed as {}", file.name())));
        }
        Ok(match name {
            FileName::Board => Self::Board(Board::read(&file)?.into(), file.into()),
            FileName::Exam(_, ExamFile::Codes) => Self::Codes(Codes::open(file)?.into()),
            FileName::Exam(_, ExamFile::Schedule) => Self::Schedule(Schedule::open(file)?.into()),
            FileName::Exam(_, ExamFile::Marks) => Self::Marks(MarksFile::open(file)?.into()),
            FileName::Completions(_) => Self::Completions(CompletionsFile::open(file)?.into()),
            FileName::Test(..) => return Err(Error::Damaged("no file is signed under such a name".into())),
            FileName::Exam(_, ExamFile::Publication(_)) => {
                Self::Publication(PublicationFile::open(file, board_key)?.into())
            }
        })
    }

    pub(super) fn file(&self) -> &SignedFile {
        match self {
            Self::Board(_, file) => file,
            Self::Codes(one) => one.file(),
            Self::Publication(one) => one.file(),
            Self::Schedule(one) => one.file(),
            Self::Marks(one) => one.file(),
            Self::Completions(one) => one.file(),
        }
    }

    pub(super) fn check_whole(&self) -> Result<(), Error> {
        match self {
            Self::Publication(one) => one.check_whole(),
            Self::Board(..) | Self::Codes(_) | Self::Schedule(_) | Self::Marks(_) | Self::Completions(_) => {
                self.file().check_whole()
            }
        }
    }
}
