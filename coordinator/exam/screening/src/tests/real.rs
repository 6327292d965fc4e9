//! A real licensure exam of 1,636 candidates, of whom its vendor suspected 46 (Cizek and Wollack, 2016). It has test centres and no halls.

use std::collections::BTreeSet;

use crate::{FALSE_LEADS_DEFAULT, Script, Sitting, screen};

/// The exam, and those who were suspected.
fn read() -> Option<(Sitting, BTreeSet<usize>)> {
    let folder = fixtures::shared("data/credential-form1")?;
    let [key, rows] =
        ["key.txt", "candidates.csv"].map(|name| std::fs::read_to_string(folder.join(name)).unwrap());
    let (mut scripts, mut suspected) = (Vec::new(), BTreeSet::new());
    for (index, row) in rows.lines().skip(1).enumerate() {
        let [_, flagged, centre, _, answers, seconds] = row.split(',').collect::<Vec<_>>()[..] else {
            panic!("{row}");
        };
        let seconds: Vec<u32> = seconds.split(' ').map(|one| one.parse().unwrap()).collect();
        let right = answers
            .bytes()
            .zip(key.bytes())
            .filter(|(given, right)| given == right);
        let option = |letter: u8| letter.checked_sub(b'A').unwrap_or(Script::NO_CHOICE);
        suspected.extend((flagged == "1").then_some(index));
        scripts.push(Script {
            choices: answers.bytes().map(option).collect(),
            score: right.count() as f32 / answers.len() as f32,
            medium: 0,
            venue: centre.parse().unwrap(),
            hall: 0,
            working_seconds: (!seconds.contains(&0)).then(|| seconds.iter().sum()),
        });
    }
    let sections = vec![0; key.trim().len()];
    Some((Sitting { sections, scripts }, suspected))
}

/// By agreement and then by speed: how many of the suspected are named, and how many others.
fn named(sitting: &Sitting, suspected: &BTreeSet<usize>, false_leads: f64) -> [(usize, usize); 2] {
    let found = screen(std::slice::from_ref(sitting), false_leads);
    let own = &found.sittings[0];
    let agreeing: BTreeSet<_> = own.clusters.iter().flat_map(|one| one.scripts.clone()).collect();
    let counts = [agreeing, own.fast.iter().map(|one| one.script).collect()].map(|all| {
        (
            all.intersection(suspected).count(),
            all.difference(suspected).count(),
        )
    });
    println!(
        "{false_leads} accepted, {:.2} expected, {:?}, {:?}: {counts:?}",
        found.false_leads(),
        found.hall,
        found.speed
    );
    counts
}

#[test]
fn a_real_exam_gives_leads_among_those_whom_its_vendor_suspected() {
    let Some((mut sitting, suspected)) = read() else {
        return;
    };
    assert_eq!((sitting.scripts.len(), suspected.len()), (1_636, 46));
    let by_centre = [FALSE_LEADS_DEFAULT, 1.0, 40.0].map(|accepted| named(&sitting, &suspected, accepted));
    assert_eq!(by_centre[0], [(4, 1), (0, 0)]);
    // 2.7 million tests of real people, nearly all of whom never met: the model's far tail must hold for them too.
    sitting.scripts.iter_mut().for_each(|one| one.venue = 0);
    assert_eq!(named(&sitting, &suspected, FALSE_LEADS_DEFAULT), [(6, 0), (0, 0)]);
}
