//! Lists that contradict themselves, or have their own words for fixed values.

use super::*;

const ONE: &[&str] = &["tet-1"];

fn proposed(file: &ApplicationFile) -> Vec<Answer> {
    file.doubts
        .iter()
        .map(|one| one.answer(one.suggestion.as_deref().unwrap()))
        .collect()
}

#[test]
fn spellings_and_kinds_of_disability_are_asked_about_once() {
    let text = "application,name,category,gender,PwD\n1,A,O.B.C.,F,HI\n2,B,OBC,Female,Not Applicable\n3,C,अनुसूचित जाती,Male,no\n4,D,SC,Male,HI\n";
    let centre = Fake::default();
    let unanswered = now(centre.read(text, ONE, &[]).unwrap().check(&centre, &|_, _| ()));
    assert_eq!((lines(&unanswered), unanswered.faults.len()), (vec![2, 3, 5], 0));
    let mut file = centre.read(text, ONE, &[]).unwrap();
    for expected in [
        &["disability:HI=yes", "disability:Not Applicable=no"][..],
        &[
            "category:O.B.C.=OBC",
            "category:अनुसूचित जाती=SC",
            "gender:F=Female",
        ],
    ] {
        assert_eq!(
            proposed(&file)
                .iter()
                .map(ToString::to_string)
                .collect::<Vec<_>>(),
            expected
        );
        file.answer(proposed(&file)).unwrap();
    }
    centre.import(file);
    let first = centre.get("tet-1", 101).unwrap();
    assert_eq!(
        (
            &*first.details.category,
            &*first.details.gender,
            first.extra_permille
        ),
        ("OBC", "Female", 334)
    );
    let again = centre.take(text, ONE);
    assert_eq!((again.doubts().len(), again.summary.exams[0].unchanged), (0, 4));
    assert!(centre.read(text, ONE, &["HI=perhaps"]).is_err());
}

#[test]
fn an_answer_about_a_medium_leaves_a_gender_of_the_same_word() {
    let centre = Fake::default();
    centre.import(
        centre
            .read(
                "application,name,medium,gender\n1,A,Other,Other\n",
                ONE,
                &["Other=none"],
            )
            .unwrap(),
    );
    assert_eq!(centre.get("tet-1", 101).unwrap().details.gender, "Other");
}

#[test]
fn a_column_of_cities_is_no_column_of_exam_centres() {
    let centre = Fake::default();
    let header = "application,name,District,Exam Centre";
    let plan = centre.take(&format!("{header}\n1,A,Goa,Mumbai\n2,B,Pune,Pune\n"), ONE);
    let first = centre.get("tet-1", 101).unwrap();
    assert_eq!(
        (&first.preferences[..], plan.warnings().len()),
        (&[DistrictId(2)][..], 1)
    );
    let mixed = centre
        .read(
            format!("{header}\n1,A,Pune,Mumbai College\n2,B,Pune,Nashik\n"),
            ONE,
            &[],
        )
        .unwrap();
    assert!(mixed.warnings[0].contains("another district in line 3;"));
}

#[test]
fn failed_rows_are_named_and_the_offered_conditions_leave_them_out() {
    let text = "application,name,Fee Status\n1,A,Paid\n2,B,Payment Failed\n3,C,\n";
    let centre = Fake::default();
    let file = centre.read(text, ONE, &[]).unwrap();
    assert!(file.rows() == 3 && file.statuses[0].warning.contains("`Payment Failed` in line 3"));
    let read = |lines: Vec<String>| {
        let conditions = lines.iter().map(|line| line.parse().unwrap()).collect();
        let file = ApplicationFile::read(
            text.as_bytes(),
            centre.known(),
            Options {
                conditions,
                ..file.options.clone()
            },
        )
        .unwrap();
        (file.rows(), file.statuses.len(), file.errors.len())
    };
    assert_eq!(read(file.statuses[0].conditions()), (1, 0, 0));
    for slip in ["Fee=Paid", "Fee Status=Payed"] {
        assert_eq!(read(vec![slip.into()]), (0, 0, 1));
    }
}
