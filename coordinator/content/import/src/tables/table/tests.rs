use super::*;

fn read(bytes: &[u8], rows_max: usize) -> Result<Table, ImportErrors> {
    super::read(bytes, rows_max, &|row| row.cell(0) == "a" || row.cell(1) == "b")
}

#[test]
fn each_row_knows_the_line_it_begins_on() {
    for line_end in ["\n", "\r\n"] {
        let text = [
            "\u{feff}a,b",
            "",
            "\"two",
            "lines\",x",
            "",
            " ",
            "c , d",
            ",,",
            "e",
        ]
        .join(line_end);
        let table = read(text.as_bytes(), 100).unwrap();
        let lines: Vec<u64> = table.rows.iter().map(|row| row.line).collect();
        assert_eq!(lines, [1, 3, 7, 9], "{line_end:?}");
        assert_eq!(table.rows[1].cell(0), "two\nlines");
        assert_eq!(table.rows[2].cells, ["c", "d"]);
        assert_eq!(table.rows[3].cell(5), "");
    }
}

#[test]
fn a_row_that_cannot_be_decoded_or_holds_control_characters_is_named() {
    let table = read(b"\xef\xbb\xbfa,b\n\xff,c\nd,e\x07f\n", 100).unwrap();
    let mut errors = ImportErrors::default();
    let good = table
        .rows
        .iter()
        .filter(|row| row.check(&mut errors, |place| Some(["x", "y"][place])));
    assert_eq!(good.count(), 1);
    let errors = errors.to_string();
    assert!(
        errors.contains("line 2, column x: has bytes that are no letters"),
        "{errors}"
    );
    assert!(
        errors.contains("line 3, column y: holds a control character (code 7)"),
        "{errors}"
    );
    // What nobody reads is nobody's fault.
    assert!(
        table
            .rows
            .iter()
            .all(|row| row.check(&mut ImportErrors::default(), |_| None))
    );
}

#[test]
fn a_row_that_could_not_be_read_is_not_skipped_in_favour_of_the_next_as_the_first() {
    let first = |bytes: &[u8]| read_text(bytes, 9, &|_| false).unwrap().first().map(|_| ());
    assert!(first(b"\x07\na,b\n").is_err());
    assert!(first(b"a,b\n\x07\n").is_ok());
    let wide = [",".repeat(ROW_CELLS_MAX).as_bytes(), b"\na,b\n"].concat();
    let errors = first(&wide).unwrap_err();
    assert!(
        errors.to_string().contains("301 columns, at most 300"),
        "{errors}"
    );
}

#[test]
fn files_that_no_row_of_can_be_trusted_are_refused_whole() {
    assert!(read(b"\n\n", 9).is_err_and(|errors| errors.to_string().contains("empty")));
    assert!(read(b"a\nb\nc\n", 2).is_err_and(|errors| errors.to_string().contains("at most 1 rows")));
    assert!(read(&vec![b'a'; IMPORT_BYTES_MAX + 1], 9).is_err());
}

#[test]
fn encodings_separators_and_titles_are_told_by_the_columns_names() {
    let utf16: Vec<u8> = "\u{feff}a\tb\r\nआ\t1,5\r\n"
        .encode_utf16()
        .flat_map(u16::to_le_bytes)
        .collect();
    let utf16 = read(&utf16, 9).unwrap();
    assert_eq!(utf16.rows[1].cells, ["आ", "1,5"]);
    for (text, line) in [
        ("a;b\n1,5;x\n", 2),
        ("sep=;\r\na;b\r\n1,5;x\r\n", 3),
        ("A school, in Pune;;\n;;\na;b\n1,5;x\n", 4),
        ("\"a\"|\"b\"\n1,5|x\n", 2),
    ] {
        let table = read(text.as_bytes(), 9).unwrap();
        assert_eq!(table.rows.len(), 2, "{text}");
        assert_eq!(
            (table.rows[1].line, table.rows[1].cell(0)),
            (line, "1,5"),
            "{text}"
        );
    }
}

#[test]
fn text_that_was_lost_is_told_from_text_that_is_meant() {
    for text in ["??? ?????", "????", "à¤†à¤¶à¤¾", "Dâ€™Souza", "30Â°C", "CafÃ©"] {
        assert!(bounded_text(text).is_err(), "{text}");
    }
    for text in [
        "?",
        "??",
        "2, 4, ???",
        "What???",
        "à la carte",
        "São Paulo",
        "Âme",
        "château",
    ] {
        assert_eq!(bounded_text(text).as_deref(), Ok(text));
    }
    assert_eq!(bounded_text("\u{202a}270151\u{202c}").as_deref(), Ok("270151"));
    // A joiner within a word changes how it is written.
    assert_eq!(bounded_text("र्\u{200d}य").as_deref(), Ok("र्\u{200d}य"));
    let legacy = |names: &[&'static str]| legacy_font(names.iter().copied());
    assert_eq!(legacy(&["vk'kk ikVhy", "jes'k tk/ko", "lquhrk eksjs"]), [0, 1, 2]);
    assert!(legacy(&["Sean O'keefe", "Asha Patil", "Ravi", "Meera"]).is_empty());
    assert!(
        is_shortened_number("1.23457E+11") && !is_shortened_number("E+11") && !is_shortened_number("PUN-1")
    );
    assert!(is_shortened_number("1.23456789012346E+017"));
    assert_eq!(
        [
            "03/04/26",
            "15/08/47",
            "12/34/56",
            "00/04/26",
            "15/08/1947",
            "1/2"
        ]
        .map(accidental_date),
        [Some(4), Some(15), None, None, None, None]
    );
    // Roll numbers look so too.
    assert_eq!(
        ["01-Feb", "01. Mrz", "3-abr", "1. Mai", "Jan-32", "Jan-25"].map(accidental_date),
        [Some(1), Some(1), Some(3), None, Some(1), None]
    );
    let lost = ["Dr. ??? Patil", "Jos?", "Ramesh ?", "Asha Patil"].map(has_lost_letters);
    assert_eq!(lost, [true, true, false, false]);
}

#[test]
fn a_line_end_counts_as_one_character_of_a_cell() {
    let max = CELL_CHARS_MAX;
    let cell = |end: &str, held: usize| format!("a{}b", end.repeat(held - 2));
    for end in ["\n", "\r", "\r\n"] {
        assert_eq!(bounded_text(&cell(end, max)), Ok(cell("\n", max)));
        let held = max + 1;
        let refused = bounded_text(&cell(end, held));
        assert_eq!(refused, Err(Problem::TooLong { held, max }));
    }
}
