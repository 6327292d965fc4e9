//! Divides a class into batches, each with its own sitting. By default, each begins when the one before has ended, and
//! the batches of a post-test keep their times of day.

use std::{collections::BTreeMap, ops::Range};

use exams::Stay;
use ops_api::{
    prepare::class_tests::{BatchStart, NewClassTest, PlannedBatch},
    publish::class_marks::roll_order,
};
use protocol::{exam::ExamId, sitting::Sitting, time::Instant};
use state::{State, time_in_india};

use super::lengths::Lengths;
use crate::{Caller, ServiceError, prepare::exams::listed_people::Person, query};

const BATCHES_MAX: usize = 26;
/// The maximum length of a batch's name. It is short enough to fit into a sitting's title in any writing system.
const NAME_CHARS_MAX: usize = 30;

/// A start at most this far in the past means "now".
const JUST_PASSED_MS: i64 = 5 * 60_000;
const YEAR_MS: i64 = 366 * 24 * 3_600_000;

/// The beginnings of the words for the parts of a day, the earliest part first, in English, Marathi and Hindi.
const DAY_PARTS: [&[&str]; 3] = [
    &["morning", "forenoon", "सकाळ", "सुबह", "प्रात"],
    &["afternoon", "noon", "दुपार", "दोपहर"],
    &["evening", "संध्या", "सायं", "शाम"],
];

/// A batch's name, and the indices of its people.
type Group = (String, Vec<usize>);

/// When a request's batches are open.
pub(super) struct Timing {
    starts: Vec<BatchStart>,
    window_ms: i64,
    /// When each batch of the earlier test opened and closed, by its title.
    earlier: BTreeMap<String, Range<i64>>,
}

/// Divides the class as the request says. [`Timing::set`] gives the batches their times. An unsupervised test has one
/// batch, whatever the list says.
pub(super) fn divide(
    asked: &NewClassTest,
    lengths: Lengths,
    people: &[Person],
) -> Result<Vec<PlannedBatch>, ServiceError> {
    let groups = match asked.batches {
        _ if lengths.is_unsupervised && (asked.batches > Some(1) || asked.starts.len() > 1) => {
            return Err(ServiceError::bad_request(
                "an unsupervised test is open to everybody at once; give one start, and no batches",
            ));
        }
        Some(count) => split(people.len(), count.into()),
        None if lengths.is_unsupervised => split(people.len(), 1),
        None => as_listed(people.iter().map(|one| (one.name(), one.batch.as_str())))?,
    };
    let is_divided = groups.len() > 1;
    let batches = groups.into_iter().map(|(name, people)| PlannedBatch {
        title: match name {
            _ if !is_divided => "Test".into(),
            name if name.to_lowercase().starts_with("batch") || day_part(&name).is_some() => name,
            name => format!("Batch {name}"),
        },
        people,
        ..PlannedBatch::default()
    });
    Ok(batches.collect())
}

impl Timing {
    /// Each batch is open for `window_ms`. `earlier` are the sittings of the test that this one repeats.
    pub(super) fn new(asked: &NewClassTest, window_ms: i64, earlier: &[&Sitting]) -> Self {
        let mut starts = asked.starts.clone();
        if starts.is_empty() {
            starts.push(BatchStart {
                opens: asked.opens,
                after_seconds: None,
            });
        }
        // A make-up may have its batch's title, so the oldest sitting must be inserted last.
        let earlier = earlier.iter().rev().filter(|_| asked.batches.is_none());
        Self {
            starts,
            window_ms,
            earlier: earlier
                .map(|one| (one.title.clone(), one.opens.0..one.closes.0))
                .collect(),
        }
    }

    /// Returns how long after the batch `before` the batch `own` opens. They keep their distance in the earlier test,
    /// unless a longer paper would make them overlap.
    fn distance_ms(&self, before: &str, own: &str) -> i64 {
        match (self.earlier.get(before), self.earlier.get(own)) {
            (Some(before), Some(own)) if before.contains(&own.start) => own.start - before.start,
            (Some(before), Some(own)) => (own.start - before.start).max(self.window_ms),
            _ => self.window_ms,
        }
    }

