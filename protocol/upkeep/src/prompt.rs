//! Asks a person for what `setup` cannot discover: the invitation, and the address that other machines should use.

use std::{
    fs::{self, File},
    io::{self, BufRead, IsTerminal, Read, Write},
    net::IpAddr,
    path::{Path, PathBuf},
};

use anyhow::{Context, Result, bail, ensure};
use protocol::wire::{invitation::Invitation, join::JoinToken};

use crate::{machine, package::Package, system::run};

/// The folder that `parikshactl node invite --stick` creates on a USB drive.
pub const STICK_FOLDER: &str = "pariksha";

pub const EXTENSION: &str = "invitation";

/// The folders under which USB drives are mounted, each with the depth to search.
const MOUNTS: [(&str, u8); 3] = [("/media", 2), ("/run/media", 2), ("/mnt", 1)];

/// The maximum size of an invitation file or a typed answer.
const BYTES_MAX: u64 = 8192;

/// Asks `question` at the terminal and returns the answer. Without a terminal, it fails with an error that names `flag`
/// as the alternative.
pub fn ask(question: &str, flag: &str) -> Result<String> {
    ensure!(
        io::stdin().is_terminal(),
        "nobody is at the terminal to be asked: give {flag}"
    );
    let mut terminal = io::stderr().lock();
    write!(terminal, "{question} ")?;
    terminal.flush()?;
    let mut answer = String::new();
    io::stdin().lock().take(BYTES_MAX).read_line(&mut answer)?;
    ensure!(!answer.trim().is_empty(), "nothing was changed");
    Ok(answer.trim().to_owned())
}

/// Like [`ask`], but keeps reading while the answer is an incomplete invitation, because mail breaks it into lines.
pub fn ask_for_invitation(question: &str, flag: &str) -> Result<String> {
    let mut text = ask(question, flag)?;
    while text.contains("pkj1") && text.parse::<Invitation>().is_err() && (text.len() as u64) < BYTES_MAX {
        match ask("Paste the rest of it, or press Enter:", flag) {
            Ok(more) => text.push_str(&more),
            Err(_) => break,
        }
    }
    Ok(text)
}

/// Obtains the invitation from `given`, which is its text or a file. Without `given`, it looks on USB drives, and then
/// asks the person to paste it.
pub fn invitation(given: Option<&str>) -> Result<Invitation> {
    let text = match given {
        Some(given) if Path::new(given).is_file() => read(Path::new(given))?,
        Some(given) => given.to_owned(),
        None => match on_a_stick()? {
            Some(file) => read(&file)?,
            None => ask_for_invitation(
                "Paste the invitation that the board sent, and press Enter:",
                "the invitation after `setup`",
            )?,
        },
    };
    text.parse().ok().context(
        "this is not a whole invitation, nor a file with one; nothing was changed. It begins with pkj1-, and ends with = and six signs: copy it again",
    )
}

/// Fails if `invited` is from a different centre than the one that this machine has joined with `identity`.
pub fn refuse_another_centre(package: Package, identity: &link::Identity, invited: &JoinToken) -> Result<()> {
    let Package { name, data } = package;
    ensure!(
        identity.authorities().fingerprint() == invited.ca_fingerprint.0.into(),
        "nothing was changed: this machine belongs to another main server than the invitation. If it was set up by mistake and holds \
         no exam, put that aside, and give the command again:\n  sudo systemctl stop {name} && for old in {data} /etc/pariksha; \
         do [ ! -e $old ] || sudo mv $old $old.$(date +%s); done"
    );
    Ok(())
}

/// Chooses the address by which others reach this machine. It uses `given`, or else the first of `likely` that the
/// machine has, or else its only address, and otherwise asks.
pub fn address(given: Option<IpAddr>, likely: &[IpAddr]) -> Result<IpAddr> {
    let own = machine::addresses();
    let listed = own.iter().map(ToString::to_string).collect::<Vec<_>>().join(", ");
    let address = match (
        given.or(likely.iter().copied().find(|one| own.contains(one))),
        own.as_slice(),
    ) {
        (Some(address), _) | (None, &[address]) => address,
        (None, []) => bail!(
            "this machine has no address in a network. Plug its cable in; `ip address` shows what it has"
        ),
        (None, _) => {
            let question =
                format!("This machine has the addresses {listed}. Which one do the other computers use?");
            let answer = ask(&question, &format!("--address and one of {listed}"))?;
            answer
                .parse()
                .ok()
                .with_context(|| format!("`{answer}` is none of {listed}"))?
        }
    };
    ensure!(
        machine::is_here(address) && !address.is_unspecified(),
        "{address} is not this machine's; it has {listed}"
    );
    Ok(address)
}

fn read(file: &Path) -> Result<String> {
    let mut bytes = Vec::new();
    let read = File::open(file).and_then(|file| file.take(BYTES_MAX).read_to_end(&mut bytes));
    read.with_context(|| format!("{} cannot be read", file.display()))?;
    // Notepad's "Unicode" is UTF-16, so drop its zero bytes and its byte order mark.
    bytes.retain(|byte| !matches!(byte, 0 | 0xfe | 0xff));
    Ok(String::from_utf8_lossy(&bytes).into_owned())
}

/// Finds an invitation file on a USB drive. If there are several, it picks the one named after this machine, or asks.
fn on_a_stick() -> Result<Option<PathBuf>> {
    let mut files: Vec<PathBuf> = MOUNTS
        .iter()
        .flat_map(|(mount, depth)| below(Path::new(mount), *depth))
        .collect();
    files.sort();
    let name_of = |file: &PathBuf| {
        file.file_stem()
            .unwrap_or_default()
            .to_string_lossy()
            .into_owned()
    };
    let named = |name: &str| {
        files
            .iter()
            .find(|file| name_of(file).eq_ignore_ascii_case(name))
            .cloned()
    };
    if files.len() <= 1 {
        return Ok(files.first().cloned());
    }
    if let Some(file) = named(&run("hostname", &["-s"]).unwrap_or_default()) {
        return Ok(Some(file));
    }
    let names = files.iter().map(name_of).collect::<Vec<_>>().join(", ");
    let flag = format!("one invitation after `setup`, such as {}", files[0].display());
    let answer = ask(
        &format!("The USB drive has invitations for {names}. Which is this machine?"),
        &flag,
    )?;
    named(&answer)
        .with_context(|| format!("`{answer}` is none of {names}"))
        .map(Some)
}

fn below(folder: &Path, depth: u8) -> Vec<PathBuf> {
    let entries = |folder: &Path| {
        fs::read_dir(folder)
            .into_iter()
            .flatten()
            .flatten()
            .map(|entry| entry.path())
    };
    let here = entries(&folder.join(STICK_FOLDER))
        .filter(|file| file.extension().is_some_and(|end| end == EXTENSION));
    let mut found: Vec<PathBuf> = here.collect();
    if depth > 0 {
        found.extend(entries(folder).flat_map(|inner| below(&inner, depth - 1)));
    }
    found
}
