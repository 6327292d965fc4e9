//! Takes the sample's closed exams from registration to marking or publication, in the background while the system is
//! already in use. Each step first asks the centre whether it was done, so an interrupted run resumes at the next
//! start.

mod marking;

use std::{fs, time::Duration};

use anyhow::{Context, Result, bail, ensure};
use daemon::{Tasks, stdout};
use protocol::{ids::SittingId, response::Response};
use serde_json::{Value, json};

use super::rows;
use crate::{
    demo::{
        officers,
        plan::Plan,
        sample::{
            self,
            published::{self, DISPUTED, ESSAY, EXAMS, Exam, RIGHT_OPTION},
        },
        sign_ins::{self, SignIn},
        simulation::scripted,
    },
    teacher::Client,
};

/// The officers who close the exams, and those who publish them. Each such approval takes a fresh code, and an
/// authenticator makes one only every 30 seconds. So two pairs share the work, and the user's codes stay unused.
const CLOSERS: [&str; 2] = ["First deputy", "Second deputy"];
const PUBLISHERS: [&str; 2] = ["Third deputy", "Fourth deputy"];

/// The number of polls, two minutes in total, to wait for the nodes to deliver all hand-ins.
const DELIVERY_POLLS_MAX: usize = 480;
const DELIVERY_PAUSE: Duration = Duration::from_millis(250);

/// How long a provisional key is open to objections.
const OBJECTIONS_UNTIL: &str = "+30d";

const OBJECTION: &str = "The Godavari rises near Trimbakeshwar. The Krishna rises at Mahabaleshwar.";
const ANSWER: &str = "You are right: it is the Godavari. The key is corrected.";
const NOTICE: [&str; 6] = [
    "--en",
    "The spring exam's result is declared. You can object to the autumn exam's key.",
    "--mr",
    "वसंत परीक्षेचा निकाल जाहीर झाला आहे. शरद परीक्षेच्या उत्तरसूचीवर आक्षेप नोंदवता येईल.",
    "--hi",
    "वसंत परीक्षा का परिणाम घोषित हो गया है। शरद परीक्षा की उत्तर कुंजी पर आपत्ति दर्ज की जा सकती है।",
];

/// Acts as the sample's examination board.
struct Board {
    plan: Plan,
    sign_ins: Vec<SignIn>,
}

/// Writes the closed exams' list of applicants with their access codes, so that the welcome message can print them.
/// That file also marks the system as having a portal.
pub(super) fn prepare(plan: &Plan) -> Result<()> {
    fs::write(published::unfinished(plan), "")?;
    fs::write(plan.portal_codes(), published::applicants()).context("the portal's sign-ins cannot be written")
}

/// Runs the remaining steps in the background, and prints a line when they have finished or failed.
pub(crate) fn start(plan: &Plan, tasks: &Tasks) {
    if !published::is_unfinished(plan) {
        return;
    }
    let (plan, stop) = (plan.clone(), tasks.child_token());
    tasks.spawn_brief("sample-publications", async move {
        let words = match stop.run_until_cancelled(Box::pin(run(plan))).await {
            Some(Ok(())) => "The sample's exams are published: the portal's sign-ins work now.".to_owned(),
            // Do not report an error after Ctrl-C, which also kills the command that was running.
            Some(Err(error)) if !stop.is_cancelled() => {
                format!("The sample is not complete, and the next start tries again: {error:#}")
            }
            Some(Err(_)) | None => return,
        };
        let _ = stdout::line(words);
    });
}

async fn run(plan: Plan) -> Result<()> {
    let board = Board {
        sign_ins: sign_ins::read(&plan.portal_codes())?,
        plan,
    };
    board.register().await?;
    board.appoint_deputies().await?;
    let sitting = board.hold(&ESSAY).await?;
    marking::mark_most(&board.plan, sitting).await?;
    for exam in &EXAMS {
        board.hold(exam).await?;
        board
            .publish(exam, 1, "provisional", &["--objections-until", OBJECTIONS_UNTIL])
            .await?;
    }
    board.uphold_an_objection(&EXAMS[0]).await?;
    board.publish(&EXAMS[0], 2, "final", &[]).await?;
    if rows(&board.ask(&["notice", "list"]).await?).is_empty() {
        board.ask(&[&["notice", "post"], &NOTICE[..]].concat()).await?;
    }
    if board.plan.training_mark().exists() {
        super::training::hold(&board.plan).await?;
    }
    board.wait_for_portal().await?;
    Ok(fs::remove_file(published::unfinished(&board.plan))?)
}

