//! What gathers over the years: incidents, and things that near their bounds.

use protocol::ids::{GrantId, Incarnation};

use super::*;
use crate::IncidentSource;

fn note(id: u64, note: &str) -> Record {
    let event = Event::Incident {
        id: GrantId(id),
        note: note.into(),
    };
    Record {
        attempt: AttemptKey::OF_NO_CANDIDATE,
        ..record(0, 1, event)
    }
}

fn unseen(world: &World) -> Vec<IncidentSource> {
    let all = world.state.incidents().into_iter();
    all.filter(|one| !one.is_seen).map(|one| one.source).collect()
}

#[test]
fn notes_stand_newest_first_until_they_are_seen() {
    let mut world = World::ready();
    let notes = vec![
        note(9, "2027-01-02 a"),
        note(5, "undated"),
        note(7, "2027-03-01 b"),
    ];
    world.deliver(&[&chain(log(1), &[notes])[0]]);
    let all = ["2027-03-01 b", "2027-01-02 a", "undated"].map(|note| IncidentSource::Note(note.into()));
    assert_eq!(unseen(&world), all);
    world.apply(Command::SeeIncidents { ids: vec![5, 7] });
    assert_eq!(unseen(&world), all[1..2]);
    assert_eq!(world.state.incidents().len(), 3);
}

#[test]
fn an_alarm_that_was_seen_comes_back_when_it_is_raised_again() {
    let mut world = World::ready();
    let stranger = chain(log(77), &[vec![started(1)]]);
    for _ in 0..2 {
        world.deliver(&[&stranger[0]]);
        assert_eq!(unseen(&world).len(), 1);
        let ids = vec![world.state.incidents()[0].id];
        world.apply(Command::SeeIncidents { ids });
        assert_eq!(unseen(&world), []);
    }
}

#[test]
fn a_node_is_named_long_before_its_logs_are_refused() {
    let mut world = World::ready();
    let near = world.state.registry.capacity().logs_per_node as u64 * 8 / 10;
    let frames = |day| {
        let log = LogId {
            incarnation: Incarnation(day),
            ..log(1)
        };
        chain(log, &[vec![note(day, "a day")]])
    };
    let days: Vec<Frame> = (1..near).flat_map(frames).collect();
    for some in days.chunks(1000) {
        world.deliver(&some.iter().collect::<Vec<_>>());
    }
    assert_eq!(world.state.nearly_full(), []);
    world.deliver(&[&frames(near)[0]]);
    let found = world.state.nearly_full();
    assert_eq!(
        (found.len(), found[0].node, found[0].count),
        (1, Some(NodeId(1)), near)
    );
}
