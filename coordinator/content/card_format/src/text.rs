//! The localised text of an admit card. The console's page and the PDF both show exactly this text, and only lay it
//! out.

use std::fmt;

use jiff::ZonedDateTime;
use serde::Serialize;

use super::{
    AdmitCard, CardExam, CardTimes, Language,
    phrases::{self, Phrases},
    when,
    words::{self, Words},
};

/// A labelled value on a card.
#[derive(Clone, PartialEq, Eq, Serialize)]
pub struct Fact {
    /// The label, in the card's language.
    pub label: String,
    /// The value in its printed form.
    pub value: String,
}

/// All text of one card, except the instructions and the signature lines, which are in [`words`]. Facts with an empty
/// value are omitted from the lists.
#[derive(Clone, PartialEq, Eq, Serialize)]
pub struct CardText {
    /// The board's name; may be empty.
    pub board: String,
    /// "Admit card" in the card's language.
    pub heading: &'static str,
    /// The person's name.
    pub name: Fact,
    /// The person's application and roll numbers.
    pub identity: Vec<Fact>,
    /// The candidate number, used to sign in.
    pub number: Fact,
    /// The access code, used to sign in.
    pub access_code: Fact,
    /// The sign-in addresses, each printed as a QR code. If there are several, each label names its district.
    pub sign_ins: Vec<Fact>,
    /// The person's exams, the earliest first.
    pub exams: Vec<ExamText>,
    /// The sentence that states the time zone of all times on the card.
    pub zone: &'static str,
    /// The reminder to keep the card, because it is the only key to the certificate.
    pub keep: &'static str,
    /// The portal, its mock test, and the board's telephone and e-mail.
    pub contact: Vec<Fact>,
    /// The board's privacy notice.
    pub privacy: Option<Fact>,
    /// The text shown in the photo frame if cards have photos but this person has none.
    pub paste_photo: &'static str,
}

/// The text about one exam on a card.
#[derive(Clone, PartialEq, Eq, Serialize)]
pub struct ExamText {
    /// The exam's title as candidates see it.
    pub title: String,
    /// The date with its weekday, or "To be announced".
    pub date: Fact,
    /// Reporting time, beginning, end and duration.
    pub times: Vec<Fact>,
    /// The venue with its district, and its address.
    pub venue: Vec<Fact>,
    /// Hall, seat, medium and subjects.
    pub details: Vec<Fact>,
    /// A note on the effect of a late start and on the candidate's extra time; may be empty.
    pub note: String,
}

fn fact(label: &str, value: impl Into<String>) -> Fact {
    Fact {
        label: label.to_owned(),
        value: value.into(),
    }
}

/// Collects `facts` without empty values and duplicates.
fn distinct(facts: impl IntoIterator<Item = Fact>) -> Vec<Fact> {
    let mut kept = Vec::new();
    for fact in facts {
        if !fact.value.is_empty() && !kept.contains(&fact) {
            kept.push(fact);
        }
    }
    kept
}

impl CardText {
    /// Renders `card` in `language`. Returns `None` if one of its timestamps is out of range, or its zone is unknown.
    pub fn of(card: &AdmitCard, language: Language) -> Option<Self> {
        let (words, phrases) = (words::of(language), phrases::of(language));
        let applications = card
            .exams
            .iter()
            .map(|exam| fact(phrases.application, &exam.application));
        let rolls = card.exams.iter().map(|exam| fact(words.roll, &exam.roll));
        let exams = card
            .exams
            .iter()
            .map(|exam| ExamText::of(exam, language, card.zone.as_deref()));
        let contact = card.contact.iter().flat_map(|one| one.labelled(language));
        let privacy = card.contact.as_ref().and_then(|one| one.privacy_in(language));
        Some(Self {
            board: card.board.clone(),
            heading: words.admit_card,
            name: fact(words.name, &card.name),
            identity: distinct(applications.chain(rolls)),
            number: fact(words.number, card.number.to_string()),
            access_code: fact(words.access_code, &card.access_code),
            sign_ins: sign_ins(card, words),
            exams: exams.collect::<Option<_>>()?,
            zone: if card.zone.is_some() {
                phrases.local_zone
            } else {
                phrases.zone
            },
            keep: phrases.keep,
            contact: distinct(contact.map(|(label, value)| fact(label, value))),
            privacy: privacy.map(|text| fact(phrases.privacy, text)),
            paste_photo: phrases.paste_photo,
        })
    }

