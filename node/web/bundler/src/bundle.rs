//! Bundles a page's modules into one file per loading step: the entry point, the modules that load while the candidate
//! types, and each part that is loaded on demand. Within a file, each module is wrapped in its own block, and modules
//! share their exports through the `pageModules` object.
//!
//! It supports only the simple module syntax that the page is written in, and rejects anything else with its file and
//! line.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
};

/// How a page's modules are divided into the files that a browser loads. Modules are named by the paths at which they are served.
#[derive(Debug)]
pub struct Plan {
    /// The entry point, which the HTML document loads.
    pub start: &'static str,
    /// The root module of the second loading step. It must also import every module that several on-demand files share.
    pub parts: &'static str,
    /// Whether the bundles for all other `import()` calls depend on `parts`.
    pub later: Later,
    /// Modules that are bundled with all their imports, for use without the page.
    pub standalone: &'static [&'static str],
    /// The path prefix of the page's own modules. Other modules are borrowed from another page: they may be unused, and
    /// their `import()` calls are not followed.
    pub own_prefix: &'static str,
}

/// When a bundle that is loaded on demand also loads [`Plan::parts`].
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Later {
    /// Always.
    AfterParts,
    /// Only if it imports a module that is bundled in [`Plan::parts`].
    AfterPartsIfNeeded,
}

/// The modules' texts by path, with comments blanked so that line numbers are unchanged.
pub(crate) type Sources = BTreeMap<String, String>;

/// One output file of bundled modules.
#[derive(Debug, Default)]
pub(crate) struct Bundle {
    /// The path of the bundle's root module, which is also the file's name.
    pub(crate) name: String,
    pub(crate) lines: Vec<Line>,
}

#[derive(Debug)]
pub(crate) struct Line {
    pub(crate) text: String,
    /// The source module and line number (from 0), or `None` for a line that the bundler added.
    pub(crate) source: Option<(String, usize)>,
}

#[derive(Default)]
struct Module {
    /// The module's lines with their numbers. Imports are rewritten to read from `pageModules`, and export syntax is
    /// removed.
    lines: Vec<(usize, String)>,
    /// The modules that it imports statically, which must run before it.
    imports: Vec<String>,
    /// The modules that it loads on demand with `import()`.
    later: BTreeSet<String>,
    /// The exported names, each with the source text of its field in the module's exports object.
    exports: BTreeMap<String, String>,
}

/// Bundles `sources` according to `plan`. Fails if one of the page's own modules is never imported.
pub(crate) fn bundle(plan: &Plan, sources: &Sources) -> Result<Vec<Bundle>, String> {
    let page = Page::read(sources, [plan.start, plan.parts])?;
    let mut places = BTreeMap::new();
    let mut files = vec![
        page.file(plan.start, None, &mut places)?,
        page.file(plan.parts, Some(plan.start), &mut places)?,
    ];
    let own = || {
        page.modules
            .iter()
            .filter(|(name, _)| name.starts_with(plan.own_prefix))
    };
    let later: BTreeSet<&String> = own().flat_map(|(_, module)| &module.later).collect();
    for name in later.into_iter().filter(|name| *name != plan.parts) {
        let mut imported = Vec::new();
        page.follow(name, &mut Vec::new(), &mut imported)?;
        let needs_parts = plan.later == Later::AfterParts
            || imported.iter().any(|each| places.get(each) == Some(&plan.parts));
        let before = if needs_parts { plan.parts } else { plan.start };
        files.push(page.file(name, Some(before), &mut places)?);
    }
    for name in plan.standalone {
        files.push(page.file(name, None, &mut BTreeMap::new())?);
    }
    match own().find(|(name, _)| !plan.standalone.contains(name) && !places.contains_key(*name)) {
        Some((unused, _)) => Err(format!("{unused}: no module imports it")),
        None => Ok(files),
    }
}

struct Page<'a> {
    modules: BTreeMap<&'a str, Module>,
    /// [`Plan::start`] and [`Plan::parts`], the bundles on which later ones may depend.
    steps: [&'a str; 2],
}

