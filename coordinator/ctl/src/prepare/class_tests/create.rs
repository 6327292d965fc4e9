//! `parikshactl test create`, which reads the files and leaves every decision to the centre.

use std::path::Path;

use lists::{application_file::Options, class_file::ClassFile};
use ops_api::prepare::{
    banks::{Blueprint, CountBank},
    class_tests::{
        BatchStart, CheckClassTest, ClassDraw, ClassPeople, ClassQuestions, ClassTestPlan, CreateClassTest,
        KeptName, NewClassTest,
    },
    paper_file,
    papers::ImportPaper,
    test_banks::SaveBank,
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
        papers::{input, test_banks},
        release::summary,
    },
    times,
};

pub(super) async fn run(options: CreateOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let (listed, file) = people(&options, &Electives::new())?;
    warn_of_list(output, &file);
    let mut body = request(&options, listed, &client.zone().await?)?;
    let plan = client.call(CheckClassTest { body: body.clone() }).await?;
    warn_of(output, "not read", &file.not_read(&plan));
    plan.warnings.iter().for_each(|warning| output.warn(warning));
    for doubt in &plan.doubts {
        output.warn(&format!(
            "the ID {} is {} here, and {} in an earlier test",
            doubt.id, doubt.listed, doubt.known
        ));
    }
    let mut bank = None;
    if let Some(request) = bank_request(&options, &plan, body.draw.as_ref())? {
        bank = Some((test_banks::preview(client, &request, output).await?, request));
    }
    if options.dry_run {
        output.note("this was a dry run: nothing was created");
        return output.show(&plan, view::plan);
    }
    if plan.doubts.iter().any(|doubt| doubt.keeps.is_none()) {
        return Err(Failure::conflict(
            "nothing was created; mend the list, or say which name is right with --keep-name".into(),
        ));
    }
    if let Some((found, mut request)) = bank {
        test_banks::settle(&mut request, &found, options.keep_key)?;
        if found.changes.as_ref().is_some_and(|changes| !changes.is_same) {
            let approver = Approver::new(client, output).yes(options.yes);
            approver.confirm("Replace the bank's file with this one?")?;
        }
        request.confirmed = true;
        let saved = output.spin("sealing the bank", client.call(request)).await?;
        body.questions = Some(ClassQuestions::Papers(saved.papers));
    } else if !options.file.is_empty() && !plan.has_paper {
        body.questions = Some(ClassQuestions::Papers(
            upload(&options, &plan.title, client, output).await?,
        ));
    }
    // A list's column of subjects is read only if the paper has electives, which the centre knows only now.
    if let Some(ClassQuestions::Papers(papers)) = &body.questions {
        let sources = Some(papers.join(","));
        let counted = client.call(CountBank { sources, reuse: true }).await;
        if let Some(bank) = counted.ok().filter(|bank| !bank.electives.is_empty()) {
            body.people = people(&options, &bank.electives)?.0;
        }
    }
    (body.name, body.title) = (Some(plan.name), plan.title);
    let created = output
        .spin("creating the test", client.call(CreateClassTest { body }))
        .await?;
    for waiting in created.releases.iter().filter(|one| !one.done) {
        output.note(&summary(waiting));
    }
    output.show(&created.plan, view::plan)?;
    output.note(&format!(
        "hand out the slips: parikshactl test slips {}",
        created.plan.name
    ));
    Ok(())
}

fn warn_of_list(output: &Output, ClassFile { remarks, .. }: &ClassFile) {
    for (what, all) in [
        ("several people have the same name", &remarks.namesakes),
        ("left out, because it stands below the list", &remarks.footer),
        ("taken, though perhaps a heading or a signature", &remarks.doubted),
    ] {
        warn_of(output, what, all);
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
    let draw = options.blueprint.as_deref().map(|file| {
        let rows = import::blueprint::read(&files::read_input(file)?)
            .map_err(|errors| Failure::input("the blueprint cannot be read", errors))?;
        Ok::<_, Failure>(ClassDraw {
            rows,
            penalty: None,
            reuse: options.reuse,
        })
    });
    let now = times::now_ms();
    let start = |at: &times::Moment| at.resolve_ms(zone, now).map(|opens| BatchStart { opens });
    let starts: Vec<_> = options.opens.iter().map(start).collect::<Result<_, _>>()?;
    Ok(NewClassTest {
        name: options.name.clone(),
        title: options.title.clone().unwrap_or_default(),
        district: options.district.clone(),
        people,
        questions,
        draw: draw.transpose()?,
        opens: starts.first().map_or(now, |first| first.opens),
        starts,
        minutes: options.minutes,
        grace_minutes: options.grace,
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

fn import_request(options: &CreateOptions, title: &str) -> Result<ImportPaper, Failure> {
    let (input, flags) = (input::read_all(&options.file, None)?, &options.flags);
    let language = input.language(flags).to_owned();
    let (format, body) = paper_file::joined(input.format.id(), input.bytes.into(), &flags.decisions());
    Ok(ImportPaper {
        for_test: Some(true),
        title: Some(title.to_owned()),
        partial: false,
        version_of: None,
        format,
        columns: flags.columns(),
        key_from_emphasis: flags.key_from_emphasis(),
        language: Some(language),
        keep_order: None,
        penalty: None,
        body,
    })
}

/// Returns the request that previews the file as the test's bank. It is `None` unless a test is yet to draw from a file.
fn bank_request(
    options: &CreateOptions,
    plan: &ClassTestPlan,
    draw: Option<&ClassDraw>,
) -> Result<Option<SaveBank>, Failure> {
    let Some(draw) = draw.filter(|_| plan.is_test && !plan.has_paper && !options.file.is_empty()) else {
        return Ok(None);
    };
    let blueprint = Blueprint {
        title: plan.title.clone(),
        papers: plan.batches.len() as u16,
        rows: draw.rows.clone(),
        penalty: draw.penalty.clone(),
        reuse: draw.reuse,
    };
    let json = serde_json::to_string(&blueprint).map_err(|error| Failure::Other(error.to_string()))?;
    Ok(Some(SaveBank {
        recognise: true,
        reuse: draw.reuse,
        blueprint: Some(json),
        ..import_request(options, &plan.title)?.into()
    }))
}

/// Seals the file of questions, and returns its papers. A long file has several.
async fn upload(
    options: &CreateOptions,
    title: &str,
    client: &Client,
    output: &Output,
) -> Result<Vec<String>, Failure> {
    let work = client.call(import_request(options, title)?);
    let imported = output.spin("importing and sealing the paper", work).await?;
    output.list("look at these:", &imported.warnings);
    let rows = std::iter::once(imported.row).chain(imported.further);
    Ok(rows.map(|row| row.paper).collect())
}
