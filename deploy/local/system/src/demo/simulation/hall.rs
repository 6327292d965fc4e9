//! The pool of candidates from which simulated teachers take one sign-in after another.

use std::sync::{Arc, Mutex, PoisonError};

use crate::{
    demo::{
        plan::{DISTRICTS, NodePlan, Plan},
        sign_ins::{self, SignIn},
    },
    teacher::Client,
};

/// The candidates that no simulated teacher has taken yet, spread evenly over the districts. Clones share the list.
#[derive(Clone)]
pub(super) struct Hall {
    plan: Plan,
    http: reqwest::Client,
    candidates: Arc<Mutex<std::vec::IntoIter<SignIn>>>,
}

impl Hall {
    pub(super) fn open(plan: &Plan) -> anyhow::Result<Self> {
        let all = in_turn(&sign_ins::of_running_exam(plan)?);
        Ok(Self {
            plan: plan.clone(),
            http: Client::http(None)?,
            candidates: Arc::new(Mutex::new(all.into_iter())),
        })
    }

    /// Returns a client for the next candidate, which knows the nodes of that candidate's district.
    pub(super) fn next_client(&mut self) -> Option<Client> {
        let mut candidates = self.candidates.lock().unwrap_or_else(PoisonError::into_inner);
        let next = candidates.next()?;
        let nodes = urls(&self.plan, &next.district, candidates.len());
        Some(Client::new(
            self.http.clone(),
            nodes,
            next.candidate,
            &next.access_code,
        ))
    }
}

/// Interleaves the candidates of all districts. It omits each district's first candidate, whose sign-in the welcome
/// message prints for the user.
fn in_turn(all: &[SignIn]) -> Vec<SignIn> {
    let mut of_districts = DISTRICTS.map(|(name, _)| sign_ins::of_district(all, name).skip(1));
    let mut order = Vec::with_capacity(all.len());
    loop {
        let before = order.len();
        order.extend(of_districts.iter_mut().filter_map(Iterator::next).cloned());
        if order.len() == before {
            return order;
        }
    }
}

/// Returns the URLs of a district's nodes, rotated by `index` so that teachers start at different nodes.
pub(super) fn urls(plan: &Plan, district: &str, index: usize) -> Vec<String> {
    let nodes: Vec<NodePlan> = plan
        .all_nodes()
        .into_iter()
        .filter(|node| node.line == district)
        .collect();
    let url = |node: &NodePlan| format!("http://localhost:{}", node.plain.port());
    (0..nodes.len())
        .map(|offset| url(&nodes[(index + offset) % nodes.len()]))
        .collect()
}

#[cfg(test)]
mod tests {
    use protocol::ids::CandidateId;

    use super::*;

    #[test]
    fn simulated_teachers_leave_the_printed_sign_ins_alone() {
        let all = [
            ("mumbai", 1),
            ("mumbai", 2),
            ("mumbai", 3),
            ("pune", 4),
            ("pune", 5),
        ]
        .map(|(district, number)| SignIn {
            candidate: CandidateId(number),
            name: String::new(),
            district: district.to_owned(),
            access_code: String::new(),
        });
        let taken: Vec<u32> = in_turn(&all).iter().map(|one| one.candidate.0).collect();
        assert_eq!(taken, [2, 5, 3]);
    }
}