impl<'a> Page<'a> {
    fn read(sources: &'a Sources, steps: [&'a str; 2]) -> Result<Self, String> {
        let mut modules = BTreeMap::new();
        for (name, text) in sources {
            modules.insert(name.as_str(), module(name, text, sources)?);
        }
        Ok(Self { modules, steps })
    }

    /// Bundles the module `name` with its imports, except those that are already in one of `self.steps`. The new bundle
    /// imports `pageModules` from the bundle `before`. `places` maps each module to its bundle, and is updated.
    fn file(
        &'a self,
        name: &'a str,
        before: Option<&str>,
        places: &mut BTreeMap<&'a str, &'a str>,
    ) -> Result<Bundle, String> {
        let mut order = Vec::new();
        self.follow(name, &mut Vec::new(), &mut order)?;
        let mut file = Bundle {
            name: name.to_owned(),
            lines: Vec::new(),
        };
        match before {
            None => file.add("export const pageModules = {};"),
            Some(before) => {
                let before = relative(name, before);
                file.add(&format!("import {{ pageModules }} from \"{before}\";"));
                file.add("export { pageModules };");
            }
        }
        for each in order {
            match *places.entry(each).or_insert(name) {
                place if place == name => file.add_module(each, &self.modules[each]),
                place if self.steps.contains(&place) => {}
                other => {
                    return Err(format!(
                        "{each}: {other} and {name} both import it, and either may be loaded without the other; import it in {}",
                        self.steps[1]
                    ));
                }
            }
        }
        let names: Vec<&str> = self.modules[name].exports.keys().map(String::as_str).collect();
        file.add(&format!(
            "export const {{ {} }} = pageModules[\"{name}\"];",
            names.join(", ")
        ));
        Ok(file)
    }

    /// Appends `name` to `order` after all its transitive imports. `way` is the current import path, for detecting
    /// cycles.
    fn follow(
        &'a self,
        name: &'a str,
        way: &mut Vec<&'a str>,
        order: &mut Vec<&'a str>,
    ) -> Result<(), String> {
        if order.contains(&name) {
            return Ok(());
        }
        if way.contains(&name) {
            return Err(format!("{name}: it imports itself, by way of {}", way.join(", ")));
        }
        way.push(name);
        for import in &self.modules[name].imports {
            self.follow(import, way, order)?;
        }
        way.pop();
        order.push(name);
        Ok(())
    }
}

impl Bundle {
    pub(crate) fn text(&self) -> String {
        self.lines
            .iter()
            .fold(String::new(), |text, line| text + &line.text + "\n")
    }

    fn add(&mut self, text: &str) {
        self.lines.push(Line {
            text: text.to_owned(),
            source: None,
        });
    }

    fn add_module(&mut self, name: &str, module: &Module) {
        self.add("{");
        for (number, text) in &module.lines {
            self.lines.push(Line {
                text: moved(text, name, &self.name),
                source: Some((name.to_owned(), *number)),
            });
        }
        let exports: Vec<&str> = module.exports.values().map(String::as_str).collect();
        self.add(&format!(
            "pageModules[\"{name}\"] = {{ {} }};",
            exports.join(", ")
        ));
        self.add("}");
    }
}

// === One module

/// Parses a module. Everything that it imports must be in `sources`.
fn module(name: &str, text: &str, sources: &Sources) -> Result<Module, String> {
    let mut module = Module::default();
    let mut has_begun = false;
    for (number, line) in text.lines().enumerate().filter(|(_, line)| !line.is_empty()) {
        let refused = |what: &str| format!("{name}:{}: {what}", number + 1);
        let there = |path: &str| {
            let found = resolved(name, path);
            let is_there = sources.contains_key(&found);
            is_there
                .then_some(found)
                .ok_or_else(|| refused(&format!("there is no module {path}")))
        };
        for address in addresses(line).map_err(refused)? {
            if address.is_module {
                module.later.insert(there(&line[address.path])?);
            }
        }
        if let Some(import) = line.strip_prefix("import ") {
            let Some((names, Some(path))) = names_from(import) else {
                return Err(refused("write it as: import { one, two } from \"./module.js\";"));
            };
            if has_begun {
                return Err(refused("imports stand above everything else"));
            }
            let from = there(path)?;
            let text = format!("const {{ {} }} = pageModules[\"{from}\"];", names.join(", "));
            module.lines.push((number, text));
            module.imports.push(from);
        } else if let Some(export) = line.strip_prefix("export ") {
            if let Some((names, path)) = names_from(export) {
                let from = path.map(there).transpose()?;
                module.export(&names, from.as_deref());
                module.imports.extend(from);
                continue;
            }
            let name = declared(export)
                .ok_or_else(|| refused("export a const, a function, a class, or names in braces"))?;
            module.export(&[name], None);
            module.lines.push((number, export.to_owned()));
            has_begun = true;
        } else {
            module.lines.push((number, line.to_owned()));
            has_begun = true;
        }
    }
    Ok(module)
}

