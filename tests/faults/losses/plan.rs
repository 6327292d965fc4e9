//! Draws a story's steps. Without extra steps, each story still reaches every case of [`super::seen`].

use rand::{
    Rng, RngExt,
    seq::{IndexedRandom, SliceRandom},
};

use self::Step::{Answer, Confirm, HandIn, Lose, Name, Plug, Pull, Restore, StartEarlier, StartLatest, Stop};

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(super) enum Step {
    /// Everybody who sits gives, changes or clears an answer.
    Answer,
    HandIn,
    /// The officer connects the drive, names it if necessary, and waits until the backup has everything.
    Confirm,
    Pull,
    Plug,
    Stop,
    Name,
    /// The PC in use loses power for good. Its disk is kept.
    Lose,
    /// A lost PC runs for a moment with the drive. A later PC has written a backup since.
    StartEarlier,
    /// The same, for the last PC that has named the drive.
    StartLatest,
    Restore,
}

/// What happens just before a PC is lost.
const PULLED: &[Step] = &[Answer, Confirm, Pull, Answer];
const STOPPED: &[Step] = &[Answer, Confirm, Stop, Answer, HandIn];
const SUDDEN: &[Step] = &[Answer, Confirm, Answer];
const NEVER_NAMED: &[Step] = &[Answer];

/// What happens earlier, each at one of the PCs that have a backup.
const EPISODES: [&[Step]; 3] = [
    &[Confirm, Stop, Answer, Name],
    &[Confirm, Pull, Answer, Plug],
    &[HandIn],
];

const EXTRAS: [Step; 9] = [Answer, Answer, HandIn, Confirm, Pull, Plug, Stop, Name, Name];

/// Draws the lives of four PCs. Each gets up to `extras_max` further steps at random places. If that is not 0, old PCs
/// are also started at random.
pub(super) fn draw(extras_max: usize, random: &mut impl Rng) -> Vec<Step> {
    let mut endings = [PULLED, STOPPED, SUDDEN];
    endings.shuffle(random);
    let mut lives = endings.map(<[Step]>::to_vec).to_vec();
    let mut episodes = EPISODES;
    episodes.shuffle(random);
    for episode in episodes {
        let life = &mut lives[random.random_range(0..endings.len())];
        *life = [episode, life.as_slice()].concat();
    }
    // Only a PC whose backup was not stopped goes on writing when it is started. The restore after the first such PC
    // must stay free of warnings, so the old PC comes later.
    let first_unstopped = usize::from(endings[0] == STOPPED);
    let forked = random.random_range(first_unstopped + 1..endings.len());
    let mut lives: Vec<_> = (0..)
        .zip(lives)
        .map(|(index, life)| (life, index == forked))
        .collect();
    lives.insert(
        random.random_range(1..=endings.len()),
        (NEVER_NAMED.to_vec(), false),
    );

    let mut steps = vec![Name];
    for (mut life, is_forked) in lives {
        for _ in 0..random.random_range(0..=extras_max) {
            let extra = *EXTRAS.choose(random).expect("there are some");
            life.insert(random.random_range(0..=life.len()), extra);
        }
        life.push(Lose);
        let mut starts = Vec::from_iter(is_forked.then_some(StartEarlier));
        let extra_starts = [StartEarlier, StartLatest].into_iter();
        starts.extend(extra_starts.filter(|_| extras_max > 0 && random.random_ratio(1, 3)));
        starts.shuffle(random);
        steps.extend([life, starts, vec![Restore]].concat());
    }
    steps
}
