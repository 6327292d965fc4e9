//! Builds the view of a candidate's objections with the board's answers, and the notice that an objection period ended
//! early.

use exams::portal::{Objection, ResultAnswer};
use portal_format::objections::ListEntry;

use super::signed_in::SignedIn;
use crate::api::{EndedRound, MyObjection};

impl SignedIn<'_> {
    pub(super) fn ended_early(&self) -> Option<EndedRound> {
        let (rounds, newest) = (&self.exam.schedule.as_ref()?.rounds, self.newest.live);
        self.earlier(newest).find_map(|live| {
            let announced = rounds.get(&live.number())?.timing.objections_until?;
            let ended_at = live.timing.objections_until?;
            let was_cut_short = live.timing.live_at < ended_at && ended_at < announced;
            let is_news = ended_at == newest.timing.live_at || self.snapshot.now < announced;
            (was_cut_short && is_news).then(|| EndedRound {
                stage: live.stage(),
                announced,
                ended_at,
            })
        })
    }

    /// Returns the board's answer to `objection`, once it may be shown. It would reveal the next publication, so it is
    /// hidden until that is live. An answer about a final result is shown at once, because no publication may follow.
    fn answer(&self, objection: &Objection) -> Option<ResultAnswer> {
        let is_due = self.exam.live(self.snapshot.now).any(|one| {
            one.number() > objection.publication
                || (one.number() == objection.publication && one.stage().is_final())
        });
        let schedule = self.exam.schedule.as_ref().filter(|_| is_due)?;
        let answer = schedule.answer(&self.key, self.candidate, objection);
        answer.unwrap_or_else(|error| {
            tracing::error!(exam = self.exam.name, %error, "an answer to an objection cannot be read");
            None
        })
    }
}

pub(crate) fn my_objection(owner: &SignedIn<'_>, entry: ListEntry) -> MyObjection {
    let (at, awaited, objection) = (entry.slip_time(), entry.awaited(), entry.objection);
    let (publication, item) = objection.place();
    MyObjection {
        slip: objection.slip(&owner.exam.name, owner.candidate),
        answer: owner.answer(&objection),
        publication,
        paper: objection.question.map(|one| one.paper),
        item,
        ground: objection.ground,
        proposed: objection.proposed,
        text: objection.text,
        evidence: objection.evidence,
        awaited,
        at,
    }
}
