//! Words what changes the times of sittings and papers: an amendment, a release and a new time zone.

use protocol::wording::first_few;

use super::{prelude::*, results};
use crate::{
    exam_day::amendments::{AmendmentPreview, DistrictState},
    machines::zone::ZonePreview,
    prepare::{
        shifts::{AffectedSitting, PaperUse, ReleasesPreview},
        sittings::DistrictTerms,
    },
};

/// The most candidates of a resit that are named.
const NAMED_MAX: usize = 200;
/// The most candidates whose numbers fit into the address of the form that annuls their attempts.
const ADDRESSED_MAX: usize = 500;

pub(super) fn change(out: &mut Outline, change: &AmendmentPreview, now: i64) {
    out.say(Span::Hint(format!("After {}:", change.what)));
    if change.changes_nothing() {
        let why = "They have that already. Minutes count in all: to add some, write the sum. A notice is sent once.";
        return out.note(words![strong("Nothing would change"), Span::Break, why]);
    }
    let header = "Where|Not begun|Sitting|Handed in|After the change";
    out.part("places", |out| out.add(places(header, change.places(), now)));
    let venues = "{The|#} exam {centre is shown|centres, each} with its district's changes.";
    let venues = (!change.venues.is_empty()).then(|| change.venues.len().counted(venues));
    out.aside(words![venues, "The counts are what the main server last heard."]);
    let named = (!change.named.is_empty()).then(|| first_few(&change.named, NAMED_MAX));
    out.say(named.map(|named| format!("Candidates: {named}")));
    for (paper, release) in &change.releases {
        let then = release.map_or_else(
            || words!["then stays sealed."],
            |at| words!["is then released at", Span::Time(at, Some(now)), "."],
        );
        out.say(words!["Paper", paper, then]);
    }
    out.messages(Look, change.warnings.iter().map(|one| &one.text));
    if let Some(exam) = &change.annul_in {
        let sitting = change.sitting;
        let numbers = change
            .named
            .iter()
            .filter(|_| change.named.len() <= ADDRESSED_MAX);
        let numbers = first_few(numbers, ADDRESSED_MAX).replace(", ", "+");
        let address = format!("/exams/{exam}/orders/annul?sitting={sitting}&numbers={numbers}");
        let command = format!("parikshactl exam annul {exam} --sitting {sitting} --reason TEXT");
        let hint = format!("To annul the first attempts: {command}, with --venue NAME or --file NUMBERS.csv");
        let page = Span::NewTab("Annul the first attempts, in a new tab…", address);
        out.say(words![page, Span::Hint(hint)]);
    }
}

/// Returns a table of each place, its three counts of candidates, and its terms.
pub fn places<'a>(header: &'static str, all: impl Iterator<Item = &'a DistrictState>, now: i64) -> Outline {
    let row = |one: &DistrictState| {
        let time = |at| Span::Time(at, Some(one.terms.opens));
        let first = one.first_deadline.filter(|at| Some(*at) != one.last_deadline);
        let first = first.map(|at| words!["The first ends at", time(at), "."]);
        let last = one
            .last_deadline
            .map(|at| words!["The last of those who sit now ends at", time(at), "."]);
        let paper = Span::Hint(format!("[Paper {}]", one.terms.paper));
        let paper = one.terms.reserve.is_none().then_some(paper);
        let terms = Line::stacked([words![terms(&one.terms, now), paper], words![last, first]]);
        let (place, counts) = (one.terms.place(), one.counts);
        cells![place, counts.not_begun, counts.open, counts.handed_in, terms]
    };
    Outline::new(|out| out.table(header, all.map(row)))
}

/// Words when a sitting is held in one place, and what was changed there.
pub fn terms(terms: &DistrictTerms, now: i64) -> Line {
    if let Some(why) = &terms.cancelled {
        return strong(format!("Cancelled: {why}")).into();
    }
    let added = |ms: u32| (ms > 0).then(|| length(ms.into()));
    words![
        Span::Time(terms.opens, Some(now)),
        "–",
        Span::Time(terms.closes, Some(terms.opens)),
        added(terms.late_ms).map(|time| tag(format!("ends {time} later"))),
        added(terms.more_time_ms).map(|time| tag(format!("{time} more"))),
        (terms.moved_ms != 0).then(|| tag("moved")),
        terms.reserve.map(|_| format!("Paper {}", terms.paper)),
        terms.reserve.map(|id| Span::Hint(format!("as sitting {id}"))),
        (terms.notices > 0).then(|| tag(terms.notices.counted("# {notice|notices}")))
    ]
}

pub(super) fn releases(out: &mut Outline, plan: &ReleasesPreview) {
    let when = if plan.by_shares {
        "The shares can release it from"
    } else {
        "To be released:"
    };
    out.part("releases", |out| {
        out.messages(Warning, &plan.warnings);
        for one in &plan.releases {
            let origin = one.draw.map_or("uploaded whole".into(), |number| {
                format!("drawn from a bank, draw {number}")
            });
            let paper = words![format!("Paper {}", one.paper), tag(origin), Span::Break];
            let lead = one
                .lead_ms()
                .map(|ms| strong(format!("That is {} before its last sitting opens.", length(ms))));
            out.say(words![paper, when, Span::Time(one.at, None), ".", lead]);
            out.items(one.sittings.iter().map(affected));
        }
        for scale in &plan.scales {
            out.add(results::scale(scale));
        }
    });
}

fn affected(one: &AffectedSitting) -> Line {
    let status = match one.status {
        PaperUse::Coming => None,
        PaperUse::Reserve => Some("reserve"),
        PaperUse::Ended => Some("ended"),
        PaperUse::Cancelled => Some("cancelled"),
    };
    let tags = words![one.is_resit.then(|| tag("resit")), status.map(tag)];
    let closes = Span::Time(one.closes, Some(one.opens));
    let times = words![Span::Time(one.opens, None), "–", closes];
    let exam = one
        .exam
        .as_ref()
        .map_or("In no exam".into(), |name| format!("Exam {name}"));
    let registered = one.registered.counted("# registered");
    let about = [exam, one.places.join(", "), registered].join(" · ");
    let number = Span::Hint(format!("Sitting {},", one.sitting));
    words![number, &one.title, ":", times, tags, Span::Break, about]
}

pub(super) fn zone(out: &mut Outline, change: &ZonePreview) {
    let changes = format!("The time zone changes from {} to {}.", change.from, change.to);
    let stays =
        "No sitting moves: its time is only written differently. Issued certificates keep their dates.";
    out.say(words![strong(changes), stays]);
    let rows = change.sittings.iter().map(|one| {
        let codes = one.has_new_hall_codes.then(|| tag("new hall codes"));
        cells![&one.title, &one.before, words![strong(&one.after), codes]]
    });
    let header = "Coming sitting|Opens, as shown until now|As shown afterwards";
    out.table(header, rows);
    out.say_count(Quiet, change.more_sittings, "And # more.");
    out.list(Warning, strong("Print again"), &change.reprint);
}
