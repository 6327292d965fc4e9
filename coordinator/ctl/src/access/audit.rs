//! `parikshactl audit` lists the audit log, exports it, and verifies its hash chain. The verification runs locally, so
//! it does not trust the centre.

use std::{
    fs::File,
    io::{BufRead, BufReader},
    path::{Path, PathBuf},
};

use clap::Subcommand;
use ops_api::access::audit::{ExportAudit, ListAudit};
use protocol::{
    audit::{AuditEntry, AuditHead, AuditOutcome, ValueChange},
    wording::and_more,
};
use serde::Serialize;

use crate::{
    client::{Client, piece},
    close::closings::folder,
    failure::Failure,
    files::NewFile,
    output::Output,
    times,
};

/// At most this many changed values are shown for one entry. `--json` prints all of them.
const CHANGES_SHOWN_MAX: usize = 20;

/// The maximum length of a line in an export. It is far above the longest entry, which is a changed roster page.
const LINE_BYTES_MAX: usize = 8 * 1024 * 1024;

#[derive(Debug, Subcommand)]
pub(crate) enum AuditCommand {
    /// Lists the latest entries, the oldest of them first
    List {
        /// Only what this person or token did
        #[arg(long, value_name = "NAME")]
        by: Option<String>,
        /// Only entries with these words, e.g. "sitting 1" or refused
        #[arg(long, value_name = "WORDS")]
        find: Option<String>,
        /// Only entries from this time on: 09:00 (today), or 2027-01-31T09:00
        #[arg(long, value_name = "TIME", value_parser = times::moment)]
        since: Option<times::Moment>,
        /// Only entries before the one with this number
        #[arg(long, value_name = "NUMBER")]
        before: Option<u64>,
        /// How many, up to 1000
        #[arg(long, default_value = "50")]
        limit: u16,
    },
    /// Writes the whole log, one JSON object a line; keep it away from the main server
    Export {
        /// The file to write [default: stdout]
        #[arg(long, value_name = "FILE")]
        out: Option<PathBuf>,
    },
    /// Checks that no entry was altered or removed; with an earlier export, also that the main server still has all of it
    ///
    /// Exit code 7 means that one copy was altered, or that the main server was restored from an older backup.
    Verify {
        /// What `audit export` wrote
        file: Option<PathBuf>,
        /// Check only the file, and do not ask the main server
        #[arg(long, requires = "file")]
        offline: bool,
        /// Also check against the log's hashes signed in an exam's closing and exceptions: its folder, or an observer's
        /// file
        #[arg(long, value_name = "DIR|FILE")]
        closing: Option<PathBuf>,
    },
}

/// The audit log heads that are signed in an exam's editions (its closings and exceptions), each with the edition's
/// number, and the signing key.
#[derive(Default)]
struct SignedHeads {
    heads: Vec<(u32, AuditHead)>,
    key: Option<String>,
}

/// The result of `audit verify`, as `--json` prints it.
#[derive(Debug, Serialize)]
struct Verified<'a> {
    #[serde(flatten)]
    head: AuditHead,
    /// The number of entries that a signature covers. This field, `unsigned` and `key` are absent without `--closing`.
    #[serde(skip_serializing_if = "Option::is_none")]
    signed: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    unsigned: Option<u64>,
    #[serde(skip_serializing_if = "Option::is_none")]
    key: Option<&'a str>,
}

/// Verifies an export's hash chain incrementally, as its bytes arrive.
struct Verifier<'a> {
    signed: &'a SignedHeads,
    source: String,
    head: AuditHead,
    /// The head of an earlier export, which the chain must pass through.
    earlier: AuditHead,
    line: Vec<u8>,
}

pub(crate) async fn run(command: AuditCommand, client: &Client, output: &Output) -> Result<(), Failure> {
    match command {
        AuditCommand::List {
            by,
            find,
            since,
            before,
            limit,
        } => {
            let zone = client.zone().await?;
            let since = since
                .map(|since| since.resolve_ms(&zone, times::now_ms()))
                .transpose()?;
            let since = since.map(|since| u64::try_from(since).unwrap_or_default());
            let entries = client
                .call(ListAudit {
                    by,
                    find,
                    since,
                    before,
                    limit: Some(limit),
                })
                .await?;
            match entries.first() {
                None => output.note("no entry fits"),
                Some(first) if entries.len() == usize::from(limit) => {
                    output.note(&format!("for earlier entries, add --before {}", first.number));
                }
                Some(_) => {}
            }
            output.show(&entries, |entries| {
                entries.iter().map(text).collect::<Vec<_>>().join("\n")
            })
        }
        AuditCommand::Export { out: None } => download(client, |bytes| output.data(bytes)).await,
        AuditCommand::Export { out: Some(path) } if path.is_file() => Err(Failure::Usage(format!(
            "{} exists. An earlier export is evidence, so give another name",
            path.display()
        ))),
        AuditCommand::Export { out: Some(path) } => {
            let mut file = NewFile::create(&path)?;
            download(client, |bytes| file.write(bytes)).await?;
            // A broken chain is evidence, so the file is kept in any case.
            file.finish()?;
            let head = head_of(&path, &SignedHeads::default())?;
            output.show(&head, |head| whole(&path.display().to_string(), head))
        }
        AuditCommand::Verify { file, closing, .. } => {
            verify(file.as_deref(), closing.as_deref(), client, output).await
        }
    }
}

