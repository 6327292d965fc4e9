//! The candidates of a new class test: a list of names, or the candidates of an earlier class test.

use bytes::Bytes;
use lists::{application_file::Options, class_file::ClassFile};
use ops_api::{
    InputError,
    prepare::class_tests::{ClassPeople, KeptName},
};
use protocol::choices::Electives;

use crate::prelude::*;

/// Where a new class test's candidates come from.
pub(super) enum Source {
    Names(Bytes),
    /// The short name of an earlier test.
    Earlier(String),
}

/// The candidates as the service takes them, with the remarks about their list or its faulty lines.
#[derive(Default)]
pub(super) struct Class {
    pub(super) people: ClassPeople,
    pub(super) file: ClassFile,
    pub(super) errors: Vec<InputError>,
}

impl Source {
    /// Reads the source from the form. It removes the uploaded list from the form's files, so that the remaining files
    /// are the paper's.
    pub(super) fn take(form: &mut Form) -> Result<Self, ServiceError> {
        let file = form.take_file("list");
        if let Some(name) = form.get::<Option<String>>("people")? {
            return Ok(Self::Earlier(name));
        }
        match (file, form.has("names")) {
            (Some(file), false) => Ok(Self::Names(file)),
            (None, true) => Ok(Self::Names(form.all("names").concat().into())),
            (Some(_), true) => Err(ServiceError::bad_request(t("new_exam.file_or_typed"))),
            (None, false) => Err(ServiceError::bad_request(t("new_exam.give_names"))),
        }
    }

    /// Reads the candidates, with the form's answers to the doubts about their names. `offered` are the paper's electives.
    pub(super) async fn read(self, form: &Form, offered: Electives) -> Result<Class, ServiceError> {
        let mut class = Class::default();
        let bytes = match self {
            Self::Names(bytes) => bytes,
            Self::Earlier(name) => {
                class.people = ClassPeople::Earlier(name);
                return Ok(class);
            }
        };
        match blocking::run(move || ClassFile::read(&bytes, &Options::default(), &offered)).await? {
            Ok(file) => class.file = file,
            Err(errors) => class.errors = errors,
        }
        let mut names = std::mem::take(&mut class.file.names);
        for (place, name) in names.iter_mut().enumerate() {
            name.keeps = match form.text(&format!("doubt_{place}")).as_str() {
                "known" => Some(KeptName::Known),
                "listed" => Some(KeptName::Listed),
                _ => None,
            };
        }
        class.people = ClassPeople::List(names);
        Ok(class)
    }
}
