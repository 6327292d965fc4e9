//! Recognises the columns of a list of applicants. The vocabulary is that of all lists, extended with the words of
//! application forms.

use std::sync::LazyLock;

use super::Field;
use crate::{
    lists::headers::{EXACT, SYNONYMS},
    mapping::SKIP,
    tables::{
        kind::{COUNTING, Kind},
        vocabulary::{Rule, Synonyms, Vocabulary},
    },
};

/// The column names that a user may assign in a mapping.
pub const COLUMNS: [&str; 24] = [
    "application",
    "number",
    "name",
    "first_name",
    "middle_name",
    "last_name",
    "roll",
    "district",
    "preference",
    "exam",
    "medium",
    "electives",
    "category",
    "disability",
    "extra_minutes_per_hour",
    "needs",
    "gender",
    "date_of_birth",
    "mothers_name",
    "access_code",
    "sitting",
    "venue",
    "hall",
    "seat",
];

/// The column name for dates of birth that have the month before the day.
pub const MONTH_FIRST: &str = "date_of_birth_mdy";

pub(super) const FIELDS: [(&str, Field); 30] = [
    ("application", Field::Application),
    ("number", Field::Number),
    ("name", Field::Name),
    ("first_name", Field::Name),
    ("middle_name", Field::Name),
    ("last_name", Field::Name),
    ("roll", Field::Roll),
    ("district", Field::District),
    ("preference", Field::Preference),
    ("exam", Field::Exam),
    ("batch", Field::Batch),
    ("medium", Field::Medium),
    ("electives", Field::Electives),
    ("category", Field::Category),
    ("disability", Field::Disability),
    ("extra_minutes_per_hour", Field::ExtraPermille),
    ("needs", Field::Needs),
    ("scribe", Field::Needs),
    ("letters", Field::Needs),
    ("contrast", Field::Needs),
    ("reader", Field::Needs),
    ("gender", Field::Gender),
    ("date_of_birth", Field::DateOfBirth),
    (MONTH_FIRST, Field::DateOfBirth),
    ("mothers_name", Field::MothersName),
    ("access_code", Field::AccessCode),
    ("sitting", Field::Sitting),
    ("venue", Field::Venue),
    ("hall", Field::Hall),
    ("seat", Field::Seat),
];

/// Synonyms in addition to [`SYNONYMS`]. If a word is in both lists, this one wins.
const MORE_SYNONYMS: &[Synonyms] = &[
    ("exam", "पेपर"),
    ("applied", "applying opted chosen selected"),
    (
        "preference",
        "preferred pref choice option पसंती पसंतीक्रम प्राधान्य विकल्प वरीयता",
    ),
    ("nth", "1 2 3 4 5 6 7 8 9 10 i ii iii iv st nd rd th second third"),
    ("city", ""),
    ("language", "भाषा"),
    ("sitting", "shift session सत्र"),
    ("mother", "आई माता"),
    ("birth", "dob जन्म"),
    ("date", "तारीख दिनांक तिथि"),
    ("gender", "sex लिंग"),
    ("category", "प्रवर्ग संवर्ग श्रेणी"),
    ("caste", "जात जाति reservation social आरक्षण"),
    (
        "personal",
        "tongue home native residence type percentage section class standard std semester",
    ),
];

const RULES: &[Rule] = &[
    ("application", "application", "no id person"),
    ("number", "person no", ""),
    ("number", "person id", "no"),
    ("name", "name", "person full"),
    ("first_name", "first name", "person"),
    ("middle_name", "middle name", "person"),
    ("last_name", "surname", "person"),
    ("roll", "roll", "no person exam"),
    (
        "preference",
        "preference",
        "district centre city exam name no first nth",
    ),
    ("preference", "district nth", "exam"),
    ("preference", "exam city nth", "name"),
    ("district", "district", "name exam"),
    ("district", "exam city", "name"),
    ("exam", "exam", "name applied"),
    ("exam", "applied", ""),
    ("batch", "batch", "name no exam"),
    ("medium", "medium", "exam nth applied"),
    ("medium", "exam language", ""),
    ("electives", "elective", "subject exam nth applied"),
    ("electives", "subject", "name exam nth applied"),
    ("category", "category", "person caste"),
    ("disability", "disability", "person"),
    ("needs", "needs", ""),
    ("gender", "gender", "person"),
    ("date_of_birth", "birth", "date person"),
    ("mothers_name", "mother name", "person full first"),
    ("access_code", "access code", ""),
    ("sitting", "sitting", "exam no name"),
    ("venue", "centre", "name exam"),
    ("hall", "hall", "name no exam"),
    ("seat", "seat", "no"),
    (COUNTING, "serial", "no"),
    (SKIP, "slot", "exam"),
    (SKIP, "city", "name"),
    (SKIP, "caste", "name person"),
    (SKIP, "date", "application exam personal"),
    (
        SKIP,
        "other",
        "personal mother city district name full first middle surname no id code",
    ),
    (
        SKIP,
        "personal",
        "person application mother disability district city no id code full nth",
    ),
];

pub(super) static VOCABULARY: LazyLock<Vocabulary> =
    LazyLock::new(|| Vocabulary::new(&[SYNONYMS, MORE_SYNONYMS].concat(), RULES));

pub(crate) static KIND: Kind = Kind {
    names: "application, number, name, roll, district, preference, exam, medium, electives, category, disability, \
            extra_minutes_per_hour, needs, gender, date_of_birth, mothers_name, access_code, sitting, venue, hall, seat",
    exact: &[&EXACT, &[(MONTH_FIRST, &[])]],
    vocabulary: &VOCABULARY,
    keys: &["application", "number"],
    repeatable: &["electives", "preference"],
};
