//! What one module names: its imports, every path in its code, and the modules below it that only tests have.

use std::collections::{BTreeMap, BTreeSet};

use crate::tokens::{Token, tokens};

/// A path as it is written, or from the crate's root.
pub(crate) type Path = Vec<String>;

/// A module's own words.
#[derive(Debug, Default)]
pub(crate) struct Source {
    /// What an imported name stands for, as written.
    pub(crate) imports: BTreeMap<String, Path>,
    /// Paths, as written.
    pub(crate) paths: BTreeSet<Path>,
    /// The names of all modules that it declares.
    pub(crate) declared: BTreeSet<String>,
    /// Modules in files of their own that are built for tests alone.
    pub(crate) for_tests: BTreeSet<String>,
}

impl Source {
    pub(crate) fn read(text: &str) -> Self {
        let tokens = tokens(text);
        let mut source = Self::default();
        let declarations = tokens.windows(2).filter(|pair| shown(&pair[0]) == "mod");
        source
            .declared
            .extend(declarations.map(|pair| shown(&pair[1]).to_owned()));
        let mut at = 0;
        while at < tokens.len() {
            at = source.next(&tokens, at);
        }
        source
    }

    fn next(&mut self, tokens: &[Token], at: usize) -> usize {
        if let Some(end) = self.test_module(tokens, at) {
            return end;
        }
        match &tokens[at] {
            Token::Name(name) if name == "use" => {
                let end = position(tokens, at, ';');
                self.import(&tokens[at + 1..end], &[]);
                end
            }
            Token::Name(_) => {
                let (path, end) = path_at(tokens, at);
                if path.len() > 1 {
                    self.paths.insert(path);
                }
                end
            }
            Token::Sign(_) | Token::Path => at + 1,
        }
    }

    /// Passes over `#[cfg(test)] mod …`, in this file or in one of its own.
    fn test_module(&mut self, tokens: &[Token], at: usize) -> Option<usize> {
        let written: Vec<&str> = tokens.get(at..at + 9)?.iter().map(shown).collect();
        let is_one = written[..8] == ["#", "[", "cfg", "(", "test", ")", "]", "mod"];
        let is_public = written[..8] == ["#", "[", "cfg", "(", "test", ")", "]", "pub"];
        if is_public {
            let place = tokens[at..].iter().position(|token| shown(token) == "mod")?;
            return (place < 14).then(|| self.skipped(tokens, at + place + 1));
        }
        is_one.then(|| self.skipped(tokens, at + 8))
    }

    /// From a module's name to behind it.
    fn skipped(&mut self, tokens: &[Token], name: usize) -> usize {
        if tokens.get(name + 1) == Some(&Token::Sign(';')) {
            self.for_tests.insert(shown(&tokens[name]).to_owned());
            return name + 2;
        }
        let mut depth = 0_usize;
        for (place, token) in tokens.iter().enumerate().skip(name + 1) {
            match token {
                Token::Sign('{') => depth += 1,
                Token::Sign('}') if depth == 1 => return place + 1,
                Token::Sign('}') => depth = depth.saturating_sub(1),
                Token::Sign(_) | Token::Name(_) | Token::Path => {}
            }
        }
        tokens.len()
    }

    /// One tree of an import: `a::{b, c as d, e::f}`.
    fn import(&mut self, tree: &[Token], before: &[String]) {
        let mut path = before.to_vec();
        let mut name = None;
        for (place, token) in tree.iter().enumerate() {
            match token {
                Token::Name(word) if word == "as" => {
                    name = tree.get(place + 1).map(|token| shown(token).to_owned());
                    break;
                }
                Token::Name(word) if word == "self" && !path.is_empty() => {}
                Token::Name(word) => path.push(word.clone()),
                Token::Sign('{') => {
                    let inside = &tree[place + 1..tree.len().saturating_sub(1)];
                    for branch in branches(inside) {
                        self.import(branch, &path);
                    }
                    return;
                }
                Token::Sign(_) | Token::Path => {}
            }
        }
        if let Some(last) = path.last().cloned() {
            self.imports.insert(name.unwrap_or(last), path.clone());
            self.paths.insert(path);
        }
    }
}

fn shown(token: &Token) -> &str {
    match token {
        Token::Name(name) => name,
        Token::Path => "::",
        Token::Sign('#') => "#",
        Token::Sign('[') => "[",
        Token::Sign(']') => "]",
        Token::Sign('(') => "(",
        Token::Sign(')') => ")",
        Token::Sign(_) => "",
    }
}

fn position(tokens: &[Token], from: usize, sign: char) -> usize {
    let found = tokens[from..]
        .iter()
        .position(|token| *token == Token::Sign(sign));
    found.map_or(tokens.len(), |place| from + place)
}

/// `a::b::c` from here on, and where it ends.
fn path_at(tokens: &[Token], from: usize) -> (Path, usize) {
    let mut path = Vec::new();
    let mut at = from;
    while let Some(Token::Name(name)) = tokens.get(at) {
        path.push(name.clone());
        at += 1;
        if tokens.get(at) != Some(&Token::Path) {
            break;
        }
        at += 1;
    }
    (path, at)
}

/// What stands between the commas, braces within left whole.
fn branches(tokens: &[Token]) -> Vec<&[Token]> {
    let mut depth = 0_usize;
    let mut all = Vec::new();
    let mut from = 0;
    for (place, token) in tokens.iter().enumerate() {
        match token {
            Token::Sign('{') => depth += 1,
            Token::Sign('}') => depth = depth.saturating_sub(1),
            Token::Sign(',') if depth == 0 => {
                all.push(&tokens[from..place]);
                from = place + 1;
            }
            Token::Sign(_) | Token::Name(_) | Token::Path => {}
        }
    }
    all.push(&tokens[from..]);
    all
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn imports_and_paths_are_seen_and_tests_are_not() {
        let source = Source::read(
            "use super::{a::{self, B as C}, d}; #[cfg(test)] mod tests; fn f() { crate::e::g(); d::h::<u8>() }\n\
             #[cfg(test)]\nmod more { use super::x; fn y() { if true { z::q() } } }\nfn last() { i::j() }",
        );
        let paths: Vec<String> = source.paths.iter().map(|path| path.join("::")).collect();
        assert_eq!(
            paths,
            [
                "crate::e::g",
                "d::h",
                "i::j",
                "super::a",
                "super::a::B",
                "super::d"
            ]
        );
        assert_eq!(source.imports["C"].join("::"), "super::a::B");
        assert!(source.for_tests.contains("tests") && source.for_tests.len() == 1);
    }
}