async fn verify(
    file: Option<&Path>,
    closing: Option<&Path>,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let signed = SignedHeads::read(closing)?;
    let earlier = file.map(|file| head_of(file, &signed)).transpose()?;
    let mut verifier = Verifier::new(
        "the main server's audit log".into(),
        earlier.unwrap_or_default(),
        &signed,
    );
    download(client, |bytes| verifier.feed(bytes)).await?;
    let compared =
        earlier.map(|earlier| format!("\nIts first {} entries are those of the file.", earlier.entries));
    output.show(&signed.covering(verifier.finish()?), |verified| {
        whole("The main server's audit log", &verified.head)
            + &compared.unwrap_or_default()
            + &covered(verified)
    })
}

pub(crate) fn verify_offline(path: &Path, closing: Option<&Path>, output: &Output) -> Result<(), Failure> {
    let signed = SignedHeads::read(closing)?;
    output.show(&signed.covering(head_of(path, &signed)?), |verified| {
        whole(&path.display().to_string(), &verified.head) + &covered(verified)
    })?;
    if closing.is_none() {
        output.note("This proves only that the file is consistent: anybody can remove an entry and compute the hashes again. To check it against a signed head, add --closing DIR");
    }
    Ok(())
}

async fn download(
    client: &Client,
    mut take: impl FnMut(&[u8]) -> Result<(), Failure>,
) -> Result<(), Failure> {
    let mut response = client.download(ExportAudit {}).await?;
    while let Some(bytes) = piece(&mut response).await? {
        take(&bytes)?;
    }
    Ok(())
}

fn head_of(path: &Path, signed: &SignedHeads) -> Result<AuditHead, Failure> {
    let failed = |error| Failure::file(path, &error);
    let mut reader = BufReader::new(File::open(path).map_err(failed)?);
    let mut verifier = Verifier::new(path.display().to_string(), AuditHead::default(), signed);
    while let bytes @ [_, ..] = reader.fill_buf().map_err(failed)? {
        verifier.feed(bytes)?;
        let count = bytes.len();
        reader.consume(count);
    }
    verifier.finish()
}

impl SignedHeads {
    fn read(closing: Option<&Path>) -> Result<Self, Failure> {
        let all = closing.map(folder::read_proofs).transpose()?.unwrap_or_default();
        let head = |one: &folder::Signed| {
            let edition = &one.proof.manifest.edition;
            let (entries, hash) = (edition.audit_entries, edition.audit_hash);
            (one.number(), AuditHead { entries, hash })
        };
        Ok(Self {
            heads: all.iter().map(head).collect(),
            key: all.first().map(|one| one.proof.manifest.key.clone()),
        })
    }

    /// Builds the result for a log that ends at `head` and has been verified against all signed heads.
    fn covering(&self, head: AuditHead) -> Verified<'_> {
        let signed = self.heads.iter().map(|(_, head)| head.entries).max();
        Verified {
            head,
            signed,
            unsigned: signed.map(|signed| head.entries - signed),
            key: self.key.as_deref(),
        }
    }
}

impl<'a> Verifier<'a> {
    fn new(source: String, earlier: AuditHead, signed: &'a SignedHeads) -> Self {
        Self {
            signed,
            source,
            head: AuditHead::default(),
            earlier,
            line: Vec::new(),
        }
    }

    fn feed(&mut self, bytes: &[u8]) -> Result<(), Failure> {
        for part in bytes.split_inclusive(|byte| *byte == b'\n') {
            self.line.extend_from_slice(part);
            if part.ends_with(b"\n") || self.line.len() > LINE_BYTES_MAX {
                self.end_line()?;
            }
        }
        Ok(())
    }

    fn end_line(&mut self) -> Result<(), Failure> {
        let line = std::mem::take(&mut self.line);
        if line.trim_ascii().is_empty() {
            return Ok(());
        }
        // Strip the byte order mark that Windows tools may add.
        let entry = serde_json::from_slice(line.strip_prefix("\u{feff}".as_bytes()).unwrap_or(&line))
            .map_err(|_| self.broken(format!("entry {} cannot be read", self.head.entries + 1)))?;
        self.head = self.head.verify(&entry).map_err(|error| self.broken(error))?;
        let differs =
            |(_, signed): &&(u32, AuditHead)| signed.entries == self.head.entries && *signed != self.head;
        if let Some((number, signed)) = self.signed.heads.iter().find(differs) {
            return Err(self.broken(format!(
                "its first {} entries are not those that edition {number} signed. One was altered, added or removed; or this is the log of another installation, or of one that was restored in between",
                signed.entries
            )));
        }
        if self.head.entries == self.earlier.entries && self.head != self.earlier {
            return Err(self.broken("it does not begin with the file's entries. One of them was rewritten, or the main server was restored from an older backup"));
        }
        Ok(())
    }

