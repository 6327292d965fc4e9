//! Estimates machines, disks, bandwidth and cost from the numbers of candidates, districts and items, as a pure
//! function of the [parameters](super::parameters). Only the counts of machines and of internet connections are rounded
//! before the output.

use serde::Serialize;

use super::parameters as p;

const MEGA: f64 = 1e6;
const GIGA: f64 = 1e9;

/// The maximum number of nodes in one cluster.
const NODES_MAX: u64 = 10_000;

/// The size of the exam that is planned for.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
pub(crate) struct Need {
    /// The number of candidates who sit at one time, in the whole state.
    pub(super) candidates: u64,
    /// The number of districts, or zero if only venues were given.
    pub(super) districts: u64,
    /// The number of venues, if each venue has its own nodes and no district has any. The plan's figures for a district
    /// then apply to a venue.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(super) venues: Option<u64>,
    pub(super) items: u64,
    /// The number of candidates in the largest district or venue.
    pub(super) largest: Option<u64>,
    /// The number of candidates in all sittings of one exam.
    pub(super) registered: Option<u64>,
}

impl Need {
    /// Returns the number of sites that have nodes, and what the output calls them: "district" or "exam centre".
    pub(super) fn places(self) -> (u64, &'static str) {
        self.venues
            .map_or((self.districts, "district"), |venues| (venues, "exam centre"))
    }

    /// Fails with a message if the numbers contradict each other.
    pub(super) fn validate(self) -> Result<(), String> {
        let (count, place) = self.places();
        let (mean, all) = (self.candidates.div_ceil(count), self.candidates);
        if self
            .largest
            .is_some_and(|largest| !(mean..=all).contains(&largest))
        {
            return Err(format!(
                "--largest must be from {mean} (the mean {place}) to {all} (--candidates)"
            ));
        }
        if self.registered.is_some_and(|registered| registered < all) {
            return Err(format!("--registered must be at least {all} (--candidates)"));
        }
        Ok(())
    }
}

#[derive(Debug, Clone, PartialEq, Serialize)]
pub(crate) struct Plan {
    pub(super) need: Need,
    pub(super) mean_district: District,
    pub(super) largest_district: District,
    pub(super) centre: Centre,
    pub(super) monthly: Monthly,
    pub(super) remarks: Vec<String>,
    #[serde(rename = "figures")]
    pub(super) parameters: &'static [p::Parameter],
}

/// The estimated resources and cost for one district.
#[derive(Debug, Clone, Copy, PartialEq, Serialize)]
pub(crate) struct District {
    pub(super) candidates: u64,
    pub(super) nodes: u64,
    /// The candidates that each remaining node serves after one node has failed.
    pub(super) candidates_per_node: u64,
    pub(super) memory_mb_per_node: f64,
    /// The part of a node's memory that the program needs for one exam, excluding connections. The state-wide load test
    /// fails if a node uses more.
    pub(super) one_exam_memory_mb: f64,
    pub(super) disk_gb_per_node: f64,
    pub(super) answers_per_second: f64,
    /// The fraction of a node's cores that handshakes and answers use while all candidates start at once.
    pub(super) rush_cpu_share: f64,
    pub(super) wan_up_mbit: f64,
    pub(super) wan_catch_up_mbit: f64,
    pub(super) wan_down_mb_per_node: f64,
    pub(super) lan_rush_mbit: f64,
    pub(super) dollars: f64,
}

/// The estimated resources and cost for the centre.
#[derive(Debug, Clone, Copy, PartialEq, Serialize)]
pub(crate) struct Centre {
    pub(super) clusters: u64,
    pub(super) coordinators: u64,
    pub(super) answers_per_second: f64,
    pub(super) memory_mb_per_coordinator: f64,
    /// The part of a coordinator's memory needed for one exam, including its closing and results. The state-wide load
    /// test fails if a coordinator uses more.
    pub(super) one_exam_memory_mb: f64,
    pub(super) disk_gb_per_coordinator: f64,
    pub(super) wan_in_mbit: f64,
    pub(super) traffic_out_gb: f64,
    pub(super) dollars: f64,
}

#[derive(Debug, Clone, Copy, PartialEq, Serialize)]
pub(crate) struct Monthly {
    pub(super) nodes: u64,
    pub(super) districts_dollars: f64,
    pub(super) centre_dollars: f64,
    pub(super) total_dollars: f64,
    pub(super) cents_per_candidate: f64,
}

