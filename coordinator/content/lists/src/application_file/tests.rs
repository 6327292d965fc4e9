//! Whole imports against a centre in memory.

mod doubts;

use std::{
    collections::BTreeMap,
    future::ready,
    pin::pin,
    sync::Mutex,
    task::{Context, Poll, Waker},
};

use exams::{Registration, Stay, Topic};
use ops_api::prepare::registrations::{EntryChecked, FieldChange, RegistrationEntry, RegistrationsTaken};
use protocol::{
    choices,
    ids::{CandidateId, DistrictId},
    time::Instant,
};

use super::*;

#[derive(Default)]
struct Fake {
    state: Mutex<State>,
}

#[derive(Default)]
struct State {
    registrations: BTreeMap<(String, CandidateId), Registration>,
    codes: BTreeMap<CandidateId, String>,
    meanings: Vec<Meaning>,
    reserved: u32,
    imports: usize,
    /// The stay of everybody in every exam.
    stay: Option<Stay>,
}

impl State {
    fn namesakes(&self, exam: &str, new: &Registration) -> impl Iterator<Item = CandidateId> {
        let key = exams::PersonKey::of(new);
        let all = self.registrations.iter().take_while(move |_| key.is_some());
        all.filter(move |((own, _), one)| {
            own == exam && one.name == new.name && exams::PersonKey::of(one) == key
        })
        .map(|((_, id), _)| *id)
    }

    fn check(&self, exam: &str, entry: &RegistrationEntry) -> (Registration, EntryChecked) {
        let applied = self
            .registrations
            .iter()
            .find(|(_, one)| Some(&one.application) == entry.patch.application.as_ref());
        let number = entry.number.or(applied.map(|((_, number), _)| *number));
        let held = number.and_then(|number| self.registrations.get(&(exam.to_owned(), number)));
        let old = held.cloned().unwrap_or_default();
        let new = entry.patch.apply(&old);
        let fields = old
            .fields(|id| id.to_string())
            .into_iter()
            .zip(new.fields(|id| id.to_string()));
        let changes = fields
            .filter(|(old, new)| old != new)
            .map(|((field, old), (_, new))| FieldChange {
                field: field.into(),
                old,
                new,
            });
        let holders = self.registrations.iter().filter(|((own, id), one)| {
            own == exam && Some(*id) != number && one.is_seated() && one.seat == new.seat
        });
        let code = number.and_then(|number| self.codes.get(&number));
        let checked = EntryChecked {
            number,
            has_code: code.is_some(),
            replaces_code: code
                .zip(entry.access_code.as_ref())
                .is_some_and(|(old, new)| old.replace('-', "") != *new),
            duplicates: self
                .namesakes(exam, &new)
                .filter(|id| Some(*id) != number)
                .collect(),
            is_new: held.is_none(),
            changes: changes.collect(),
            stay: self.stay,
            seat: new
                .is_seated()
                .then(|| format!("{}, seat {}", new.seat.hall, new.seat.label)),
            seat_label: new.is_seated().then(|| new.seat.label.clone()),
            seat_holders: holders.map(|(key, _)| key.clone()).collect(),
            ..EntryChecked::default()
        };
        (new, checked)
    }
}

impl Call<CheckRegistrations, ()> for Fake {
    fn run(&self, request: CheckRegistrations) -> impl Future<Output = Result<Vec<EntryChecked>, ()>> + Send {
        let state = self.state.lock().unwrap();
        ready(Ok(request
            .body
            .entries
            .iter()
            .map(|entry| state.check(&request.exam, entry).1)
            .collect()))
    }
}

impl Call<ImportRegistrations, ()> for Fake {
    fn run(
        &self,
        request: ImportRegistrations,
    ) -> impl Future<Output = Result<RegistrationsTaken, ()>> + Send {
        let mut state = self.state.lock().unwrap();
        state.imports += 1;
        for entry in request.body.entries {
            let (new, checked) = state.check(&request.exam, &entry);
            assert!(checked.seat_holders.is_empty() && (checked.has_code || entry.access_code.is_some()));
            state.codes.extend(entry.number.zip(entry.access_code));
            state
                .registrations
                .insert((request.exam.clone(), entry.number.unwrap()), new);
        }
        ready(Ok(RegistrationsTaken::default()))
    }
}

