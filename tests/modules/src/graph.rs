//! Which modules of a crate use which, and where that goes in a circle. Compared are modules that lie beside each other, on every
//! level: what is below a module counts as the module itself. A module and what it is made of may use each other.
//!
//! The [`GROUPS`] only sort modules for the reader, so they may use each other. The modules inside them are compared as if they were
//! siblings, with each other and with the modules beside the groups.

use std::{
    collections::{BTreeMap, BTreeSet},
    fs, io,
    path::Path as File,
};

use crate::source::{Path, Source};

/// Steps from one re-export to the next.
const STEPS_MAX: usize = 8;

/// The folders by which the centre's crates sort their subjects. A module of such a name is a group only if its own file names no path.
const GROUPS: [&str; 8] = [
    "prepare",
    "exam_day",
    "close",
    "mark",
    "publish",
    "access",
    "machines",
    "programmes",
];

/// The modules of one crate by their paths; the root's is empty.
#[derive(Debug, Default)]
pub(crate) struct Modules(BTreeMap<Path, Source>);

/// Who uses whom within one module, with a path that shows it.
type Uses = BTreeMap<String, BTreeMap<String, String>>;

impl Modules {
    /// Reads the sources below a folder.
    pub(crate) fn read(folder: &File) -> io::Result<Self> {
        let mut all = BTreeMap::new();
        collect(folder, &Vec::new(), &mut all)?;
        Ok(Self(all))
    }

    /// The modules that have a file but no `mod`. The compiler never sees them, so their tests never run.
    pub(crate) fn undeclared(&self) -> Vec<String> {
        let is_undeclared = |path: &&Path| {
            path.split_last().is_some_and(|(name, parent)| {
                self.0
                    .get(parent)
                    .is_some_and(|source| !source.declared.contains(name))
            })
        };
        self.0
            .keys()
            .filter(is_undeclared)
            .map(|path| path.join("::"))
            .collect()
    }

    /// Leaves out the modules that only tests have.
    pub(crate) fn without_tests(self) -> Self {
        let Self(mut all) = self;
        let for_tests: Vec<Path> = all
            .iter()
            .flat_map(|(path, source): (&Path, &Source)| {
                source
                    .for_tests
                    .iter()
                    .map(|name| [&path[..], std::slice::from_ref(name)].concat())
            })
            .collect();
        all.retain(|path, _| !for_tests.iter().any(|test| path.starts_with(test)));
        Self(all)
    }

    /// Every circle: where it is, and its steps.
    pub(crate) fn circles(&self) -> Vec<(String, Vec<String>)> {
        let mut within: BTreeMap<Path, Uses> = BTreeMap::new();
        for (module, source) in &self.0 {
            let user = self.ungrouped(module);
            for written in &source.paths {
                let Some(used) = self.absolute(module, written, STEPS_MAX) else {
                    continue;
                };
                let used = self.ungrouped(&self.module_of(&used, STEPS_MAX));
                let same = user
                    .iter()
                    .zip(&used)
                    .take_while(|(one, other)| one == other)
                    .count();
                if let (Some(from), Some(to)) = (user.get(same), used.get(same)) {
                    let uses = within.entry(user[..same].to_vec()).or_default();
                    let shown = format!("{} names {}", module.join("::"), written.join("::"));
                    uses.entry(from.clone())
                        .or_default()
                        .entry(to.clone())
                        .or_insert(shown);
                }
            }
        }
        let place = |path: &Path| {
            if path.is_empty() {
                "the root".to_owned()
            } else {
                path.join("::")
            }
        };
        within
            .iter()
            .filter_map(|(path, uses)| Some((place(path), circle(uses)?)))
            .collect()
    }

    /// Joins each group on a module's path with the name below it, so that the two count as one level.
    fn ungrouped(&self, module: &Path) -> Path {
        let mut levels = Path::new();
        for (depth, name) in module.iter().enumerate() {
            match levels.last_mut() {
                Some(group) if self.is_group(&module[..depth]) => *group = format!("{group}::{name}"),
                _ => levels.push(name.clone()),
            }
        }
        levels
    }

    fn is_group(&self, module: &[String]) -> bool {
        module.last().is_some_and(|name| GROUPS.contains(&name.as_str()))
            && self.0.get(module).is_some_and(|source| source.paths.is_empty())
    }

    /// A written path from the crate's root; `None` for other crates.
    fn absolute(&self, module: &Path, written: &[String], steps: usize) -> Option<Path> {
        let (first, rest) = written.split_first()?;
        match first.as_str() {
            "crate" => Some(rest.to_vec()),
            "self" => Some([module, rest].concat()),
            "super" => {
                let above = module[..module.len().checked_sub(1)?].to_vec();
                match rest.first().map(String::as_str) {
                    Some("super") => self.absolute(&above, rest, steps),
                    _ => Some([&above[..], rest].concat()),
                }
            }
            name => {
                let imported = self
                    .0
                    .get(module)?
                    .imports
                    .get(name)
                    .filter(|path| path[..] != written[..1]);
                if let (Some(imported), Some(steps)) = (imported, steps.checked_sub(1)) {
                    return Some([self.absolute(module, imported, steps)?, rest.to_vec()].concat());
                }
                let below = [&module[..], &[name.to_owned()]].concat();
                self.0.contains_key(&below).then(|| [module, written].concat())
            }
        }
    }