    /// Applies `change` to every string that may contain externally supplied text, such as names and titles.
    pub fn edit(&mut self, mut change: impl FnMut(&mut String)) {
        change(&mut self.board);
        let mut facts = vec![&mut self.name, &mut self.number, &mut self.access_code];
        facts.extend(self.identity.iter_mut().chain(&mut self.sign_ins));
        facts.extend(self.contact.iter_mut().chain(&mut self.privacy));
        for exam in &mut self.exams {
            change(&mut exam.title);
            change(&mut exam.note);
            facts.push(&mut exam.date);
            facts.extend(
                exam.times
                    .iter_mut()
                    .chain(&mut exam.venue)
                    .chain(&mut exam.details),
            );
        }
        for fact in facts {
            change(&mut fact.label);
            change(&mut fact.value);
        }
    }
}

fn sign_ins(card: &AdmitCard, words: &Words) -> Vec<Fact> {
    let all = distinct(
        card.exams
            .iter()
            .map(|exam| fact(words.address, &exam.sign_in_url)),
    );
    if all.len() == 1 {
        return all;
    }
    let labelled = |exam: &CardExam| {
        fact(
            &format!("{} ({})", words.address, exam.district),
            &exam.sign_in_url,
        )
    };
    distinct(card.exams.iter().map(labelled))
}

impl ExamText {
    fn of(exam: &CardExam, language: Language, zone: Option<&str>) -> Option<Self> {
        let (words, phrases) = (words::of(language), phrases::of(language));
        let place = if exam.venue.is_empty() || exam.district.is_empty() {
            [
                fact(phrases.venue, &exam.venue),
                fact(words.district, &exam.district),
            ]
        } else {
            let venue = format!("{} ({})", exam.venue, exam.district);
            [
                fact(phrases.venue, venue),
                fact(phrases.venue_address, &exam.venue_address),
            ]
        };
        let mut text = Self {
            title: exam.title.clone(),
            date: fact(phrases.date, phrases.not_announced),
            times: Vec::new(),
            venue: distinct(place),
            details: distinct([
                fact(phrases.hall, &exam.hall),
                fact(words.seat, &exam.seat),
                fact(phrases.medium, phrases::medium(&exam.medium, language)),
                fact(phrases.subjects, exam.subjects.join(", ")),
            ]),
            note: String::new(),
        };
        if let Some(times) = &exam.times {
            text.add_times(times, zone, words, phrases)?;
        }
        Some(text)
    }

    fn add_times(
        &mut self,
        times: &CardTimes,
        zone: Option<&str>,
        words: &Words,
        phrases: &Phrases,
    ) -> Option<()> {
        let opens = when::in_zone(times.opens_ms, zone)?;
        let day = |at: &ZonedDateTime| when::day(at, words);
        // A time that is not on the opening day is printed with its date.
        let clock = |ms: i64| {
            let at = when::in_zone(ms, zone)?;
            let time = format!("{:02}:{:02}", at.hour(), at.minute());
            Some(if at.date() == opens.date() {
                time
            } else {
                format!("{}, {time}", day(&at)?)
            })
        };
        let weekday = phrases
            .weekdays
            .get(usize::try_from(opens.weekday().to_monday_zero_offset()).ok()?)?;
        self.date.value = format!("{weekday}, {}", day(&opens)?);
        if let Some(zone) = zone {
            self.date.value = format!("{} ({zone})", self.date.value);
        }
        let (begins, ends, note, note_ms) = match times.full_time_until_ms() {
            Some(latest) => (phrases.begins_from, phrases.ends_by, phrases.window, latest),
            None => (phrases.begins, phrases.ends, phrases.fixed, times.ends_ms),
        };
        let minutes = times.minutes().to_string();
        if let Some(report_ms) = times.report_ms {
            self.times.push(fact(phrases.report, clock(report_ms)?));
        }
        self.times.extend([
            fact(begins, clock(times.opens_ms)?),
            fact(ends, clock(times.ends_ms)?),
            fact(words.duration, format!("{minutes} {}", words.minutes)),
        ]);
        self.note = note
            .replace("{time}", &clock(note_ms)?)
            .replace("{minutes}", &minutes);
        if times.extra_minutes() > 0 {
            self.note.push(' ');
            self.note += &phrases
                .extra
                .replace("{minutes}", &times.extra_minutes().to_string());
        }
        Some(())
    }
}