// === impl Board ===

impl Board {
    async fn ask(&self, command: &[&str]) -> Result<Value> {
        officers::ask(&self.plan, officers::NAMES[0], command).await
    }

    /// Returns the row in the output of `SUBJECT list` whose `field` equals `value`.
    async fn find(&self, subject: &str, field: &str, value: &str) -> Result<Option<Value>> {
        let list = self.ask(&[subject, "list"]).await?;
        Ok(rows(&list).iter().find(|row| row[field] == value).cloned())
    }

    fn write(&self, name: &str, content: &str) -> Result<String> {
        let file = self.plan.data.join(name);
        fs::write(&file, content).with_context(|| format!("{} cannot be written", file.display()))?;
        Ok(file.to_string_lossy().into_owned())
    }

    async fn wait_for_portal(&self) -> Result<()> {
        self.ask(&["portal", "status", "--wait"]).await.map(drop)
    }

    async fn appoint_deputies(&self) -> Result<()> {
        for name in [CLOSERS, PUBLISHERS].concat() {
            let account = self.find("account", "name", name).await?;
            if account.is_none() {
                officers::both(&self.plan, &["account", "add", name, "--roles", "officer"]).await?;
            }
            if account.is_none_or(|row| row["active"] != true) {
                let mut parts = Vec::new();
                for officer in officers::NAMES {
                    let part = officers::ask(&self.plan, officer, &["account", "invitation", name]).await?;
                    parts.push(part["code"].as_str().unwrap_or_default().to_owned());
                }
                officers::activate(&self.plan, name, &parts.join(" ")).await?;
            }
        }
        Ok(())
    }

    async fn register(&self) -> Result<()> {
        let mut is_registered = true;
        let list = self.plan.portal_codes().to_string_lossy().into_owned();
        let mut import = vec!["candidate", "import", &list];
        for &Exam { name, title, .. } in published::closed_exams() {
            import.extend(["--exam", name]);
            let known = self.find("exam", "name", name).await?;
            if known.is_none() {
                self.ask(&["exam", "create", name, "--title", title, "--board", super::BOARD])
                    .await?;
            }
            is_registered &= known.is_some_and(|row| row["registered"] != 0);
        }
        if !is_registered {
            self.ask(&import).await?;
        }
        Ok(())
    }

    /// Returns the row of the exam's paper, importing the paper first if necessary.
    async fn paper(&self, exam: &Exam) -> Result<Value> {
        // An earlier version may have created the exam under another title, which its paper then has too.
        let known = self.find("exam", "name", exam.name).await?.unwrap_or_default();
        let title = known["title"].as_str().unwrap_or(exam.title);
        if let Some(row) = self.find("paper", "title", title).await? {
            return Ok(row);
        }
        let file = self.write(&format!("{}-paper.csv", exam.name), &(exam.paper)())?;
        self.ask(&["paper", "import", &file, "--title", title]).await
    }

