//! The capacity plan's parameters, each with its unit and its source. After a new measurement, change the value only
//! here: the plan, the command and `docs/operating/plan.md` are derived from it.

use serde::Serialize;

#[derive(Debug, Clone, Copy, PartialEq, Serialize)]
pub(crate) struct Parameter {
    /// The parameter's key. Scripts rely on it, so it must never change.
    pub(super) name: &'static str,
    /// The text shown to people, if it differs from `name`.
    #[serde(skip)]
    pub(super) label: Option<&'static str>,
    pub(super) value: f64,
    pub(super) unit: &'static str,
    pub(super) source: Source,
    /// Where the measurement is recorded, or why the value was chosen.
    pub(super) reason: &'static str,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub(crate) enum Source {
    /// Measured on this product.
    Measured,
    Assumed,
}

macro_rules! parameters {
    ($($constant:ident = $value:literal, $unit:literal, $source:ident, $name:literal $(as $label:literal)?, $reason:literal;)*) => {
        $(pub(super) const $constant: Parameter = Parameter {
            name: $name,
            label: [$(Some($label),)? None][0],
            value: $value,
            unit: $unit,
            source: Source::$source,
            reason: $reason,
        };)*
        /// All parameters, in the order in which they are shown.
        pub(super) const ALL: &[Parameter] = &[$($constant),*];
    };
}