impl Call<ReserveNumbers, ()> for Fake {
    fn run(&self, request: ReserveNumbers) -> impl Future<Output = Result<CandidateId, ()>> + Send {
        let mut state = self.state.lock().unwrap();
        state.reserved += request.count;
        ready(Ok(CandidateId(101 + state.reserved - request.count)))
    }
}

impl Call<SaveMeanings, ()> for Fake {
    fn run(&self, request: SaveMeanings) -> impl Future<Output = Result<(), ()>> + Send {
        self.state.lock().unwrap().meanings.extend(request.body);
        ready(Ok(()))
    }
}

fn now<T>(work: impl Future<Output = Result<T, ()>> + Send) -> T {
    let Poll::Ready(Ok(done)) = pin!(work).poll(&mut Context::from_waker(Waker::noop())) else {
        panic!("nothing waits or fails")
    };
    done
}

const BOTH: &[&str] = &["tet-1", "tet-2"];

impl Fake {
    fn known(&self) -> Known {
        let exam = |name: &str, paper: &str, electives: &[&str]| ExamRow {
            name: name.into(),
            title: format!("TET 2027, Paper {paper}"),
            electives: electives.iter().map(|name| name.parse().unwrap()).collect(),
            ..ExamRow::default()
        };
        let districts = (1..).zip(["Pune", "Mumbai", "Nagpur", "Nashik"]);
        Known {
            exams: vec![
                exam("tet-1", "I", &[]),
                exam("tet-2", "II", &["science", "social"]),
            ],
            districts: districts
                .map(|(id, name)| DistrictRow {
                    id,
                    name: name.into(),
                    ..DistrictRow::default()
                })
                .collect(),
            meanings: self.state.lock().unwrap().meanings.clone(),
        }
    }

    fn read(
        &self,
        bytes: impl AsRef<[u8]>,
        exams: &[&str],
        answers: &[&str],
    ) -> Result<ApplicationFile, InvalidOptions> {
        let exams = exams.iter().map(ToString::to_string).collect();
        let answers = answers.iter().map(|text| text.parse().unwrap()).collect();
        ApplicationFile::read(
            bytes.as_ref(),
            self.known(),
            Options {
                exams,
                answers,
                ..Options::default()
            },
        )
    }

    fn import(&self, file: ApplicationFile) -> Plan {
        let mut plan = now(file.check(self, &|_, _| ()));
        now(plan.prepare(self));
        now(plan.import(self, &|_, _| ()));
        plan
    }

    fn take(&self, text: &str, exams: &[&str]) -> Plan {
        self.import(self.read(text, exams, &[]).unwrap())
    }

    fn get(&self, exam: &str, number: u32) -> Option<Registration> {
        self.state
            .lock()
            .unwrap()
            .registrations
            .get(&(exam.to_owned(), CandidateId(number)))
            .cloned()
    }
}

fn case(name: &str) -> Option<Vec<u8>> {
    fixtures::shared(&format!("cases/board/{name}")).map(|path| std::fs::read(path).unwrap())
}

fn suggested(file: &ApplicationFile) -> Vec<Answer> {
    file.questions
        .iter()
        .map(|question| question.answer(question.suggestion.as_deref().unwrap_or(NONE)))
        .collect()
}

fn lines(plan: &Plan) -> Vec<u64> {
    plan.errors.iter().map(|error| error.line).collect()
}

#[test]
fn a_sites_export_becomes_two_exams_and_a_second_run_asks_and_changes_nothing() {
    let (Some(bytes), centre) = (case("portal-letters.xlsx"), Fake::default()) else {
        return;
    };
    let mut file = centre.read(&bytes, BOTH, &[]).unwrap();
    assert_eq!(suggested(&file)[0].to_string(), "exam:Both=tet-1,tet-2");
    assert!(
        file.questions.iter().all(|question| question.exam != "tet-1"),
        "{:?}",
        file.questions
    );
    assert!(
        file.notes
            .iter()
            .any(|note| note.starts_with("`Subject` is not read for tet-1"))
    );
    file.answer(suggested(&file)).unwrap();
    let plan = centre.import(file);
    assert_eq!(
        (plan.errors.len(), plan.summary.people, plan.codes().count()),
        (0, 300, 300)
    );
    assert!(plan.summary.exams.iter().map(|exam| exam.new).sum::<usize>() > 300);
    let second = centre.get("tet-2", 102).unwrap();
    assert_eq!(
        (
            second.application.as_str(),
            choices::listed(&second.choices.electives).as_str()
        ),
        ("MHTET25000002", "science")
    );
    assert_eq!(centre.get("tet-1", 102), None);

    let imports = centre.state.lock().unwrap().imports;
    let again = centre.read(&bytes, BOTH, &[]).unwrap();
    assert_eq!(again.questions, []);
    assert_eq!(centre.import(again).summary.codes_needed, 0);
    let codes = plan.codes().map(|code| {
        format!(
            "{},{},{},{}\n",
            code.number, code.application, code.name, code.access_code
        )
    });
    let codes = format!(
        "number,application,name,access_code\n{}",
        codes.collect::<Vec<_>>().concat()
    );
    for exams in [BOTH, &["tet-1"]] {
        assert!(centre.take(&codes, exams).errors.is_empty());
    }
    assert_eq!(centre.state.lock().unwrap().imports, imports);
}

