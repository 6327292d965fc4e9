//! The input of a screening. It has neither names nor the answer key: findings identify candidates by their index in
//! [`Sitting::scripts`].

/// Everybody who sat one paper at one time.
#[derive(Debug, Clone, Default)]
pub struct Sitting {
    /// For each question, the number of its section. A candidate's ability is estimated for each section.
    pub sections: Vec<u16>,
    pub scripts: Vec<Script>,
}

/// One candidate's work. `medium`, `venue` and `hall` are labels: only their equality matters.
#[derive(Debug, Clone)]
pub struct Script {
    /// The chosen option for each question, or [`Self::NO_CHOICE`]. It is indexed like [`Sitting::sections`].
    pub choices: Box<[u8]>,
    /// Their marks as a share of their maximum.
    pub score: f32,
    /// The candidate's language. Mediums are modelled separately, because a translation makes other options attractive
    /// and takes a different time to read.
    pub medium: u32,
    /// The candidate's venue. Only candidates of the same venue are compared.
    pub venue: u32,
    pub hall: u32,
    /// The time from the start to the last answer. `None` if that would say nothing about the candidate's speed.
    pub working_seconds: Option<u32>,
}

impl Script {
    /// The value for a question that the candidate did not get or did not answer, or that is not single-choice.
    pub const NO_CHOICE: u8 = u8::MAX;

    /// Returns the answered questions, as pairs of the question's index and the chosen option.
    pub(crate) fn answers(&self) -> impl Iterator<Item = (usize, usize)> {
        let all = self.choices.iter().enumerate();
        all.filter(|(_, option)| **option != Self::NO_CHOICE)
            .map(|(item, option)| (item, usize::from(*option)))
    }
}
