//! The roster's pages get the revisions that released versions stored, and no feed has them.

use protocol::{
    choices::Choices,
    feed::DocumentKey,
    hall::Seat,
    ids::{CandidateId, DistrictId, Revision},
    needs::{Need, Needs},
};

use crate::{
    Command, Outcome,
    retired::roster::PageRow,
    storage::{row::Offset, table::Table},
    tests::{MUMBAI, PUNE, World, candidate, replay},
};

/// Returns the district's pages that have a revision after `after` in `table`, each with its candidates.
fn changed(
    world: &World,
    table: &Table<(DistrictId, Offset), PageRow>,
    district: DistrictId,
    after: Revision,
) -> impl Iterator<Item = (u32, Vec<CandidateId>)> {
    let pages = table
        .iter()
        .filter(move |(page, row)| page.0 == district && row.revision > after);
    pages.map(|(page, _)| {
        let people = &world.state.retired.roster.page_index[page];
        (page.1.0, people.iter().map(CandidateId).collect())
    })
}

#[test]
fn no_feed_lists_or_builds_a_page_of_the_roster() {
    let (mut world, id) = (World::ready(), CandidateId(3));
    let seat = Seat {
        label: "A1".into(),
        ..Seat::default()
    };
    let urdu = Choices {
        medium: "ur".into(),
        ..Choices::default()
    };
    world.apply(Command::SetNeeds {
        candidates: vec![(id, [Need::Scribe].into())],
    });
    world.apply(Command::SetSeats(vec![(id, PUNE, seat)]));
    world.apply(Command::SetChoices(vec![(id, urdu)]));
    let listed = world.state.feed_index_for(PUNE.into());
    assert!(listed.into_iter().map(|(_, key)| key).eq([DocumentKey::District]));
    for key in [
        DocumentKey::Roster,
        DocumentKey::Needs,
        DocumentKey::Seats,
        DocumentKey::Choices,
    ] {
        assert_eq!(world.state.document_for(PUNE.into(), key(0)), None);
    }
}

#[test]
fn a_roster_comes_in_pages_and_a_change_revises_only_its_page() {
    let mut world = World::ready();
    for from in [0, 400, 800] {
        let candidates = (from..from + 400).map(|id| candidate(1000 + id, PUNE)).collect();
        world.apply(Command::ImportCandidates { candidates });
    }
    let sizes = |world: &World, after| -> Vec<_> {
        let pages = changed(world, &world.state.retired.roster.pages, PUNE, after);
        pages.map(|(page, people)| (page, people.len())).collect()
    };
    assert_eq!(sizes(&world, Revision(0)), [(0, 500), (1, 500), (2, 201)]);
    let before = world.state.revision();
    let mut moved = candidate(1700, PUNE);
    moved.extra_permille = 334;
    let again = candidate(1001, PUNE);
    let outcome = world.apply(Command::ImportCandidates {
        candidates: vec![moved, again],
    });
    let expected = Outcome::Candidates {
        added: 0,
        changed: 1,
        unchanged: 1,
    };
    assert_eq!(outcome, expected);
    assert_eq!(sizes(&world, before), [(1, 500)]);
}

#[test]
fn a_candidate_who_moves_leaves_one_districts_page_and_joins_the_others() {
    let mut world = World::ready();
    let before = world.state.revision();
    world.apply(Command::ImportCandidates {
        candidates: vec![candidate(1, PUNE)],
    });
    let on_page = |district| {
        let mut pages = changed(&world, &world.state.retired.roster.pages, district, before);
        Vec::from_iter(pages.next().unwrap().1.iter().map(|id| id.0))
    };
    assert_eq!(on_page(MUMBAI), [2]);
    assert_eq!(on_page(PUNE), [1, 3]);
    replay::stands_after_a_restart(&world);
}