/// Builds the plan, assuming that one site is the largest and all others have the mean size.
pub(crate) fn plan(need: Need) -> Plan {
    let count = need.places().0;
    let mean = need.candidates as f64 / count as f64;
    // Cap the size at the total, which matters if there is only one district.
    let assumed = (mean * p::LARGEST_DISTRICT.value).min(need.candidates as f64);
    let largest = need.largest.map_or(assumed, |largest| largest as f64);
    plan_for_sizes(need, &[(mean, count - 1), (largest, 1)])
}

/// Like [`plan`], but with the actual number of seats at each venue.
pub(crate) fn plan_for_seats(need: Need, seats: &[u64]) -> Plan {
    let sizes: Vec<_> = seats.iter().map(|seats| (*seats as f64, 1)).collect();
    plan_for_sizes(need, &sizes)
}

/// Builds the plan. Each element of `sizes` is a number of candidates, and how many sites have that size.
fn plan_for_sizes(need: Need, sizes: &[(f64, u64)]) -> Plan {
    let mean_district = district(need.candidates as f64 / need.places().0 as f64, need.items);
    let largest_district = district(
        sizes.iter().map(|(size, _)| *size).fold(0.0, f64::max),
        need.items,
    );
    let all = || {
        sizes
            .iter()
            .map(|(size, count)| (district(*size, need.items), *count))
    };
    let nodes = all().map(|(one, count)| one.nodes * count).sum();
    let centre = centre(need, nodes, mean_district.wan_down_mb_per_node);
    let districts_dollars: f64 = all().map(|(one, count)| one.dollars * count as f64).sum();
    let total_dollars = districts_dollars + centre.dollars;
    Plan {
        need,
        mean_district,
        largest_district,
        centre,
        monthly: Monthly {
            nodes,
            districts_dollars,
            centre_dollars: centre.dollars,
            total_dollars,
            cents_per_candidate: 100.0 * total_dollars / need.candidates as f64,
        },
        remarks: remarks(need, nodes, &largest_district, &centre),
        parameters: p::ALL,
    }
}

/// Returns the number of answers that `candidates` save in one sitting.
fn answers(candidates: f64, items: u64) -> f64 {
    candidates * items as f64 * p::SAVES_PER_ITEM.value
}

/// Returns a node's memory for one sitting's attempts and candidates, if each question takes `item_bytes`.
fn node_sitting_mb(candidates: f64, items: u64, item_bytes: f64) -> f64 {
    let attempt = p::NODE_ATTEMPT_BYTES.value + items as f64 * item_bytes;
    candidates * (attempt + p::NODE_CANDIDATE_BYTES.value) / MEGA
}

/// Returns a coordinator's memory for one sitting's attempts.
fn centre_sitting_mb(candidates: f64, items: u64) -> f64 {
    candidates * (p::CENTRE_ATTEMPT_BYTES.value + items as f64 * p::CENTRE_ANSWER_BYTES.value) / MEGA
}

fn district(candidates: f64, items: u64) -> District {
    let peak = candidates * p::PEAK_SHARE.value;
    let serving = (peak / p::CANDIDATES_PER_NODE.value).ceil().max(1.0);
    let nodes = serving + p::SPARE_NODES.value;
    let each = peak / serving;
    let answers_per_second = peak / p::SAVE_EVERY.value;
    let rush =
        each / p::RUSH.value / p::HANDSHAKES.value + each / p::SAVE_EVERY.value / p::HTTPS_ANSWERS.value;
    let retained = answers(candidates, items) * p::NODE_SITTINGS_RETAINED.value;
    // Every node stores every log of its district.
    let disk_gb_per_node = p::NODE_BASE_DISK_GB.value + retained * p::NODE_DISK_BYTES.value / GIGA;
    let open_mb = node_sitting_mb(
        candidates,
        items,
        p::SAVES_PER_ITEM.value * p::NODE_SAVE_BYTES.value,
    );
    let earlier_mb = (p::NODE_SITTINGS_RETAINED.value - 1.0)
        * node_sitting_mb(candidates, items, p::NODE_ANSWER_BYTES.value);
    let wan_up_mbit = mbit(answers_per_second * p::WAN_BYTES.value);
    let catch_up = answers(candidates, items) * p::CATCH_UP_BYTES.value / p::CATCH_UP_TIME.value;
    let wan_catch_up_mbit = mbit(catch_up);
    let lines = (wan_up_mbit.max(wan_catch_up_mbit) / p::LINE_RATE.value)
        .ceil()
        .max(1.0);
    District {
        candidates: candidates.ceil() as u64,
        nodes: nodes as u64,
        candidates_per_node: each.ceil() as u64,
        memory_mb_per_node: p::NODE_BASE_MEMORY_MB.value
            + each * p::CONNECTION_BYTES.value / MEGA
            + open_mb
            + earlier_mb,
        one_exam_memory_mb: p::NODE_PROGRAM_MB.value + open_mb,
        disk_gb_per_node,
        answers_per_second,
        rush_cpu_share: rush / p::NODE_CORES.value,
        wan_up_mbit,
        wan_catch_up_mbit,
        wan_down_mb_per_node: (candidates * p::ROSTER_BYTES.value + items as f64 * p::ITEM_BYTES.value)
            / MEGA,
        lan_rush_mbit: mbit(peak * p::FIRST_LOAD_BYTES.value / p::RUSH.value),
        dollars: nodes * (p::NODE_PRICE.value + disk_gb_per_node * p::DISK_PRICE.value)
            + lines * p::LINE_PRICE.value,
    }
}

