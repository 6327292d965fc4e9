//! The program as it is run: cards in, files out, read back by other programs (poppler's and zbar's) where they are there.

use std::{
    fs,
    io::Write,
    path::Path,
    process::{Command, Output, Stdio},
};

use card_format::{AdmitCard, CardContact, CardExam, CardTimes, CardWriter, Filing, Heading, Language};

const NAMES: [&str; 5] = [
    "ज्ञानेश्वरी कुलकर्णी",
    "Asha Patil",
    "श्रीकृष्ण गोऱ्हे",
    "लक्ष्मीकांत त्र्यंबक ब्राह्मणे",
    "द्वारका हृद्ये",
];

/// An A4 page in points, and its margins.
const RIGHT_EDGE: f64 = 595.3 - 51.0;
const LOWER_EDGE: f64 = 841.9 - 40.0;

fn cards() -> Vec<AdmitCard> {
    let card = |(number, name): (u32, &str)| {
        let (mut card, mut exam, mut times) =
            (AdmitCard::default(), CardExam::default(), CardTimes::default());
        (times.opens_ms, times.ends_ms, times.duration_ms) =
            (1_801_366_200_000, 1_801_373_400_000, 4_800_000);
        (exam.title, exam.times) = ("शिक्षक अभियोग्यता चाचणी".into(), Some(times));
        (exam.roll, exam.district, exam.seat) = ("R-7".into(), "Pune".into(), "B-7".into());
        exam.venue = "जिल्हा परिषद शाळा, आंबेगाव".into();
        exam.sign_in_url = format!("https://192.0.2.17:8443/#c={number}");
        (card.number, card.name, card.exams) = (number, name.into(), vec![exam]);
        card.access_code = "ABCD-EFGH-JKLM-NPQR".into();
        card
    };
    (270_001..).zip(NAMES).map(card).collect()
}

fn written<'a>(heading: &Heading, cards: impl Iterator<Item = (&'a str, AdmitCard)>) -> Vec<u8> {
    let mut bytes = Vec::new();
    let mut writer = CardWriter::new(&mut bytes, heading).expect("a Vec takes every byte");
    for (file, card) in cards {
        writer
            .card(file.to_owned(), card)
            .expect("a Vec takes every byte");
    }
    writer.finish().expect("a Vec takes every byte");
    bytes
}

fn make(language: Language, cards: Vec<AdmitCard>, out: &Path, arguments: &[&str]) -> Output {
    let heading = Heading::new(language, Vec::new(), Filing::Series);
    let bytes = written(&heading, cards.into_iter().map(|card| ("", card)));
    run(&bytes, out, arguments)
}

/// The cards in Marathi, under these file names and as `edit` leaves them.
fn stream(filing: Filing, names: &[&str], edit: impl Fn(&mut AdmitCard)) -> Vec<u8> {
    let (heading, mut cards) = (Heading::new(Language::Marathi, Vec::new(), filing), cards());
    cards.iter_mut().for_each(edit);
    written(&heading, names.iter().copied().zip(cards))
}

fn add_contact(card: &mut AdmitCard, privacy: &str) {
    let privacy = [
        ("mr".into(), privacy.into()),
        ("en".into(), "Not this one".into()),
    ];
    card.contact = Some(CardContact {
        telephone: "020 0000 0000".into(),
        email: "help@council.example".into(),
        portal_url: "https://results.council.example".into(),
        privacy: privacy.into(),
    });
}

fn run(bytes: &[u8], out: &Path, arguments: &[&str]) -> Output {
    let mut child = Command::new(env!("CARGO_BIN_EXE_pariksha-cards"))
        .arg("--out")
        .arg(out)
        .args(arguments)
        .stdin(Stdio::piped())
        .stdout(Stdio::piped())
        .stderr(Stdio::piped())
        .spawn()
        .expect("the program was built beside this test");
    let mut pipe = child.stdin.take().expect("its input is piped");
    // A program that ends early closes its input.
    let _ = pipe.write_all(bytes);
    drop(pipe);
    child
        .wait_with_output()
        .expect("the program ends and its output can be read")
}

/// What another program says of a file; nothing, with a word why, where it is not installed.
fn read_by(program: &str, arguments: &[&str], file: &Path) -> Option<String> {
    match Command::new(program).args(arguments).arg(file).arg("-").output() {
        Ok(output) => {
            assert!(output.status.success(), "{program}: {output:?}");
            Some(String::from_utf8(output.stdout).expect("it writes UTF-8"))
        }
        Err(error) => {
            eprintln!("not looked at by {program} ({error})");
            None
        }
    }
}