#[test]
fn one_exam_skips_the_other_papers_rows_and_its_subjects() {
    let (Some(bytes), centre) = (case("portal.xlsx"), Fake::default()) else {
        return;
    };
    let file = centre.read(&bytes, &["tet-1"], &["Both=tet-1,tet-2"]).unwrap();
    assert!(
        file.questions
            .iter()
            .all(|question| question.topic == Topic::District),
        "{:?}",
        file.questions
    );
    assert!(centre.import(file).summary.for_other_exams > 0);
}

#[test]
fn a_list_for_each_paper_keeps_one_number_and_one_code() {
    let (Some(first), Some(second), centre) =
        (case("list-paper1.csv"), case("list-paper2.csv"), Fake::default())
    else {
        return;
    };
    centre.import(centre.read(first, &["tet-1"], &[]).unwrap());
    let plan = centre.import(centre.read(second, &["tet-2"], &[]).unwrap());
    assert_eq!(
        plan.codes()
            .map(|code| (code.number.0, code.application))
            .collect::<Vec<_>>(),
        [(103, "883")]
    );
    assert!(centre.get("tet-1", 102).is_some() && centre.get("tet-2", 102).is_some());
}

#[test]
fn a_row_for_each_paper_is_one_person_and_twice_for_one_paper_is_an_error() {
    let (Some(bytes), centre) = (case("twice-and-districts.csv"), Fake::default()) else {
        return;
    };
    let mut file = centre.read(&bytes, BOTH, &[]).unwrap();
    assert_eq!(
        suggested(&file)[..2]
            .iter()
            .map(ToString::to_string)
            .collect::<Vec<_>>(),
        ["exam:P1=tet-1", "exam:P2=tet-2"]
    );
    file.answer(suggested(&file)).unwrap();
    assert!(centre.import(file).errors.is_empty());
    assert!(centre.get("tet-1", 101).is_some() && centre.get("tet-2", 101).is_some());
    let twice = centre.import(centre.read(&bytes, &["tet-1"], &[]).unwrap());
    assert_eq!(lines(&twice), [3]);
    assert!(twice.errors[0].problem.contains("line 2"));
}

#[test]
fn an_answer_overrides_what_is_remembered_and_a_wrong_one_is_refused() {
    let (text, centre) = ("application,name,district\n1,A,\"पुणे; Nagpur\"\n", Fake::default());
    assert!(
        centre
            .read(text, &["tet-1"], &["पुणे=Poona"])
            .is_err_and(|error| error.0.contains("no district `Poona`"))
    );
    centre.import(centre.read(text, &["tet-1"], &["पुणे=Mumbai"]).unwrap());
    assert_eq!(
        centre.get("tet-1", 101).unwrap().preferences,
        [DistrictId(2), DistrictId(3)]
    );
    centre.import(centre.read(text, &["tet-1"], &["district:पुणे=pune"]).unwrap());
    assert_eq!(centre.take(text, &["tet-1"]).summary.exams[0].unchanged, 1);
    assert_eq!(centre.get("tet-1", 101).unwrap().district, Some(DistrictId(1)));
    // An exported list has only the first preference.
    assert_eq!(
        centre
            .take(
                "number,district,sitting,venue,hall,seat\n101,Pune,,,,\n",
                &["tet-1"]
            )
            .summary
            .exams[0]
            .changed,
        0
    );
}

