//! `parikshactl test create`, which reads the files and leaves every decision to the centre.

use std::path::{Path, PathBuf};

use lists::{application_file::Options, class_file::ClassFile};
use ops_api::prepare::{
    class_tests::{
        BatchStart, CheckClassTest, ClassDraw, ClassPeople, ClassQuestions, CreateClassTest,
        CreateTestFromFile, CreatedClassTest, KeptName, NewClassTest,
    },
    paper_file,
    papers::ImportPaper,
    test_banks::{BankSaved, SaveBank},
};
use protocol::choices::Electives;

use super::{arguments::CreateOptions, view};
use crate::{
    access::approver::Approver,
    client::Client,
    failure::Failure,
    files,
    output::Output,
    prepare::{
        import_flags::PaperFlags,
        papers::{
            input,
            test_banks::{self, KeptKey},
        },
        release::summary,
    },
    times,
};

pub(super) async fn run(options: CreateOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let (listed, mut list) = people(&options, &Electives::new())?;
    crate::outline::note(&list.doubts(), output);
    let mut body = request(&options, listed, &client.zone().await?)?;
    let mut file = question_file(&options.file, &options.flags, options.new_bank)?;
    let mut checked = check(client, &body, file.as_ref(), output).await?;
    // A list's column of subjects is read only if the paper has electives, which only the check tells.
    if !checked.plan.electives.is_empty() && options.names.is_some() {
        (body.people, list) = people(&options, &checked.plan.electives)?;
        checked = check(client, &body, file.as_ref(), output).await?;
    }
    report(&checked, &list, output);
    if options.dry_run {
        output.note("this was a dry run: nothing was created");
        return output.show(&checked.plan, view::plan);
    }
    if checked.plan.doubts.iter().any(|doubt| doubt.keeps.is_none()) {
        return Err(Failure::conflict(
            "nothing was created; mend the list, or say which name is right with --keep-name".into(),
        ));
    }
    if let Some((file, found)) = file.as_mut().zip(checked.bank.as_ref()) {
        agree_to_bank(file, found, (options.keep_key, options.yes), client, output)?;
    }
    body.may_rename = body.name.replace(checked.plan.name).is_none();
    let created = if let Some(file) = &file {
        let request = CreateTestFromFile {
            confirmed: true,
            ..with_file(&body, file)?
        };
        output.spin("creating the test", client.call(request)).await?
    } else {
        output
            .spin("creating the test", client.call(CreateClassTest { body }))
            .await?
    };
    output.list(
        "look at these:",
        created.warnings.get(checked.warnings.len()..).unwrap_or_default(),
    );
    for waiting in created.releases.iter().filter(|one| !one.done) {
        output.note(&summary(waiting));
    }
    if created.plan.exists {
        output.note("the test exists already, just as this command describes it");
    }
    output.show(&created.plan, view::plan)?;
    output.note(&format!(
        "hand out the slips: parikshactl test slips {}",
        created.plan.name
    ));
    Ok(())
}

async fn check(
    client: &Client,
    body: &NewClassTest,
    file: Option<&SaveBank>,
    output: &Output,
) -> Result<CreatedClassTest, Failure> {
    if let Some(file) = file {
        return output
            .spin("checking the test", client.call(with_file(body, file)?))
            .await;
    }
    Ok(CreatedClassTest {
        plan: client.call(CheckClassTest { body: body.clone() }).await?,
        releases: Vec::new(),
        bank: None,
        warnings: Vec::new(),
    })
}

fn with_file(body: &NewClassTest, file: &SaveBank) -> Result<CreateTestFromFile, Failure> {
    CreateTestFromFile::new(body, file).map_err(|why| Failure::Other(why.0))
}

fn report(
    CreatedClassTest {
        plan, bank, warnings, ..
    }: &CreatedClassTest,
    list: &ClassFile,
    output: &Output,
) {
    warn_of(output, "not read", &list.not_read(plan));
    plan.warnings.iter().for_each(|warning| output.warn(warning));
    for doubt in &plan.doubts {
        output.warn(&format!(
            "the ID {} is {} here, and {} in an earlier test",
            doubt.id, doubt.listed, doubt.known
        ));
    }
    match bank {
        Some(found) => test_banks::report(found, output),
        None => output.list("look at these:", warnings),
    }
}

fn warn_of(output: &Output, what: &str, all: &[impl std::borrow::Borrow<str>]) {
    if !all.is_empty() {
        output.warn(&format!("{what}: {}", all.join(", ")));
    }
}

