//! The workbook that a marker reads and fills in. It has the columns of the CSV file and, beside the response, the
//! question. A long response continues in further rows, which repeat the script's identifier so that the mark may be
//! entered in any of them.

use csv::StringRecord;
use import::spreadsheet;
use ops_api::MarkedQuestion;
use rust_xlsxwriter::{
    Color, DataValidation, DataValidationRule, Format, FormatAlign, FormatBorder, Workbook, Worksheet,
    XlsxError,
};

use super::wrapping::pieces;
use crate::Error;

/// Column widths, in units of a digit's width. Marks, response and question fit side by side on a screen 1366 pixels
/// wide.
const RESPONSE_WIDTH: u16 = 84;
const QUESTION_WIDTH: u16 = 36;

/// The maximum number of characters of the question shown beside each response. The second sheet has the whole
/// question.
const QUESTION_CHARS_MAX: usize = 240;

const QUESTION_SHEET: &str = "Question";

/// The kind of content in a column, which determines its format.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
enum Column {
    Marks,
    Response,
    Question,
    /// A numeric value that is repeated in every row of a response.
    Number,
    /// A script's identifier or a name. It is repeated in every row of a response, and must stay text.
    Name,
    /// The mark awarded by one of the two markers, shown to the moderator.
    GivenMark,
}

pub(super) struct MarkerWorkbook {
    workbook: Workbook,
    /// Each column with its index in the CSV file. The index is `None` for the question.
    columns: Vec<(Column, Option<usize>)>,
    question: Option<MarkedQuestion>,
    /// The abbreviated question that is shown beside each response.
    short_question: String,
    /// The index of the `max` column (the item's maximum marks) in the CSV file. `max` is its value once a row has been
    /// read.
    max_place: Option<usize>,
    max: Option<f64>,
    rows: u32,
}

impl Column {
    fn named(name: &str) -> Self {
        match name {
            "marks" => Self::Marks,
            "response" => Self::Response,
            "question" => Self::Question,
            "first" | "second" => Self::GivenMark,
            "sitting" | "item" | "max" | "revision" => Self::Number,
            _ => Self::Name,
        }
    }

    fn width(self) -> u16 {
        match self {
            Self::Response => RESPONSE_WIDTH,
            Self::Question => QUESTION_WIDTH,
            Self::Name => 19,
            Self::Marks | Self::Number | Self::GivenMark => 8,
        }
    }

    /// Returns the cell format. A long response spans several rows, and `part` is this row's index among them.
    fn format(self, part: usize) -> Format {
        let mut format = Format::new().set_align(FormatAlign::Top);
        if part == 0 {
            format = format.set_border_top(FormatBorder::Thin);
        }
        let centred = format.clone().set_align(FormatAlign::Center);
        match self {
            Self::Marks if part == 0 => centred.set_bold().set_background_color(Color::RGB(0x00ff_f2cc)),
            Self::Marks | Self::GivenMark => centred.set_bold(),
            // Avoid the text format `@`, under which some versions of Excel show a long text as ####.
            Self::Response => format.set_text_wrap(),
            Self::Question => format.set_text_wrap().set_font_color(Color::RGB(0x001f_4e79)),
            Self::Number => centred.set_font_color(Color::RGB(0x0059_5959)),
            Self::Name => format.set_num_format("@").set_font_color(Color::RGB(0x0059_5959)),
        }
    }
}

impl MarkerWorkbook {
    pub(super) fn new(header: &StringRecord, question: Option<MarkedQuestion>) -> Result<Self, Error> {
        let mut names: Vec<(&str, Option<usize>)> = header.iter().zip((0..).map(Some)).collect();
        if question.is_some() {
            let place = header.iter().position(|name| name == "marker");
            names.insert(place.unwrap_or(names.len()), ("question", None));
        }
        let mut workbook = Workbook::new();
        let sheet = workbook
            .add_worksheet_with_constant_memory()
            .map_err(Error::MarkerWorkbook)?;
        write_header(sheet, names.iter().map(|(name, _)| *name)).map_err(Error::MarkerWorkbook)?;
        Ok(Self {
            workbook,
            columns: names
                .iter()
                .map(|(name, place)| (Column::named(name), *place))
                .collect(),
            short_question: question.as_ref().map_or_default(shortened),
            question,
            max_place: header.iter().position(|name| name == "max"),
            max: None,
            rows: 1,
        })
    }

    /// Adds one candidate's response, given as its line of the CSV file.
    pub(super) fn add(&mut self, record: &StringRecord) -> Result<(), Error> {
        self.write_script(record).map_err(Error::MarkerWorkbook)
    }

    pub(super) fn finish(mut self) -> Result<Vec<u8>, Error> {
        self.flush_last_row().map_err(Error::MarkerWorkbook)?;
        self.validate_marks().map_err(Error::MarkerWorkbook)?;
        if let Some(question) = &self.question {
            write_question(self.workbook.add_worksheet(), question).map_err(Error::MarkerWorkbook)?;
        }
        self.workbook.save_to_buffer().map_err(Error::MarkerWorkbook)
    }

