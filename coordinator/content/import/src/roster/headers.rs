//! Recognises a roster's columns from the headers that offices and application forms use.

use std::sync::LazyLock;

use super::needs;
use crate::{
    mapping::{ColumnMapping, SKIP},
    tables::{
        header::{self, Header},
        kind::{COUNTING, Kind, with_other_names},
        names::Usual,
        table::Row,
        vocabulary::{Rule, Synonyms, Vocabulary, words},
    },
};

/// Headers that must match exactly. `No.` is not `number`, because it is usually a serial number.
pub(super) const EXACT: [Usual; 6] = [
    ("number", &[]),
    ("extra_minutes_per_hour", &["extra minutes per hour"]),
    ("scribe", needs::SCRIBE),
    ("letters", needs::LETTERS),
    ("contrast", needs::CONTRAST),
    ("reader", needs::READER),
];

pub(super) const SYNONYMS: &[Synonyms] = &[
    (
        "person",
        "candidate applicant student teacher examinee employee participant उमेदवार अर्जदार शिक्षक शिक्षिका विद्यार्थी विद्यार्थ्या \
         परीक्षार्थी उम्मीदवार अभ्यर्थी आवेदक छात्र अध्यापक",
    ),
    (
        "application",
        "app appl registration register reg regn regd enrolment enrollment form admitcard hallticket अर्ज नोंदणी आवेदन पंजीकरण पंजीयन प्रवेशपत्र",
    ),
    ("serial", "index"),
    ("full", "complete पूर्ण संपूर्ण पूरा"),
    ("first", "given पहिले प्रथम"),
    ("middle", "मधले"),
    ("surname", "lastname familyname आडनाव"),
    ("roll", "रोल हजेरी"),
    ("exam", "examination test paper परीक्षा परीक्षेचे allotted"),
    ("district", "dist जिल्हा जिल्ह्या जिला जिले ضلع"),
    ("batch", "तुकडी बॅच बैच"),
    ("disability", "pwd pwbd divyang divyangjan withdisability दिव्यांग"),
    ("access", ""),
    ("code", "कोड"),
    ("slot", "timeslot"),
    ("centre", "center venue केंद्र केन्द्र"),
    ("hall", "room कक्ष कमरा हॉल खोली"),
    ("seat", "आसन बैठक"),
    (
        "needs",
        "specialneeds accommodations facilities सुविधा सुविधाएँ सुविधाएं सवलत सवलती गरजा",
    ),
    ("medium", "माध्यम"),
    ("elective", "optionalsubject वैकल्पिक ऐच्छिक"),
    ("subject", "विषय"),
    // Other people and places, whose names and numbers are never the candidate's.
    (
        "other",
        "father mother husband spouse parent guardian headmaster principal school college institute institution university \
         taluka tehsil village city state वडील वडिल आई पती पालक पिता माता पति शाळा शाळे विद्यालय तालुका गाव",
    ),
    // Personal data that schools keep and no exam needs.
    (
        "personal",
        "mobile mob phone contact whatsapp email mail address permanent correspondence pin date birth dob age gender sex \
         marital religion caste nationality category designation qualification udise aadhaar aadhar adhar pan photo signature \
         remark status reason total fee payment timestamp मोबाईल मोबाइल भ्रमणध्वनी ईमेल पत्ता पता जन्म तारीख दिनांक तिथि वय लिंग \
         जात प्रवर्ग पद आधार युडायस स्वाक्षरी सही शेरा पिन",
    ),
];

/// The only column name that may occur several times, because forms ask for each elective separately.
pub(crate) const ELECTIVES: &str = "electives";

const RULES: &[Rule] = &[
    ("number", "person no", "application"),
    ("number", "person id", "application no"),
    ("number", "application no", ""),
    ("number", "application id", "no"),
    ("name", "name", "person full"),
    ("first_name", "first name", "person"),
    ("middle_name", "middle name", "person"),
    ("last_name", "surname", "person"),
    ("roll", "roll", "no person exam"),
    ("district", "district", "name exam"),
    ("batch", "batch", "name no exam"),
    ("disability", "disability", "person"),
    ("access_code", "access code", ""),
    ("slot", "slot", "exam"),
    ("centre", "centre", "name exam"),
    ("hall", "hall", "name no exam"),
    ("seat", "seat", "no"),
    ("needs", "needs", ""),
    ("medium", "medium", "exam"),
    (ELECTIVES, "elective", "subject"),
    (COUNTING, "serial", "no"),
    (SKIP, "subject", "name"),
    (
        SKIP,
        "other",
        "personal name full first middle surname no id code",
    ),
    (SKIP, "personal", "person application no id code full"),
];

static VOCABULARY: LazyLock<Vocabulary> = LazyLock::new(|| Vocabulary::new(SYNONYMS, RULES));

pub(super) static KIND: Kind = Kind {
    names: "number, name, roll, district, batch, disability, extra_minutes_per_hour, access_code, slot, centre, hall, seat, needs, medium, electives",
    exact: &[&EXACT],
    vocabulary: &VOCABULARY,
    keys: &["number"],
    repeatable: &[ELECTIVES],
};

/// Returns whether `cell` is a header such as `Elective 1` or `Optional Subject II`.
fn is_numbered_elective(cell: &str) -> bool {
    words(cell).split_last().is_some_and(|(last, rest)| {
        (last.parse::<u8>().is_ok() || matches!(last.as_str(), "i" | "ii" | "iii" | "iv"))
            && VOCABULARY.name_of(rest) == Some(ELECTIVES)
    })
}

pub(crate) fn of_row<'a>(row: &'a Row, mapping: &'a ColumnMapping) -> Header<'a> {
    // A lone `Elective 2` column would replace all of a candidate's electives, so it stays unknown and the user is
    // asked.
    let are_electives_numbered = row.cells.iter().filter(|cell| is_numbered_elective(cell)).count() > 1;
    with_other_names(Header::new(row, mapping, |cell| {
        if are_electives_numbered && is_numbered_elective(cell) {
            return Some(ELECTIVES.to_owned());
        }
        KIND.read_as(cell)
    }))
}

/// Returns whether `row` is a header: most of its cells are known names, or it has a number and a name among a form's
/// many other columns.
pub(super) fn are_in(row: &Row, mapping: &ColumnMapping) -> bool {
    let header = of_row(row, mapping);
    let has = |wanted: &str| header.read().any(|(_, name)| name.ends_with(wanted));
    let named = header.read().count();
    (named > 1 && named * 2 > header::filled(row)) || (has("number") && has("name"))
}
