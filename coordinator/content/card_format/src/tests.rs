use super::{stream::LINE_BYTES_MAX, *};

fn card() -> AdmitCard {
    AdmitCard {
        number: 7,
        name: "ज्ञानेश्वर\n\"क्ष\"".into(),
        access_code: "ABCD-EFGH-JKLM-NPQR".into(),
        exams: vec![CardExam::default()],
        ..AdmitCard::default()
    }
}

fn heading() -> Heading {
    Heading::new(Language::Hindi, Vec::new(), Filing::Each)
}

fn written(cards: usize) -> Vec<u8> {
    let mut bytes = Vec::new();
    let mut writer = CardWriter::new(&mut bytes, &heading()).unwrap();
    for _ in 0..cards {
        writer.card("A1".into(), card()).unwrap();
    }
    writer.finish().unwrap();
    bytes
}

#[test]
fn cards_come_out_of_the_pipe_as_they_went_in() {
    let bytes = written(1);
    let mut reader = CardReader::new(&bytes[..]).unwrap();
    assert_eq!(*reader.heading(), heading());
    assert_eq!(reader.card().unwrap(), Some(("A1".into(), card())));
    assert_eq!(reader.card().unwrap(), None);
}

#[test]
fn a_stream_that_broke_off_or_is_not_one_is_refused_without_telling_what_it_holds() {
    let refusal = |bytes: &[u8]| {
        let read = || {
            let mut reader = CardReader::new(bytes)?;
            while reader.card()?.is_some() {}
            Ok::<_, StreamError>(())
        };
        read().unwrap_err()
    };
    let bytes = written(2);
    let unended = bytes.strip_suffix(b"\"end\"\n").unwrap();
    assert!(matches!(refusal(unended), StreamError::Line { line: 4, .. }));
    let torn = refusal(&unended[..unended.len() - 9]).to_string();
    assert!(torn.contains("line 3") && !torn.contains("ABCD"), "{torn}");
    assert!(matches!(refusal(b""), StreamError::Empty));
    assert!(matches!(refusal(&written(0)), StreamError::Empty));
    let long = vec![b'x'; LINE_BYTES_MAX * 3];
    assert!(matches!(refusal(&long), StreamError::Line { line: 1, .. }));
    let shown = format!("{:?}", card());
    assert!(!shown.contains("ABCD") && !shown.contains("ज्ञ"), "{shown}");
}

#[test]
fn a_language_is_named_by_its_tag() {
    for language in Language::ALL {
        assert_eq!(language.to_string().parse(), Ok(language));
    }
    let error = "xx".parse::<Language>().unwrap_err().to_string();
    assert!(error.contains("mr (Marathi)"), "{error}");
}
