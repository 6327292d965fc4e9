//! Checks that each command of ours that a page quotes exists, with its flags. Values are not checked, because pages use placeholders.

use super::{
    help::{self, PROGRAMS},
    page::Pages,
};

/// The pages that may quote hidden commands and flags.
const FOR_DEVELOPERS: [&str; 3] = ["docs/CHANGELOG.md", "docs/developing/", "docs/decisions/"];

/// Whether the help shows every part of a command.
#[derive(PartialEq)]
enum Listing {
    Listed,
    Hidden,
}

type Verdict = Result<Listing, String>;

pub(super) fn faults(pages: &Pages<'_>) -> Vec<String> {
    let mut faults = Vec::new();
    for (path, page) in pages {
        let may_be_hidden = FOR_DEVELOPERS.iter().any(|start| path.starts_with(start));
        let whole = page.spans.iter().chain(&page.block_lines).flat_map(|code| {
            commands(code)
                .into_iter()
                .filter_map(move |words| Some((code, with_program(&words)?)))
        });
        let short = page
            .spans
            .iter()
            .filter(|code| !code.starts_with('['))
            .filter_map(|code| Some((code, without_program(commands(code).first()?)?)));
        for (code, verdict) in whole.chain(short) {
            match verdict {
                Err(why) => faults.push(format!("{path}: `{code}`: {why}")),
                Ok(Listing::Hidden) if !may_be_hidden => {
                    faults.push(format!("{path}: the help hides `{code}`"));
                }
                Ok(_) => {}
            }
        }
    }
    faults
}

/// Splits a line of shell into the words of each command. Comments are dropped, and a quoted text becomes a placeholder.
fn commands(line: &str) -> Vec<Vec<&str>> {
    let words = line
        .split(['"', '\''])
        .enumerate()
        .flat_map(|(index, part)| match index % 2 {
            0 => part.split_whitespace().collect(),
            _ => vec!["TEXT"],
        });
    let mut commands = vec![Vec::new()];
    for word in words.take_while(|word| *word != "#") {
        let is_operator = ["|", "\\|", "||", "&&", ">"].contains(&word);
        if let Some(command) = commands.last_mut().filter(|_| !is_operator) {
            command.push(word.trim_matches(['[', ']', ';', ',', ')']));
        }
        if is_operator || word.ends_with(';') {
            commands.push(Vec::new());
        }
    }
    commands
}

/// `None` unless the words run one of our programs.
fn with_program(words: &[&str]) -> Option<Verdict> {
    match words {
        ["sudo", "-u", _, rest @ ..] | ["sudo" | "$", rest @ ..] => with_program(rest),
        [variable, rest @ ..] if variable.contains('=') => with_program(rest),
        ["cargo", "run", "--", rest @ ..] | ["cargo", "run", "--release", "--", rest @ ..] => {
            Some(check("pariksha", rest))
        }
        // The labels that signed formats begin with, such as `pariksha receipt v2`, end in their version.
        ["pariksha", first, .., last]
            if is_version(last) && help::of(&format!("pariksha {first}")).is_none() =>
        {
            None
        }
        [file, rest @ ..] => {
            let program = file.rsplit('/').next()?;
            (program == "pariksha" || PROGRAMS.iter().any(|(name, _)| *name == program))
                .then(|| check(program, rest))
        }
        [] => None,
    }
}

fn is_version(word: &str) -> bool {
    word.trim_start_matches('v')
        .trim_end_matches("\\0")
        .parse::<u8>()
        .is_ok()
}

/// Pages shorten a command to `exam close`, and one of the programs must take that. A quoted message may begin with a command's name
/// too, so a span that no program takes is a fault only if it has a flag or just two words.
fn without_program(words: &[&str]) -> Option<Verdict> {
    let [first, _, ..] = words else { return None };
    let programs = PROGRAMS.iter().map(|(name, _)| *name).chain(["pariksha"]);
    let knows = |program: &&str| match *first {
        "roster" | "result" | "officer" => *program == "parikshactl",
        _ if PROGRAMS.iter().any(|(_, role)| role == first) => *program == "pariksha",
        _ => help::of(program).is_some_and(|help| help.commands().any(|name| name == *first)),
    };
    let verdicts = programs.filter(knows).map(|program| check(program, words));
    let best = verdicts.min_by_key(|verdict| (verdict.is_err(), *verdict == Ok(Listing::Hidden)))?;
    (best.is_ok() || words.len() == 2 || words.iter().any(|word| word.starts_with("--"))).then_some(best)
}

fn check(program: &str, words: &[&str]) -> Verdict {
    let mut help = help::of(program).ok_or("the program has no help")?;
    let (mut listing, mut words) = (Listing::Listed, words.iter());
    while let Some(&word) = words.next() {
        if word.starts_with("--") && word != "--" {
            let flag = word.split('=').next().unwrap_or(word);
            // The first screen of parikshactl has no list of flags, and this command has only the global ones.
            let owner = help::of("parikshactl whoami")
                .filter(|_| help.path == "parikshactl")
                .unwrap_or_else(|| help.clone());
            match owner.flag(flag) {
                Some(entry)
                    if entry.name.contains('<')
                        && flag == word
                        && words
                            .as_slice()
                            .first()
                            .is_some_and(|next| !next.starts_with("--")) =>
                {
                    words.next();
                }
                Some(_) => {}
                None if help.accepts(flag) => {
                    listing = Listing::Hidden;
                    if help.commands().next().is_some() {
                        // The next word may be its value or a command.
                        break;
                    }
                }
                None => return Err(format!("{} has no flag {flag}", help.path)),
            }
        } else if help.commands().next().is_some() {
            let role = PROGRAMS
                .iter()
                .find(|(_, role)| *role == word || (word, *role) == ("ctl", "as-ctl"));
            if let Some((program, _)) = role.filter(|_| help.path == "pariksha") {
                let mut rest = words.as_slice().to_vec();
                // `pariksha ctl` takes this flag for itself, wherever it stands.
                if let Some(at) = rest.iter().position(|flag| (word, *flag) == ("ctl", "--data")) {
                    rest.drain(at..rest.len().min(at + 2));
                }
                return check(program, &rest);
            }
            if word == "help" || !word.starts_with(|letter: char| letter.is_ascii_lowercase()) {
                break;
            }
            if help.commands().all(|name| name != word) {
                listing = Listing::Hidden;
            }
            help = help::of(&format!("{} {word}", help.path))
                .ok_or_else(|| format!("{} has no command {word}", help.path))?;
        }
    }
    Ok(listing)
}
