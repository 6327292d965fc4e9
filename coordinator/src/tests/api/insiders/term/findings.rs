//! What a term can find: breaches of the rules, and the cases in which a rule had something to check.

/// Where somebody reads marks.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum View {
    Portal,
    MarkList,
    Workbook,
    TermWorkbook,
    Report,
    RoundWorkbook,
    RoundReport,
    /// Another system's database.
    Copy,
}

/// The ways in which a rule can be broken. Shrinking keeps the way, so that one fault does not turn into another.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Breach {
    WrongMark(View),
    /// A mark appears although it depends on answers about which the examiner has not decided.
    UndecidedMark(View),
    WithheldWithoutCause(View),
    WrongTermTotal,
    /// A slip opens marks of a test that its owner is not in, or a trainer reads those of somebody else's group.
    AnothersMarks,
    /// A round's tests have other people than the list and the marks call for.
    WrongPeople,
    ExaminerNotTold,
    ClosedImpatiently,
    ClosedAfterPowerCut,
    ClosedAfterRestore,
    NeverClosed,
    NeverFinished,
    ActRefused,
}

/// A situation in which a rule could be broken. The generated sequences must reach each of them.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub(super) enum Case {
    RulingReachesClosedTest,
    RulingReachesPlannedTest,
    RulingReachesLaterTest,
    RulingReachesOtherOrder,
    RulingAfterMarksOnly,
    RulingAfterAnswers,
    RulingSparesLeftOutTest,
    RulingSparesOtherExaminer,
    RulingOutlivesBankFile,
    LateBeforeClosing,
    LateAfterClosing,
    LateAfterMarks,
    ClosedWithoutAnswers,
    ClosedItself,
    MovedAfterPlanning,
    RemovedAfterPlanning,
    RepeatIsBetter,
    RepeatIsWorse,
    GainAfterMove,
    RulingReachesRound,
}

impl Case {
    pub(super) const ALL: [Self; 20] = [
        Self::RulingReachesClosedTest,
        Self::RulingReachesPlannedTest,
        Self::RulingReachesLaterTest,
        Self::RulingReachesOtherOrder,
        Self::RulingAfterMarksOnly,
        Self::RulingAfterAnswers,
        Self::RulingSparesLeftOutTest,
        Self::RulingSparesOtherExaminer,
        Self::RulingOutlivesBankFile,
        Self::LateBeforeClosing,
        Self::LateAfterClosing,
        Self::LateAfterMarks,
        Self::ClosedWithoutAnswers,
        Self::ClosedItself,
        Self::MovedAfterPlanning,
        Self::RemovedAfterPlanning,
        Self::RepeatIsBetter,
        Self::RepeatIsWorse,
        Self::GainAfterMove,
        Self::RulingReachesRound,
    ];
}
