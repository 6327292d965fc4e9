//! The state's two papers from one list of applicants to their seats, judged by a checker that knows only the files.
//!
//! `PARIKSHA_FULL_SIZE=1` takes the real size, 475,669 registrations in 852 venues, and three coordinators. It also makes a district's
//! cards, so `pariksha-cards` must lie beside the program.

use std::{
    collections::{BTreeMap, BTreeSet, HashMap},
    fmt::Write,
};

use anyhow::ensure;
use rand::{RngExt, SeedableRng, rngs::StdRng};
use tests::{cluster::Cluster, crowd, exam::Exam};
use tokio::time::Instant;

use super::{Row, ctl, export, rows};

struct Size {
    /// Paper I only, Paper II only, and both.
    people: [usize; 3],
    districts: usize,
    venues: usize,
}

const REAL: Size = Size {
    people: [57_665, 126_666, 145_669],
    districts: 37,
    venues: 852,
};
const SMALL: Size = Size {
    people: [350, 750, 900],
    districts: 3,
    venues: 6,
};

/// Extra time of Paper I ends at 13:51, so each paper has all seats to itself.
const EXAMS: [(&str, &str); 2] = [("tet-1", "10:30"), ("tet-2", "14:30")];

/// Paper II fills about nine tenths of the usable seats, and the first district gets more applications than it can seat.
fn venues(size: &Size, random: &mut StdRng) -> anyhow::Result<String> {
    let mut csv = String::from("district,venue,address,hall,seats,accessible\n");
    for venue in 0..size.venues {
        for hall in 1..=10 {
            let (seats, accessible) = (random.random_range(25..=55), if hall == 1 { "yes" } else { "no" });
            writeln!(
                csv,
                "d{},College {venue},\"{venue} Station Road, Ward 7\",Hall {hall},{seats},{accessible}",
                venue % size.districts
            )?;
        }
    }
    Ok(csv)
}

fn applicants(size: &Size, random: &mut StdRng) -> anyhow::Result<String> {
    let mut csv =
        String::from("application,name,exam,district,medium,category,disability,needs,date of birth\n");
    let papers = ["tet-1", "tet-2", "Both"]
        .into_iter()
        .zip(size.people)
        .flat_map(|(paper, count)| std::iter::repeat_n(paper, count));
    for (index, paper) in papers.enumerate() {
        let first = random.random_range(0..=size.districts) % size.districts;
        let preferences = [0, 1, 2].map(|step| format!("d{}", (first + step) % size.districts));
        let (disability, needs) = match random.random_range(0..200) {
            0 => ("yes", "scribe"),
            1..=3 => ("yes", ""),
            4 => ("no", "letters"),
            _ => ("no", ""),
        };
        let name = if index % 2 == 0 {
            "PATIL SUNITA RAMESH"
        } else {
            "देशमुख गणेश विठ्ठल"
        };
        let preferences = preferences[..random.random_range(1..=3)].join(", ");
        writeln!(
            csv,
            "MHTET25{index:07},{name},{paper},\"{preferences}\",en,OPEN,{disability},{needs},1985-06-15"
        )?;
    }
    Ok(csv)
}

type HallKey<'a> = (&'a str, &'a str, &'a str);

fn hall_of(row: &Row) -> HallKey<'_> {
    (&row["district"], &row["venue"], &row["hall"])
}

/// Whether they need an accessible hall, and whether they bring a scribe.
fn needs(row: &Row, applied: &HashMap<&str, &Row>) -> (bool, bool) {
    let own = applied[row["application"].as_str()];
    (
        own["disability"] == "yes" || !own["needs"].is_empty(),
        own["needs"] == "scribe",
    )
}

