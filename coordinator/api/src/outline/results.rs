//! Words rules, orders and publications, and the parts of an exam's result that they show.

mod normalisation;

pub use self::normalisation::{moved_marks, placement, scale, shifts};
use super::prelude::*;
use crate::publish::{
    publications::PublicationPreview,
    results::{
        AdjustmentPreview, Counts, NamedInOrder, OrderPreview, OutOf, ResultDifference, RulesPreview, Status,
        StatusChange, Summary,
    },
};

pub(super) const LOST_CERTIFICATES: &str =
    "Once it is published, this cancels or suspends # {certificate|certificates}.";
const NO_MARKS_YET: &str = "The exam is open, so no marks are shown. The order counts once it is closed.";
const CANDIDATES: &str = "# {candidate|candidates}";

/// A list of more people than this is folded.
const UNFOLDED_MAX: usize = 20;

pub(super) fn rules(out: &mut Outline, rules: &RulesPreview, exam: &str) {
    out.heading("What these rules would do");
    let (before, after) = (capitalised(&rules.before), strong(capitalised(&rules.after)));
    out.facts([("Before", before.into()), ("After", after.into())]);
    if rules.is_closed {
        compared(out, &rules.summary, &rules.difference);
        out.add(marks(&rules.summary, exam));
    } else {
        out.add(rules.scale.as_ref().map_or_default(scale));
        out.aside("How many reach the pass mark shows once the exam is closed.");
    }
    out.add(findings(&rules.summary, exam, "rules"));
}

pub(super) fn publication(out: &mut Outline, new: &PublicationPreview, exam: &str) {
    out.heading(format!("Publication {}: {}", new.number, new.stage.label()));
    out.say((!new.note.is_empty()).then(|| format!("“{}”", new.note)));
    if new.stage.has_results() {
        if let Some(number) = new.compared_with {
            out.subheading(format!("Compared with publication {number}"));
            compared(out, &new.summary, &new.difference);
        } else {
            out.aside("No result was published before.");
            counts(out, &new.summary);
        }
        out.add(marks(&new.summary, exam));
    } else {
        out.say("The key and the answer sheets, for objections. No results.");
    }
    let changes = new.changes.iter().map(message);
    out.list(Plain, strong("Changes and exceptions that it lists"), changes);
    let root = new.root.as_deref().map(in_groups);
    out.say(root.map(|root| words![quiet("Root"), Span::Code(root)]));
    out.add(findings(&new.summary, exam, "publications"));
    out.say("A publication cannot be taken back.");
}

pub(super) fn order(out: &mut Outline, order: &OrderPreview) {
    out.heading(words![order.kind.label(), ":", order.named.counted(CANDIDATES)]);
    let lifts = order
        .lifted
        .len()
        .counted("It lifts the disqualification of # {candidate|candidates}:");
    let lifted = order
        .lifted
        .iter()
        .map(|one| words![&one.name, one.candidate, format!(": “{}”", one.reason)]);
    out.list(Look, strong(lifts), lifted);
    let cases = order.cases.iter().map(|one| {
        let effect = match (one.is_decided, one.was_open) {
            (true, _) => "This order decides the case, for as long as it stands.",
            (false, true) => "The case stays open.",
            (false, false) => "The case opens again, and needs its own decision.",
        };
        let case = Span::Link(one.kind.label().into(), format!("/cases/{}", one.id));
        let who = Line::candidates(&one.candidates, usize::MAX);
        let id = Span::Hint(format!("(case {})", one.id));
        words![case, id, ":", who, ".", effect]
    });
    out.list(Look, strong("These candidates have cases:"), cases);
    out.say_count(Look, order.unchanged, "It changes nothing for # of them.");
    if order.is_open {
        out.note(NO_MARKS_YET);
        named(out, &order.people, order.named);
    } else {
        difference(out, &order.difference);
    }
}

pub(super) fn adjustment(out: &mut Outline, order: &AdjustmentPreview) {
    out.heading(words![
        capitalised(&order.what),
        ":",
        order.named.counted(CANDIDATES)
    ]);
    out.messages(Look, &order.warnings);
    match &order.difference {
        Some(found) => difference(out, found),
        None => out.note(NO_MARKS_YET),
    }
    named(out, &order.people, order.named);
}

fn named(out: &mut Outline, people: &[NamedInOrder], count: u32) {
    let rows = people.iter().map(|one| {
        let award = one.award.map(|marks| Span::Number(marks.to_string()));
        cells![&one.name, one.candidate.to_string(), award]
    });
    let is_open = people.len() <= UNFOLDED_MAX;
    out.fold(Plain, "Whom the order names", is_open, |out| {
        out.table("Name|Number|Award", rows);
        out.first_of(people.len(), count.into());
    });
}

/// Adds how many have each status.
pub fn counts(out: &mut Outline, summary: &Summary) {
    let each = summary
        .counts
        .iter()
        .map(|(status, count)| (status.label(), u64::from(*count)));
    let all: u64 = each.clone().map(|(_, count)| count).sum();
    out.counts([("Registered", all)].into_iter().chain(each));
}

