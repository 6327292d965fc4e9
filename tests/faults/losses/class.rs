//! The candidates. At each PC they use a new device, and go on from the answers that this PC shows them.

use std::{
    collections::{BTreeMap, BTreeSet},
    fmt::Write,
};

use anyhow::{Context, Result, ensure};
use futures::future::try_join_all;
use local::teacher::{Client, Given, submission_id};
use protocol::{
    ids::{CandidateId, ItemNo, OptionId, SittingId},
    response::Response,
};
use rand::{Rng, RngExt, seq::IteratorRandom};
use tests::{
    cluster::until,
    crowd::{self, RETRY_LIMIT, SignIn},
    one_pc::Pc,
    portal::sample,
};

pub(super) const CANDIDATES: usize = 6;
pub(super) const EXAM: &str = "unit";
pub(super) const DISTRICT: &str = "Campus";
pub(super) const SITTING: SittingId = SittingId(1);
/// Nobody answers the last two at first, so a restore can lose a first answer too.
const QUESTIONS: u16 = 10;
/// This candidate only changes answers, and never notices that a change was lost. So some answer comes under review.
const UNOBSERVANT: CandidateId = CandidateId(1);
/// This candidate clears answers while there are any, so some question ends cleared.
const UNSURE: CandidateId = CandidateId(2);

/// An answer that was acknowledged. `None` clears the question.
#[derive(Debug, Clone)]
pub(super) struct Answer {
    pub(super) candidate: CandidateId,
    pub(super) item: ItemNo,
    pub(super) response: Option<Response>,
    pub(super) sent_ms: i64,
}

struct Seat {
    client: Client,
    next_seq: u32,
}

pub(super) struct Class {
    sign_ins: Vec<SignIn>,
    /// The candidates whose exam is open at the PC in use.
    seats: BTreeMap<CandidateId, Seat>,
    /// The candidates who have handed in at any PC. If a restore loses a hand-in, that candidate gives no further
    /// answers, and hands in again at the end of the story.
    finished: BTreeSet<CandidateId>,
    /// Every answer that any PC has acknowledged, in the true order.
    pub(super) answers: Vec<Answer>,
}

pub(super) fn now_ms() -> i64 {
    jiff::Timestamp::now().as_millisecond()
}

/// Returns the candidate's last responses among `answers`, without cleared ones.
pub(super) fn responses(answers: &[Answer], candidate: CandidateId) -> BTreeMap<ItemNo, Response> {
    let own = answers.iter().filter(|answer| answer.candidate == candidate);
    let last: BTreeMap<_, _> = own.map(|answer| (answer.item, &answer.response)).collect();
    last.into_iter()
        .filter_map(|(item, response)| Some((item, response.clone()?)))
        .collect()
}

/// Returns a random response that differs from `shown`.
fn other_choice(shown: Option<&Response>, random: &mut impl Rng) -> Option<Response> {
    let choices = (1..=4).map(|option| Response::Choice(OptionId(option)));
    choices.filter(|choice| Some(choice) != shown).choose(random)
}

/// Begins the exam, or takes it over from the device at the lost PC. Returns `None` if it is handed in.
async fn open(pc: &Pc, mut client: Client, is_first_pc: bool) -> Result<Option<Seat>> {
    let views = client.sign_in_with_retry(RETRY_LIMIT).await?;
    let started = match views.first().context("there is no sitting")?.state.as_str() {
        "submitted" => return Ok(None),
        _ if is_first_pc => client.start(SITTING).await?,
        state => {
            ensure!(state == "started", "the exam is {state}");
            pc.node(&format!("attempt unlock {}", client.memory.candidate))
                .await?;
            client.take_over(SITTING).await?
        }
    };
    client.memory.standing = started
        .responses
        .into_iter()
        .map(|given| (given.item, given))
        .collect();
    Ok(Some(Seat {
        client,
        next_seq: started.next_seq,
    }))
}

impl Class {
    pub(super) async fn prepare(pc: &Pc) -> Result<Self> {
        let (mut list, mut paper) = (
            "number,name,district\n".to_owned(),
            "key,stem,a,b,c,d\n".to_owned(),
        );
        for number in 1..=CANDIDATES {
            writeln!(list, "{number},Student {number},{DISTRICT}")?;
        }
        for number in 1..=QUESTIONS {
            writeln!(paper, "A,Question {number}?,p,q,r,s")?;
        }
        let board = pc.board();
        let sign_ins = sample::register(&board, EXAM, "Unit", &list).await?;
        let paper = crowd::import_paper(&board, "paper.csv", &paper).await?;
        ensure!(sample::open(&board, EXAM, &paper, &sign_ins).await? == SITTING);
        Ok(Self {
            sign_ins,
            seats: BTreeMap::new(),
            finished: BTreeSet::new(),
            answers: Vec::new(),
        })
    }