/// No district that somebody prefers has a seat left for them. `room` has each hall's accessibility and free seats.
fn check_preferences(
    list: &[Row],
    applied: &HashMap<&str, &Row>,
    room: &BTreeMap<HallKey<'_>, (bool, BTreeSet<u32>)>,
    earlier: &HashMap<&str, (&str, &str)>,
) -> anyhow::Result<()> {
    // What is left, by district: the venue, whether it is accessible, and whether two free seats are side by side.
    let mut left = HashMap::<&str, BTreeSet<(&str, bool, bool)>>::new();
    for ((district, venue, _), (is_accessible, free)) in room.iter().filter(|(_, (_, free))| !free.is_empty())
    {
        left.entry(district).or_default().insert((
            venue,
            *is_accessible,
            free.iter().any(|seat| free.contains(&(seat + 1))),
        ));
    }
    for row in list {
        let ((needs_access, has_scribe), bound) =
            (needs(row, applied), earlier.get(row["application"].as_str()));
        let preferences: Vec<&str> = applied[row["application"].as_str()]["district"]
            .split(", ")
            .collect();
        let got = if row["seat"].is_empty() {
            Some(preferences.len())
        } else {
            preferences.iter().position(|one| *one == row["district"])
        };
        let Some(got) = got else {
            anyhow::bail!("in no district that they asked for: {row:?}")
        };
        for better in &preferences[..got] {
            let is_allowed = |(venue, is_accessible, has_pair): &(&str, bool, bool)| {
                (*is_accessible || !needs_access)
                    && (*has_pair || !has_scribe)
                    && bound.is_none_or(|bound| *bound == (better, venue))
            };
            ensure!(
                !left.get(better).is_some_and(|all| all.iter().any(is_allowed)),
                "{better} has a seat for {row:?}"
            );
        }
    }
    Ok(())
}

/// Checks one exam's list by the rules of the guide. Gives the venue of each application that has a seat.
fn check<'a>(
    list: &'a [Row],
    applied: &HashMap<&str, &Row>,
    halls: &'a [Row],
    earlier: &HashMap<&str, (&str, &str)>,
) -> anyhow::Result<HashMap<&'a str, (&'a str, &'a str)>> {
    let mut room = BTreeMap::new();
    for hall in halls {
        let seats: u32 = hall["seats"].parse()?;
        room.insert(
            hall_of(hall),
            (
                hall["accessible"] == "yes",
                (1..=seats - seats.div_ceil(10)).collect::<BTreeSet<u32>>(),
            ),
        );
    }
    let (seated, unseated): (Vec<&Row>, Vec<&Row>) = list.iter().partition(|row| !row["seat"].is_empty());
    for row in &seated {
        let ((needs_access, has_scribe), seat) = (needs(row, applied), row["seat"].parse::<u32>()?);
        let Some((is_accessible, free)) = room.get_mut(&hall_of(row)) else {
            anyhow::bail!("no such hall: {row:?}")
        };
        ensure!(
            free.remove(&seat),
            "the seat is spare, or somebody else's: {row:?}"
        );
        ensure!(
            !has_scribe || free.remove(&(seat + 1)),
            "the scribe has no room: {row:?}"
        );
        ensure!(*is_accessible || !needs_access, "not accessible: {row:?}");
        let bound = earlier.get(row["application"].as_str());
        ensure!(
            bound.is_none_or(|venue| *venue == (&row["district"], &row["venue"])),
            "two venues on one day: {row:?}"
        );
    }
    check_preferences(list, applied, &room, earlier)?;
    let elsewhere = seated.iter().filter(|row| {
        !applied[row["application"].as_str()]["district"]
            .split(", ")
            .take(1)
            .eq([&row["district"]])
    });
    println!(
        "  {} seated, {} of them outside their first choice; {} without a seat",
        seated.len(),
        elsewhere.count(),
        unseated.len()
    );
    Ok(seated
        .iter()
        .map(|row| {
            (
                row["application"].as_str(),
                (row["district"].as_str(), row["venue"].as_str()),
            )
        })
        .collect())
}

async fn timed(cluster: &Cluster, line: &str) -> anyhow::Result<serde_json::Value> {
    let started = Instant::now();
    let answer = ctl(cluster, line).await?;
    println!("{:7.1} s  {line}", started.elapsed().as_secs_f64());
    Ok(answer)
}

/// One district's cards, as a PDF for each venue and as one for each person.
async fn cards(cluster: &Cluster, lists: &[Vec<Row>]) -> anyhow::Result<()> {
    let there = lists.iter().flatten().filter(|row| row["district"] == "d1");
    let people: BTreeSet<_> = there.map(|row| &row["number"]).collect();
    let command = "candidate cards @codes.csv --exam tet-1 --exam tet-2 --district d1 --language mr --address https://exam.example.org";
    for form in ["--out @venues", "--each --out @people"] {
        let made = timed(cluster, &format!("{command} {form}")).await?;
        println!("           {} cards", made["cards"]);
        ensure!(made["cards"] == people.len(), "everybody has one card");
    }
    Ok(())
}

