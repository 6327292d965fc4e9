//! `parikshactl test`: what an examiner does with her own tests, from the list of names to the shown marks.

mod arguments;
pub(crate) mod create;
mod held_marks;
mod marks;
pub(crate) mod view;

use std::path::Path;

use export::slips::SlipTable;
use lists::application_file::Options;
use ops_api::{
    Decided,
    access::examiners::{
        Colleagues, GiveTest, ListTests, NewOwner, SetColleagues, SetTestOptions, TestOptionsChange,
    },
    close::endings::{CloseTest, GetEnding, TestClosing},
    exam_day::halls::{MakeTestSheets, ReplaceTestCode},
    prepare::{
        candidates::GetCandidate,
        class_tests::{
            AddLatecomers, GetTestAttendance, HideExam, Listing, NewMakeUp, OtherPaper, PlanMakeUp,
            ReplacePaper, StartNow,
        },
        slips::{ListSlips, RenewSlip, RenewSlips},
    },
    publish::{
        class_marks::{ListExplanations, Showing},
        held_marks::ListHeldMarks,
    },
};
use protocol::{choices::Electives, ids::CandidateId};

pub(crate) use self::arguments::TestCommand;
use self::arguments::{MakeUpOptions, Settings};
use super::{
    release::summary,
    slips::{self, SlipFlags},
};
use crate::{
    client::Client,
    exam_day::halls,
    failure::Failure,
    mark::corrections,
    output::{Output, printable},
    times,
};

pub(crate) async fn run(command: TestCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        TestCommand::Create(options) => create::run(*options, client, output).await,
        TestCommand::List { skip } => {
            corrections::remind(client, output).await;
            let page = ListTests {
                exam: None,
                district: None,
                skip,
                limit: None,
            };
            output.show(&client.call(page).await?, view::list)
        }
        TestCommand::Show { test } => show(test, client, output).await,
        TestCommand::Slips { test, flags } => list_slips(test, flags, client, output).await,
        TestCommand::Link { test, flags } => slips::link(Some(test), None, flags, client, output).await,
        TestCommand::RenewSlip { candidate: None, all } => {
            renew_all(all.unwrap_or_default(), client, output).await
        }
        TestCommand::RenewSlip {
            candidate: Some(candidate),
            ..
        } => renew(candidate, client, output).await,
        TestCommand::Sheet { test, new_code, out } => {
            let made = if new_code {
                client
                    .call(ReplaceTestCode {
                        exam: test,
                        day: None,
                    })
                    .await?
            } else {
                client.call(MakeTestSheets { exam: test }).await?
            };
            halls::show_sheets(&made, out.as_deref(), output)
        }
        TestCommand::Add { test, names } => add(test, &names, client, output).await,
        TestCommand::Start { sitting } => output.show(&client.call(StartNow { sitting }).await?, summary),
        TestCommand::ReplacePaper { test, paper } => {
            let body = OtherPaper { paper };
            show_all(&client.call(ReplacePaper { exam: test, body }).await?, output)
        }
        TestCommand::Close {
            test,
            without_missing,
        } => {
            let body = TestClosing {
                without_missing,
                ..TestClosing::default()
            };
            close(test, body, client, output).await
        }
        TestCommand::Marks(options) => marks::run(options, client, output).await,
        TestCommand::Explanations { test } => explanations(test, client, output).await,
        TestCommand::Corrections(options) => corrections::run(options, client, output).await,
        TestCommand::ShowMarks { test, with_answers } => {
            let body = Showing {
                marks_only: !with_answers,
                ..Showing::default()
            };
            marks::show(test, body, client, output).await
        }
        TestCommand::Decide(options) => held_marks::decide(options, client, output).await,
        TestCommand::MakeUp(options) => make_up(options, client, output).await,
        TestCommand::Set { test, settings } => set(test, settings, client, output).await,
        TestCommand::Give { test, examiner } => give(test, NewOwner { examiner }, client, output).await,
    }
}

async fn show(exam: String, client: &Client, output: &Output) -> Result<(), Failure> {
    let ending = client.call(GetEnding { exam: exam.clone() }).await?;
    let found = client
        .call(ListTests {
            exam: Some(exam.clone()),
            skip: None,
            district: None,
            limit: None,
        })
        .await?;
    let test = found.tests.into_iter().next().ok_or_else(|| {
        Failure::conflict(format!(
            "{exam} has no examiner; see it with: parikshactl exam show {exam}"
        ))
    })?;
    let held = client.call(ListHeldMarks { exam: exam.clone() }).await?;
    let attendance = client.call(GetTestAttendance { exam }).await?;
    output.show(
        &view::Shown {
            test,
            ending,
            attendance,
            held,
        },
        view::one,
    )
}

async fn close(exam: String, body: TestClosing, client: &Client, output: &Output) -> Result<(), Failure> {
    let work = client.call(CloseTest {
        exam: exam.clone(),
        body,
    });
    output.show(&output.spin("closing the test", work).await?, summary)?;
    output.note(&client.call(GetEnding { exam }).await?.next);
    Ok(())
}

async fn explanations(exam: String, client: &Client, output: &Output) -> Result<(), Failure> {
    let all = client.call(ListExplanations { exam }).await?;
    output.show(&all, |all| view::explanations(all))
}