fn request(
    options: &CreateOptions,
    people: ClassPeople,
    zone: &protocol::zone::Zone,
) -> Result<NewClassTest, Failure> {
    let questions = if !options.bank.is_empty() {
        Some(ClassQuestions::Papers(options.bank.clone()))
    } else if options.file.is_empty() {
        options.again.clone().map(ClassQuestions::SameAs)
    } else {
        None
    };
    let now = times::now_ms();
    let start = |at: &times::Moment| {
        at.resolve_ms(zone, now).map(|opens| BatchStart {
            opens,
            after_seconds: at.seconds_ahead(),
        })
    };
    let starts: Vec<_> = options.opens.iter().map(start).collect::<Result<_, _>>()?;
    Ok(NewClassTest {
        name: options.name.clone(),
        may_rename: false,
        title: options.title.clone().unwrap_or_default(),
        district: options.district.clone(),
        people,
        questions,
        draw: draw(options.blueprint.as_deref(), options.reuse)?,
        opens: starts.first().map_or(now, |first| first.opens),
        starts,
        minutes: options.minutes,
        grace_minutes: options.grace,
        unsupervised: options.unsupervised,
        open_days: options.open_days,
        batches: options.batches,
        closes_itself: options.closes_itself,
        shows_rank: options.rank,
    })
}

/// Returns who sits the test, and what else their list says.
fn people(options: &CreateOptions, offered: &Electives) -> Result<(ClassPeople, ClassFile), Failure> {
    let Some(path) = &options.names else {
        return Ok((
            ClassPeople::Earlier(options.again.clone().unwrap_or_default()),
            ClassFile::default(),
        ));
    };
    let columns = options.names_columns.iter().cloned().collect();
    let mut file = read_list(
        path,
        &Options {
            columns,
            ..Options::default()
        },
        offered,
    )?;
    let mut names = std::mem::take(&mut file.names);
    for name in &mut names {
        name.keeps = match options.keep_name.as_deref() {
            Some("known") => Some(KeptName::Known),
            Some(_) => Some(KeptName::Listed),
            None => None,
        };
    }
    Ok((ClassPeople::List(names), file))
}

pub(super) fn read_list(path: &Path, options: &Options, offered: &Electives) -> Result<ClassFile, Failure> {
    ClassFile::read(&files::read_input(path)?, options, offered).map_err(|errors| {
        let message = format!("{} has errors; nobody was added", path.display());
        Failure::Input { message, errors }
    })
}

/// Reads the file of questions, if the command names one.
pub(crate) fn question_file(
    paths: &[PathBuf],
    flags: &PaperFlags,
    is_new_bank: bool,
) -> Result<Option<SaveBank>, Failure> {
    if paths.is_empty() {
        return Ok(None);
    }
    let input = input::read_all(paths, None)?;
    let language = input.language(flags).to_owned();
    let (format, body) = paper_file::joined(input.format.id(), input.bytes.into(), &flags.decisions());
    let file = ImportPaper {
        for_test: None,
        title: None,
        partial: false,
        version_of: None,
        format,
        columns: flags.columns(),
        key_from_emphasis: flags.key_from_emphasis(),
        language: Some(language),
        keep_order: None,
        penalty: None,
        body,
    };
    Ok(Some(SaveBank {
        recognise: !is_new_bank,
        ..file.into()
    }))
}

/// Reads the blueprint, if the command names one.
pub(crate) fn draw(blueprint: Option<&Path>, reuse: bool) -> Result<Option<ClassDraw>, Failure> {
    let read = |file| {
        let rows = import::blueprint::read(&files::read_input(file)?)
            .map_err(|errors| Failure::input("the blueprint cannot be read", errors))?;
        Ok(ClassDraw {
            rows,
            penalty: None,
            reuse,
        })
    };
    blueprint.map(read).transpose()
}

/// Settles the doubts about a file that is drawn from, and asks before it replaces its bank's file.
pub(crate) fn agree_to_bank(
    file: &mut SaveBank,
    found: &BankSaved,
    (keep_key, yes): (Option<KeptKey>, bool),
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    test_banks::settle(file, found, keep_key)?;
    if found.gone() > 0 {
        let otherwise = "keep the file as a bank of its own with --new-bank";
        test_banks::agree_to_gone(file, found, (yes, otherwise), output)?;
    } else if found.changes.as_ref().is_some_and(|changes| !changes.is_same) {
        let approver = Approver::new(client, output).yes(yes);
        approver.confirm("Replace the bank's file with this one?")?;
    }
    Ok(())
}
