//! The kinds of fault that a table can have, with their messages.

/// A kind of fault, with a message worded for the author of the file.
#[derive(Debug, Clone, PartialEq, Eq, thiserror::Error)]
pub(crate) enum Problem {
    // Faults of the file and its layout.
    #[error("the file has {bytes} bytes, at most {max} are read; split it")]
    FileTooLarge { bytes: usize, max: usize },
    #[error("the file is empty; nothing to import")]
    Empty,
    #[error(
        "the workbook has a password; take it off (File, Info, Protect Workbook) and save the file again"
    )]
    Password,
    #[error("{0} workbooks are not read; open the file and save it as `Excel Workbook (.xlsx)`")]
    OldWorkbook(&'static str),
    #[error(
        "this is a text document, not a table; import a paper as .docx (format `docx`), and copy any other list into a workbook"
    )]
    Word,
    #[error(
        "the sheets `{0}` and `{1}` both have such columns; put all rows on one sheet, or hide the sheet that is not meant"
    )]
    SeveralSheets(String, String),
    #[error("{0}")]
    Archive(#[from] qti::archive::ArchiveError),
    #[error(
        "the spreadsheet cannot be read ({0}); save it in its program once more, or save it as `CSV UTF-8`"
    )]
    Sheet(String),
    #[error("the row is hidden; delete it, or show it if it is meant (Format, Row, Unhide)")]
    HiddenRow,
    #[error("is struck through; delete it, or take the line away if it is meant")]
    Struck,
    #[error("the column is hidden, and was read; show it and look at it, or delete it")]
    HiddenColumn,
    #[error("the column `{0}` was not read")]
    Needless(String),
    #[error(
        "the column `{0}` is taken for explanations, which only a test keeps, and shows with its answers"
    )]
    Explanations(String),
    #[error("a picture lies on {0}, where no question stands; lay it on its question's row, or delete it")]
    PictureBelow(String),
    #[error("the picture on {0} is only linked, not in the workbook; insert it as a file")]
    PictureElsewhere(String),
    #[error(
        "the picture on {0} is cut to a part of it, and candidates would see all; cut it before it is inserted, or use the program's `Compress Pictures`"
    )]
    PictureCut(String),
    #[error(
        "a text box lies on {0} (`{1}`), which candidates would not see; write its text into the question"
    )]
    TextBox(String, String),
    #[error("a chart or a drawing lies on {0}, which candidates would not see; put a picture of it there")]
    Shape(String),
    #[error(
        "{0} lies on {1}, which candidates would not see; delete it, and type what it says into the cell (½, x², √2) or put a picture of it there"
    )]
    Object(&'static str, String),
    #[error(
        "a picture or a drawing is tied to no cell, so that its question is not known; delete it, or insert it again on its question's row"
    )]
    Unanchored,
    #[error(
        "names a picture without showing it; write the name in brackets, with what it shows: [map.png: the rivers of Pune]"
    )]
    PictureOnlyNamed,
    #[error(
        "looks like a table, but not each of its lines ends with the sign |; write it there, or all stands as text"
    )]
    OpenTable,
    #[error(
        "has a sign that programs make of (C) or (R) while one types (`{0}`); undo that (Ctrl+Z) if the letter is meant"
    )]
    SignInstead(String),
    #[error("{0} (correct the row, and then empty its cell in the column `Problem`)")]
    StillMarked(String),
    #[error("still has a note `[not written: …]`; put what is missing in its place")]
    NotWritten,
    #[error(
        "names a picture that does not lie on the cell; insert it there as PNG or JPEG, or delete `[picture …]`"
    )]
    PictureNotOnCell,
    // Data that was damaged before the import, and files that are malformed or too large.
    #[error(
        "is question marks alone: the text was lost when the file was saved; save the workbook as `CSV UTF-8`, or import the workbook itself"
    )]
    LostText,
    #[error(
        "has question marks where letters were: they were lost when the file was saved; save the workbook as `CSV UTF-8`, or import the workbook itself"
    )]
    LostLetters,
    #[error(
        "has wrong letters: a UTF-8 file was opened as another and saved; open the first file by Data, From Text, as `65001: Unicode (UTF-8)`"
    )]
    WrongLetters,
    #[error(
        "has wrong letters, as in Excel's CSV for Macintosh or MS-DOS; save the file as `CSV UTF-8`, or as a workbook"
    )]
    OldCodePage,
    #[error("is written in {0}, which shows Latin letters as another script; convert the text to Unicode")]
    LegacyFont(String),
    #[error(
        "the spreadsheet program made a date of it (`{0}`), perhaps of a fraction or a range; format the column as Text and type it again, or write the month's whole name"
    )]
    DateInstead(String),
    #[error(
        "`{0}` has a `?` where a sign such as π or ≤ may have been lost when the file was saved; save it as `CSV UTF-8`, which also keeps a `?` that is meant"
    )]
    LostSign(String),
    #[error(
        "shows `{0}`, but its value is {1}; show all its decimal places, or type the number that is meant"
    )]
    Rounded(String, String),
    #[error(
        "the spreadsheet program shortened the number to `{0}`; format the column as Text and type the number again"
    )]
    ShortenedNumber(String),
    #[error("is an error of the spreadsheet ({0}); mend its formula")]
    CellIsAnError(String),
    #[error(
        "is a formula without its result, because the program that made the file did not compute it; open the file in Excel or LibreOffice and save it"
    )]
    FormulaWithoutResult,
    #[error(
        "has bytes that are no letters in the file's encoding; type the text again, and save the file as `CSV UTF-8`"
    )]
    Undecoded,
    #[error("the row cannot be read as CSV ({0}); check its commas and quotes")]
    Csv(String),
    #[error(
        "a quote is not closed, so that lines {0} to {1} are one row and none of them is read; close it, and write a quote within a text twice"
    )]
    OpenQuote(u64, u64),
    #[error(
        "the file unpacks to more than {0} MiB; split it, or save the sheet as `CSV UTF-8`, which takes less"
    )]
    LongWorkbook(usize),
    #[error("at most {0} rows are imported from one file; split it")]
    TooManyRows(usize),
    #[error(
        "at most {0} rows are imported from a workbook; save the sheet as `CSV UTF-8`, which may be longer"
    )]
    TooManyWorkbookRows(usize),
    #[error("the names of the columns are repeated too often; keep them in the first line only")]
    RepeatedHeader,
    // Faults of the header row.
    #[error("the first line must name the columns ({0})")]
    NoHeader(&'static str),
    #[error("the column is missing; the first line must name it ({0})")]
    MissingColumn(&'static str),
    #[error("a blueprint has no such column, or has it already; name them {0}")]
    BlueprintColumn(&'static str),
    #[error("write in digits how many such questions each paper takes")]
    BlueprintCount,
    // Faults of rows and cells.
    #[error("the row has {held} columns, at most {max} are read; check its commas")]
    RowTooWide { held: usize, max: usize },
    #[error("the row has {held} columns, the first line names {named}; check its commas and quotes")]
    TooManyCells { held: usize, named: usize },
    #[error("is empty; {0}")]
    EmptyCell(&'static str),
    #[error("is too long: {held} characters, at most {max}; shorten it")]
    TooLong { held: usize, max: usize },
    #[error(
        "holds a control character (code {0}); remove it, or save the file as UTF-8 if it stands for a letter"
    )]
    ControlCharacter(u32),
    #[error("`{given}` is not {expected}")]
    NotA { given: String, expected: &'static str },
    #[error("{what} {number} stands already in line {first}; each may stand only once")]
    Twice {
        what: &'static str,
        number: u32,
        first: u64,
    },
    #[error("{0}")]
    Marks(#[from] qti::marks::NotMarks),
    // Faults of questions and keys.
    #[error(
        "option {0} is empty but option {1} is not; fill it in, or move the later options up and correct the key"
    )]
    OptionGap(char, char),
    #[error(
        "a question of this kind has at least two options; fill columns a and b, or write another kind, such as `number`, `text` or `essay`, into a column `kind`"
    )]
    TooFewOptions,
    #[error("a question that is answered by typing has no options; empty this column or change the kind")]
    OptionOfNumber,
    #[error(
        "is empty, but the paper is given in `{0}`; give this text too or remove the columns of that language"
    )]
    NotTranslated(String),
    #[error(
        "is given, but the main language has no such option; remove it or fill the main language's column"
    )]
    TranslatedOnly,
    #[error(
        "only one cell of the row is filled: a heading stands in the column `section` of its questions, and a text about which they are in the column `passage`; write it there and delete the row"
    )]
    Heading,
    #[error(
        "is given, but the column `only` says that everybody reads the question in `{0}`; empty one of the two"
    )]
    OnlyIn(String),
    #[error(
        "the questions have no Latin letters, but the paper would call itself English; give --language, such as mr or ur, or write the language behind the columns' names (stem_mr)"
    )]
    NotEnglish,
    #[error(
        "`{text}` should be {language} but has only Latin words{others}; if it was typed in a font such as Kruti Dev, convert it to Unicode. If everybody reads the question in one language, name that in the column `only`"
    )]
    OnlyLatin {
        text: String,
        language: &'static str,
        others: String,
    },
    #[error(
        "`{0}` is one text, which a candidate must type whole; write the sign | between several that are accepted"
    )]
    OneText(String),
    #[error("a candidate must type `{0}` with all its places; write a range, e.g. 0.33..0.34")]
    ManyPlaces(String),
    #[error(
        "`*` in `{0}` can be a sign that candidates type, or stand for any text; write the key between backticks for the sign, or {1}|{0} for any text"
    )]
    Star(String, String),
    #[error("this question has no section, and others have one; write it into every row, or `same`")]
    NoSection,
    #[error("the numbers begin again in each section; the questions are counted through")]
    NumbersAgain,
    #[error("option {given} does not exist, the question has A to {last}")]
    NoSuchOption { given: char, last: char },
    #[error("option {0} is named twice; name each once")]
    OptionTwice(char),
    #[error(
        "`{0}` is not one option; write its letter, e.g. B, or the kind `choices` where several are right"
    )]
    KeyNotOneOption(String),
    #[error("`{0}` is not a list of options; write their letters with semicolons between, e.g. A;C")]
    KeyNotOptions(String),
    #[error(
        "`{0}` is not a number or a range; write at most 28 digits, without a unit or a fraction, e.g. 3.5 or 3.4..3.6"
    )]
    KeyNotNumber(String),
    #[error("the range `{0}` is empty; write the smaller number first")]
    KeyRangeEmpty(String),
    #[error("`{0}` is not an order of all options; write their letters with semicolons between, e.g. C;A;B")]
    KeyNotAnOrder(String),
    #[error(
        "`{0}` is no pair that the question has; write pairs in their words, e.g. Pune -> Mutha, or by their places in the paper's file, e.g. 1-2;2-1"
    )]
    KeyNotPairs(String),
    #[error("a question of several parts has a key of its own; only dropped, bonus, marks can be changed")]
    KeyOfParts,
    #[error("there is no choice `{given}` in the file that this question came from; its choices are {known}")]
    NoSuchName { given: String, known: String },
    #[error(
        "this paper was imported when the order of the file was not kept, so a letter could mean another choice; write the identifier that the choice has in the file: {0}"
    )]
    NameInstead(String),
    #[error(
        "the question's own rules say what it brings; give its key in the same row, and the marks count for that"
    )]
    MarksOfRules,
    #[error("nothing brings all marks; give what is right 100%")]
    KeyBringsTooLittle,
    #[error("{0}")]
    Share(String),
    #[error("at most {0} answers are accepted for one question; leave some out")]
    TooManyAccepted(usize),
    #[error("must be empty: {0}")]
    KeyNotEmpty(&'static str),
    #[error("`{0}` is no pair; write what is asked, an arrow and what belongs to it, e.g. Pune -> Mula")]
    NotAPair(String),
    #[error(
        "two answers are the same in `{language}` (`{text}`) but not in `{other}`; write them so that both can be told apart, or are the same, in each language"
    )]
    SameAnswer {
        text: String,
        language: String,
        other: String,
    },
    #[error("a match has 2 to 26 pairs with at least two different answers; fill the columns from a on")]
    TooFewPairs,
    #[error("section `{0}` has another minimum in line {1}; give it once, or the same each time")]
    OtherMinimum(String, u64),
    #[error("the question stands in no section; a minimum belongs to one")]
    MinimumWithoutSection,
    #[error("{0}")]
    Message(String),
    // Faults of lists of people and places.
    #[error(
        "is less than the {0} minutes an hour that a candidate with a disability is due; write {0} or more, or leave it empty"
    )]
    TooLittleExtraTime(u32),
    #[error(
        "begins with `{0}`: a spreadsheet would take `{1}` for a formula and compute it; take the sign at its beginning out"
    )]
    Formula(char, String),
    #[error(
        "a spreadsheet made the number `{0}` of the script's name; export the scripts again into a file that ends in .xlsx, which keeps their names"
    )]
    ScriptIsANumber(String),
    #[error("does not look like a candidate's row; delete what stands below the table, or between its rows")]
    BelowTheTable,
    #[error("the zip holds only what has changed; export it as OneRoster CSV in bulk")]
    OnlyChanges,
    #[error("`{0}` is missing in the zip; export it as OneRoster CSV in bulk again")]
    OneRosterFile(&'static str),
    #[error("no enabled user has the role `teacher`; a OneRoster zip gives only its teachers")]
    NoTeachers,
    #[error(
        "is not an access code; leave it empty to have one made, or write 16 letters and digits in the form ABCD-EFGH-JKLM-NPQR, without I, O, 0 and 1"
    )]
    NotAnAccessCode,
}

impl Problem {
    pub(crate) fn not_a(given: &str, expected: &'static str) -> Self {
        Self::NotA {
            given: excerpt(given),
            expected,
        }
    }
}

/// Truncates `cell` so that it can be quoted in a message.
pub(crate) fn excerpt(cell: &str) -> String {
    const CHARS: usize = 30;
    let mut text: String = cell.chars().take(CHARS).collect();
    if cell.chars().nth(CHARS).is_some() {
        text.push('…');
    }
    text
}
