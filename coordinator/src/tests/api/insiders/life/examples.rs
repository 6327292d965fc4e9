//! Short sequences in which two features meet. They run whatever the generator draws.

use exams::{
    Hold::Disqualify,
    Stage::{Correction, Final, Provisional},
};

use super::{
    live,
    steps::{
        BankAct::{DrawUnused, DrawUsed, Seal},
        ClassAct,
        District::{Mumbai, Pune},
        Edit, Papers,
        ShiftAct::{DrawSeats, HoldShift, MoveAbsentees, PlaceByHand, PlanShift},
        Step::{self, *},
    },
};

const RULES: Step = SetRules(Papers::AsScored);

async fn assert_holds(parts: &[&[Step]]) {
    let steps = parts.concat();
    let life = live(&steps).await;
    assert_eq!((life.accepted, life.breaches), (steps, [].into()));
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn no_order_moves_to_another_person_unseen() {
    assert_holds(&[
        &[Award(1), Order(Disqualify, 3), SwapNames(1, 2)],
        &[SwapNames(3, 101), AwardDuringSwap(102, 2)],
        &[Open(None), Wait, Close, AdmitSwap(1, 2)],
    ])
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_resit_behind_a_cut_line_is_named_until_it_is_admitted() {
    assert_holds(&[
        &[Open(None), HandIn(1, 0), Wait],
        &[Resit(1, 2), Cut(Mumbai), HandIn(1, 3), Wait],
        &[Close, RULES, Publish(Final)],
        &[Heal(Mumbai), Publish(Correction)],
        &[AdmitAttempts(1), Publish(Correction)],
    ])
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_reopening_that_arrives_after_the_closing_is_named() {
    assert_holds(&[
        &[Open(None), HandIn(1, 0), Cut(Mumbai), Reopen(1, 3)],
        &[Wait, Close, Heal(Mumbai), Publish(Final)],
    ])
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn the_alarm_stands_until_the_revised_result_itself_is_live() {
    assert_holds(&[
        &[Open(None), HandIn(1, 3), Wait, Close],
        &[RULES, Publish(Final), Show(0)],
        &[Order(Disqualify, 1), Publish(Correction), ShowLater],
        &[Publish(Provisional), Show(0), Wait],
    ])
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn time_a_photo_and_a_late_code_are_shown_with_who_gave_them() {
    assert_holds(&[
        &[Open(None), Begin(1, 3), AddTime(1), ReplacePhoto(1)],
        &[Wait, Close, NewCode(2), Publish(Final)],
    ])
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_open_resit_or_an_undecided_paper_is_not_called_ready() {
    assert_holds(&[
        &[Open(None), HandIn(1, 3), Wait, Close],
        &[SetRules(Papers::Undecided), Resit(2, 3), HandIn(2, 1)],
        &[Wait, Close, RULES, Publish(Final)],
    ])
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn an_order_and_a_resit_after_the_final_result_move_no_bystander() {
    assert_holds(&[
        &[Open(Some(Mumbai)), HandIn(1, 3), HandIn(2, 1), Wait],
        &[Open(Some(Pune)), HandIn(101, 2), HandIn(102, 0), Wait],
        &[Close, SetRules(Papers::ToTheMean), Publish(Final)],
        &[Order(Disqualify, 1), Publish(Correction)],
        &[Resit(2, 3), HandIn(2, 3), HandIn(3, 0), Wait, Close],
        &[SetRules(Papers::ToTheMean), Publish(Correction)],
        &[Annul(2), CorrectKey(0), Publish(Correction)],
    ])
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_shift_that_one_officer_adds_does_not_join_the_declared_scale() {
    let [plan, hold] = [PlanShift(None), HoldShift].map(Shift);
    assert_holds(&[
        &[plan, plan, Shift(PlaceByHand), Shift(DrawSeats(1))],
        &[SetRules(Papers::ToTheMean), hold, HandIn(2, 3), Wait],
        &[plan, Shift(MoveAbsentees), hold, HandIn(1, 1), Wait],
        &[hold, Wait, Close, Publish(Final)],
    ])
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_resit_is_marked_by_the_corrected_key_although_the_bank_was_sealed_again() {
    let [longer, reordered, retyped] = [
        Edit::OneMoreQuestion,
        Edit::ReorderedOptions,
        Edit::LookAlikeSpelling,
    ]
    .map(|edit| Bank(Seal(edit)));
    assert_holds(&[
        &[longer, Bank(DrawUnused), Open(None), HandIn(1, 0), Wait],
        &[longer, Bank(DrawUnused), Close, CorrectKey(0)],
        &[reordered, retyped, Bank(DrawUsed), Resit(2, 3), HandIn(2, 1)],
        &[Wait, Close, RULES, Publish(Final)],
    ])
    .await;
}

#[tokio::test(flavor = "multi_thread", worker_threads = 2)]
async fn a_make_up_follows_each_key_correction_and_counts_as_scored() {
    let [slips, start, end, make_up, share, show] = [
        ClassAct::UseSlips,
        ClassAct::StartNow,
        ClassAct::EndEarly,
        ClassAct::MakeUp(2, 101),
        ClassAct::ShareKey,
        ClassAct::ShowMarks,
    ]
    .map(Class);
    assert_holds(&[
        &[slips, start, HandIn(1, 3), end, Close, CorrectKey(2)],
        &[make_up, HandIn(2, 1), CorrectKey(1), show],
        &[end, Close, share, show, Publish(Final), Award(2), show],
    ])
    .await;
}
