use card_format::{CardExam, CardTimes, Filing, Language};

use super::*;

fn press() -> Press {
    let fonts = Fonts::load(&[]).expect("the tests need fonts: apt-get install fonts-noto-core");
    Press::new(fonts)
}

fn heading(language: Language) -> Heading {
    Heading::new(language, Vec::new(), Filing::Series)
}

fn card(number: u32, name: &str) -> AdmitCard {
    let (mut card, mut exam, mut times) = (AdmitCard::default(), CardExam::default(), CardTimes::default());
    (times.opens_ms, times.ends_ms, times.duration_ms) = (1_801_366_200_000, 1_801_373_400_000, 3_600_000);
    (exam.title, exam.times) = ("शिक्षक अभियोग्यता चाचणी".into(), Some(times));
    exam.sign_in_url = "https://192.0.2.1:8443/#c=1".into();
    (card.number, card.name, card.exams) = (number, name.into(), vec![exam]);
    card.access_code = "ABCD-EFGH-JKLM-NPQR".into();
    card
}

#[test]
fn each_candidate_has_a_page_whatever_their_name_holds() {
    // Markup of the typesetter is text on a card.
    let names = [
        "#pagebreak() $x$ *b* `c` @d",
        "ज्ञानेश्वर कुलकर्णी",
        "عائشہ شیخ",
        "]#[\"\\",
    ];
    let cards: Vec<_> = (1..)
        .zip(names)
        .map(|(number, name)| card(number, name))
        .collect();
    let press = press();
    for heading in Language::ALL.map(heading) {
        press.check_heading(&heading).unwrap();
        cards
            .iter()
            .try_for_each(|card| press.check(&heading, card))
            .unwrap();
        assert!(press.pdf(&heading, &cards, None).unwrap().starts_with(b"%PDF-"));
    }
}

#[test]
fn the_same_cards_make_the_same_file() {
    let cards = [card(1, "मीरा"), card(2, "Ravi")];
    let make = || press().pdf(&heading(Language::Hindi), &cards, None).unwrap();
    assert!(make() == make());
}

#[test]
fn whose_card_takes_more_than_a_page_is_told() {
    let mut cards: Vec<_> = (1..=4).map(|number| card(number, "Asha")).collect();
    cards[2].exams[0].venue = "W\n".repeat(150);
    let error = press()
        .pdf(&heading(Language::English), &cards, None)
        .unwrap_err();
    assert!(matches!(error, PressError::Overflow(3)), "{error}");
}

#[test]
fn what_cannot_be_set_is_refused_without_setting_it() {
    let (press, english) = (press(), heading(Language::English));
    let mut many = english.clone();
    many.instructions = vec!["Come.".into(); INSTRUCTIONS_MAX + 1];
    assert!(matches!(
        press.check_heading(&many),
        Err(PressError::Instructions)
    ));
    let error = press.check(&english, &card(5, "Asha \u{10ffff}")).unwrap_err();
    assert!(error.to_string().contains("candidate 5"), "{error}");
    let mut far = card(6, "Asha");
    far.exams[0].sign_in_url = "https://".repeat(99);
    assert!(matches!(press.check(&english, &far), Err(PressError::Address(6))));
    let mut never = card(1, "Asha");
    never.exams[0].times.as_mut().unwrap().opens_ms = i64::MAX;
    assert!(matches!(press.check(&english, &never), Err(PressError::When)));
}