#[test]
fn given_numbers_are_not_given_out_again_and_one_application_is_one_person() {
    let centre = Fake::default();
    let plan = centre.take(
        "number,application,name,paper\n,A1,Asha,Paper I\n101,A2,Om,Paper I & II\n,A1,Lata,Paper II\n",
        BOTH,
    );
    assert_eq!(
        plan.codes().map(|code| code.number.0).collect::<Vec<_>>(),
        [102, 101]
    );
    assert_eq!(lines(&plan), [4]);
}

#[test]
fn seats_may_be_swapped_but_not_shared_or_taken_from_somebody_who_stays() {
    let centre = Fake::default();
    let plan = centre.take(
        "number,name,district,venue,seat\n1,A,Pune,V,1\n2,B,Pune,V,2\n3,C,Pune,V,3\n4,D,Pune,V,3\n",
        &["tet-1"],
    );
    assert_eq!(lines(&plan), [5]);
    assert!(
        centre
            .take("number,seat\n1,2\n2,1\n", &["tet-1"])
            .errors
            .is_empty()
    );
    let seat = centre.get("tet-1", 1).unwrap().seat;
    assert_eq!((seat.hall.centre.as_str(), seat.label.as_str()), ("V", "2"));
    // 2 cannot have the seat of 3, so 1 cannot have that of 2.
    assert_eq!(lines(&centre.take("number,seat\n1,1\n2,3\n", &["tet-1"])), [2, 3]);
}

#[test]
fn nobody_is_registered_for_two_exams_at_one_time() {
    let centre = Fake::default();
    centre.state.lock().unwrap().stay = Some(Stay {
        from: Instant::default(),
        until: Instant::default().plus_ms(1),
    });
    assert_eq!(
        lines(&centre.take("application,name,paper\n1,A,\"tet-1, tet-2\"\n2,B,tet-2\n", BOTH)),
        [2]
    );
}

#[test]
fn a_correction_is_read_as_a_row() {
    let known = Fake::default().known();
    let patch = patch_of(
        &[
            ("date_of_birth", "31/01/1980"),
            ("district", "pune"),
            ("electives", "Maths"),
            ("centre", ""),
        ],
        &known,
        None,
    )
    .unwrap();
    assert_eq!(
        (patch.date_of_birth.as_deref(), patch.venue.as_deref(), patch.name),
        (Some("1980-01-31"), Some(""), None)
    );
    assert_eq!(
        patch_of(&[("district", "Goa")], &known, None).unwrap_err()[0].column,
        "district"
    );
}

#[test]
fn a_second_application_for_the_same_exam_is_named_once_and_imported() {
    let centre = Fake::default();
    let twice = |rows: &str| {
        let plan = centre.take(
            &format!("application,name,date_of_birth,exam,district\n{rows}"),
            BOTH,
        );
        assert!(plan.errors.is_empty(), "{:?}", plan.errors);
        plan.summary.applied_twice
    };
    let first = "A1,Asha Patil,16/05/1988,tet-1,Pune\nA2,Asha Patil,16/05/1988,tet-2,Pune\n";
    let second = "A3,Asha Patil,16/05/1988,tet-1,Nagpur\n";
    assert!(twice(first).is_empty());
    assert_eq!(
        twice(second),
        ["Asha Patil, A3 (line 2): same name and date of birth as candidate 101"]
    );
    assert!(centre.get("tet-1", 103).is_some());
    assert_eq!(
        twice(&[first, second].concat()),
        ["Asha Patil, A1 (line 2): same name and date of birth as A3 (line 4)"]
    );
    assert!(twice(&[first, &second.replace("1988", "1989")].concat()).is_empty());
}

#[test]
fn the_teachers_of_a_one_roster_zip_become_applicants() {
    let zip = include_bytes!("../../../import/clerk-files/applicants/oneroster-ended-role.zip");
    let centre = Fake::default();
    let options = Options {
        exams: vec!["tet-1".into()],
        today: "2026-12-21".into(),
        ..Options::default()
    };
    let read = |known| ApplicationFile::read(zip, known, options.clone()).unwrap();
    assert_eq!(centre.import(read(centre.known())).summary.people, 2);
    let second = centre.get("tet-1", 102).unwrap();
    assert_eq!(
        [&second.application, &second.name, &second.roll],
        ["270203", "Sunita More", "user3"]
    );
    let mut without_pune = centre.known();
    without_pune.districts.remove(0);
    let mut file = read(without_pune);
    assert_eq!(file.questions.len(), 1);
    file.answer(["Pune=Mumbai".parse().unwrap()]).unwrap();
    assert!(file.questions.is_empty() && file.errors.is_empty());
}