fn compared(out: &mut Outline, summary: &Summary, found: &ResultDifference) {
    let rows = Status::ALL.into_iter().filter_map(|status| {
        let count = |counts: &Counts| counts.get(&status).copied().unwrap_or_default();
        let (before, after) = (count(&found.before), count(&summary.counts));
        (before + after > 0).then(|| cells![status.label(), before, after])
    });
    out.table("Status|Before|After", rows);
    difference(out, found);
}

/// Words who gets another result.
pub(super) fn difference(out: &mut Outline, found: &ResultDifference) {
    let counts = [
        ("Qualify now", Some(found.now_qualified)),
        ("No longer qualify", Some(found.no_longer_qualified)),
        ("Another status", Some(found.other_status)),
        ("Other marks", Some(found.other_marks)),
        ("Not named, yet changed", found.bystanders),
    ];
    let known = |(label, count): (_, Option<u32>)| Some((label, u64::from(count?)));
    out.counts(counts.into_iter().filter_map(known));
    let bystanders = "It changes the marks or the status of # whom it does not name.";
    out.say_count(Warning, found.bystanders.unwrap_or_default(), bystanders);
    out.say_count(Warning, found.lost_certificates, LOST_CERTIFICATES);
    let reprinted = "# {certificate gets|certificates get} other marks, and must be printed again.";
    out.say_count(Plain, found.changed_certificates, reprinted);
    let marks = |marks: Option<OutOf>| marks.map(|one| quiet(format!("{} of {}", one.total, one.max)));
    let row = |who: &StatusChange| {
        cells![
            words![&who.name, who.is_bystander.then(|| tag("Not named"))],
            who.candidate.to_string(),
            words![who.from.map(Label::label), marks(who.marks_before)],
            words![strong(who.to.label()), marks(who.marks_after)]
        ]
    };
    let header = "Name|Number|Before|After";
    let (unnamed, others): (Vec<_>, Vec<_>) = found.candidates.iter().partition(|who| who.is_bystander);
    out.table(header, unnamed.into_iter().map(row));
    let is_open = others.len() <= UNFOLDED_MAX;
    out.fold(Plain, "Who they are (at most 1,000)", is_open, |out| {
        out.table(header, others.into_iter().map(row));
    });
}

/// Words the pass marks, the shifts, and what awards and normalisation do.
pub fn marks(summary: &Summary, exam: &str) -> Outline {
    let parts = [pass_marks(summary), shifts(summary), moved_marks(summary, exam)];
    Outline(parts.into_iter().flat_map(|part| part.0).collect())
}

pub fn pass_marks(summary: &Summary) -> Outline {
    let rows = summary.pass_marks.iter().map(|one| {
        let pass = Span::Number(one.pass.to_string());
        let needs = Span::Number(format!("{} of {}", one.needed, one.max));
        let share = 100.0 * f64::from(one.reached) / f64::from(one.candidates.max(1));
        let reached = words![one.reached, quiet(format!("({share:.1}%)"))];
        cells![capitalised(&one.group), pass, needs, one.candidates, reached]
    });
    let header = "Who|Pass mark|Needs|Candidates|Reach it, including the withheld";
    Outline::new(|out| out.table(header, rows))
}

/// Words what may be a slip in a result, and what blocks its publication. No link leads to `own_page` of the exam.
pub fn findings(summary: &Summary, exam: &str, own_page: &str) -> Outline {
    let line = |finding: &String| {
        let page = remedy(finding).filter(|(page, _)| *page != own_page);
        let page = page.map(|(page, label)| Span::Page(label, format!("/exams/{exam}/{page}")));
        words![message(finding), page]
    };
    Outline::new(|out| {
        for warning in &summary.warnings {
            out.look(line(warning));
        }
        let blockers = summary.blockers.iter().map(line);
        out.list(Problem, strong("This cannot be published yet."), blockers);
    })
}

/// Returns the page of the exam on which `finding` can be mended, and its label. It matches on words in the message.
fn remedy(finding: &str) -> Option<(&'static str, &'static str)> {
    let by_word = [
        ("open case", "cases", "See the cases"),
        ("finish the marking", "marking", "Go to the marking"),
        ("reinstate", "orders", "Go to the orders"),
        ("rules", "rules", "Change the rules"),
        ("category", "rules", "Change the rules"),
        ("tie-break", "rules", "Change the rules"),
    ];
    let mut all = by_word.into_iter();
    all.find_map(|(word, page, label)| finding.contains(word).then_some((page, label)))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_warning_about_a_category_leads_to_the_rules() {
        let toml = b"pass = '60%'\nrounding = 'exact'\ncategories = ['OPEN']";
        let sizes = [(String::new(), 2), ("SC".to_owned(), 3)].into();
        let warnings = results::summary::category_warnings(&results::Rules::from_toml(toml).unwrap(), &sizes);
        let pages: Vec<_> = warnings.iter().map(|text| remedy(text).unwrap().0).collect();
        assert_eq!(pages, ["rules"; 3]);
    }
}