    fn write_script(&mut self, record: &StringRecord) -> Result<(), XlsxError> {
        let cell = |place: Option<usize>| {
            spreadsheet::read(place.and_then(|place| record.get(place)).unwrap_or_default())
        };
        self.max = cell(self.max_place).parse().ok();
        let response = self
            .columns
            .iter()
            .find(|(column, _)| *column == Column::Response);
        let response = cell(response.and_then(|(_, place)| *place));
        let sheet = self.workbook.worksheet_from_index(0)?;
        let parts = pieces(response, RESPONSE_WIDTH);
        for (part, piece) in parts.iter().enumerate() {
            let question = &match (part, parts.len()) {
                (0, 1) => self.short_question.clone(),
                (0, rows) => format!("(the response has {rows} rows)\n{}", self.short_question),
                (_, rows) => format!("(row {} of {rows})", part + 1),
            };
            let beside = pieces(question, QUESTION_WIDTH).into_iter().take(1);
            let height = beside.fold(piece.height_points, |height, piece| {
                height.max(piece.height_points)
            });
            sheet.set_row_height(self.rows, height)?;
            for (index, (column, place)) in (0..).zip(&self.columns) {
                let text = match column {
                    Column::Response => piece.text,
                    Column::Question => question,
                    Column::Marks | Column::GivenMark if part > 0 => "",
                    Column::Marks | Column::GivenMark | Column::Number | Column::Name => cell(*place),
                };
                let is_number = matches!(column, Column::Marks | Column::GivenMark | Column::Number);
                let format = column.format(part);
                match text.parse::<f64>() {
                    Ok(number) if is_number => {
                        sheet.write_number_with_format(self.rows, index, number, &format)
                    }
                    _ => sheet.write_string_with_format(self.rows, index, text, &format),
                }?;
            }
            self.rows += 1;
        }
        Ok(())
    }

    /// Makes `rust_xlsxwriter` write the last row now, by touching the next one. Otherwise version 0.102 writes the
    /// last row twice if it has a custom height, which makes the sheet invalid.
    fn flush_last_row(&mut self) -> Result<(), XlsxError> {
        let sheet = self.workbook.worksheet_from_index(0)?;
        sheet.write_number(self.rows, 0, 0)?.clear_cell(self.rows, 0);
        Ok(())
    }

    /// Makes the spreadsheet reject marks that the import would reject, while the marker still has the response in
    /// front of them.
    fn validate_marks(&mut self) -> Result<(), XlsxError> {
        let marks = (0..)
            .zip(&self.columns)
            .find(|(_, (column, _))| *column == Column::Marks);
        let (Some((column, _)), Some(max)) = (marks, self.max) else {
            return Ok(());
        };
        let validation = DataValidation::new()
            .allow_decimal_number(DataValidationRule::Between(0.0, max))
            .set_error_title("Not a mark")?
            .set_error_message(format!(
                "Write a number from 0 to {max}, or leave the cell empty for later."
            ))?;
        let sheet = self.workbook.worksheet_from_index(0)?;
        sheet.add_data_validation(1, column, self.rows - 1, column, &validation)?;
        sheet.set_selection(1, column, 1, column)?;
        Ok(())
    }
}

fn write_header<'a>(sheet: &mut Worksheet, names: impl Iterator<Item = &'a str>) -> Result<(), XlsxError> {
    sheet
        .set_name("Marks")?
        .set_freeze_panes(1, 0)?
        .set_repeat_rows(0, 0)?;
    sheet.set_landscape().set_print_fit_to_pages(1, 0);
    let format = Format::new()
        .set_bold()
        .set_background_color(Color::RGB(0x00d9_d9d9));
    for (index, name) in (0..).zip(names) {
        sheet.set_column_width(index, Column::named(name).width())?;
        sheet.write_string_with_format(0, index, name, &format)?;
    }
    Ok(())
}

/// Writes the whole question and its passage to `sheet`, in every language.
fn write_question(sheet: &mut Worksheet, question: &MarkedQuestion) -> Result<(), XlsxError> {
    sheet
        .set_name(QUESTION_SHEET)?
        .set_column_width(0, RESPONSE_WIDTH)?;
    sheet.set_print_fit_to_pages(1, 0);
    let pictures =
        "Candidates also saw pictures, which are not shown here. Ask the board for them.".to_owned();
    let texts = question.passage.iter().chain(&question.question);
    let texts = texts.chain(question.has_pictures.then_some(&pictures));
    let parts = texts.flat_map(|text| pieces(text, RESPONSE_WIDTH).into_iter().enumerate());
    for (row, (part, piece)) in (0..).zip(parts) {
        sheet.set_row_height(row, piece.height_points)?;
        sheet.write_string_with_format(row, 0, piece.text, &Column::Response.format(part))?;
    }
    Ok(())
}

