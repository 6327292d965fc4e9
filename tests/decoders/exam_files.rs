//! True inputs for the readers of an exam's files. Those that are signed come from the golden files, without their signatures.

use std::fs;

use exams::tlog::ProofFile;
use tests::binary::workspace;

const DIFFERENCES: &str = r#"{"salt":""}
{"at":5,"by":"Asha","origin":"alone","candidate":700101,"sitting":1,"places":["Pune"],"changes":[{"field":"seat","old":"1","new":"2"}]}
"#;

const OBJECTIONS: [&str; 2] = [
    r#"[{"publication":1,"question":{"paper":"1v1","item":3},"medium":"ur","ground":"translation","text":"ترجمہ\n","at":150,
"proposed":{"parts":{"1":{"choice":2},"2":{"pairs":[[1,2]]}}},"is_withdrawn":false}]"#,
    r#"[{"publication":2,"medium":"","ground":"details","text":"My name","at":300,"is_withdrawn":true,
"evidence":{"id":"0707070707070707070707070707070707070707070707070707070707070707","kind":"pdf","bytes":17}}]"#,
];

const APPLICANTS: [&str; 2] = [
    "number,name,district,category,disability,extra_minutes_per_hour,date_of_birth,venue,hall,seat
1,मीरा काळे,Pune,OBC,yes,20,31/01/1980,School,Lab,7
",
    "Registration No.,first_name,middle_name,last_name,D.O.B.,Applied For,medium,1st Choice
A25,Om,NA,Patil,3 Feb 1991,Both,Urdu,Pune
",
];

const LISTS: [&str; 4] = [
    "district,venue,address,Taluka,hall,seats,accessible
Pune,School,Station Road,Haveli,Lab A,30,yes
,,,,Lab B,20,
,Total,,,,50,
",
    "number,application,marks
1,,0.5
,A25,2
",
    "name,date_of_birth,mothers_name,until,reason
Om Patil,31/01/1980,Asha,31/01/2032,Copying
",
    r#"pass = "60%"
rounding = "exact"
tie_breaks = ["older"]
relaxed = [{ categories = ["SC"], pass = "55%" }]
papers = { 2v1 = "equate" }
"#,
];

/// Returns the name of each fuzz target with its seed inputs.
pub(crate) fn all() -> [(&'static str, Vec<Vec<u8>>); 7] {
    let bytes = |texts: &[&str]| -> Vec<Vec<u8>> { texts.iter().copied().map(Vec::from).collect() };
    let mut set = vec![extra("publication")];
    set.extend(["decisions.json", "keys.jsonl", "marks.jsonl", "results.jsonl"].map(golden));
    set.extend([
        edition(1, ""),
        edition(2, ""),
        edition(3, ""),
        edition(4, DIFFERENCES),
    ]);
    let closings = [
        edition(2, ""),
        edition(4, DIFFERENCES),
        golden("sheets/1.tlog-proof"),
    ];
    [
        ("closing", closings.map(String::into_bytes).into()),
        ("publication", vec![set.join("\0").into_bytes()]),
        ("candidate", vec![extra("700101").into_bytes()]),
        (
            "portal",
            ["board", "tet-1.codes", "tet-1.schedule", "tet-1.2"]
                .map(portal_file)
                .into(),
        ),
        ("objections", bytes(&OBJECTIONS)),
        (
            "applicants",
            [bytes(&APPLICANTS), vec![crate::files::one_roster()]].concat(),
        ),
        ("lists", bytes(&LISTS)),
    ]
}

fn golden(name: &str) -> String {
    let folder = workspace().join("coordinator/exam/results/golden/format-2");
    fs::read_to_string(folder.join(name)).expect("golden files stay")
}

/// The JSON in a proof file.
fn extra(name: &str) -> String {
    let file = ProofFile::parse(&golden(&format!("{name}.tlog-proof"))).expect("golden files are read");
    String::from_utf8(file.extra).expect("it is JSON")
}

fn edition(number: u32, differences: &str) -> String {
    let name = format!("sheets/{number}");
    [
        extra(&name),
        golden(&format!("{name}-sheets.jsonl")),
        differences.to_owned(),
    ]
    .join("\0")
}

fn portal_file(name: &str) -> Vec<u8> {
    let path = format!("coordinator/portal/format/golden/format-1/{name}.portal");
    let file = fs::read(workspace().join(path)).expect("golden files stay");
    let (rest, length) = file[..file.len() - 4]
        .split_last_chunk()
        .expect("it has a footer");
    let (sections, end) = rest.split_at(rest.len() - u32::from_be_bytes(*length) as usize);
    let trailer = end.split_inclusive(|byte| *byte == b'\n').next();
    [trailer.expect("it has a trailer"), sections].concat()
}