impl Module {
    /// Records `names` as exports: the module's own, or re-exported from the module `from`.
    fn export(&mut self, names: &[&str], from: Option<&str>) {
        for name in names {
            let value = from.map_or((*name).to_owned(), |from| {
                format!("{name}: pageModules[\"{from}\"].{name}")
            });
            self.exports.insert((*name).to_owned(), value);
        }
    }
}

/// Parses `{ one, two } from "./module.js";` into its names and, if there is a `from` clause, the path.
fn names_from(statement: &str) -> Option<(Vec<&str>, Option<&str>)> {
    let (names, rest) = statement.strip_prefix('{')?.split_once('}')?;
    let names = names.split(',').map(str::trim);
    let names: Vec<&str> = names.filter(|name| !name.is_empty()).collect();
    let path = match rest {
        ";" => None,
        rest => Some(rest.strip_prefix(" from \"")?.strip_suffix("\";")?),
    };
    let is_plain = names.iter().all(|name| name.chars().all(is_of_name));
    is_plain.then_some((names, path))
}

/// Returns the name of the constant, function or class that `line` declares.
fn declared(line: &str) -> Option<&str> {
    let kinds = ["const ", "function ", "async function ", "class "];
    let rest = kinds.iter().find_map(|kind| line.strip_prefix(kind))?;
    let name = rest.split(|one| !is_of_name(one)).next()?;
    (!name.is_empty()).then_some(name)
}

fn is_of_name(one: char) -> bool {
    one.is_ascii_alphanumeric() || matches!(one, '_' | '$')
}

// === Addresses relative to a module

/// A module-relative path in a line of source, as in `import("./other.js")` or
/// `new URL("./other.css", import.meta.url)`.
struct Address {
    /// The byte range of the path within the line.
    path: Range<usize>,
    /// Whether the path is that of a dynamic `import()`.
    is_module: bool,
}

/// Finds the relative paths in `line`, from left to right.
fn addresses(line: &str) -> Result<Vec<Address>, &'static str> {
    const URL: &str = "new URL(";
    let mut found = Vec::new();
    for (at, _) in line.match_indices("import(") {
        let begin = at + "import(\"".len();
        let end = line[at..].find("\")").map(|length| at + length);
        let path = begin..end.unwrap_or(0);
        if !line.get(path.clone()).is_some_and(|path| path.starts_with('.')) {
            return Err("a module that is loaded later is named: import(\"./module.js\")");
        }
        found.push(Address {
            path,
            is_module: true,
        });
    }
    for (at, _) in line.match_indices("import.meta") {
        let begin = line[..at].rfind(URL).map_or(at, |begin| begin + URL.len() + 1);
        let path = begin..at.saturating_sub("\", ".len());
        let is_url = line[at..].starts_with("import.meta.url)");
        if !is_url || !line.get(path.clone()).is_some_and(|path| path.starts_with('.')) {
            return Err("an address is made as: new URL(\"./file\", import.meta.url)");
        }
        found.push(Address {
            path,
            is_module: false,
        });
    }
    found.sort_by_key(|address| address.path.start);
    Ok(found)
}

/// Rewrites the relative paths in a line of `module`, so that they are relative to the bundle `file`.
fn moved(line: &str, module: &str, file: &str) -> String {
    let mut moved = line.to_owned();
    for Address { path, .. } in addresses(line).into_iter().flatten().rev() {
        moved.replace_range(path.clone(), &relative(file, &resolved(module, &line[path])));
    }
    moved
}

fn resolved(module: &str, path: &str) -> String {
    let mut parts: Vec<&str> = module.split('/').collect();
    parts.pop();
    for part in path.split('/') {
        match part {
            "." => {}
            ".." => drop(parts.pop()),
            part => parts.push(part),
        }
    }
    parts.join("/")
}

/// Returns the path from `file` to `other`, by way of their common root folder.
fn relative(file: &str, other: &str) -> String {
    "../".repeat(file.matches('/').count()) + other
}
