//! An attempt keeps its place, whenever the registration moves.

use super::{stage::*, *};
use crate::{cases::Kind, model::effects::Changes};

fn venue_of(stage: &Stage, who: u32) -> String {
    let place = stage.state().place_in(stage.sitting(), CandidateId(who)).unwrap();
    format!("{} {}", place.seat.hall.centre, place.seat.label)
}

fn cases(stage: &Stage) -> Vec<(Kind, u32)> {
    let all = stage.state().cases(stage.sitting(), Instant(stage.now));
    all.iter().map(|case| (case.kind, case.candidates[0].0)).collect()
}

fn counted_at(stage: &Stage, venue: &str) -> Vec<u32> {
    let begun = stage.state().stages(EXAM_SITTING).begun;
    let by_venue = stage
        .state()
        .venue_rolls(stage.sitting(), &begun)
        .remove(&site(venue));
    let halls = stage.state().hall_rolls(stage.sitting(), &begun).unwrap();
    let by_hall = halls.into_iter().find(|roll| roll.hall.centre == venue);
    assert_eq!(by_venue, by_hall.map(|roll| roll.candidates));
    by_venue.into_iter().flatten().collect()
}

#[test]
fn somebody_who_sat_at_the_school_that_never_heard_of_their_move_is_recorded_there_and_is_a_case() {
    let mut stage = Stage::new();
    stage.now = OPENS - 60_000;
    stage.apply(seat(11, "B"));
    assert_eq!(
        (venue_of(&stage, 11), counted_at(&stage, "B")),
        ("B 11".into(), vec![11, 12])
    );
    stage.now = CLOSES + HOUR;
    stage.deliver(3, (11, OPENS), start(CLOSES));
    assert_eq!(
        (venue_of(&stage, 11), counted_at(&stage, "A")),
        ("A 11".into(), vec![11, 13])
    );
    assert_eq!(cases(&stage), [(Kind::SatElsewhere, 11)]);
}

#[test]
fn a_move_for_a_resit_rewrites_neither_an_attempt_nor_an_absence() {
    for is_delivered_first in [true, false] {
        let mut stage = Stage::new();
        stage.now = CLOSES + HOUR;
        let deliver = |stage: &mut Stage| stage.deliver(3, (11, OPENS), start(CLOSES));
        if is_delivered_first {
            deliver(&mut stage);
        }
        stage.apply(seat(11, "B"));
        stage.apply(seat(13, "B"));
        stage.apply(seat(11, "C"));
        if !is_delivered_first {
            deliver(&mut stage);
        }
        assert_eq!([venue_of(&stage, 11), venue_of(&stage, 13)], ["A 11", "A 13"]);
        assert_eq!(
            (counted_at(&stage, "A"), stage.awaited_at("A")),
            (vec![11, 13], vec![11, 13])
        );
        assert_eq!(cases(&stage), []);
    }
}

#[test]
fn a_start_at_a_site_where_they_never_had_a_seat_names_only_the_venue() {
    let mut stage = Stage::new();
    stage.now = CLOSES;
    stage.deliver(5, (11, OPENS), start(CLOSES));
    assert_eq!(
        (venue_of(&stage, 11), cases(&stage)),
        ("B ".into(), vec![(Kind::SatElsewhere, 11)])
    );
    stage.deliver(3, (11, OPENS), start(CLOSES));
    assert_eq!(cases(&stage), [(Kind::SatTwice, 11)]);
}

#[test]
fn a_start_at_the_registered_venue_and_its_extra_time_load_no_registration() {
    let (mut state, _) = paging::paged(&Stage::new().world);
    state.evict_pages(0);
    let (who, mut changes) = (CandidateId(11), Changes::default());
    let elsewhere = state.fix_place((EXAM_SITTING, who), (NodeId(3), Instant(OPENS)), &mut changes);
    assert_eq!(state.extra_permille_of(Some(ExamId::of("tet")), who), 0);
    assert_eq!((elsewhere, changes.rows.len(), state.loaded_rows()), (None, 0, 0));
}