    /// Seats everybody at `pc`, which must show them exactly `restored`. Returns those whose hand-in it has.
    pub(super) async fn sit_down(&mut self, pc: &Pc, restored: &[Answer]) -> Result<BTreeSet<CandidateId>> {
        until("the exam server has the class and the paper", async || {
            let status = pc.node_status().await?;
            let has_paper = status["feed"]["released"] == 1 && status["feed"]["blobs_missing"] == 0;
            ensure!(
                has_paper && status["candidates"]["known"] == CANDIDATES,
                "{status}"
            );
            Ok(())
        })
        .await?;
        let (browser, is_first_pc) = (pc.browser().await?, self.answers.is_empty());
        let opened = self.sign_ins.iter().map(|one| {
            until("the candidate sits down", async || {
                let client = Client::new(browser.clone(), vec![pc.url()], one.candidate, &one.code);
                open(pc, client, is_first_pc).await
            })
        });
        let seats = try_join_all(opened).await?.into_iter().flatten();
        self.seats = seats.map(|seat| (seat.client.memory.candidate, seat)).collect();
        for (candidate, seat) in &self.seats {
            let (shown, expected) = (seat.client.memory.responses(), responses(restored, *candidate));
            ensure!(
                shown == expected,
                "candidate {candidate} sees {shown:?}, not {expected:?}"
            );
        }
        let all = self.sign_ins.iter().map(|one| one.candidate);
        Ok(all.filter(|one| !self.seats.contains_key(one)).collect())
    }

    /// Has everybody answer all but the last two questions.
    pub(super) async fn answer_most(&mut self, random: &mut impl Rng) -> Result<Vec<Answer>> {
        for candidate in self.sitting() {
            for item in (1..QUESTIONS - 1).map(ItemNo) {
                self.save(candidate, item, other_choice(None, random)).await?;
            }
        }
        Ok(self.answers.clone())
    }

    /// Has everybody who sits give, change or clear one answer. One follows another, so all logs have this order.
    pub(super) async fn answer(&mut self, random: &mut impl Rng) -> Result<Vec<Answer>> {
        let before = self.answers.len();
        for candidate in self.sitting() {
            let shown = self.seats[&candidate].client.memory.responses();
            let last = responses(&self.answers, candidate);
            let is_wanted = |item: &ItemNo| match candidate {
                UNOBSERVANT => shown.contains_key(item) && shown.get(item) == last.get(item),
                UNSURE => shown.contains_key(item),
                _ => true,
            };
            let Some(item) = (1..=QUESTIONS).map(ItemNo).filter(is_wanted).choose(random) else {
                continue;
            };
            let may_clear = candidate != UNOBSERVANT && shown.contains_key(&item);
            let clears = may_clear && (candidate == UNSURE || random.random_ratio(1, 4));
            let response = other_choice(shown.get(&item), random).filter(|_| !clears);
            self.save(candidate, item, response).await?;
        }
        Ok(self.answers[before..].to_vec())
    }

    /// Has one of the ordinary candidates hand in, if any still sits.
    pub(super) async fn one_hands_in(&mut self, random: &mut impl Rng) -> Result<Option<CandidateId>> {
        let ordinary = self
            .sitting()
            .into_iter()
            .filter(|one| ![UNOBSERVANT, UNSURE].contains(one));
        let chosen = ordinary.choose(random);
        if let Some(candidate) = chosen {
            self.hand_in(candidate).await?;
        }
        Ok(chosen)
    }

    pub(super) async fn all_hand_in(&mut self) -> Result<()> {
        while let Some(&candidate) = self.seats.keys().next() {
            self.hand_in(candidate).await?;
        }
        Ok(())
    }

    fn sitting(&self) -> Vec<CandidateId> {
        let seated = self.seats.keys().copied();
        seated.filter(|one| !self.finished.contains(one)).collect()
    }

    async fn save(&mut self, candidate: CandidateId, item: ItemNo, response: Option<Response>) -> Result<()> {
        let (seat, sent_ms) = (
            self.seats.get_mut(&candidate).context("nobody sits there")?,
            now_ms(),
        );
        let given = [Given {
            item,
            seq: seat.next_seq,
            response: response.clone(),
            marked: false,
        }];
        seat.next_seq += 1;
        let saved = seat.client.save_with_retry(&given, RETRY_LIMIT).await?;
        let in_time = saved
            .acknowledged
            .iter()
            .filter(|one| one.sequence > 0 && !one.late);
        ensure!(in_time.count() == 1, "{saved:?}");
        self.answers.push(Answer {
            candidate,
            item,
            response,
            sent_ms,
        });
        Ok(())
    }

    async fn hand_in(&mut self, candidate: CandidateId) -> Result<()> {
        let mut seat = self.seats.remove(&candidate).context("nobody sits there")?;
        let submission = submission_id(&mut rand::rng());
        seat.client.submit_with_retry(&submission, RETRY_LIMIT).await?;
        self.finished.insert(candidate);
        Ok(())
    }
}