async fn add(exam: String, list: &Path, client: &Client, output: &Output) -> Result<(), Failure> {
    let body = create::read_list(list, &Options::default(), &Electives::new())?.names;
    let added = client
        .call(AddLatecomers {
            exam: exam.clone(),
            body,
        })
        .await?;
    show_slips(exam, &added, client, output).await
}

async fn renew(candidate: CandidateId, client: &Client, output: &Output) -> Result<(), Failure> {
    let code = client.call(RenewSlip { candidate }).await?;
    let code = code.ok_or_else(|| Failure::conflict(format!("candidate {candidate} has no slip")))?;
    // The old code is gone by now, so the new one is shown even if its link cannot be fetched.
    let link = link_of(candidate, client).await;
    let link = link.map_or_default(|link| format!("\nthe new link is {}", printable(&link)));
    output.show(&code, |code| format!("the new access code is {}{link}", code.0))
}

async fn link_of(candidate: CandidateId, client: &Client) -> Option<String> {
    let sitting = None;
    let mut record = client.call(GetCandidate { candidate, sitting }).await.ok()?;
    let exam = record.person.and_then(|person| person.slip_of);
    let exam = exam.or_else(|| Some(record.registrations.pop()?.exam))?;
    let all = client.call(ListSlips::new(exam)).await.ok()?;
    Some(all.into_iter().find(|slip| slip.number == candidate)?.link?.0)
}

async fn list_slips(exam: String, flags: SlipFlags, client: &Client, output: &Output) -> Result<(), Failure> {
    let request = ListSlips {
        language: flags.language,
        ..ListSlips::new(exam)
    };
    let all = client.call(request).await?;
    match flags.out {
        Some(path) => slips::write_table(SlipTable::of_test(&all, &client.zone().await?), &path, output),
        None => output.show(&all, |all| slips::list(all)),
    }
}

async fn renew_all(exam: String, client: &Client, output: &Output) -> Result<(), Failure> {
    let renewed = client.call(RenewSlips { exam: exam.clone() }).await?;
    let all = client.call(ListSlips::new(exam.clone())).await?.len();
    if all > renewed.len() {
        output.warn(&format!(
            "only {} of {all} slips are new; the others belong to another examiner, who can still print them",
            renewed.len()
        ));
    }
    output.note(&format!(
        "invigilators need their new code too: parikshactl test sheet {exam}"
    ));
    show_slips(exam, &renewed, client, output).await
}

async fn show_slips(
    exam: String,
    only: &[CandidateId],
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let mut all = client.call(ListSlips::new(exam)).await?;
    all.retain(|slip| only.contains(&slip.number));
    output.show(&all, |all| slips::list(all))
}

async fn give(exam: String, body: NewOwner, client: &Client, output: &Output) -> Result<(), Failure> {
    let decided = client
        .call(GiveTest {
            exam: exam.clone(),
            body,
        })
        .await?;
    output.show(&decided, summary)?;
    offer_new_codes(exam, client, output).await
}

async fn offer_new_codes(exam: String, client: &Client, output: &Output) -> Result<(), Failure> {
    let found = client
        .call(ListTests {
            exam: Some(exam),
            skip: None,
            district: None,
            limit: None,
        })
        .await?;
    if let Some(offer) = found.tests.first().and_then(view::offer_of_new_codes) {
        output.warn(&offer);
    }
    Ok(())
}

async fn make_up(options: MakeUpOptions, client: &Client, output: &Output) -> Result<(), Failure> {
    let body = NewMakeUp {
        candidates: options.candidates.into_iter().collect(),
        paper: options.paper,
        opens: options.opens.resolve_ms(&client.zone().await?, times::now_ms())?,
        draws: options.draw,
    };
    show_all(
        &client
            .call(PlanMakeUp {
                exam: options.test,
                body,
            })
            .await?,
        output,
    )
}

async fn set(exam: String, settings: Settings, client: &Client, output: &Output) -> Result<(), Failure> {
    let mut done = Vec::new();
    if settings.closes_itself.or(settings.rank).is_some() {
        let body = TestOptionsChange {
            closes_itself: settings.closes_itself,
            shows_rank: settings.rank,
        };
        done.push(
            client
                .call(SetTestOptions {
                    exam: exam.clone(),
                    body,
                })
                .await?,
        );
    }
    if let Some(mut names) = settings.colleagues {
        names.retain(|name| !name.is_empty());
        let body = Colleagues { names };
        done.push(
            client
                .call(SetColleagues {
                    exam: exam.clone(),
                    body,
                })
                .await?,
        );
        offer_new_codes(exam.clone(), client, output).await?;
    }
    if let Some(is_hidden) = settings.hidden {
        client
            .call(HideExam {
                exam,
                body: Listing { is_hidden },
            })
            .await?;
        output.note(if is_hidden {
            "the console's lists leave it out"
        } else {
            "the console lists it"
        });
    }
    show_all(&done, output)
}

fn show_all(all: &[Decided], output: &Output) -> Result<(), Failure> {
    output.show(&all, |all| all.iter().map(summary).collect::<Vec<_>>().join("\n"))
}
