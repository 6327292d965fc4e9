//! Corrects a mistake in a sitting's plan. The sitting keeps its number, so its candidates, seats and reserves stay
//! attached, and nodes replace their copy. That is safe only while nobody can have begun it, and while officers have
//! approved nothing that depends on its times.

use numbered::numbered;
use protocol::{amendment::Amendment, ids::SittingId, sitting::Sitting, time::Instant};
use serde::{Deserialize, Serialize};

use crate::{
    model::{
        bounds::{DURATION_MS, TITLE_BYTES_MAX, text},
        command::{Audit::Audited, CommandSpec, Retry::Idempotent},
        effects::{Changes, Outcome},
        rejection::Rejection,
        wording::{length, time},
    },
    rules::{Rules, Values},
    state::State,
    tables::registry::Clashes,
};

/// The command that replaces a sitting's plan. One officer can issue it alone.
#[numbered]
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub enum PlanCommand {
    /// Replaces the title and times of a sitting and its reserves.
    Replan(Replan) = 0,
}

/// The fields of a [`Sitting`] that can be replaced.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
pub struct Replan {
    /// The sitting to change, which must not be a reserve or a resit.
    pub sitting: SittingId,
    pub title: String,
    /// The earliest time at which an attempt may begin.
    pub opens: Instant,
    /// The end of the sitting's window.
    pub closes: Instant,
    /// The duration of an attempt, without extra time.
    pub duration_ms: u32,
}

impl Replan {
    fn of(&self, held: &Sitting) -> Sitting {
        Sitting {
            title: self.title.clone(),
            opens: self.opens,
            closes: self.closes,
            duration_ms: self.duration_ms,
            ..held.clone()
        }
    }
}

impl State {
    /// Checks that a sitting's plan may still be replaced, and returns the sitting as it is now.
    pub fn check_replannable(&self, id: SittingId) -> Result<&Sitting, Rejection> {
        let registry = &self.registry;
        let held = registry.known_sitting(id)?;
        let refused = |why: String| {
            Err(Rejection::NotPossible(format!(
                "sitting {id} cannot be planned anew: {why}"
            )))
        };
        if self.replacement(id).is_some() {
            return refused(
                "it is a reserve or a resit; change the sitting that it stands in for, or move it".into(),
            );
        }
        for paper in registry.reserves_of(id).chain([held]).map(|one| one.paper) {
            // Check the authorisation too, because key shares and offline bundles can bring a key to the nodes without
            // a release.
            if self.is_released(paper) || self.authorised(paper).is_some() || self.withdrawal(paper).is_some()
            {
                return refused(format!(
                    "the key of paper {paper} has left the main server; {} can move or cancel it",
                    self.approvers_in(held.exam())
                ));
            }
            if self.is_fixed_by_dealing(paper) {
                return refused(format!(
                    "the key of paper {paper} was dealt in shares; {} can move or cancel it",
                    self.approvers_in(held.exam())
                ));
            }
            if self.schedule(paper).is_some() {
                return refused(format!(
                    "the release of paper {paper} is scheduled; take that back first, or move the sitting"
                ));
            }
        }
        if registry
            .all_terms(held)
            .any(|terms| terms.amendment != Amendment::NONE)
        {
            return refused("an approved change stands; move or cancel it".into());
        }
        Ok(held)
    }

    /// Validates a new plan, and returns the sitting as it would be afterwards.
    pub fn check_replan(&self, plan: &Replan) -> Result<Sitting, Rejection> {
        let (held, registry) = (self.check_replannable(plan.sitting)?, &self.registry);
        text("the sitting's title", &plan.title, TITLE_BYTES_MAX)?;
        if plan.closes <= plan.opens {
            return Err(Rejection::SittingWindow);
        }
        if !DURATION_MS.contains(&plan.duration_ms) {
            return Err(Rejection::SittingDuration(plan.duration_ms));
        }
        self.check_replanned_batch(held, (plan.opens, plan.closes), plan.duration_ms)?;
        let new = plan.of(held);
        let terms: Vec<_> = registry.all_terms(&new).collect();
        registry.check_overlap(&terms, Clashes::NotWithdrawn)?;
        self.check_exam_times(&terms)?;
        Ok(new)
    }
}

impl Rules for PlanCommand {
    fn spec(&self) -> CommandSpec {
        CommandSpec::new("plan sitting anew", 9, Idempotent, Audited)
    }

    fn needs_two_officers(&self, _: &State) -> bool {
        false
    }

    fn check(&self, state: &State, _: Instant) -> Result<(), Rejection> {
        let Self::Replan(plan) = self;
        state.check_replan(plan).map(drop)
    }

    fn apply(
        &self,
        state: &mut State,
        _: &str,
        _: Instant,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let (Self::Replan(plan), registry) = (self, &mut state.registry);
        let held =
            std::iter::once(registry.known_sitting(plan.sitting)?).chain(registry.reserves_of(plan.sitting));
        for sitting in held.map(|held| plan.of(held)).collect::<Vec<_>>() {
            let versions = registry
                .gates
                .versions
                .get(&sitting.id)
                .cloned()
                .unwrap_or_default();
            registry.place_planned(sitting, versions, changes);
        }
        // If a mistaken time made the sitting count as past, drop the roster snapshot that was taken for it.
        state
            .retired
            .roster_history
            .snapshots
            .remove(changes, &plan.sitting);
        Ok(Outcome::Sitting(plan.sitting))
    }

    fn describe(&self, _: &State) -> String {
        let Self::Replan(plan) = self;
        format!("sitting {}, {}", plan.sitting, plan.title)
    }

    fn values(&self, state: &State) -> Values {
        let Self::Replan(plan) = self;
        let fields = |one: &Sitting| {
            let fields = [
                ("title", one.title.clone()),
                ("opens", time(one.opens)),
                ("closes", time(one.closes)),
                ("duration", length(one.duration_ms / 1000)),
            ];
            (format!("sitting {}", one.id).into(), fields.into())
        };
        state.sitting(plan.sitting).map(fields).into_iter().collect()
    }
}

#[cfg(test)]
pub(crate) fn golden() -> crate::tests::Golden {
    let plan = Replan {
        sitting: crate::subjects::exam::GOLDEN_SITTING,
        title: "t".into(),
        opens: Instant(1 << 40),
        closes: Instant((1 << 40) + 1000),
        duration_ms: 1000,
    };
    crate::tests::Golden {
        commands: vec![(
            "03 00 fbe803 0174 fd0000000000020000 fdd007000000020000 fbe803",
            crate::SubjectCommand::Plans(PlanCommand::Replan(plan)),
            "level 9|plan sitting anew|sitting 1000, t||sitting 1000: closes 1987-06-04 03:26:54 IST 2004-11-04 01:23:48 IST|\
             sitting 1000: duration 1m 1s|sitting 1000: opens 1987-06-04 03:26:53 IST 2004-11-04 01:23:47 IST|\
             sitting 1000: title Morning t",
        )],
        rows: &[],
    }
}
