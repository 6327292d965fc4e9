//! Lists at random, as an office imports them all day, while people sit.

use super::*;

/// A list as some office may send it: columns missing and in any order, people changed, added and left out.
fn any_list(random: &mut StdRng, sitting: &[u32], first_new: u32) -> (Vec<Entry>, Vec<&'static str>) {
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
            "extra_minutes_per_hour" => known.extra_minutes = said.extra_minutes,
            _ => {}
        }
    }
}

/// The centre has the registrations exactly as it should be: a whole file of them would change nothing.
pub(super) async fn is_registered_as(cluster: &Cluster, known: &BTreeMap<u32, Entry>) -> anyhow::Result<()> {
    let all: Vec<Entry> = known.values().cloned().collect();
    let preview = import(cluster, EXAM, &file(&all, &COLUMNS), &["--dry-run"]).await?;
    ensure!(preview["exams"][0]["unchanged"] == all.len(), "{preview}");
    Ok(())
}

/// Whatever is imported, everybody goes on as they were, and each whose exam it reaches is named. A row that would move
/// somebody who sits is left out.
pub(super) async fn whatever_is_imported(
    cluster: &Cluster,
    sitting: SittingId,
    sitters: &mut BTreeMap<u32, Sitter>,
    known: &mut BTreeMap<u32, Entry>,
) -> anyhow::Result<()> {
    let mut random = StdRng::seed_from_u64(2026);
    let numbers: Vec<u32> = sitters.keys().copied().collect();
    for round in 0..ROUNDS {
        let (entries, columns) = any_list(&mut random, &numbers, 900_000 + round as u32 * 10);
        let (mut effects, mut moving_lines) = (BTreeSet::new(), Vec::new());
        for (line, said) in (2..).zip(&entries) {
            let (number, old) = (said.number, known.get(&said.number).cloned());
            let mut new = old.clone().unwrap_or_else(|| Entry {
                roll: String::new(),
                ..entry(number)
            });
            apply(&mut new, said, &columns);
            if let Some(old) = old {
                if new.district != old.district {
                    moving_lines.push(line);
                    continue;
                }
                if new.extra_minutes != old.extra_minutes {
                    let is_more = new.extra_minutes > old.extra_minutes;
                    effects.insert((
                        number.into(),
                        if is_more { "more-time" } else { "keeps-time" }.to_owned(),
                    ));
                }
            }
            known.insert(number, new);
        }
        // An import fails if it can take no row.
        if moving_lines.len() == entries.len() {
            continue;
        }
        let list = file(&entries, &columns);
        let done = import(cluster, EXAM, &list, &["--partial"]).await?;
        let skipped: Vec<_> = rows(&done["skipped"])
            .filter_map(|one| one["line"].as_u64())
            .collect();
        ensure!(
            named(&done) == effects && skipped == moving_lines,
            "round {round}: {done}\n{list}"
        );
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