/// Everything up to the draw.
async fn prepare(cluster: &Cluster, size: &Size) -> anyhow::Result<()> {
    let mut random = StdRng::seed_from_u64(53);
    for district in 0..size.districts {
        ctl(cluster, &format!("district add d{district}")).await?;
    }
    cluster.file("venues.csv", venues(size, &mut random)?)?;
    cluster.file("applicants.csv", applicants(size, &mut random)?)?;
    for (exam, _) in EXAMS {
        ctl(cluster, &format!("exam create {exam} --title {exam}")).await?;
    }
    timed(
        cluster,
        "candidate import @applicants.csv --exam tet-1 --exam tet-2 --means Both=tet-1,tet-2 --codes @codes.csv",
    )
    .await?;
    timed(cluster, "venue import @venues.csv").await?;
    for (exam, time) in EXAMS {
        let paper = crowd::import_paper(cluster, "paper.csv", &Exam::made(2).csv).await?;
        let times = format!("--opens 2099-11-22T{time}:00+05:30 --closes +150m --duration 150m");
        timed(
            cluster,
            &format!("sitting create --exam {exam} --paper {paper} --title Only {times}"),
        )
        .await?;
    }
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn every_seat_of_the_states_two_papers_keeps_the_rules() -> anyhow::Result<()> {
    let is_real = std::env::var_os("PARIKSHA_FULL_SIZE").is_some();
    let size = if is_real { REAL } else { SMALL };
    let cluster = Cluster::builder()
        .coordinators(if is_real { 3 } else { 1 })
        .start()
        .await?;
    prepare(&cluster, &size).await?;
    let alone = timed(&cluster, "exam allot tet-2 --seed 7 --dry-run").await?;
    ensure!(
        alone["left_out"][0] == "tet-1" && alone["unseated"][0]["reason"] == "full",
        "{}",
        alone["unseated"]
    );
    println!("           by itself, tet-2 would seat {}", alone["seated"]);
    timed(&cluster, "exam allot tet-1 tet-2 --seed 7").await?;
    let mut lists = Vec::new();
    for (exam, other) in [("tet-1", "tet-2"), ("tet-2", "tet-1")] {
        let shown = timed(&cluster, &format!("exam show {exam}")).await?;
        ensure!(shown["draws"][0]["together_with"][0] == other);
        lists.push(export(&cluster, exam).await?);
    }
    ensure!(
        lists
            .iter()
            .map(Vec::len)
            .eq([size.people[0] + size.people[2], size.people[1] + size.people[2]])
    );
    let (applied, halls) = (rows(&cluster, "applicants.csv")?, rows(&cluster, "venues.csv")?);
    let applied = applied
        .iter()
        .map(|row| (row["application"].as_str(), row))
        .collect();
    // Paper II is the fuller one, so it decides which districts had room for those who sit both.
    let second = check(&lists[1], &applied, &halls, &HashMap::new())?;
    let first = check(&lists[0], &applied, &halls, &second)?;
    ensure!(
        [first.len(), second.len()] == [lists[0].len(), lists[1].len()],
        "everybody has a seat"
    );

    timed(&cluster, "exam allot tet-2 --seed 8").await?;
    ensure!(
        export(&cluster, "tet-2").await? == lists[1],
        "a later draw moves nobody"
    );
    if is_real {
        return cards(&cluster, &lists).await;
    }
    let again = redraw(&cluster, &["tet-2 tet-1"]).await?;
    ensure!(lists == again, "the same seed gives the same seats");
    let apart = redraw(&cluster, &["tet-1", "tet-2"]).await?;
    let first = check(&apart[0], &applied, &halls, &HashMap::new())?;
    check(&apart[1], &applied, &halls, &first)?;
    Ok(())
}

/// Takes all seats back, and makes these draws. Gives both exams' lists.
async fn redraw(cluster: &Cluster, draws: &[&str]) -> anyhow::Result<[Vec<Row>; 2]> {
    for (exam, _) in EXAMS {
        ctl(cluster, &format!("exam unseat {exam}")).await?;
    }
    for exams in draws {
        ctl(cluster, &format!("exam allot {exams} --seed 7")).await?;
    }
    Ok([export(cluster, "tet-1").await?, export(cluster, "tet-2").await?])
}