fn centre(need: Need, nodes: u64, feed_mb_per_node: f64) -> Centre {
    let candidates = need.candidates as f64;
    let answers_per_second = candidates * p::PEAK_SHARE.value / p::SAVE_EVERY.value;
    let registered = need.registered.unwrap_or(need.candidates) as f64;
    let attempts_mb = centre_sitting_mb(candidates, need.items);
    // A closing writes a sheet for each registration, and all of them may belong to one exam.
    let open_mb = attempts_mb + registered * (p::REGISTRATION_BYTES.value + p::CLOSING_BYTES.value) / MEGA;
    let exams_mb = open_mb + (p::SITTINGS_IN_MEMORY.value - 1.0) * attempts_mb;
    let program_mb = p::CENTRE_PROGRAM_MB.value;
    let for_memory = exams_mb / (p::COORDINATOR_MEMORY_MB.value * p::MEMORY_SHARE.value - program_mb);
    let for_speed = answers_per_second / p::CENTRE_ANSWERS.value;
    let clusters = for_memory.max(for_speed).ceil().max(1.0);
    let coordinators = clusters * p::COORDINATORS.value;
    let retained = answers(registered, need.items) * p::SITTINGS_RETAINED.value;
    let answers_gb = retained * p::CENTRE_DISK_BYTES.value / GIGA;
    let disk_gb_per_coordinator = p::CENTRE_BASE_DISK_GB.value + answers_gb / clusters;
    let traffic_out_gb = nodes as f64 * feed_mb_per_node * MEGA / GIGA;
    // Add the traffic of the nodes' status reports only if each venue has nodes. With a few districts, the measured
    // bytes per answer already include it.
    let reports = need
        .venues
        .map_or(0.0, |_| nodes as f64 * p::NODE_LINK_BYTES.value);
    Centre {
        clusters: clusters as u64,
        coordinators: coordinators as u64,
        answers_per_second,
        memory_mb_per_coordinator: program_mb + exams_mb / clusters,
        one_exam_memory_mb: program_mb + open_mb / clusters,
        disk_gb_per_coordinator,
        wan_in_mbit: mbit(answers_per_second * p::WAN_BYTES.value + reports),
        traffic_out_gb,
        dollars: coordinators * p::COORDINATOR_PRICE.value
            + (coordinators * disk_gb_per_coordinator + answers_gb * p::BACKUP_COPIES.value)
                * p::DISK_PRICE.value
            + traffic_out_gb * p::TRAFFIC_PRICE.value,
    }
}

fn mbit(bytes_per_second: f64) -> f64 {
    bytes_per_second * 8.0 / MEGA
}

fn remarks(need: Need, nodes: u64, largest: &District, centre: &Centre) -> Vec<String> {
    let mut remarks = Vec::new();
    if need.venues.is_some() && nodes > NODES_MAX * centre.clusters {
        remarks.push(format!(
            "an installation takes {NODES_MAX} exam servers: let small exam centres use their district's"
        ));
    }
    if need.venues == Some(1) {
        remarks.push(
            "a single lab can use one PC instead, with no spare machine: see `pariksha serve`".to_owned(),
        );
    }
    if centre.clusters > 1 {
        remarks.push(format!(
            "one installation does not hold them: {} are needed, each with sittings of its own; one exam over several installations \
             is not built yet",
            centre.clusters
        ));
    }
    if largest.rush_cpu_share > 0.5 {
        remarks.push(
            "in the start rush an exam server is over half busy: use more cores or fewer candidates per exam server"
                .to_owned(),
        );
    }
    if largest.lan_rush_mbit > 1_000.0 {
        remarks.push(format!(
            "the largest {}'s start rush takes {:.0} Mbit/s: spread its exam servers over several networks",
            need.places().1,
            largest.lan_rush_mbit
        ));
    }
    remarks
}