    /// The module that an item is defined in, through re-exports.
    fn module_of(&self, item: &[String], steps: usize) -> Path {
        let length = (0..=item.len())
            .rev()
            .find(|length| self.0.contains_key(&item[..*length]));
        let module = item[..length.unwrap_or_default()].to_vec();
        let name = item.get(module.len());
        let exported = name.and_then(|name| self.0.get(&module)?.imports.get(name));
        if let (Some(exported), Some(steps)) = (exported, steps.checked_sub(1))
            && let Some(meant) = self.absolute(&module, exported, steps)
            && meant != item[..=module.len()]
        {
            return self.module_of(&[&meant[..], &item[module.len() + 1..]].concat(), steps);
        }
        module
    }
}

fn collect(folder: &File, path: &Path, all: &mut BTreeMap<Path, Source>) -> io::Result<()> {
    for entry in fs::read_dir(folder)? {
        let file = entry?.path();
        let name = file
            .file_stem()
            .unwrap_or_default()
            .to_string_lossy()
            .into_owned();
        let below = [&path[..], std::slice::from_ref(&name)].concat();
        if file.is_dir() {
            // Programs of their own.
            if name != "bin" {
                collect(&file, &below, all)?;
            }
        } else if file.extension().is_some_and(|ending| ending == "rs") {
            // Beside a library, `main.rs` is the root of another crate.
            if name == "main" && file.with_file_name("lib.rs").exists() {
                continue;
            }
            let is_root = path.is_empty() && matches!(name.as_str(), "lib" | "main");
            let module = if is_root { Vec::new() } else { below };
            all.insert(module, Source::read(&fs::read_to_string(&file)?));
        }
    }
    Ok(())
}

/// The steps of one circle, if there is any.
fn circle(uses: &Uses) -> Option<Vec<String>> {
    uses.keys().find_map(|start| {
        let mut seen = BTreeSet::new();
        let mut ways: Vec<(&String, Vec<String>)> = vec![(start, Vec::new())];
        while let Some((module, way)) = ways.pop() {
            for (used, shown) in uses.get(module).into_iter().flatten() {
                let way = [&way[..], &[format!("{module} uses {used}: {shown}")]].concat();
                if used == start {
                    return Some(way);
                }
                if seen.insert(used) {
                    ways.push((used, way));
                }
            }
        }
        None
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    fn modules(sources: &[(&str, &str)]) -> Modules {
        let path = |name: &str| {
            name.split("::")
                .filter(|part| !part.is_empty())
                .map(str::to_owned)
                .collect()
        };
        let all = sources
            .iter()
            .map(|(name, text)| (path(name), Source::read(text)));
        Modules(all.collect())
    }

    #[test]
    fn a_circle_is_found_through_re_exports_and_below_modules() {
        let root = ("", "mod a; mod b; pub use a::Thing;");
        let one_way = modules(&[root, ("a", "pub struct Thing;"), ("b", "use crate::Thing;")]);
        assert!(one_way.circles().is_empty());
        let both = modules(&[
            root,
            ("a", "mod deep;"),
            ("a::deep", "fn f() { crate::b::g() }"),
            ("b", "use crate::Thing;"),
        ]);
        let circles = both.circles();
        assert_eq!(circles.len(), 1);
        assert_eq!(circles[0].1[0], "a uses b: a::deep names crate::b::g");
    }

    #[test]
    fn groups_may_use_each_other_but_the_modules_inside_them_may_not() {
        let grouped = |group: &str, papers: &str| {
            modules(&[
                ("", "mod prepare; mod exam_day; mod query;"),
                ("prepare", group),
                ("prepare::sittings", "use crate::exam_day::counts;"),
                ("prepare::papers", papers),
                ("exam_day", "mod counts; mod status;"),
                ("exam_day::counts", ""),
                ("exam_day::status", "use crate::prepare::papers;"),
                ("query", "use crate::exam_day::status;"),
            ])
            .circles()
        };
        let group = "mod sittings; mod papers;";
        assert!(grouped(group, "").is_empty());
        assert_eq!(
            grouped(group, "use crate::exam_day::status;")[0].1[1],
            "prepare::papers uses exam_day::status: prepare::papers names crate::exam_day::status"
        );
        assert_eq!(grouped(group, "use crate::query;")[0].1.len(), 3);
        // With code of its own, `prepare` is one module again.
        let with_code = "mod sittings; mod papers; use crate::query;";
        assert_eq!(grouped(with_code, "").len(), 1);
    }

    #[test]
    fn a_file_without_its_mod_is_found() {
        let all = modules(&[
            ("", "#[cfg(test)] mod tests;"),
            ("tests", "pub mod a; // mod b;"),
            ("tests::a", ""),
            ("tests::b", ""),
        ]);
        assert_eq!(all.undeclared(), ["tests::b"]);
    }

    #[test]
    fn a_module_and_its_parts_may_use_each_other() {
        let all = modules(&[
            ("", "mod a;"),
            ("a", "mod part; use part::X;"),
            ("a::part", "use super::Y;"),
        ]);
        assert!(all.circles().is_empty());
    }
}
