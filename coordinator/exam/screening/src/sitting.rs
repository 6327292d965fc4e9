//! What is screened. It has neither names nor the answer key: findings name candidates by their index in [`Sitting::scripts`].

/// Everybody who sat one paper at one time.
#[derive(Debug, Clone, Default)]
pub struct Sitting {
    /// For each question, the number of its section. A candidate's ability is estimated for each section.
    pub sections: Vec<u16>,
    /// One for each candidate.
    pub scripts: Vec<Script>,
}

/// One candidate's work. `medium`, `venue` and `hall` are labels: only their equality matters.
#[derive(Debug, Clone)]
pub struct Script {
    /// The chosen option of each of [`Sitting::sections`], or [`Self::NO_CHOICE`].
    pub choices: Box<[u8]>,
    /// Their marks as a share of their maximum.
    pub score: f32,
    /// A translation makes other options attractive, and takes another time to read.
    pub medium: u32,
    /// Only candidates of one venue are compared.
    pub venue: u32,
    /// Within its venue.
    pub hall: u32,
    /// From the start to the last answer. `None` where that says nothing about the candidate's speed.
    pub working_seconds: Option<u32>,
}

impl Script {
    /// Stands for a question that they did not get or did not answer, or that has no single choice.
    pub const NO_CHOICE: u8 = u8::MAX;

    /// The questions with a choice, each with that option.
    pub(crate) fn answers(&self) -> impl Iterator<Item = (usize, usize)> {
        let all = self.choices.iter().enumerate();
        all.filter(|(_, option)| **option != Self::NO_CHOICE)
            .map(|(item, option)| (item, usize::from(*option)))
    }
}
