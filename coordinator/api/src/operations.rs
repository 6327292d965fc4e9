//! Every operation of the ops API, declared once: method, path, permission, request and result. The coordinator's router, the calls of
//! `parikshactl`, `docs/reference/ops.openapi.json` and the table in `docs/reference/permissions.md` are made from these declarations.
//!
//! The coordinator does not compile until a new operation has a handler in its `service`.

pub mod accounts;
pub mod approvals;
pub mod audit;
pub mod board;
pub mod candidate_data;
pub mod candidates;
pub mod cards;
pub mod cases;
pub mod changes;
pub mod closings;
pub mod debarments;
pub mod deliveries;
pub mod districts;
pub mod exams;
pub mod halls;
pub mod lan;
pub mod logs;
pub mod machines;
pub mod marks;
pub mod monitoring;
pub mod objections;
pub mod one_pc;
pub mod overview;
pub mod papers;
pub mod portal;
pub mod publications;
pub mod readiness;
pub mod registrations;
pub mod results;
pub mod scores;
pub mod screening;
pub mod shares;
pub mod sittings;
pub mod slips;
pub mod venues;

use crate::{Operation, Spec, Visit};

/// Calls [`Visit::visit`] for each operation.
pub fn visit<V>(visitor: &mut V)
where
    V: monitoring::Visitor + machines::Visitor + lan::Visitor + districts::Visitor + papers::Visitor,
    V: sittings::Visitor + scores::Visitor + one_pc::Visitor + marks::Visitor + logs::Visitor,
    V: approvals::Visitor + shares::Visitor + candidates::Visitor + changes::Visitor + slips::Visitor,
    V: accounts::Visitor + audit::Visitor + overview::Visitor + halls::Visitor + cases::Visitor,
    V: board::Visitor,
    V: exams::Visitor + registrations::Visitor + venues::Visitor + cards::Visitor + closings::Visitor,
    V: results::Visitor + publications::Visitor + portal::Visitor + objections::Visitor,
    V: debarments::Visitor,
    V: readiness::Visitor + screening::Visitor + deliveries::Visitor + candidate_data::Visitor,
{
    monitoring::Visitor::visit_all(visitor);
    overview::Visitor::visit_all(visitor);
    readiness::Visitor::visit_all(visitor);
    machines::Visitor::visit_all(visitor);
    lan::Visitor::visit_all(visitor);
    districts::Visitor::visit_all(visitor);
    candidates::Visitor::visit_all(visitor);
    candidate_data::Visitor::visit_all(visitor);
    debarments::Visitor::visit_all(visitor);
    exams::Visitor::visit_all(visitor);
    registrations::Visitor::visit_all(visitor);
    venues::Visitor::visit_all(visitor);
    board::Visitor::visit_all(visitor);
    cards::Visitor::visit_all(visitor);
    slips::Visitor::visit_all(visitor);
    papers::Visitor::visit_all(visitor);
    shares::Visitor::visit_all(visitor);
    approvals::Visitor::visit_all(visitor);
    sittings::Visitor::visit_all(visitor);
    changes::Visitor::visit_all(visitor);
    deliveries::Visitor::visit_all(visitor);
    halls::Visitor::visit_all(visitor);
    cases::Visitor::visit_all(visitor);
    scores::Visitor::visit_all(visitor);
    marks::Visitor::visit_all(visitor);
    closings::Visitor::visit_all(visitor);
    results::Visitor::visit_all(visitor);
    screening::Visitor::visit_all(visitor);
    publications::Visitor::visit_all(visitor);
    portal::Visitor::visit_all(visitor);
    objections::Visitor::visit_all(visitor);
    logs::Visitor::visit_all(visitor);
    accounts::Visitor::visit_all(visitor);
    one_pc::Visitor::visit_all(visitor);
    audit::Visitor::visit_all(visitor);
}

/// The method, path and permission of each operation.
pub fn specs() -> Vec<Spec> {
    let mut specs = Vec::new();
    visit(&mut specs);
    specs
}

impl<O: Operation> Visit<O> for Vec<Spec> {
    fn visit(&mut self) {
        self.push(O::SPEC);
    }
}