#[test]
fn other_programs_read_from_a_card_what_stands_on_it() {
    let place = tempfile::tempdir().unwrap();
    for language in Language::ALL {
        let out = place.path().join(format!("{language}.pdf"));
        let made = make(language, cards(), &out, &[]);
        assert!(made.status.success(), "{made:?}");
        let Some(text) = read_by("pdftotext", &["-layout"], &out) else {
            return;
        };
        let pages: Vec<&str> = text.split('\u{c}').filter(|page| !page.is_empty()).collect();
        assert_eq!(pages.len(), NAMES.len());
        // Where letters are drawn apart, the reader may see a blank between them.
        let dense = |text: &str| text.split_whitespace().collect::<String>();
        for ((number, name), page) in (270_001..).zip(NAMES).zip(&pages) {
            let page = dense(page);
            for wanted in [
                name,
                "शिक्षक अभियोग्यता चाचणी",
                "ABCD-EFGH-JKLM-NPQR",
                "जिल्हा परिषद शाळा",
            ] {
                assert!(page.contains(&dense(wanted)), "{wanted} is not in {page}");
            }
            assert!(page.contains(&format!("https://192.0.2.17:8443/#c={number}")));
        }
    }
}

#[test]
fn the_qr_code_holds_the_candidates_address() {
    let place = tempfile::tempdir().unwrap();
    let out = place.path().join("cards.pdf");
    assert!(make(Language::Marathi, cards(), &out, &[]).status.success());
    let drawn = Command::new("pdftoppm")
        .args(["-r", "150", "-f", "2", "-l", "2", "-png", "-singlefile"])
        .arg(&out)
        .arg(place.path().join("card"))
        .status();
    let scanned = Command::new("zbarimg")
        .args(["--quiet", "--raw"])
        .arg(place.path().join("card.png"))
        .output();
    let (Ok(drawn), Ok(scanned)) = (drawn, scanned) else {
        eprintln!("not scanned: pdftoppm or zbarimg is not installed");
        return;
    };
    assert!(drawn.success());
    let said = String::from_utf8(scanned.stdout).unwrap();
    assert_eq!(said.trim(), "https://192.0.2.17:8443/#c=270002");
}

#[test]
fn the_longest_texts_of_a_list_stay_on_their_card() {
    let place = tempfile::tempdir().unwrap();
    let out = place.path().join("long.pdf");
    let mut long = cards();
    let names = [
        "W".repeat(100),
        "स्त्री".repeat(16),
        "@".repeat(100),
        "W ".repeat(50),
    ];
    for (card, name) in long.iter_mut().zip(&names) {
        card.number = u32::MAX;
        card.name.clone_from(name);
        let exam = &mut card.exams[0];
        exam.roll = "n".repeat(40);
        exam.hall = "n".repeat(40);
        exam.seat = "n".repeat(40);
        exam.venue = "n".repeat(200);
        exam.sign_in_url = format!("https://{}.example/#c=1", "w".repeat(60));
    }
    let made = make(Language::English, long, &out, &[]);
    assert!(made.status.success(), "{made:?}");
    let Some(boxes) = read_by("pdftotext", &["-bbox"], &out) else {
        return;
    };
    let number = |line: &str, key: &str| -> f64 {
        let (_, rest) = line.split_once(&format!("{key}=\"")).unwrap();
        rest.split('"').next().unwrap().parse().unwrap()
    };
    let words: Vec<&str> = boxes.lines().filter(|line| line.contains("<word ")).collect();
    assert!(words.len() > 200);
    for word in words {
        assert!(number(word, "xMax") < RIGHT_EDGE, "{word}");
        assert!(number(word, "yMax") < LOWER_EDGE, "{word}");
    }
}

#[test]
fn many_cards_come_in_numbered_files_and_a_failure_leaves_none() {
    let place = tempfile::tempdir().unwrap();
    let out = place.path().join("cards.pdf");
    let held = || -> Vec<String> {
        let mut names: Vec<String> = fs::read_dir(place.path())
            .unwrap()
            .map(|entry| entry.unwrap().file_name().into_string().unwrap())
            .collect();
        names.sort();
        names
    };
    // The last of the candidates has an address that no code holds.
    let mut odd = cards();
    odd[4].exams[0].sign_in_url = "https://".repeat(99);
    let failed = make(Language::Hindi, odd, &out, &["--per-file", "2"]);
    assert!(!failed.status.success() && held().is_empty(), "{failed:?}");
    let said = String::from_utf8_lossy(&failed.stderr).into_owned();
    assert!(said.contains("candidate 270005"), "{said}");
    let made = make(Language::Hindi, cards(), &out, &["--per-file", "2"]);
    assert!(made.status.success(), "{made:?}");
    assert_eq!(held(), ["cards-001.pdf", "cards-002.pdf", "cards-003.pdf"]);
    let again = make(Language::Hindi, cards(), &out, &["--per-file", "2"]);
    let said = String::from_utf8_lossy(&again.stderr).into_owned();
    assert!(
        !again.status.success() && said.contains("cards-001.pdf exists"),
        "{said}"
    );
    for said in [&failed, &made, &again] {
        let all = [&said.stdout[..], &said.stderr[..]].concat();
        assert!(
            !String::from_utf8_lossy(&all).contains("ABCD"),
            "a code is a secret"
        );
    }
}

