//! Sheets that were changed, and exceptions that hide it.

use super::*;

#[test]
fn a_blank_answer_that_is_filled_in_is_named() {
    let honest = Exam::small();
    for set in variants(
        &honest,
        &with(honest.clone(), |one| fill_in(one.at_closing(700_108))),
    ) {
        assert_fault(&set, &honest.kept_proof(), ChangedSheet, "edition 1");
        assert_fault(
            &set,
            &honest.kept(),
            ChangedSheet,
            "700108 was changed: question 3 was blank and is filled in",
        );
    }
}

#[test]
fn an_answer_cannot_be_filled_in_under_an_edition_of_another_scope() {
    let (honest, words) = (
        Exam::small(),
        "more of candidate 700108 than it admits: question 3 was blank and is filled in",
    );
    for scope in [
        Scope::Details(ids(&[700_108])),
        Scope::Attempts(ids(&[700_101])),
        Scope::LateAnswers(ids(&[700_101])),
    ] {
        let forged = with(honest.clone(), |one| one.except(scope, 700_108, fill_in));
        assert_fault(&forged.publish(), &honest.kept_proof(), ChangedSheet, words);
    }
    let filled = with(honest.sheet(700_108), fill_in);
    let in_resit = with(honest.clone(), |one| one.editions[2].1.push(filled.clone()));
    assert_fault(&in_resit.publish(), &honest.kept_proof(), ChangedSheet, words);
    let closed_again = with(honest.clone(), |one| {
        one.add_edition([SittingId(2)].into(), None, vec![filled]);
    });
    assert_fault(
        &closed_again.publish(),
        &honest.kept_proof(),
        UnlistedException,
        "closes sitting 2 again",
    );
}

#[test]
fn what_an_edition_may_change_is_shown_for_each_sheet() {
    let honest = Exam::small();
    let late = with(honest.clone(), |one| {
        one.except(Scope::Logs(DistrictId(2)), 700_108, fill_in);
    });
    let listed = assert_stands(&late.publish(), &honest.kept()).listed;
    assert_says(&listed, "the late logs of district 2");
    assert_says(
        &listed,
        "edition 4, candidate 700108 of district 1: question 3 was blank and is filled in",
    );
    let unnamed = with(honest.clone(), |one| {
        one.resit(
            &plain_key("1v1", 9),
            &[700_110],
            vec![(700_109, attempt(4, "11"))],
        );
    });
    assert_says(
        &assert_stands(&unnamed.publish(), &honest.kept()).listed,
        "edition 4, candidate 700109",
    );
}

#[test]
fn a_resit_moves_nobody_out_of_a_cancelled_district_who_did_not_sit_it() {
    let honest = Exam::small();
    let moved = with(honest.sheet(700_110), |one| one.district = DistrictId(1));
    let forged = with(honest.clone(), |one| one.editions[2].1.push(moved));
    assert_fault(
        &forged.publish(),
        &honest.kept_proof(),
        ChangedSheet,
        "the district was `2` and is `1`",
    );
}

#[test]
fn a_changed_category_is_named() {
    let (honest, words) = (Exam::small(), "the category was `OPEN` and is `ST`");
    for set in variants(
        &honest,
        &with(honest.clone(), |one| {
            one.at_closing(700_104).category = "ST".into();
        }),
    ) {
        assert_fault(&set, &honest.kept_proof(), ChangedSheet, "edition 1");
        assert_fault(
            &set,
            &honest.kept(),
            ChangedSheet,
            &format!("candidate 700104 was changed: {words}"),
        );
    }
    for scope in [
        Scope::Logs(DistrictId(1)),
        Scope::Attempts(ids(&[700_104])),
        Scope::Details(ids(&[700_103])),
    ] {
        let forged = with(honest.clone(), |one| {
            one.except(scope, 700_104, |sheet| sheet.category = "ST".into());
        });
        assert_fault(&forged.publish(), &honest.kept_proof(), ChangedSheet, words);
    }
}

#[test]
fn an_exception_that_is_not_listed_is_named() {
    let honest = Exam::small();
    let forged = with(honest.clone(), |one| {
        one.except(Scope::Attempts(ids(&[700_108])), 700_108, fill_in);
    });
    let without = |place: usize| {
        with(forged.draft(), |one| {
            drop(one.publication.manifest.editions.remove(place));
        })
    };
    assert_fault(
        &without(3).sign(),
        &honest.kept_proof(),
        UnlistedException,
        "an edition 4 of the sheets that the publication does not list",
    );
    let hidden = |place: usize| with(without(place), |one| drop(one.editions.remove(place))).sign();
    assert_fault(
        &hidden(3),
        &honest.kept_proof(),
        ChangedSheet,
        "candidate 700108 is from another sheet",
    );
    assert_fault(
        &hidden(1),
        &honest.kept_proof(),
        UnlistedException,
        "an exception is left out",
    );

    let all = with(Evidence::default(), |one| one.closing = forged.signed_editions());
    assert_fault(
        &honest.publish(),
        &all,
        UnlistedException,
        "the observer has edition 4",
    );
    let undone = with(forged.next(Stage::Final), |one| drop(one.editions.pop()));
    assert_fault(
        &undone.publish(),
        &forged.kept_publication(),
        UnlistedException,
        "editions of the sheets of publication 1",
    );
}

#[test]
fn an_earlier_date_does_not_get_other_sheets_past_an_observer_of_the_last_edition() {
    let honest = Exam::small();
    let last = with(Evidence::default(), |one| {
        one.closing = honest.signed_editions().split_off(2);
    });
    let mut forged = with(honest.clone(), |one| fill_in(one.at_closing(700_108)));
    forged.editions.pop();
    forged.inputs.decisions.sittings.pop_last();
    forged.heading.at = day(0);
    assert_fault(&forged.publish(), &last, ChangedSheet, "continues other sheets");
}