    /// Refuses a start of these batches, given by their indices, that has passed or is far away.
    pub(super) fn check(&self, batches: Range<usize>, now: Instant) -> Result<(), ServiceError> {
        for start in self.starts.iter().take(batches.end).skip(batches.start) {
            let opens = counted_from(*start, now);
            if opens < now.0 - JUST_PASSED_MS {
                return Err(ServiceError::bad_request(format!(
                    "the start has passed: it is now {}; give a later start",
                    time_in_india(now)
                )));
            }
            if opens > now.0 + YEAR_MS {
                return Err(ServiceError::bad_request(
                    "the start is more than a year away; check its year",
                ));
            }
        }
        Ok(())
    }

    /// Sets the times. They count from when the test was `created`, so a repeated request gets the same. The first `planned`
    /// batches exist. Any other counts from `now` if its time has passed.
    pub(super) fn set(
        &self,
        batches: &mut [PlannedBatch],
        (created, planned): (Instant, usize),
        now: Instant,
    ) {
        let mut before: Option<&PlannedBatch> = None;
        for (place, batch) in batches.iter_mut().enumerate() {
            let next = before.map_or(0, |one| one.opens + self.distance_ms(&one.title, &batch.title));
            let from = |origin: Instant| {
                let opens = self
                    .starts
                    .get(place)
                    .map_or(next, |own| counted_from(*own, origin));
                // Sealing the papers takes time, so the start may have passed a little longer than the check saw.
                let has_just_passed = (origin.0 - 2 * JUST_PASSED_MS..origin.0).contains(&opens);
                if has_just_passed { origin.0 } else { opens }
            };
            batch.opens = from(created);
            if place >= planned && batch.opens < now.0 - JUST_PASSED_MS {
                batch.opens = from(now).max(now.0);
            }
            batch.closes = batch.opens + self.window_ms;
            before = Some(batch);
        }
    }
}

fn counted_from(start: BatchStart, origin: Instant) -> i64 {
    start
        .after_seconds
        .map_or(start.opens, |seconds| origin.0 + 1000 * i64::from(seconds))
}

/// Splits the indices `0..people` into at most `count` consecutive batches, named A, B and so on, whose sizes differ by
/// at most one.
fn split(people: usize, count: usize) -> Vec<Group> {
    let count = count.min(people).clamp(1, BATCHES_MAX);
    let bound = |place: usize| (place * people).div_ceil(count);
    ('A'..='Z')
        .zip(0..count)
        .map(|(letter, place)| (letter.into(), (bound(place)..bound(place + 1)).collect()))
        .collect()
}

/// Returns the part of the day that a name has: 0 for the morning, 1 for the afternoon and 2 for the evening.
pub(crate) fn day_part(name: &str) -> Option<usize> {
    let name = name.to_lowercase();
    let has = |start: &&str| {
        name.split([' ', '-', '(', '/'])
            .any(|word| word.starts_with(*start))
    };
    DAY_PARTS.iter().position(|starts| starts.iter().any(has))
}

/// Groups pairs of a person's name and batch. The batches come by their part of the day, and then in natural order.
fn as_listed<'a>(people: impl Iterator<Item = (&'a str, &'a str)>) -> Result<Vec<Group>, ServiceError> {
    let (mut groups, mut without) = (BTreeMap::<_, Group>::new(), None);
    for (place, (person, name)) in people.enumerate() {
        let bare = name.to_lowercase().replace([' ', '-', '.', '_', ':'], "");
        without = without.or(bare.is_empty().then_some(person));
        // `Batch 2` and `2` are the same batch.
        let bare = bare.replace("batch", "");
        let group = groups.entry((day_part(name), roll_order(&bare)));
        let short = || (name.chars().take(NAME_CHARS_MAX).collect(), Vec::new());
        group.or_insert_with(short).1.push(place);
    }
    let why = match without {
        Some(person) if groups.len() > 1 => {
            format!("{person} has no batch in the list; write one for everybody")
        }
        _ if groups.len() > BATCHES_MAX => format!("the list has more than {BATCHES_MAX} batches; join some"),
        _ => return Ok(groups.into_values().collect()),
    };
    Err(ServiceError::bad_request(format!(
        "{why}, or choose a number of batches"
    )))
}