/// Returns the question in the paper's main language, truncated to fit beside a response. Appends a note that refers to
/// the question sheet if that sheet shows more.
fn shortened(question: &MarkedQuestion) -> String {
    let whole = question.question.first().map_or("", String::as_str);
    let words = whole.split_whitespace().collect::<Vec<_>>().join(" ");
    let has_more = question.question.len() > 1 || !question.passage.is_empty() || question.has_pictures;
    match words.char_indices().nth(QUESTION_CHARS_MAX) {
        Some((end, _)) => format!("{}…\n(more on the sheet {QUESTION_SHEET})", &words[..end]),
        None if has_more => format!("{words}\n(more on the sheet {QUESTION_SHEET})"),
        None => words,
    }
}

#[cfg(test)]
mod tests {
    use qti::archive::{Archive, ArchiveLimits};

    use super::*;

    const HEADER: [&str; 8] = [
        "sitting", "item", "max", "script", "marks", "response", "marker", "revision",
    ];

    /// Builds a workbook with two scripts: a long essay with a mark, and a short response that looks like a formula and
    /// whose identifier looks like a number.
    fn workbook(question: &str) -> Result<Vec<u8>, Error> {
        let question = MarkedQuestion {
            question: vec![question.to_owned()],
            passage: Vec::new(),
            has_pictures: false,
        };
        let essay = format!("{}समाप्त", "नदी डोंगरातून वाहत येते आणि समुद्राला मिळते. ".repeat(95));
        let mut workbook = MarkerWorkbook::new(&HEADER.to_vec().into(), Some(question))?;
        workbook.add(&vec!["1", "4", "7.5", "00000000000000ab", "3.5", &essay, "007", "1"].into())?;
        workbook.add(&vec!["1", "4", "7.5", "0234567890123e45", "", "'=1+1", "007", "0"].into())?;
        workbook.finish()
    }

    fn part(workbook: &[u8], name: &str) -> String {
        let archive = Archive::open(workbook, ArchiveLimits::default()).expect("a workbook is an archive");
        String::from_utf8_lossy(archive.get(name).expect("the workbook has the part")).into_owned()
    }

    #[test]
    fn a_marker_sees_the_question_and_all_of_a_long_essay_and_can_type_only_marks() {
        let workbook = workbook("नदीचे वर्णन करा.").unwrap();
        let sheet = part(&workbook, "xl/worksheets/sheet1.xml");
        assert_eq!(sheet.matches("नदीचे वर्णन करा.").count(), 2, "beside each response");
        assert_eq!(sheet.matches("समुद्राला").count(), 95);
        assert!(sheet.contains("समाप्त") && sheet.contains(">=1+1<") && !sheet.contains("<f>"));
        assert!(sheet.contains("(the response has 4 rows)") && sheet.contains("(row 4 of 4)"));
        let rows = sheet.split("<row r=\"").skip(1);
        let rows: Vec<&str> = rows.filter_map(|rest| rest.split('"').next()).collect();
        assert!(
            rows.is_sorted_by(|one, next| one < next),
            "no row is written twice"
        );
        assert!(sheet.contains("r=\"A6\"") && !sheet.contains("r=\"A7\""));
        let heights = sheet.split(" ht=\"").skip(1);
        let heights: Vec<f64> = heights
            .map(|rest| rest.split('"').next().unwrap().parse().unwrap())
            .collect();
        assert!(heights.iter().all(|height| *height <= 409.0) && heights.iter().sum::<f64>() > 900.0);
        let validation = format!(
            "sqref=\"E2:E{}\"><formula1>0</formula1><formula2>7.5<",
            heights.len() + 1
        );
        for expected in ["state=\"frozen\"", "min=\"6\" max=\"6\" width=\"84.", &validation] {
            assert!(sheet.contains(expected), "{expected}");
        }
        assert!(part(&workbook, "xl/styles.xml").contains("wrapText=\"1\""));
    }

    #[test]
    fn the_workbook_is_read_back_with_one_line_for_each_script() {
        let read = import::marks::read(&workbook("Describe a river.").unwrap()).unwrap();
        let lines: Vec<[&str; 5]> = read
            .iter()
            .map(|one| [&one.script, &one.marks, &one.max, &one.marker, &one.revision].map(String::as_str))
            .collect();
        let expected = [
            ["00000000000000ab", "3.5", "7.5", "007", "1"],
            ["0234567890123e45", "", "7.5", "007", "0"],
        ];
        assert_eq!(lines, expected);
    }

    #[test]
    fn a_long_question_stands_whole_on_a_sheet_of_its_own() {
        let workbook = workbook(&format!("{}Discuss.", "Rivers flood. ".repeat(3000))).unwrap();
        let sheet = part(&workbook, "xl/worksheets/sheet1.xml");
        assert!(sheet.contains("more on the sheet Question") && !sheet.contains("Discuss."));
        assert!(part(&workbook, "xl/sharedStrings.xml").contains("Discuss."));
        assert_eq!(import::marks::read(&workbook).unwrap().len(), 2);
    }
}
