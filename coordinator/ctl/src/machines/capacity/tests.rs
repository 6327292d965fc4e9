use std::{collections::BTreeSet, path::Path};

use super::*;

const REFERENCE: Need = Need {
    candidates: 40_000,
    districts: 5,
    venues: None,
    items: 100,
    largest: None,
    registered: None,
};
const STATE: Need = Need {
    candidates: 4_000_000,
    districts: 36,
    ..REFERENCE
};
const TEACHER_TEST: Need = Need {
    candidates: 272_335,
    districts: 37,
    venues: None,
    items: 150,
    largest: Some(25_000),
    registered: Some(475_669),
};
const IN_VENUES: Need = Need {
    venues: Some(852),
    largest: Some(1_500),
    ..TEACHER_TEST
};

#[test]
fn each_venue_gets_a_pair_of_nodes_and_a_very_large_one_more() {
    let even = plan(IN_VENUES);
    assert_eq!((even.monthly.nodes, even.mean_district.candidates), (1_704, 320));
    assert!(text(&even).contains("852 exam centres") && even.remarks.is_empty());
    let need = Need {
        candidates: 26_100,
        venues: Some(3),
        ..REFERENCE
    };
    let known = plan_for_seats(need, &[100, 13_000, 13_000]);
    assert_eq!(
        (known.monthly.nodes, known.largest_district.candidates),
        (8, 13_000)
    );
    let too_many = plan(Need {
        venues: Some(5_001),
        ..IN_VENUES
    });
    assert!(too_many.remarks[0].contains("takes 10000 exam servers"));
}

#[test]
fn the_largest_district_and_the_other_sittings_are_planned_as_given() {
    let given = plan(TEACHER_TEST);
    let assumed = plan(Need {
        largest: None,
        registered: None,
        ..TEACHER_TEST
    });
    assert_eq!(
        (given.largest_district.nodes, assumed.largest_district.nodes),
        (4, 2)
    );
    let disk = [given, assumed].map(|plan| whole(plan.centre.disk_gb_per_coordinator));
    assert_eq!(disk, ["134", "85"]);
}

#[test]
fn a_college_gets_a_disk_for_the_system_and_hears_of_one_pc() {
    let college = plan(Need {
        candidates: 300,
        venues: Some(1),
        ..REFERENCE
    });
    assert_eq!(whole(college.centre.disk_gb_per_coordinator), "21");
    let shown = text(&college);
    assert!(
        shown.starts_with("300 candidates, 1 exam centre, 100 questions"),
        "{shown}"
    );
    assert!(shown.contains("pariksha serve"), "{shown}");
}

#[test]
fn numbers_that_contradict_each_other_are_refused() {
    let is_valid = |largest, registered| {
        Need {
            largest: Some(largest),
            registered: Some(registered),
            ..REFERENCE
        }
        .validate()
        .is_ok()
    };
    assert!(is_valid(8_000, 40_000) && is_valid(40_000, 40_000));
    assert!(!is_valid(7_999, 40_000) && !is_valid(40_001, 40_000) && !is_valid(8_000, 39_999));
}

#[test]
fn needs_are_rounded_up() {
    assert_eq!([whole(0.35), whole(12.0), tenth(0.001)], ["1", "12", "0.1"]);
}

#[test]
fn the_reference_load_takes_two_nodes_a_district_and_three_coordinators() {
    let plan = plan(REFERENCE);
    assert_eq!(plan.largest_district.candidates, 12_000);
    assert_eq!((plan.mean_district.nodes, plan.largest_district.nodes), (2, 2));
    assert_eq!((plan.monthly.nodes, plan.centre.coordinators), (10, 3));
    assert!(plan.remarks.is_empty(), "{:?}", plan.remarks);
    let total = plan.monthly.districts_dollars + plan.centre.dollars;
    assert!((plan.monthly.total_dollars - total).abs() < 1e-6);
}

#[test]
fn what_one_cluster_does_not_hold_is_said() {
    let plan = plan(STATE);
    assert!(plan.centre.clusters > 1);
    assert_eq!(plan.centre.coordinators % plan.centre.clusters, 0);
    assert!(
        plan.remarks
            .iter()
            .any(|remark| remark.contains("one installation"))
    );
    assert!(text(&plan).contains("Mind: one installation"));
}