/// Fails if somebody has another exam at their batch's time. Registering them would fail too, but only after the test is
/// half created.
pub(super) fn check_free(
    state: &State,
    caller: &Caller,
    (exam, duration_ms): (ExamId, u32),
    people: &[Person],
    batches: &[PlannedBatch],
) -> Result<(), ServiceError> {
    let timetable = state.timetable_for(exam);
    let all = batches
        .iter()
        .flat_map(|batch| batch.people.iter().map(move |place| (batch, &people[*place])));
    for (batch, person) in all {
        let Some(number) = person.number else {
            continue;
        };
        let extra_ms =
            i64::from(duration_ms) * i64::from(person.patch.extra_permille.unwrap_or_default()) / 1000;
        let own = Stay {
            from: Instant(batch.opens),
            until: Instant(batch.closes + extra_ms),
        };
        if let Some(&(other, stay, _)) = state.other_stays(&timetable, (exam, number), own).first() {
            let is_visible = caller.examiner().is_none_or(|own| state.runs_sitting(own, other));
            let label = state.sitting(other).filter(|_| is_visible);
            let label = label.map_or("another test".into(), |one| {
                format!("“{}”", query::label(state, one))
            });
            return Err(ServiceError::bad_request(format!(
                "{} has {label} until {}; close that first, or give another start",
                person.name(),
                time_in_india(stay.until)
            )));
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn listed(batches: &[&str]) -> Result<String, String> {
        as_listed(batches.iter().map(|batch| ("Ravi", *batch)))
            .map(|groups| format!("{groups:?}"))
            .map_err(|error| error.message)
    }

    #[test]
    fn a_relative_start_means_the_same_time_later_unless_its_batch_was_never_planned() {
        let timing = Timing {
            starts: vec![BatchStart {
                opens: 0,
                after_seconds: Some(60),
            }],
            window_ms: 1000,
            earlier: BTreeMap::new(),
        };
        let opens = |planned, now| {
            let mut batches = vec![PlannedBatch::default(); 2];
            timing.set(&mut batches, (Instant(0), planned), Instant(now));
            [batches[0].opens, batches[1].opens]
        };
        assert_eq!([opens(0, 0), opens(2, YEAR_MS)], [[60_000, 61_000]; 2]);
        assert_eq!(opens(1, YEAR_MS), [60_000, YEAR_MS]);
        assert_eq!(opens(0, YEAR_MS), [YEAR_MS + 60_000, YEAR_MS + 61_000]);
    }

    #[test]
    fn a_split_leaves_nobody_out_and_no_batch_empty() {
        assert_eq!(
            format!("{:?}", split(5, 2)),
            r#"[("A", [0, 1, 2]), ("B", [3, 4])]"#
        );
        assert_eq!(split(2, 6).len(), 2);
    }

    #[test]
    fn a_list_names_its_batches_in_any_spelling() {
        assert_eq!(
            listed(&["A10", "A2", "a-2", "B 1"]).unwrap(),
            r#"[("A2", [1, 2]), ("A10", [0]), ("B 1", [3])]"#
        );
        assert_eq!(
            listed(&["Batch 2", "2", "Morning", "morning batch."])
                .unwrap()
                .matches('[')
                .count(),
            3
        );
        assert_eq!(listed(&["", ""]).unwrap(), r#"[("", [0, 1])]"#);
        assert!(listed(&["अ", ""]).unwrap_err().starts_with("Ravi has no batch"));
    }

    #[test]
    fn the_parts_of_a_day_come_in_their_order() {
        for names in [
            ["Evening", "Afternoon", "morning batch"],
            ["संध्याकाळ", "दुपारी", "सकाळ"],
            ["शाम", "दोपहर", "सुबह"],
        ] {
            let groups = as_listed(names.iter().map(|batch| ("", *batch))).unwrap();
            let order: Vec<_> = groups.iter().map(|(_, people)| people[0]).collect();
            assert_eq!(order, [2, 1, 0], "{names:?}");
        }
    }
}
