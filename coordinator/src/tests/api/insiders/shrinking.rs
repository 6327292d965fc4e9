//! What the generated tests share: the choice of their seeds, and the shrinking of a sequence that fails.

use std::{
    fmt::{Debug, Display, Write as _},
    ops::Range,
};

/// Returns the range in the environment variable `name`, or else the first `count` seeds.
pub(super) fn seeds(name: &str, count: u64) -> Range<u64> {
    let Ok(text) = std::env::var(name) else {
        return 0..count;
    };
    let (from, to) = text.split_once("..").expect("seeds are a range such as 0..50");
    from.parse().unwrap()..to.parse().unwrap()
}

/// Leaves out ever shorter runs of steps while `find` still returns the breach's details, and writes the rest as a story.
pub(super) async fn story<Step: Clone + Debug + Display>(
    mut steps: Vec<Step>,
    (breach, mut details): (impl Debug, String),
    find: impl AsyncFn(&[Step]) -> Option<String>,
) -> String {
    for length in [8, 3, 1] {
        for from in (0..steps.len()).step_by(length).rev() {
            let mut fewer = steps.clone();
            fewer.drain(from..steps.len().min(from + length));
            if let Some(found) = find(&fewer).await {
                (steps, details) = (fewer, found);
            }
        }
    }
    let mut story = String::new();
    for (number, step) in (1..).zip(&steps) {
        writeln!(story, "{number:3}. {step}.").unwrap();
    }
    format!("{story}{breach:?}: {details}\nFor examples.rs: {steps:?}\n")
}