    fn finish(mut self) -> Result<AuditHead, Failure> {
        self.end_line()?;
        if let Some((number, signed)) = self
            .signed
            .heads
            .iter()
            .find(|(_, signed)| signed.entries > self.head.entries)
        {
            return Err(self.broken(format!(
                "it has {} entries, and edition {number} signed {}. Its end was removed, or it is older than that edition: then name an earlier observer's file",
                self.head.entries, signed.entries
            )));
        }
        match (self.head.entries, self.earlier.entries) {
            (0, _) => Err(self.broken("it has no entries")),
            (now, then) if now < then => Err(self.broken(format!("it has {now} entries, and the file {then}. Its end was removed, or the main server was restored from an older backup"))),
            _ => Ok(self.head),
        }
    }

    fn broken(&self, why: impl std::fmt::Display) -> Failure {
        Failure::NotProved(format!("{}: {why}", self.source))
    }
}

fn whole(source: &str, head: &AuditHead) -> String {
    format!(
        "{source} has {} entries in an unbroken chain. The last hash is {}",
        head.entries, head.hash
    )
}

fn covered(verified: &Verified) -> String {
    match (verified.signed, verified.unsigned, verified.key) {
        (Some(signed), Some(unsigned), Some(key)) => {
            format!(
                "\nIts first {signed} entries are signed by the key {key}\nNo signature covers the {unsigned} later entries."
            )
        }
        _ => String::new(),
    }
}

fn text(entry: &AuditEntry) -> String {
    let outcome = match entry.outcome {
        AuditOutcome::Done => String::new(),
        other => format!(" ({})", other.name()),
    };
    let change = |ValueChange { field, old, new }: &ValueChange| match (old.as_str(), new.as_str()) {
        ("", new) => format!("{field}: {new}"),
        (old, "") => format!("{field}: {old} -> none"),
        (old, new) => format!("{field}: {old} -> {new}"),
    };
    let mut lines = vec![
        format!(
            "{:<6} {}  {}: {}{outcome}",
            entry.number,
            times::shown(entry.at.0),
            entry.by,
            entry.operation
        ),
        entry.subject.clone(),
    ];
    lines.extend((!entry.reason.is_empty()).then(|| format!("reason: {}", entry.reason)));
    lines.extend(entry.changes.iter().take(CHANGES_SHOWN_MAX).map(change));
    if let more @ 1.. = entry.changes.len().saturating_sub(CHANGES_SHOWN_MAX) {
        lines.push(format!("{} (--json lists all)", and_more(more)));
    }
    lines.retain(|line| !line.is_empty());
    lines.join("\n       ")
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::close::closings::folder::tests::Sample;

    /// Writes a valid audit log with one entry for each of `subjects`, and returns its head.
    fn export(path: &Path, subjects: &[&str]) -> AuditHead {
        let (mut head, mut lines) = (AuditHead::default(), Vec::new());
        for subject in subjects {
            let entry = head.link(AuditEntry {
                subject: (*subject).to_owned(),
                ..AuditEntry::default()
            });
            head = entry.head();
            lines.push(serde_json::to_string(&entry).unwrap());
        }
        std::fs::write(path, lines.join("\n")).unwrap();
        head
    }

    #[test]
    fn a_rehashed_or_shortened_log_does_not_fit_the_signed_head() {
        let place = tempfile::tempdir().unwrap();
        let path = place.path().join("audit.jsonl");
        let closing = Sample {
            number: 1,
            audit: export(&path, &["a", "b", "c"]),
            ..Sample::default()
        };
        closing.write(place.path());
        let signed = SignedHeads::read(Some(place.path())).unwrap();

        export(&path, &["a", "b", "c", "d", "e"]);
        let verified = signed.covering(head_of(&path, &signed).unwrap());
        assert_eq!((verified.signed, verified.unsigned), (Some(3), Some(2)));

        for (forged, words) in [
            (&["a", "c", "d", "e"][..], "not those that edition 1 signed"),
            (&["a", "b"][..], "it has 2 entries"),
        ] {
            export(&path, forged);
            assert!(head_of(&path, &SignedHeads::default()).is_ok());
            let failure = head_of(&path, &signed).unwrap_err();
            assert!(
                failure.exit_code() == 7 && failure.to_string().contains(words),
                "{failure}"
            );
        }
    }
}
