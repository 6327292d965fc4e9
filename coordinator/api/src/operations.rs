//! The list of all modules that declare operations. The coordinator's router, `docs/reference/ops.openapi.json` and the table in
//! `docs/reference/permissions.md` are made by visiting them, in this order.
//!
//! The coordinator does not compile until a new operation has a handler in its `service`.

use crate::{
    Operation, Spec, Visit,
    access::{accounts, approvals, audit, examiners, tokens},
    close::{closings, endings, screening},
    exam_day::{amendments, cases, deliveries, halls, monitoring, overview, readiness},
    machines::{backups, districts, lan, logs, members, one_pc, zone},
    mark::{analysis, corrections, marks, records, review, stored_scores},
    prepare::{
        allotment, banks, board, candidate_data, candidates, cards, class_tests, debarments, exams, papers,
        registrations, shares, shifts, sittings, slips, test_banks, venues,
    },
    publish::{class_marks, held_marks, objections, portal, publications, reports, results},
};

/// Calls [`Visit::visit`] for each operation.
pub fn visit<V>(visitor: &mut V)
where
    V: monitoring::Visitor
        + backups::Visitor
        + members::Visitor
        + lan::Visitor
        + districts::Visitor
        + papers::Visitor,
    V: sittings::Visitor + stored_scores::Visitor + one_pc::Visitor + marks::Visitor + logs::Visitor,
    V: approvals::Visitor + shares::Visitor + candidates::Visitor + amendments::Visitor + slips::Visitor,
    V: accounts::Visitor + audit::Visitor + overview::Visitor + halls::Visitor + cases::Visitor,
    V: tokens::Visitor + endings::Visitor + zone::Visitor + held_marks::Visitor + corrections::Visitor,
    V: examiners::Visitor + reports::Visitor + analysis::Visitor + records::Visitor + review::Visitor,
    V: board::Visitor + banks::Visitor + test_banks::Visitor + allotment::Visitor,
    V: exams::Visitor + registrations::Visitor + venues::Visitor + cards::Visitor + closings::Visitor,
    V: results::Visitor + publications::Visitor + portal::Visitor + objections::Visitor,
    V: debarments::Visitor + shifts::Visitor + class_tests::Visitor + class_marks::Visitor,
    V: readiness::Visitor + screening::Visitor + deliveries::Visitor + candidate_data::Visitor,
    V: crate::programmes::certificates::Visitor,
    V: crate::programmes::marks::Visitor + crate::publish::changes::Visitor,
    V: crate::programmes::charter::Visitor + crate::programmes::progress::Visitor,
    V: crate::programmes::list::Visitor,
    V: crate::programmes::planning::Visitor,
{
    monitoring::Visitor::visit_all(visitor);
    overview::Visitor::visit_all(visitor);
    readiness::Visitor::visit_all(visitor);
    members::Visitor::visit_all(visitor);
    lan::Visitor::visit_all(visitor);
    zone::Visitor::visit_all(visitor);
    districts::Visitor::visit_all(visitor);
    candidates::Visitor::visit_all(visitor);
    candidate_data::Visitor::visit_all(visitor);
    debarments::Visitor::visit_all(visitor);
    exams::Visitor::visit_all(visitor);
    allotment::Visitor::visit_all(visitor);
    registrations::Visitor::visit_all(visitor);
    venues::Visitor::visit_all(visitor);
    board::Visitor::visit_all(visitor);
    cards::Visitor::visit_all(visitor);
    slips::Visitor::visit_all(visitor);
    examiners::Visitor::visit_all(visitor);
    class_tests::Visitor::visit_all(visitor);
    class_marks::Visitor::visit_all(visitor);
    reports::Visitor::visit_all(visitor);
    crate::programmes::marks::Visitor::visit_all(visitor);
    crate::publish::changes::Visitor::visit_all(visitor);
    papers::Visitor::visit_all(visitor);
    shares::Visitor::visit_all(visitor);
    banks::Visitor::visit_all(visitor);
    test_banks::Visitor::visit_all(visitor);
    shifts::Visitor::visit_all(visitor);
    approvals::Visitor::visit_all(visitor);
    sittings::Visitor::visit_all(visitor);
    amendments::Visitor::visit_all(visitor);
    deliveries::Visitor::visit_all(visitor);
    halls::Visitor::visit_all(visitor);
    cases::Visitor::visit_all(visitor);
    records::Visitor::visit_all(visitor);
    stored_scores::Visitor::visit_all(visitor);
    analysis::Visitor::visit_all(visitor);
    review::Visitor::visit_all(visitor);
    marks::Visitor::visit_all(visitor);
    corrections::Visitor::visit_all(visitor);
    closings::Visitor::visit_all(visitor);
    endings::Visitor::visit_all(visitor);
    held_marks::Visitor::visit_all(visitor);
    results::Visitor::visit_all(visitor);
    screening::Visitor::visit_all(visitor);
    publications::Visitor::visit_all(visitor);
    portal::Visitor::visit_all(visitor);
    objections::Visitor::visit_all(visitor);
    logs::Visitor::visit_all(visitor);
    crate::programmes::charter::Visitor::visit_all(visitor);
    crate::programmes::progress::Visitor::visit_all(visitor);
    crate::programmes::list::Visitor::visit_all(visitor);
    crate::programmes::planning::Visitor::visit_all(visitor);
    crate::programmes::certificates::Visitor::visit_all(visitor);
    accounts::Visitor::visit_all(visitor);
    tokens::Visitor::visit_all(visitor);
    one_pc::Visitor::visit_all(visitor);
    backups::Visitor::visit_all(visitor);
    audit::Visitor::visit_all(visitor);
}

/// Returns the [`Spec`] of every operation.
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