parameters! {
    // The load.
    PEAK_SHARE = 1.0, "of all", Assumed, "candidates at one time",
        "everybody in one slot; the reference day has 60 % in its largest";
    LARGEST_DISTRICT = 1.5, "times the mean", Assumed, "the largest district",
        "without --largest; the reference load has 12,000 of 40,000 in one of five districts";
    SAVE_EVERY = 30.0, "s", Assumed, "time between two saves of a candidate",
        "the think time of the load tests";
    SAVES_PER_ITEM = 1.3, "saves", Assumed, "saves for each item" as "saves for each question",
        "three of ten answers are changed once";
    RUSH = 60.0, "s", Assumed, "time in which everybody starts",
        "the start rush of the load tests";
    SITTINGS_RETAINED = 20.0, "sittings", Assumed, "sittings of everybody that the centre keeps" as "sittings of everybody that the main server keeps",
        "two a year for ten years: the main server removes no answers";
    SITTINGS_IN_MEMORY = 2.0, "sittings", Assumed, "sittings of everybody that the centre has in memory" as "sittings of everybody that the main server has in memory",
        "the one that is open, and an earlier one that somebody reads; the others rest on the disk";
    NODE_SITTINGS_RETAINED = 2.0, "sittings", Assumed, "sittings of everybody that a node keeps" as "sittings of everybody that an exam server keeps",
        "the current one, and the one before until the main server and the peer have it and its retention is over";
    // A district's node.
    CANDIDATES_PER_NODE = 12_000.0, "candidates", Measured, "candidates that one node serves" as "candidates that one exam server serves",
        "swarm sign-in-rush, version 0.1.0: 12,000 sign in within 60 s at one exam server, and start within another 60; more was not tried";
    SPARE_NODES = 1.0, "nodes", Assumed, "nodes that may fail in a district" as "exam servers that may fail in a district",
        "no acknowledged answer is lost with any one exam server";
    HTTPS_ANSWERS = 25_100.0, "1/s a core", Measured, "durable answers over HTTPS",
        "tests/bench/run http, version 0.7.0, on a Xeon at 2 GHz: 64 connections, one answer a request";
    HANDSHAKES = 5_900.0, "1/s a core", Assumed, "full TLS handshakes",
        "the TLS library alone";
    NODE_CORES = 2.0, "cores", Assumed, "cores of a node" as "cores of an exam server",
        "as many as the measurements have";
    CONNECTION_BYTES = 26_400.0, "B", Measured, "memory of a signed-in connection",
        "docs/developing/measurements.md: an idle one over TLS, rounded up";
    NODE_ANSWER_BYTES = 65.0, "B", Measured, "memory of an answer at a node" as "memory of an answer at an exam server",
        "tests/bench/start_up/plan_test.rs: with the next figure, a bound for a sitting that was read from the disk; a text takes its length more";
    NODE_ATTEMPT_BYTES = 5_000.0, "B", Measured, "memory of an attempt at a node" as "memory of an attempt at an exam server",
        "tests/bench/start_up/plan_test.rs: the part that does not grow with the answers";
    NODE_SAVE_BYTES = 97.0, "B", Measured, "memory of a save at a running node" as "memory of a save at a running exam server",
        "docs/developing/measurements.md: its growth in the state's test; for the open sitting this replaces the memory of an answer";
    NODE_CANDIDATE_BYTES = 1_200.0, "B", Assumed, "memory of a candidate of the day at a node" as "memory of a candidate of the day at an exam server",
        "name, seat and three electives, decoded; one of an earlier test takes a fifth of it";
    NODE_BASE_MEMORY_MB = 1_024.0, "MB", Assumed, "memory of a node besides" as "memory of an exam server besides",
        "operating system, page cache, sled's caches";
    NODE_PROGRAM_MB = 200.0, "MB", Assumed, "of that, the program's own",
        "its code, its buffers, and the caches of logs and papers";
    NODE_DISK_BYTES = 320.0, "B", Measured, "disk of one answer in one log",
        "tests/bench/run catchup, version 0.1.0: two answers a frame, sled's slack included";
    NODE_BASE_DISK_GB = 20.0, "GB", Assumed, "disk of a node besides" as "disk of an exam server besides",
        "operating system, ballast, quarantined logs";
    // The network connections.
    WAN_BYTES = 27.2, "B", Measured, "WAN bytes of an answer as it comes",
        "tests/bench/run catchup, version 0.1.0: 400 answers/s, headers of IP and UDP included";
    NODE_LINK_BYTES = 500.0, "B/s", Assumed, "WAN bytes of a venue's node besides" as "WAN bytes of an exam centre's exam server besides",
        "a signed report each second, and the headers of packets that carry few answers";
    CATCH_UP_BYTES = 13.9, "B", Measured, "WAN bytes of an answer in catch-up",
        "tests/bench/run catchup, version 0.1.0: two answers a frame";
    CATCH_UP_TIME = 3_600.0, "s", Assumed, "time to deliver a sitting after a cut",
        "results the same day";
    ROSTER_BYTES = 200.0, "B", Assumed, "feed bytes of a candidate",
        "name, number, roll, hashed code";
    ITEM_BYTES = 300.0, "B", Assumed, "sealed bytes of an item" as "sealed bytes of a question",
        "one language, compressed before it is sealed";
    FIRST_LOAD_BYTES = 43_200.0, "B", Measured, "first load of page and paper",
        "docs/developing/page.md: 43.2 KB with heads, without TLS; 100 questions in one language";
    // The centre.
    COORDINATORS = 3.0, "coordinators", Assumed, "coordinators of one cluster" as "machines of the main server",
        "one may fail";
    CENTRE_ANSWERS = 80_900.0, "1/s", Measured, "answers merged and replicated by one cluster" as "answers merged and replicated by one main server",
        "tests/run state-test, version 0.7.0: the backlog, with all of the system on two cores of a Xeon at 2 GHz";
    CENTRE_ANSWER_BYTES = 35.0, "B", Assumed, "memory of one merged answer",
        "at the main server: 26 B for a choice, and the allocator's slack";
    CENTRE_ATTEMPT_BYTES = 1_000.0, "B", Measured, "memory of an attempt at a coordinator" as "memory of an attempt at the main server",
        "docs/developing/measurements.md: covers the peak of the delivery in the state's test, less the merged answers";
    CLOSING_BYTES = 1_000.0, "B", Measured, "memory of an answer sheet at a closing",
        "docs/developing/measurements.md: the peak of the closing in the state's test, less the memory just before it";
    REGISTRATION_BYTES = 1_500.0, "B", Measured, "memory of a registration",
        "docs/developing/measurements.md: the peak of the import in the state's test, less the next figure";
    CENTRE_PROGRAM_MB = 500.0, "MB", Assumed, "memory of a coordinator besides" as "memory of the main server's program besides",
        "its code, its buffers and its caches";
    COORDINATOR_MEMORY_MB = 16_384.0, "MB", Assumed, "memory of a coordinator" as "memory of a machine of the main server",
        "a common size";
    MEMORY_SHARE = 0.6, "of it", Assumed, "memory that merged attempts may take" as "memory that the main server may take",
        "the rest is for the operating system, its page cache and growth";
    CENTRE_DISK_BYTES = 61.0, "B", Measured, "disk of one answer at one coordinator" as "disk of one answer at one machine",
        "docs/developing/measurements.md: the largest folder in the state's test, with Raft's log and sled's slack";
    CENTRE_BASE_DISK_GB = 20.0, "GB", Assumed, "disk of a machine of the main server besides",
        "operating system, papers, and the free space below which an alarm comes";
    // Money.
    NODE_PRICE = 30.0, "$/month", Assumed, "a node" as "an exam server",
        "2 cores, 4 GB rented; or a small machine bought for three years, and its current";
    COORDINATOR_PRICE = 100.0, "$/month", Assumed, "a coordinator" as "a machine of the main server",
        "4 cores, 16 GB rented";
    DISK_PRICE = 0.1, "$/GB and month", Assumed, "disk",
        "replicated solid state";
    BACKUP_COPIES = 1.0, "copies", Assumed, "backups of the centre" as "backups of the main server",
        "beside the machines themselves";
    LINE_PRICE = 25.0, "$/month", Assumed, "a district's line",
        "an office's broadband of 20 Mbit/s";
    LINE_RATE = 20.0, "Mbit/s", Assumed, "what such a line carries",
        "each way; more is bought in steps of this";
    TRAFFIC_PRICE = 0.09, "$/GB", Assumed, "traffic out of the centre" as "traffic out of the main server",
        "a list price";
}