#[test]
fn a_folder_has_files_by_venue_or_by_person_and_lacks_only_what_cannot_be_set() {
    let place = tempfile::tempdir().unwrap();
    let (venues, people) = (place.path().join("venues"), place.path().join("people"));
    let by_venue = stream(Filing::Groups, &["Pune/A", "Pune/A", "Pune/A", "Beed/B"], |_| ());
    let made = run(&by_venue, &venues, &["--per-file", "2"]);
    let made: serde_json::Value = serde_json::from_slice(&made.stdout).unwrap();
    let files = ["Pune/A_001.pdf", "Pune/A_002.pdf", "Beed/B.pdf"].map(|name| venues.join(name));
    assert_eq!(made["files"], serde_json::json!(files));
    assert!(files.iter().all(|file| file.is_file()));

    let each = stream(Filing::Each, &["A1", "A2", "A3"], |card| {
        card.name.extend((card.number == 270_002).then_some('\u{10ffff}'));
    });
    let broken_off = run(each.strip_suffix(b"\"end\"\n").unwrap(), &people, &[]);
    assert!(!broken_off.status.success() && !people.exists(), "{broken_off:?}");
    let made: serde_json::Value = serde_json::from_slice(&run(&each, &people, &[]).stdout).unwrap();
    assert_eq!(
        (&made["cards"], &made["refused"][0][0]),
        (&2.into(), &270_002.into())
    );
    assert!(!run(&each, &people, &[]).status.success());
    assert_eq!(
        ["A1.pdf", "A2.pdf", "A3.pdf"].map(|name| people.join(name).exists()),
        [true, false, true]
    );
}

#[test]
fn three_exams_with_long_names_and_addresses_take_one_page() {
    let place = tempfile::tempdir().unwrap();
    let out = place.path().join("long.pdf");
    let long = stream(Filing::Series, &["", ""], |card| {
        card.board = "महाराष्ट्र राज्य परीक्षा परिषद ".repeat(4);
        card.name = "लक्ष्मीकांत त्र्यंबक ब्राह्मणे ".repeat(3);
        add_contact(card, &"तुमची माहिती फक्त या ".repeat(47));
        card.exams = vec![card.exams[0].clone(); 3];
        for (exam, district) in card.exams.iter_mut().zip(["Pune", "Beed", "Latur"]) {
            exam.venue = "जिल्हा परिषद शाळा ".repeat(11);
            exam.venue_address = "छत्रपती शिवाजी महाराज चौक, ".repeat(10);
            exam.district = district.into();
            exam.sign_in_url = format!("https://{district}.example/#c=1");
        }
    });
    let made = run(&long, &out, &["--photos", "."]);
    assert!(made.status.success(), "{made:?}");
    let Some(text) = read_by("pdftotext", &["-raw"], &out) else {
        return;
    };
    assert_eq!(text.matches('\u{c}').count(), 2);
    assert_eq!(text.matches("Latur").count(), 6, "{text}");
}

#[test]
fn a_card_has_the_boards_contact_and_its_photo_or_a_frame() {
    let place = tempfile::tempdir().unwrap();
    let out = place.path().join("cards.pdf");
    image::RgbImage::new(31, 41)
        .save(place.path().join("270001.png"))
        .unwrap();
    fs::write(place.path().join("270002.png"), "%PDF").unwrap();
    let cards = stream(Filing::Series, &["", "", ""], |card| {
        add_contact(card, "Only\n#this *exam*");
        card.photo = (card.number < 270_003).then(|| format!("{}.png", card.number));
    });
    let made = run(&cards, &out, &["--photos", place.path().to_str().unwrap()]);
    assert!(made.status.success(), "{made:?}");
    let made: serde_json::Value = serde_json::from_slice(&made.stdout).unwrap();
    let why = "270002.png is no JPEG, PNG or WebP picture; save it as JPEG";
    assert_eq!(made["unusable_photos"], serde_json::json!([[270_002, why]]));
    assert_eq!(
        String::from_utf8_lossy(&fs::read(&out).unwrap())
            .matches("/DCTDecode")
            .count(),
        1
    );
    let Some(text) = read_by("pdftotext", &["-raw"], &out) else {
        return;
    };
    let dense = text
        .split('\u{c}')
        .take(3)
        .map(|page| page.split_whitespace().collect::<String>());
    for (index, page) in dense.enumerate() {
        assert_eq!(page.contains("फोटो"), index > 0, "{page}");
        for wanted in [
            "आजीवन",
            "https://results.council.example/mock",
            "02000000000",
            "help@council.example",
            "Only#this*exam*",
        ] {
            assert!(page.contains(wanted), "{wanted} is not in {page}");
        }
    }
}