impl fmt::Debug for Fact {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "Fact({}, not shown)", self.label)
    }
}

impl fmt::Debug for CardText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "CardText(candidate {}, not shown)", self.number.value)
    }
}

impl fmt::Debug for ExamText {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        write!(f, "ExamText({}, not shown)", self.title)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const MINUTE: i64 = 60_000;
    /// Sunday, 31 January 2027, 10:30 in India.
    const OPENS: i64 = 1_801_371_600_000;

    /// Renders the times of a 150-minute sitting as one line.
    fn said(window_minutes: i64, extra_minutes: i64) -> String {
        let times = CardTimes {
            report_ms: Some(OPENS - 60 * MINUTE),
            opens_ms: OPENS,
            ends_ms: OPENS + (window_minutes + extra_minutes) * MINUTE,
            duration_ms: (150 + extra_minutes) * MINUTE,
            extra_ms: extra_minutes * MINUTE,
        };
        let exam = CardExam {
            times: Some(times),
            ..CardExam::default()
        };
        let text = ExamText::of(&exam, Language::English, None).unwrap();
        assert_eq!(text.date.value, "Sunday, 31 January 2027");
        let facts = text
            .times
            .iter()
            .map(|fact| format!("{} {}; ", fact.label, fact.value));
        facts.collect::<Vec<_>>().concat() + &text.note
    }

    #[test]
    fn a_fixed_sitting_says_when_it_begins_and_ends_with_the_extra_time() {
        assert_eq!(
            said(150, 50),
            "Report by 09:30; Begins 10:30; Ends 13:50; Duration 200 minutes; \
             If you begin late, the exam still ends at 13:50. Your 50 minutes of extra time are included."
        );
        assert!(said(120, 0).contains("Ends 12:30; Duration 120 minutes"));
    }

    #[test]
    fn a_wide_window_says_until_when_a_start_gives_the_full_time() {
        assert_eq!(
            said(240, 0),
            "Report by 09:30; Begin from 10:30; Ends at the latest 14:30; Duration 150 minutes; \
             You get the full 150 minutes only if you begin by 12:00."
        );
        assert!(said(240, 50).contains("the full 200 minutes only if you begin by 12:00"));
        assert!(said(24 * 60, 0).contains("begin by 1 February 2027, 08:00"));
    }

    #[test]
    fn a_card_outside_india_has_local_times_and_names_their_zone() {
        // 01:30 in Berlin, half an hour before the clocks go forward.
        let opens_ms = 1_806_193_800_000;
        let times = CardTimes {
            opens_ms,
            ends_ms: opens_ms + 60 * MINUTE,
            duration_ms: 60 * MINUTE,
            ..CardTimes::default()
        };
        let mut card = AdmitCard {
            exams: vec![CardExam {
                times: Some(times),
                ..CardExam::default()
            }],
            zone: Some("Europe/Berlin".into()),
            ..AdmitCard::default()
        };
        let text = CardText::of(&card, Language::English).unwrap();
        assert_eq!(text.exams[0].date.value, "Sunday, 28 March 2027 (Europe/Berlin)");
        let times: Vec<_> = text.exams[0].times.iter().map(|fact| &fact.value).collect();
        assert_eq!(times, ["01:30", "03:30", "60 minutes"]);
        assert!(!text.zone.contains("India"));
        card.zone = Some("Europe/Atlantis".into());
        assert_eq!(CardText::of(&card, Language::English), None);
    }

    #[test]
    fn each_district_has_its_address_and_what_exams_share_stands_once() {
        let exam = |district: &str| CardExam {
            application: "A-1".into(),
            district: district.into(),
            sign_in_url: format!("https://{district}.example"),
            ..CardExam::default()
        };
        let labels = |districts: [&str; 2]| {
            let card = AdmitCard {
                exams: districts.map(exam).to_vec(),
                ..AdmitCard::default()
            };
            let text = CardText::of(&card, Language::English).unwrap();
            assert_eq!(text.identity.len(), 1);
            assert_eq!(text.exams[0].date.value, "To be announced");
            text.sign_ins
                .into_iter()
                .map(|fact| fact.label)
                .collect::<Vec<_>>()
        };
        assert_eq!(labels(["Pune", "Pune"]), ["Sign in at"]);
        assert_eq!(
            labels(["Pune", "Beed"]),
            ["Sign in at (Pune)", "Sign in at (Beed)"]
        );
    }
}
