//! Two exams in one draw, judged by the same rules as one.

use super::*;

/// Both have all applicants, as `is_allowed` needs it. Each number says whether that person sits the first, the second or both.
fn pair() -> impl Strategy<Value = ([Request; 2], Vec<usize>)> {
    (request(), hour(), vec(0..3usize, 70)).prop_map(|(first, hour, papers)| {
        let second = Request {
            exam: "tet-2".into(),
            shifts: (1..4).map(|district| shift(2, district, hour)).collect(),
            ..first.clone()
        };
        ([first, second], papers)
    })
}

fn registered(all: &[Request; 2], papers: &[usize]) -> [Request; 2] {
    [0, 1].map(|exam| {
        let mut request = all[exam].clone();
        request
            .applicants
            .retain(|one| [exam, 2].contains(&papers[one.id.0 as usize - 1]));
        request
    })
}

fn on_one_day(mut all: [Request; 2]) -> [Request; 2] {
    for request in &mut all {
        request.shifts.retain(|shift| shift.opens.0 < 10 * HOUR_MS);
    }
    all
}

proptest! {
    #[test]
    fn everybody_has_all_papers_at_one_venue_unless_no_allowed_seats_are_free((all, papers) in pair()) {
        let all = on_one_day(all);
        let drawn = draw_together(&registered(&all, &papers));
        let used = [in_use(&all[0], &drawn[0]), in_use(&all[1], &drawn[1])].concat();
        for (one, paper) in all[0].applicants.iter().zip(papers) {
            let given = [0, 1].map(|exam| drawn[exam].seated.iter().find(|seat| seat.id == one.id));
            let allowed = [0, 1].map(|exam| {
                let mut seats = all_seats(&all[exam], one.id);
                seats.retain(|seat| is_allowed(&all[exam], &used, seat));
                seats
            });
            let stay = |exam: usize, seat: &Seated| shift_of(&all[exam], seat).stay(one.extra_permille);
            let fit = |a: &Seated, b: &Seated| a.hall.venue == b.hall.venue && !stay(0, a).overlaps(stay(1, b));
            match (paper, given) {
                (2, [Some(a), Some(b)]) => prop_assert!(fit(a, b) && allowed[0].contains(a) && allowed[1].contains(b)),
                (2, [None, None]) => prop_assert!(!allowed[0].iter().any(|a| allowed[1].iter().any(|b| fit(a, b)))),
                (0, [Some(seat), None]) | (1, [None, Some(seat)]) => prop_assert!(allowed[paper].contains(seat)),
                (_, [None, None]) => prop_assert_eq!(allowed[paper].first(), None),
                _ => prop_assert!(false, "{one:?} has {given:?}"),
            }
        }
    }

    #[test]
    fn the_order_of_exams_and_applicants_does_not_matter((all, papers) in pair()) {
        let mut requests = registered(&all, &papers);
        let mut drawn = draw_together(&requests);
        requests.reverse();
        requests[0].applicants.reverse();
        drawn.reverse();
        prop_assert_eq!(draw_together(&requests), drawn);
    }
}

/// Everybody sits both papers, and each of three districts has one seat.
fn three_seats(seed: u64, preferences: &[&[u16]]) -> [Request; 2] {
    [(1, 1), (2, 6)].map(|(sitting, hour)| Request {
        exam: format!("tet-{sitting}"),
        seed,
        venues: (1..4).map(|district| venue(district, &[(1, false)])).collect(),
        shifts: (1..4).map(|district| shift(sitting, district, hour)).collect(),
        applicants: (1..)
            .zip(preferences)
            .map(|(id, own)| Applicant {
                id: CandidateId(id),
                preferences: own.iter().copied().map(DistrictId).collect(),
                ..Applicant::default()
            })
            .collect(),
        ..Request::default()
    })
}

#[test]
fn people_move_to_a_later_choice_only_to_make_room() {
    let venues = |seed, preferences: &[&[u16]]| -> Vec<usize> {
        let drawn = draw_together(&three_seats(seed, preferences));
        drawn[1].seated.iter().map(|one| one.hall.venue).collect()
    };
    for seed in 0..20 {
        assert_eq!(venues(seed, &[&[1], &[1, 2], &[2, 3]]), [0, 1, 2]);
        assert_eq!(venues(seed, &[&[1], &[1], &[2, 3]]), [0, 1]);
    }
}

#[test]
fn the_exam_that_lacks_a_seat_gives_the_reason() {
    let mut requests = three_seats(1, &[&[1]]);
    requests[1].shifts.remove(0);
    let reasons: Vec<_> = draw_together(&requests)
        .iter()
        .map(|one| one.unseated[0].1)
        .collect();
    assert_eq!(reasons, [Reason::NotTogether, Reason::NoSitting]);
}

/// An auditor may repeat a draw with a later version.
#[test]
fn a_seed_gives_two_exams_the_seats_that_it_always_gave() {
    let second = Request {
        exam: "tet-2".into(),
        shifts: vec![shift(2, 1, 6)],
        ..crowd(7, 70)
    };
    let drawn = draw_together(&[crowd(7, 54), second]);
    let seats: Vec<_> = drawn
        .iter()
        .flat_map(|one| &one.seated[..2])
        .map(|one| (one.hall.hall, one.seat))
        .collect();
    assert_eq!(seats, [(1, 12), (1, 15), (2, 4), (1, 11)]);
}