#[test]
fn one_installation_holds_the_largest_exam_that_the_manual_names() {
    let installations = |candidates| {
        plan(Need {
            candidates,
            registered: None,
            ..TEACHER_TEST
        })
        .centre
        .clusters
    };
    assert_eq!([620_000, 630_000].map(installations), [1, 2]);
}

#[test]
fn a_district_always_has_a_node_to_spare() {
    for candidates in [1, 11_999, 12_000, 12_001, 500_000] {
        let district = plan(Need {
            candidates,
            districts: 1,
            ..REFERENCE
        })
        .largest_district;
        assert!(district.nodes >= 2, "{district:?}");
        assert!(
            (district.nodes - 1) * 12_000 >= candidates,
            "one node down and {candidates} are still served: {district:?}"
        );
        assert_eq!(district.candidates, candidates, "one district has them all");
    }
}

#[test]
fn more_candidates_or_items_never_take_less() {
    let mut before = plan(REFERENCE);
    for step in 1..200 {
        let need = Need {
            candidates: REFERENCE.candidates + step * 20_011,
            items: REFERENCE.items + step,
            ..REFERENCE
        };
        let now = plan(need);
        assert!(now.monthly.nodes >= before.monthly.nodes);
        assert!(now.centre.clusters >= before.centre.clusters);
        assert!(now.largest_district.memory_mb_per_node > before.largest_district.memory_mb_per_node * 0.9);
        assert!(now.largest_district.disk_gb_per_node >= before.largest_district.disk_gb_per_node);
        assert!(
            now.monthly.total_dollars >= before.monthly.total_dollars,
            "{need:?}"
        );
        before = now;
    }
}

#[test]
fn every_parameter_is_named_once_and_says_why() {
    let names: BTreeSet<&str> = parameters::ALL.iter().map(|parameter| parameter.name).collect();
    assert_eq!(names.len(), parameters::ALL.len());
    let shown = text(&plan(REFERENCE));
    for parameter in parameters::ALL {
        assert!(
            parameter.value > 0.0 && parameter.value.is_finite(),
            "{parameter:?}"
        );
        assert!(
            !parameter.reason.is_empty() && !parameter.unit.is_empty(),
            "{parameter:?}"
        );
        assert!(
            shown.contains(parameter.label.unwrap_or(parameter.name)),
            "{parameter:?}"
        );
    }
}

#[test]
fn the_page_has_the_figures_of_the_plan() {
    let path = Path::new(env!("CARGO_MANIFEST_DIR")).join("../../docs/operating/plan.md");
    let page = std::fs::read_to_string(&path).unwrap();
    let of = |candidates| {
        plan(Need {
            candidates,
            districts: 1,
            items: 150,
            ..REFERENCE
        })
    };
    let row = |name: &str, value: fn(District) -> f64| {
        let cells = [60, 2_000, 25_000].map(|candidates| whole(value(of(candidates).largest_district)));
        format!("| {name} | {} |", cells.join(" | "))
    };
    let centre = plan(TEACHER_TEST).centre;
    let mut expected = vec![
        row("exam servers", |district| district.nodes as f64),
        row("memory that each one needs, MB", |district| {
            district.memory_mb_per_node
        }),
        row("disk that each needs, GB", |district| district.disk_gb_per_node),
        row("network when all start, Mbit/s", |district| {
            district.lan_rush_mbit
        }),
        format!("{:.1} GB of memory", centre.memory_mb_per_coordinator / 1e3),
        format!("{:.1} GB at its closing", centre.one_exam_memory_mb / 1e3),
        format!("{} GB of disk", whole(centre.disk_gb_per_coordinator)),
        format!("arrive at {} Mbit/s", whole(centre.wan_in_mbit)),
        format!(
            "{} Mbit/s with 852 exam centres",
            whole(plan(IN_VENUES).centre.wan_in_mbit)
        ),
        format!(
            "{} MB of memory",
            whole(plan(IN_VENUES).largest_district.memory_mb_per_node)
        ),
        format!("{} answers a second", whole(centre.answers_per_second)),
        format!("{} installations", plan(STATE).centre.clusters),
    ];
    expected.retain(|text| !page.contains(text));
    assert!(expected.is_empty(), "docs/operating/plan.md lacks {expected:#?}");
}
