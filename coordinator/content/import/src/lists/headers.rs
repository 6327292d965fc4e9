//! The words for columns that offices and application forms use, which all kinds of list share.

use super::needs;
use crate::tables::{names::Usual, vocabulary::Synonyms};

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
