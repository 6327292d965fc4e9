//! A snapshot of an exam's settings and of its unclosed sittings, as texts that can be compared.
//!
//! The structs are destructured without `..`, so that adding a field to one is a compile error here.

use std::collections::{BTreeMap, BTreeSet};

use exams::difference::{Difference, FieldChange, field};
use protocol::{
    amendment::{Amendment, BoardTime},
    exam::ExamId,
    ids::{AttemptKey, SittingId},
    site::Site,
    sitting::Sitting,
    time::Instant,
};

use crate::{
    model::wording::{length, list, time},
    state::State,
    subjects::exam::ExamSettings,
};

type Values = Vec<(&'static str, String)>;

#[derive(Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
enum Part {
    Exam,
    Plan(SittingId),
    /// The board's changes to a sitting at one site.
    Amendment(SittingId, Site),
    /// The centre's order to reopen an attempt.
    Reopening(AttemptKey),
}

pub(super) struct Snapshot(BTreeMap<Part, Values>);

impl Snapshot {
    pub(super) fn of(state: &State, exam: ExamId, at: Instant) -> Self {
        let mut parts = BTreeMap::from([(Part::Exam, settings(state, exam))]);
        for sitting in state.unclosed_sittings(exam) {
            parts.insert(Part::Plan(sitting.id), plan(state, sitting));
            for (site, amendment) in state.registry.amendments_of(sitting.id) {
                parts.insert(Part::Amendment(sitting.id, site), amended(sitting, amendment));
            }
        }
        let registry = &state.registry;
        let rows = registry
            .reopenings
            .values()
            .chain(registry.sites.reopenings.values());
        for order in rows.flat_map(|row| &row.orders) {
            if at < order.lapses && parts.contains_key(&Part::Plan(order.attempt.sitting)) {
                let values = vec![
                    (
                        field::ATTEMPT,
                        format!("to be opened again before {}", time(order.lapses)),
                    ),
                    ("time left at least", length(order.left_ms.div_ceil(1000))),
                ];
                parts.insert(Part::Reopening(order.attempt), values);
            }
        }
        Self(parts)
    }

    /// Returns the differences between this snapshot and `after`. The same change at several sites is one difference.
    /// `blank` is a template that supplies the author and the time.
    pub(super) fn compare(&self, after: &Self, state: &State, blank: &Difference) -> Vec<Difference> {
        let mut found = BTreeMap::<_, Vec<String>>::new();
        for part in self.0.keys().chain(after.0.keys()).collect::<BTreeSet<_>>() {
            let (old, new) = (self.0.get(part), after.0.get(part));
            let (candidate, sitting, site) = match *part {
                _ if old == new => continue,
                Part::Exam => (None, None, None),
                Part::Plan(sitting) => (None, Some(sitting), None),
                Part::Amendment(sitting, site) => (None, Some(sitting), Some(site)),
                Part::Reopening(attempt) => (Some(attempt.candidate), Some(attempt.sitting), None),
            };
            // A venue inherits its district's amendment until it has its own, so the district's is the old value.
            let old = old.or_else(|| self.0.get(&Part::Amendment(sitting?, site?.of_district())));
            let [old, new] = [old, new].map(|values| values.map_or(&[][..], Vec::as_slice));
            let places = found.entry((candidate, sitting, FieldChange::between(old, new)));
            places.or_default().extend(site.map(|site| state.site_name(site)));
        }
        let all = found
            .into_iter()
            .map(|((candidate, sitting, changes), places)| Difference {
                candidate,
                sitting,
                places,
                changes,
                ..blank.clone()
            });
        all.collect()
    }
}

fn settings(state: &State, exam: ExamId) -> Values {
    let Some(ExamSettings {
        title,
        board,
        report_before_minutes,
    }) = state.exam(exam).map(|one| one.settings.clone())
    else {
        return Values::new();
    };
    let lock = if state.needs_lock(exam) { "yes" } else { "no" };
    vec![
        ("title", title),
        ("board", board),
        ("minutes to report before", report_before_minutes.to_string()),
        ("locked computers", lock.into()),
        // A restore loses the differences since its backup, and the officers must know that.
        ("restored from a backup", state.restored_at().map_or_default(time)),
    ]
}

fn plan(state: &State, sitting: &Sitting) -> Values {
    let Sitting {
        id: _,
        title,
        paper,
        opens,
        closes,
        duration_ms,
        districts,
        batch: _,
        order_secret: _,
    } = sitting;
    vec![
        ("title", title.clone()),
        ("paper", paper.to_string()),
        ("opens", time(*opens)),
        ("closes", time(*closes)),
        ("duration", length(duration_ms.div_ceil(1000))),
        ("districts", state.registry.district_names(districts)),
        (
            "paper withdrawn",
            list(state.withdrawal(*paper).map(|row| &row.reason)),
        ),
    ]
}

fn amended(planned: &Sitting, amendment: &Amendment) -> Values {
    let Amendment {
        moved,
        opens_late_ms,
        time: BoardTime { late_ms, more_ms },
        reserve,
        cancelled,
        reason: _,
        notices,
    } = amendment;
    let notice = notices.last().map(|last| {
        let texts = [&last.message.text]
            .into_iter()
            .chain(last.message.translations.values());
        let question = list(
            last.message
                .question
                .map(|(_, item)| format!(" on question {item}")),
        );
        format!("no. {}{question}, {}", notices.len(), list(texts))
    });
    vec![
        (
            "moved to",
            list(moved.map(|(_, by_ms)| time(planned.opens.plus_ms(by_ms)))),
        ),
        ("opens later by", length(opens_late_ms.div_ceil(1000))),
        ("closes later by", length(late_ms.div_ceil(1000))),
        ("more time", length(more_ms.div_ceil(1000))),
        ("reserve sitting", list(reserve)),
        ("cancelled", list(cancelled.as_ref().map(|_| "yes"))),
        ("latest notice", list(notice)),
    ]
}