    /// Runs an exam from importing its paper to its closing, and returns its sitting.
    async fn hold(&self, exam: &Exam) -> Result<SittingId> {
        let paper = self.paper(exam).await?;
        let name = paper["paper"].as_str().context("a paper has no name")?;
        let row = if let Some(row) = self.find("sitting", "exam", exam.name).await? {
            row
        } else {
            let create = ["sitting", "create", "--exam", exam.name, "--paper", name];
            self.ask(&[&create[..], &sample::SITTING_NOW].concat()).await?
        };
        let sitting: SittingId = serde_json::from_value(row["id"].clone())?;
        if row["is_closed"] == true {
            return Ok(sitting);
        }
        if paper["released"] != true {
            officers::both(&self.plan, &["paper", "release", name]).await?;
        }
        let teachers = (exam.answers)().into_iter().zip(self.sign_ins_of(exam));
        let teachers = teachers.map(|(answers, who)| scripted::sit(&self.plan, who, sitting, answers));
        futures::future::try_join_all(teachers).await?;
        if rows(&self.ask(&["exam", "rules", exam.name]).await?).is_empty() {
            let rules = self.write("sample-rules.toml", published::RULES)?;
            officers::both(&self.plan, &["exam", "rules", exam.name, &rules]).await?;
        }
        self.wait_for_hand_ins(sitting).await?;
        officers::both_with_codes(&self.plan, CLOSERS, &["exam", "close", exam.name]).await?;
        Ok(sitting)
    }

    fn sign_ins_of(&self, exam: &Exam) -> impl Iterator<Item = &SignIn> {
        let first = exam.first_candidate();
        self.sign_ins.iter().skip_while(move |one| one.candidate != first)
    }

    async fn wait_for_hand_ins(&self, sitting: SittingId) -> Result<()> {
        for _ in 0..DELIVERY_POLLS_MAX {
            let shown = self.ask(&["sitting", "show", &sitting.to_string()]).await?;
            let is_complete = |row: &Value| row["counts"]["handed_in"] == row["counts"]["expected"];
            if rows(&shown["districts"]).iter().all(is_complete) {
                return Ok(());
            }
            tokio::time::sleep(DELIVERY_PAUSE).await;
        }
        bail!("not all simulated teachers have handed in sitting {sitting}")
    }

    /// Creates the exam's publication with this `number`, and schedules it on the portal.
    async fn publish(&self, exam: &Exam, number: usize, stage: &str, timing: &[&str]) -> Result<()> {
        let schedule = self.ask(&["portal", "schedule", exam.name]).await?;
        let known = rows(&schedule).get(number - 1);
        if known.is_none() {
            let publish = ["exam", "publish", exam.name, "--stage", stage];
            officers::both_with_codes(&self.plan, PUBLISHERS, &publish).await?;
        }
        if known.is_none_or(|row| row["live_at"].is_null()) {
            self.ask(&[&["portal", "schedule", exam.name, &number.to_string()], timing].concat())
                .await?;
        }
        Ok(())
    }

    /// Has the first candidate object on the portal, and then has the board correct the key.
    async fn uphold_an_objection(&self, exam: &Exam) -> Result<()> {
        let paper = self.paper(exam).await?;
        if paper["key_version"] != 1 {
            return Ok(());
        }
        let name = paper["paper"].as_str().context("a paper has no name")?;
        self.wait_for_portal().await?;
        self.object(exam).await?;
        self.wait_for_portal().await?;
        let question = format!("{name}:{DISPUTED}");
        self.ask(&[
            "objection",
            "answer",
            exam.name,
            "1",
            "--question",
            &question,
            "--text",
            ANSWER,
            "--key",
            RIGHT_OPTION.0,
        ])
        .await?;
        officers::both(&self.plan, &["objection", "correct", exam.name, "1", name]).await
    }

    async fn object(&self, exam: &Exam) -> Result<()> {
        let who = self
            .sign_ins_of(exam)
            .next()
            .context("the list lacks the first candidate")?;
        let proposed = Response::Choice(RIGHT_OPTION.1);
        let objection =
            json!({ "ground": "wrong-key", "proposed": proposed, "text": OBJECTION, "evidence": "none" });
        let url = format!(
            "{}/api/v1/me/{}/objections/1/{DISPUTED}",
            self.plan.portal().url(),
            exam.name
        );
        let sign_in = format!("Candidate {} {}", who.candidate, who.access_code.replace('-', ""));
        let request = Client::http(None)?
            .put(url)
            .header("Authorization", sign_in)
            .json(&objection);
        let reply = request.send().await?;
        ensure!(
            reply.status().is_success(),
            "the portal refused an objection: {}",
            reply.text().await?
        );
        Ok(())
    }
}