#[test]
fn needs_revise_the_candidates_district_alone_and_move_with_them() {
    let mut world = World::ready();
    let mut sent = |command| {
        let before = world.state.revision();
        world.apply(command);
        [MUMBAI, PUNE].map(|district| {
            let (_, people) =
                changed(&world, &world.state.retired.roster.needs_pages, district, before).next()?;
            let needs = people
                .into_iter()
                .filter_map(|id| Some((id, world.state.needs(id)?.clone())));
            Some(needs.collect::<Vec<_>>())
        })
    };
    let set = |candidates| Command::SetNeeds { candidates };
    let scribe = |id| vec![(CandidateId(id), Needs::from([Need::Scribe]))];
    assert_eq!(sent(set(scribe(1))), [Some(scribe(1)), None]);
    assert_eq!(sent(set(scribe(1))), [None, None], "nothing has changed");
    assert_eq!(sent(set(scribe(99))), [None, None], "nobody has this number");
    let moves = |id| Command::ImportCandidates {
        candidates: vec![candidate(id, PUNE)],
    };
    assert_eq!(sent(moves(2)), [None, None]);
    assert_eq!(sent(moves(1)), [Some(vec![]), Some(scribe(1))]);
    assert_eq!(
        sent(set(vec![(CandidateId(1), Needs::new())])),
        [None, Some(vec![])]
    );
}

#[test]
fn a_seat_stays_in_its_district_and_returns_with_a_restored_candidate() {
    let (mut world, id) = (World::ready(), CandidateId(1));
    let mut sent = |command| {
        let before = world.state.revision();
        world.apply(command);
        [MUMBAI, PUNE].map(|district| {
            let page = changed(&world, &world.state.retired.roster.seats_pages, district, before).next();
            page.map_or("unchanged".to_owned(), |(_, people)| {
                let seats = people.into_iter().filter_map(|id| world.state.seat(id, district));
                seats.map(|seat| seat.label.as_str()).collect()
            })
        })
    };
    let set = |district, label: &str| {
        Command::SetSeats(vec![(
            id,
            district,
            Seat {
                label: label.into(),
                ..Seat::default()
            },
        )])
    };
    let enrol = |district| Command::Enrol {
        candidates: vec![candidate(1, district)],
    };
    let remove = || Command::RemoveCandidate {
        candidate: id,
        reason: "x".into(),
    };
    let no = "unchanged";
    let steps = [
        (set(MUMBAI, "A1"), ["A1", no]),
        (set(MUMBAI, "A1"), [no, no]),
        (set(PUNE, "Z9"), [no, no]),
        (enrol(PUNE), ["", no]),
        (enrol(MUMBAI), [no, no]),
        (set(MUMBAI, "A1"), ["A1", no]),
        // Who sits an exam keeps the old seat until the move is made.
        (
            Command::MoveLater {
                moves: vec![(id, PUNE)],
            },
            [no, no],
        ),
        (set(PUNE, "B2"), [no, no]),
        (remove(), ["", no]),
        (Command::RestoreCandidate { candidate: id }, ["A1", no]),
        (enrol(PUNE), ["", "B2"]),
        // The next person with the number does not get the seat.
        (remove(), [no, ""]),
        (enrol(PUNE), [no, no]),
        (set(PUNE, "B2"), [no, "B2"]),
        (set(PUNE, ""), [no, ""]),
    ];
    for (step, (command, pages)) in steps.into_iter().enumerate() {
        assert_eq!(sent(command), pages, "step {step}");
    }
}

#[test]
fn choices_follow_their_candidate_and_not_the_number() {
    let (mut world, id) = (World::ready(), CandidateId(1));
    let enrol = |district| Command::Enrol {
        candidates: vec![candidate(1, district)],
    };
    let remove = || Command::RemoveCandidate {
        candidate: id,
        reason: "x".into(),
    };
    let urdu = Choices {
        medium: "ur".into(),
        ..Choices::default()
    };
    for (command, sent) in [
        (Command::SetChoices(vec![(id, urdu)]), [Some(1), None]),
        (enrol(PUNE), [Some(0), Some(1)]),
        (remove(), [None, Some(0)]),
        (Command::RestoreCandidate { candidate: id }, [None, Some(1)]),
        (remove(), [None, Some(0)]),
        (enrol(PUNE), [None, None]),
    ] {
        let before = world.state.revision();
        world.apply(command);
        let page = |district| {
            let (_, people) = changed(
                &world,
                &world.state.retired.roster.choices_pages,
                district,
                before,
            )
            .next()?;
            Some(
                people
                    .into_iter()
                    .filter(|id| world.state.choices(*id) != Choices::NONE)
                    .count(),
            )
        };
        assert_eq!([MUMBAI, PUNE].map(page), sent);
    }
    assert_eq!(world.state.choices(id), Choices::NONE);
}
