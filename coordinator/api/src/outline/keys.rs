//! Words a key correction, and the marks that need a second officer.

use super::{prelude::*, results::LOST_CERTIFICATES};
use crate::{KeyEffect, KeyPreview, ReachedTest, RequestedMark, TestEffect};

pub(super) fn correction(out: &mut Outline, key: &KeyPreview, audience: Audience<'_>) {
    let rows = key.changes.iter().map(|one| {
        let question = words![strong(capitalised(&one.what)), &one.question];
        cells![question, &one.before, strong(&one.after)]
    });
    out.table("Question|Right until now|Right from now on", rows);
    if key.changes.is_empty() {
        out.say("The file changes nothing of the key that is held.");
    }
    for one in &key.warnings {
        let column = if one.column.is_empty() { "" } else { ", " };
        let place = (one.line > 0).then(|| format!("Row {}{column}{}:", one.line, one.column));
        out.look(words![place, message(&one.problem)]);
    }
    if key.sittings.is_empty() && key.tests.is_empty() && !key.is_hidden {
        out.say("Nobody has begun this paper, as far as the main server has heard.");
    }
    for one in &key.sittings {
        effect(out, one);
    }
    if !key.tests.is_empty() {
        out.heading(
            key.other_tests()
                .counted("It also holds in # other {test|tests}, and in later ones"),
        );
        let rows = key.tests.iter().map(|one| reached(one, audience));
        out.table("Test|What happens|Choice", rows);
    }
}

fn effect(out: &mut Outline, one: &KeyEffect) {
    let gain = one.gain.counted("# {gains|gain}");
    let lose = one.lose.counted("# {loses|lose}");
    let same = one.same.counted("# {stays|stay} the same");
    let number = Span::Hint(format!("Sitting {},", one.sitting));
    out.heading(words![number, &one.title, format!(": {gain}, {lose}, {same}")]);
    if one.now_qualified + one.no_longer_qualified > 0 {
        let now = one.now_qualified.counted("By this, # {qualifies|qualify}, and ");
        out.say(strong(
            now + &one.no_longer_qualified.counted("# no longer {does|do}."),
        ));
    }
    out.say_count(Warning, one.lost_certificates, LOST_CERTIFICATES);
    let rows = one.candidates.iter().map(|who| {
        let [from, to] = [who.from.clone(), Some(who.to.clone())].map(|marks| marks.map(Span::Number));
        cells![&who.name, who.candidate.to_string(), from, to, &who.why]
    });
    out.fold(Plain, "Who they are (at most 1,000)", false, |out| {
        out.table("Name|Number|Before|After|Why", rows);
    });
}

fn reached(test: &ReachedTest, audience: Audience<'_>) -> Vec<Line> {
    let effect = match (test.effect, test.gain_and_lose) {
        (TestEffect::Unfit, _) => {
            strong("It cannot be applied: the words or options differ. Correct the key there.").into()
        }
        (TestEffect::Changes, Some((gain, lose))) => {
            words![format!("Its marks follow: {gain} gain, {lose} lose.")]
        }
        (TestEffect::Changes, None) => "Its marks follow.".into(),
        (TestEffect::Planned, _) => "It gets the correction when it closes.".into(),
        (TestEffect::Same, _) => "It has this key already.".into(),
        (TestEffect::LeftOut, _) => "It keeps its key.".into(),
    };
    let name = match test.tests_in_round {
        Some(count) => quiet(format!("round {}, ", test.name) + &count.counted("# {test|tests}")),
        None => Span::Hint(format!("({})", test.name)),
    };
    let choice = (audience.ticked.is_some() && test.tests_in_round.is_none()).then(|| Span::Choice {
        label: format!("Leave out {}", test.title),
        field: "leave_out",
        value: test.name.clone(),
        is_ticked: test.effect == TestEffect::LeftOut,
    });
    vec![words![&test.title, name], effect, choice.into()]
}

pub(super) fn marks(out: &mut Outline, all: &[RequestedMark]) {
    for one in all {
        let (change, markers) = (&one.change, one.markers.join(", "));
        let script = Span::Code(change.script.clone());
        out.heading(words![format!("Question {}, answer", change.item), script]);
        match &one.response {
            Some(text) => out.0.push(Block::Quote(text.clone())),
            None => out.warn("The candidate has another answer now, so these marks would not count."),
        }
        out.facts([
            ("The two markers gave", markers.into()),
            ("Marks until now", words![&change.from]),
            ("New marks", strong(&change.to).into()),
        ]);
    }
}
