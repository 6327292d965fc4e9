//! The results of checks, and how a list of them is shown. Every warning or fault comes with a command that remedies
//! it.

use std::fmt;

use serde::Serialize;

#[derive(Debug, Clone, PartialEq, Eq, Serialize)]
pub struct Finding {
    /// What was checked, in a word or two.
    pub subject: &'static str,
    pub verdict: Verdict,
    /// What was found, in sentences.
    pub said: String,
    /// The command that fixes the problem, or helps to find it.
    #[serde(skip_serializing_if = "Option::is_none")]
    pub remedy: Option<String>,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize)]
#[serde(rename_all = "lowercase")]
pub enum Verdict {
    Good,
    /// Exams can be held, but somebody should look.
    Warning,
    /// The problem must be fixed before an exam.
    Fault,
}

#[derive(Debug, Clone, Default, Serialize)]
pub struct Findings(pub Vec<Finding>);

impl Finding {
    pub fn good(subject: &'static str, said: impl Into<String>) -> Self {
        Self {
            subject,
            verdict: Verdict::Good,
            said: said.into(),
            remedy: None,
        }
    }

    pub fn warning(subject: &'static str, said: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self {
            verdict: Verdict::Warning,
            remedy: Some(remedy.into()),
            ..Self::good(subject, said)
        }
    }

    pub fn fault(subject: &'static str, said: impl Into<String>, remedy: impl Into<String>) -> Self {
        Self {
            verdict: Verdict::Fault,
            ..Self::warning(subject, said, remedy)
        }
    }
}

impl Findings {
    pub fn add(&mut self, more: impl IntoIterator<Item = Finding>) {
        self.0.extend(more);
    }

    /// Returns whether no finding is a fault. Warnings are allowed.
    pub fn are_sound(&self) -> bool {
        self.subjects(Verdict::Fault).is_empty()
    }

    /// Returns the summary line that `setup` and `doctor` print last.
    pub fn conclusion(&self) -> String {
        let (faults, warnings) = (self.subjects(Verdict::Fault), self.subjects(Verdict::Warning));
        match (faults.as_str(), warnings.as_str()) {
            ("", "") => "Ready.".to_owned(),
            ("", _) => format!("Ready. Before an exam, look at: {warnings}."),
            _ => format!("NOT READY. Mend this first: {faults}."),
        }
    }

    /// Formats all findings and the conclusion, as text or as JSON.
    pub fn shown(&self, as_json: bool) -> String {
        if as_json {
            let all = serde_json::json!({ "ready": self.are_sound(), "findings": self.0 });
            format!("{all:#}")
        } else {
            format!("{self}\n{}", self.conclusion())
        }
    }

    fn subjects(&self, verdict: Verdict) -> String {
        let mut subjects = Vec::new();
        for finding in self.0.iter().filter(|finding| finding.verdict == verdict) {
            if !subjects.contains(&label(finding.subject)) {
                subjects.push(label(finding.subject));
            }
        }
        subjects.join(", ")
    }
}

/// Returns the label that people see for a finding's subject. The JSON output keeps the original subject names, for
/// compatibility.
fn label(subject: &str) -> &str {
    match subject {
        "centre" => "main server",
        "other node" => "other server",
        "cluster key" => "key file",
        other => other,
    }
}

impl fmt::Display for Findings {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        for finding in &self.0 {
            let verdict = match finding.verdict {
                Verdict::Good => "ok",
                Verdict::Warning => "LOOK",
                Verdict::Fault => "FAULT",
            };
            writeln!(f, "{verdict:6}{:13}{}", label(finding.subject), finding.said)?;
            if let Some(remedy) = &finding.remedy {
                writeln!(f, "{:19}Type: {remedy}", "")?;
            }
        }
        Ok(())
    }
}
