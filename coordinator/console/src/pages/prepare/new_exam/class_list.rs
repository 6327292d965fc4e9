//! The candidates of a new class test: a list of names, or the candidates of an earlier class test.

use bytes::Bytes;
use exams::Patch;
use lists::names_file::NamesFile;
use ops_api::{
    DistrictRow, InputError,
    machines::districts::ListDistricts,
    prepare::{
        exams::ExamRow,
        slips::{EarlierPeople, ListSlips, RegisterAgain, RegisterNames, Slip},
    },
};
use protocol::{
    choices::Electives,
    ids::{DistrictId, SittingId},
};

use crate::prelude::*;

/// Where a new class test's candidates come from: a list of names with their district, or an earlier exam.
pub(super) enum Source {
    Names(Bytes, DistrictRow),
    Earlier(Box<ExamRow>),
}

pub(super) struct Class {
    pub(super) list: NamesFile,
    /// If the people come from an earlier exam, its name and its slips in the order of `list`.
    pub(super) earlier: Option<(String, Vec<Slip>)>,
}

impl Source {
    /// Reads the source from the form. It removes the uploaded list from the form's files, so that the remaining files
    /// are the paper's.
    pub(super) async fn take(cx: &mut Context) -> Result<Self, ServiceError> {
        let file = cx.form.take_file("list");
        if let Some(name) = cx.form.get::<Option<String>>("people")? {
            let found = crate::lookup::exam(cx, &name)
                .await?
                .filter(|one| one.has_slips() && one.registered > 0);
            return found
                .map(|exam| Self::Earlier(exam.into()))
                .ok_or_else(|| ServiceError::bad_request(t("new_exam.give_names")));
        }
        let names = match (file, cx.form.has("names")) {
            (Some(file), false) => file,
            (None, true) => cx.form.all("names").concat().into(),
            (Some(_), true) => return Err(ServiceError::bad_request(t("new_exam.file_or_typed"))),
            (None, false) => return Err(ServiceError::bad_request(t("new_exam.give_names"))),
        };
        let mut all = cx.call(ListDistricts {}).await?.into_iter();
        let district = all.find(|one| one.nodes > 0 && one.name == cx.form.text("district"));
        Ok(Self::Names(
            names,
            district.ok_or_else(|| ServiceError::bad_request(t("new_exam.no_server")))?,
        ))
    }

    pub(super) fn districts(&self) -> Vec<String> {
        match self {
            Self::Names(_, district) => vec![district.name.clone()],
            Self::Earlier(exam) => exam
                .sittings
                .first()
                .map_or_else(|| vec!["all".into()], |row| row.districts.clone()),
        }
    }

    /// Reads the candidates from this source. `offered` are the paper's electives. The inner `Err` has the list's
    /// faulty lines.
    pub(super) async fn read(
        self,
        cx: &Context,
        offered: Electives,
    ) -> Result<Result<Class, Vec<InputError>>, ServiceError> {
        match self {
            Self::Names(names, district) => {
                let list =
                    blocking::run(move || NamesFile::read(&names, DistrictId(district.id), &offered)).await?;
                Ok(list.map(|mut list| {
                    list.skipped.retain(|column| !list.batch_columns.contains(column));
                    Class { list, earlier: None }
                }))
            }
            Self::Earlier(exam) => {
                let slips = cx
                    .call(ListSlips {
                        exam: exam.name.clone(),
                    })
                    .await?;
                let person = |slip: &Slip| Patch {
                    name: Some(slip.name.clone()),
                    roll: Some(slip.roll.clone()),
                    ..Patch::default()
                };
                let batch = |slip: &Slip| {
                    exam.sittings
                        .iter()
                        .find(|row| Some(SittingId(row.id)) == slip.sitting)
                        .map(|row| row.title.clone())
                        .unwrap_or_default()
                };
                let list = NamesFile {
                    people: slips.iter().map(person).collect(),
                    batches: slips.iter().map(batch).collect(),
                    ..NamesFile::default()
                };
                Ok(Ok(Class {
                    list,
                    earlier: Some((exam.name, slips)),
                }))
            }
        }
    }
}

impl Class {
    /// Registers the class in `exam`. `sittings` has each person's sitting, in the order of the list.
    pub(super) async fn register(
        self,
        cx: &Context,
        exam: String,
        sittings: Vec<Option<SittingId>>,
    ) -> Result<(), ServiceError> {
        if let Some((from, slips)) = self.earlier {
            let people = slips.iter().map(|slip| slip.number).zip(sittings).collect();
            return cx
                .call(RegisterAgain {
                    exam,
                    body: EarlierPeople { from, people },
                })
                .await;
        }
        let people = self.list.people.into_iter().zip(sittings);
        let body = people.map(|(one, sitting)| Patch { sitting, ..one }).collect();
        cx.call(RegisterNames { exam, body }).await.map(drop)
    }
}
