//! Rosters at random, as an office imports them all day, while people sit.

use super::*;

/// A roster as some office may send it: columns missing and in any order, people changed, added and left out.
fn any_roster(random: &mut StdRng, sitting: &[u32], first_new: u32) -> (Vec<Entry>, Vec<&'static str>) {
    let mut entries: Vec<Entry> = sitting
        .iter()
        .filter(|_| random.random_bool(0.8))
        .map(|number| entry(*number))
        .collect::<Vec<_>>();
    entries.extend((0..random.random_range(0..3)).map(|more| entry(first_new + more)));
    for one in &mut entries {
        if random.random_bool(0.3) {
            one.name = format!("Corrected {}", random.random_range(0..1_000));
        }
        one.district = ["mumbai", "mumbai", "pune", "nagpur"]
            .choose(random)
            .copied()
            .unwrap_or("mumbai");
        one.batch = ["morning", "evening", ""]
            .choose(random)
            .copied()
            .unwrap_or_default();
        one.extra_minutes = *[0, 0, 20, 30].choose(random).unwrap_or(&0);
    }
    let mut columns: Vec<&str> = COLUMNS.into_iter().filter(|_| random.random_bool(0.7)).collect();
    let needed: &[&str] = if entries.iter().any(|one| one.number >= first_new) {
        &["number", "name", "district"]
    } else {
        &["number"]
    };
    for column in needed {
        if !columns.contains(column) {
            columns.push(column);
        }
    }
    rand::seq::SliceRandom::shuffle(&mut columns[..], random);
    (entries, columns)
}

/// Puts what a file says over what was known: a column that is not there changes nothing.
fn apply(known: &mut Entry, said: &Entry, columns: &[&str]) {
    for column in columns {
        match *column {
            "name" => known.name.clone_from(&said.name),
            "roll" => known.roll.clone_from(&said.roll),
            "district" => known.district = said.district,
            "batch" => known.batch = said.batch,
            "extra_minutes_per_hour" => known.extra_minutes = said.extra_minutes,
            _ => {}
        }
    }
}

/// The centre has the roster exactly as it should be: a whole file of it would change nothing.
pub(super) async fn is_registered_as(cluster: &Cluster, known: &BTreeMap<u32, Entry>) -> anyhow::Result<()> {
    let all: Vec<Entry> = known.values().cloned().collect();
    let path = cluster.file("whole.csv", file(&all, &COLUMNS))?;
    let preview = cluster.ctl(&["roster", "preview", &path]).await?;
    ensure!(preview["unchanged"] == all.len() as u64, "{preview}");
    Ok(())
}

/// Whatever is imported, everybody goes on as they were, and each whose exam it reaches is named.
pub(super) async fn whatever_is_imported(
    cluster: &Cluster,
    sitting: SittingId,
    sitters: &mut BTreeMap<u32, Sitter>,
    known: &mut BTreeMap<u32, Entry>,
) -> anyhow::Result<()> {
    let mut random = StdRng::seed_from_u64(2026);
    let numbers: Vec<u32> = sitters.keys().copied().collect();
    for round in 0..ROUNDS {
        let (entries, columns) = any_roster(&mut random, &numbers, 900_000 + round as u32 * 10);
        if entries.is_empty() {
            continue;
        }
        let told = imports(cluster, &file(&entries, &columns)).await?;
        for said in &entries {
            let number = said.number;
            let Some(old) = known.get(&number).cloned() else {
                let mut new = Entry {
                    roll: String::new(),
                    batch: "",
                    ..entry(number)
                };
                apply(&mut new, said, &columns);
                known.insert(number, new);
                continue;
            };
            let mut new = old.clone();
            apply(&mut new, said, &columns);
            let mut expected = Vec::new();
            if new.district != "mumbai" {
                expected.push("moves-later");
            }
            if new.batch != old.batch && new.batch != "morning" {
                expected.push("goes-on");
            }
            if new.extra_minutes != old.extra_minutes {
                // They may have as much already, of an earlier roster or given in the hall; or less than the roster said a moment ago.
                let has_as_much = told.contains(&(number.into(), "keeps-time".to_owned()));
                expected.push(if has_as_much { "keeps-time" } else { "more-time" });
            }
            for effect in expected {
                let is_named = told.contains(&(number.into(), effect.to_owned()));
                ensure!(
                    is_named,
                    "round {round}: {old:?} becomes {new:?}, {effect}: {told:?}"
                );
            }
            known.insert(number, new);
        }
        is_registered_as(cluster, known)
            .await
            .with_context(|| format!("round {round}"))?;
        for sitter in sitters.values_mut() {
            sitter
                .has_lost_nothing(sitting)
                .await
                .with_context(|| format!("round {round}"))?;
        }
    }
    Ok(())
}
