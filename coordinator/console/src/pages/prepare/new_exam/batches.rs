//! Divides a class into batches, each with its own sitting. By default, each begins when the one before has ended.

use std::collections::BTreeMap;

use lists::names_file::NamesFile;
use ops_api::{
    CreateSitting,
    prepare::{
        exams::ListExams,
        slips::{ListSlips, Slip},
    },
    publish::class_marks::roll_order,
};
use protocol::ids::SittingId;

use crate::{pages::prepare::class_tests::start_time, prelude::*};

const BATCHES_MAX: usize = 26;
/// The maximum length of a batch's name. It is short enough to fit into a sitting's title in any writing system.
const NAME_CHARS_MAX: usize = 30;

pub(super) struct Batch {
    /// The batch's sitting. Its paper and exam are not filled in yet.
    pub(super) plan: CreateSitting,
    /// The indices of the batch's people in the list of names.
    pub(super) people: Vec<usize>,
}

/// Divides the class into batches as the form requests. `whole` is the sitting that the class would have if it were not
/// divided.
pub(super) fn divide(
    cx: &Context,
    list: &NamesFile,
    whole: &CreateSitting,
) -> Result<Vec<Batch>, ServiceError> {
    let groups = match cx.form.get::<Option<u16>>("batches")? {
        Some(count) => split(list.people.len(), count.into()),
        None => as_listed(list)?,
    };
    let (is_divided, mut next) = (groups.len() > 1, whole.opens);
    let batches = groups.into_iter().enumerate().map(|(place, (name, people))| {
        let field = format!("opens_{place}");
        let opens = if cx.form.has(&field) {
            start_time(cx, &field)?
        } else {
            next
        };
        next = opens + whole.closes - whole.opens;
        let title = match name {
            _ if !is_divided => whole.title.clone(),
            name if name.to_lowercase().starts_with("batch") => name,
            name => t("new_exam.batch_name").with("name", name).into(),
        };
        Ok(Batch {
            plan: CreateSitting {
                title,
                opens,
                closes: next,
                ..whole.clone()
            },
            people,
        })
    });
    batches.collect()
}

/// Splits the indices `0..people` into at most `count` consecutive batches, named A, B and so on, whose sizes differ by
/// at most one.
fn split(people: usize, count: usize) -> Vec<(String, Vec<usize>)> {
    let count = count.min(people).clamp(1, BATCHES_MAX);
    let bound = |place: usize| (place * people).div_ceil(count);
    ('A'..='Z')
        .zip(0..count)
        .map(|(letter, place)| (letter.into(), (bound(place)..bound(place + 1)).collect()))
        .collect()
}

fn as_listed(list: &NamesFile) -> Result<Vec<(String, Vec<usize>)>, ServiceError> {
    let mut groups = BTreeMap::<_, (String, Vec<usize>)>::new();
    for (place, name) in list.batches.iter().enumerate() {
        let group = groups.entry(roll_order(&name.replace([' ', '-'], "")));
        group
            .or_insert_with(|| (name.chars().take(NAME_CHARS_MAX).collect(), Vec::new()))
            .1
            .push(place);
    }
    if let Some((_, without)) = groups.get(&roll_order("")).filter(|_| groups.len() > 1) {
        let name = list.people[without[0]].name.as_deref().unwrap_or_default();
        return Err(ServiceError::bad_request(
            t("new_exam.lacks_batch").with("name", name),
        ));
    }
    if groups.len() > BATCHES_MAX {
        return Err(ServiceError::bad_request(
            t("new_exam.too_many_batches").count(BATCHES_MAX),
        ));
    }
    Ok(groups.into_values().collect())
}

/// Fails if somebody has another test at their batch's time. The centre would refuse them too, but only after the exam
/// is half created.
pub(super) async fn check_free(
    cx: &Context,
    own_exam: &str,
    slips: &[Slip],
    batches: &[Batch],
) -> Result<(), ServiceError> {
    for exam in cx
        .call(ListExams { recent: true })
        .await?
        .iter()
        .filter(|one| one.has_slips() && one.name != own_exam)
    {
        for (row, batch) in exam
            .joined_sittings()
            .iter()
            .filter(|row| !row.withdrawn && !row.cancelled)
            .flat_map(|row| batches.iter().map(move |batch| (row, batch)))
            .collect::<Vec<_>>()
        {
            let overlaps = |permille: u16| {
                let extra_ms = |duration_ms: u32| i64::from(duration_ms) * i64::from(permille) / 1000;
                row.opens < batch.plan.closes + extra_ms(batch.plan.duration_ms)
                    && batch.plan.opens < row.ends() + extra_ms(row.duration_ms)
            };
            let busy: Vec<_> = batch
                .people
                .iter()
                .map(|place| &slips[*place])
                .filter(|slip| overlaps(slip.extra_permille))
                .map(|slip| slip.number)
                .collect();
            if busy.is_empty() {
                continue;
            }
            let theirs = cx
                .call(ListSlips {
                    exam: exam.name.clone(),
                })
                .await?;
            if let Some(slip) = theirs.iter().find(|slip| {
                busy.contains(&slip.number) && [slip.sitting, slip.resit].contains(&Some(SittingId(row.id)))
            }) {
                let text = t("new_exam.is_busy");
                return Err(ServiceError::bad_request(
                    text.with("name", &slip.name)
                        .with("sitting", &row.label)
                        .with("time", row.ends().moment()),
                ));
            }
        }
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use protocol::{choices::Electives, ids::DistrictId};

    use super::*;

    fn listed(text: &str) -> Result<String, String> {
        let list = NamesFile::read(text.as_bytes(), DistrictId(1), &Electives::new()).unwrap();
        as_listed(&list)
            .map(|groups| format!("{groups:?}"))
            .map_err(|error| error.message)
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
            listed("Name,Div.,Batch\nAsha,A,A10\nRavi,A,A2\nSana,a,a-2\nUma,B,1").unwrap(),
            r#"[("A2", [1, 2]), ("A10", [0]), ("B 1", [3])]"#
        );
        assert_eq!(listed("Asha\nRavi").unwrap(), r#"[("", [0, 1])]"#);
        assert!(
            listed("Name,तुकडी\nAsha,अ\nRavi,")
                .unwrap_err()
                .starts_with("Ravi has no batch")
        );
    }
}
