//! What a sequence can find: breaches of the rules, and the cases in which a rule had something to check.

use super::steps::Way;

/// The ways in which a rule can be broken. Shrinking keeps the way, so that one fault does not turn into another.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Breach {
    AttemptLost,
    AnswersLost,
    WrongMarks,
    NamedWithoutCause,
    OrderHitsAnother,
    ExceptionMovesOrder,
    OfficersSawTwoPeople,
    CancelledCertificateStands,
    CertificateStandsUntilLater,
    UnseenChange(&'static str),
    VerifyRefuses,
    ReadyButRefused,
    BystanderMoved,
    ClassIsStuck,
    SlipIsWrong,
    DeclaredScaleMoved,
    ProposalIsPartial,
    ClosingSignsAnotherScale,
    ResultHasAnotherScale,
    LotIsPartial,
    HandPassesForLot,
    SittingOmitted(Way),
    SatQuestionDrawn,
    OldKeyDrawn,
    DroppedQuestionDrawn,
}

/// A situation in which one of rules 8 to 10 could be broken. The generated sequences must reach each of them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Case {
    ScaleUndeclared,
    LoneActUnderDeclaredScale,
    ScaleSigned,
    ResultOnTheMean,
    LotPublished,
    PlacedByHandAfterDraw,
    PaperWithSeveralSittings(Way),
    SittingChangedBeforeApproval,
    DrawAfterSitting,
    CorrectedQuestionDrawn,
    DroppedQuestionAskedFor,
}

impl Case {
    pub(super) fn all() -> impl Iterator<Item = Self> {
        let others = [
            Self::ScaleUndeclared,
            Self::LoneActUnderDeclaredScale,
            Self::ScaleSigned,
            Self::ResultOnTheMean,
            Self::LotPublished,
            Self::PlacedByHandAfterDraw,
            Self::SittingChangedBeforeApproval,
            Self::DrawAfterSitting,
            Self::CorrectedQuestionDrawn,
            Self::DroppedQuestionAskedFor,
        ];
        others
            .into_iter()
            .chain(Way::ALL.map(Self::PaperWithSeveralSittings))
    }
}
