//! District time on a clock that the test moves, with a real file.

use daemon::{ManualClock, clock::Uptime};

use super::*;

const ONE: CoordinatorId = CoordinatorId(1);

fn sample(sent_ms: u64, theirs: i64, heard_ms: u64) -> ClockSample {
    ClockSample {
        sent_ms,
        theirs: Instant(theirs),
        heard_ms,
    }
}

#[test]
fn the_wall_clock_is_not_looked_at_after_the_first_measurement() {
    let directory = tempfile::tempdir().unwrap();
    let clock = ManualClock::at_wall_ms(1_000_000);
    let time = DistrictTime::open(&directory.path().join("floor"), Arc::new(clock.clone())).unwrap();
    assert_eq!(time.now(), Instant(1_000_000));
    time.observe(sample(0, 1_000_700, 0), ONE);
    clock.set_wall_ms(99);
    clock.advance(Duration::from_secs(3));
    assert_eq!(time.now(), Instant(1_003_700));
    assert!(time.error_ms() < 10);
}

#[test]
fn a_doubted_coordinator_is_told_of_until_it_is_right_again() {
    let directory = tempfile::tempdir().unwrap();
    let clock = ManualClock::at_wall_ms(1_000_000);
    let time = DistrictTime::open(&directory.path().join("floor"), Arc::new(clock)).unwrap();
    time.observe(sample(0, 1_000_000, 0), ONE);
    assert_eq!(time.doubts(), []);
    time.observe(sample(0, 4_600_000, 0), ONE);
    let ahead_ms = 3_600_000;
    assert_eq!(time.doubts(), [Doubt::Coordinator { id: ONE, ahead_ms }]);
    assert_eq!(time.now(), Instant(1_000_000));
    time.observe(sample(0, 1_000_001, 0), ONE);
    assert_eq!(time.doubts(), []);
}

#[test]
fn over_a_restart_of_the_machine_time_goes_on_from_the_floor() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("floor");
    let clock = ManualClock::at_wall_ms(500);
    let time = DistrictTime::open(&path, Arc::new(clock)).unwrap();
    time.observe(sample(0, 90_000, 0), ONE);
    time.write_floor().unwrap();
    let later = DistrictTime::open(&path, Arc::new(ManualClock::at_wall_ms(2_500))).unwrap();
    assert_eq!(later.now(), Instant(90_000));
    assert!(later.is_in_question());
    let jumped = DistrictTime::open(&path, Arc::new(ManualClock::at_wall_ms(-7_000))).unwrap();
    assert_eq!(jumped.now(), Instant(90_000));
}

#[tokio::test]
async fn the_floor_is_written_with_the_first_measurement() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("floor");
    let clock: Arc<dyn Clock> = Arc::new(ManualClock::at_wall_ms(500));
    let time = DistrictTime::open(&path, Arc::clone(&clock)).unwrap();
    let tasks = Tasks::new(daemon::CancellationToken::new());
    time.start(&tasks);
    time.observe(sample(0, 90_000, 0), ONE);
    tokio::time::timeout(FLOOR_EVERY / 2, async {
        while !path.exists() {
            tokio::time::sleep(Duration::from_millis(5)).await;
        }
    })
    .await
    .expect("written long before the next regular write");
    let later = DistrictTime::open(&path, Arc::new(ManualClock::at_wall_ms(-7_000))).unwrap();
    assert!(later.now() >= Instant(90_000));
}

/// A machine that runs on while its processes end.
#[derive(Debug, Clone)]
struct Machine {
    boot: u128,
    process: ManualClock,
    before_ms: u64,
}

impl Clock for Machine {
    fn monotonic_us(&self) -> u64 {
        self.process.monotonic_us()
    }

    fn wall_ms(&self) -> i64 {
        self.process.wall_ms()
    }

    fn uptime(&self) -> Option<Uptime> {
        Some(Uptime {
            boot: self.boot,
            ms: self.before_ms + self.process.monotonic_ms(),
        })
    }
}

#[test]
fn over_a_restart_of_the_process_time_is_known_whatever_the_clock_shows() {
    let directory = tempfile::tempdir().unwrap();
    let path = directory.path().join("floor");
    let machine = |boot, before_ms, wall_ms| Machine {
        boot,
        process: ManualClock::at_wall_ms(wall_ms),
        before_ms,
    };
    let first = machine(1, 10_000, 500);
    let time = DistrictTime::open(&path, Arc::new(first.clone())).unwrap();
    time.observe(sample(0, 90_000, 0), ONE);
    time.write_floor().unwrap();
    first.process.advance(Duration::from_secs(9));
    time.write_floor().unwrap();
    let again = DistrictTime::open(&path, Arc::new(machine(1, 30_000, 19_800_000))).unwrap();
    assert_eq!(again.now(), Instant(110_000));
    assert!(again.is_measured());
    let rebooted = DistrictTime::open(&path, Arc::new(machine(2, 30_000, 19_800_000))).unwrap();
    assert_eq!(rebooted.now(), Instant(99_000));
    assert!(rebooted.is_in_question());
    rebooted.confirm().unwrap();
    assert_eq!(rebooted.now(), Instant(19_800_000));
}
