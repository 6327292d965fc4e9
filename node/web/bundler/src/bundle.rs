//! Bundles a page's modules into one file for each step in which a browser loads them: what the document starts, what follows
//! while the candidate types, and each part that only some need. Within a file the modules stand one after the other, each in a
//! block of its own, and reach each other through `pageModules`.
//!
//! It understands the plain kind of modules that the page is written in, and refuses everything else by file and line.

use std::{
    collections::{BTreeMap, BTreeSet},
    ops::Range,
};

/// How a page's modules are divided into the files that a browser loads. Modules are named by the paths at which they are served.
#[derive(Debug)]
pub struct Plan {
    /// The module that the document starts.
    pub start: &'static str,
    /// The module of the second step, which also imports whatever later files share.
    pub parts: &'static str,
    /// Which step the files behind every other `import()` build on.
    pub later: Later,
    /// Modules that get a file with all that they import, for use without the page.
    pub standalone: &'static [&'static str],
    /// The prefix of the page's own modules. Other modules are borrowed: they may go unused, and their `import()` is not followed.
    pub own_prefix: &'static str,
}

/// Which step a file builds on that is loaded on demand.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Later {
    /// The file always loads [`Plan::parts`].
    AfterParts,
    /// The file loads [`Plan::parts`] only if it imports a module from there.
    AfterPartsIfNeeded,
}

/// The modules by their paths, without comments, every line where its author wrote it.
pub(crate) type Sources = BTreeMap<String, String>;

/// A file for browsers.
#[derive(Debug, Default)]
pub(crate) struct Bundle {
    /// The path of the module for whose sake it is loaded.
    pub(crate) name: String,
    pub(crate) lines: Vec<Line>,
}

/// A line of a bundle.
#[derive(Debug)]
pub(crate) struct Line {
    /// What a browser reads.
    pub(crate) text: String,
    /// The module and the number of the line, from 0, that its author wrote; none for what the bundler added.
    pub(crate) source: Option<(String, usize)>,
}

/// A module as far as others are concerned.
#[derive(Default)]
struct Module {
    /// Its own lines with their numbers, without what it imports and exports.
    lines: Vec<(usize, String)>,
    /// What runs before it.
    imports: Vec<String>,
    /// What it may load later.
    later: BTreeSet<String>,
    /// The names that it exports, each with what makes it a field of an object.
    exports: BTreeMap<String, String>,
}

/// All files that browsers load modules from.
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
    /// The files of the first two steps, which later ones build on.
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

    /// Bundles a module with all that it imports and that is not in `before`, the file that is loaded earlier, or before that.
    /// `places` says which file each module is in.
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

    /// Puts a module after all that it imports.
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
    /// The whole text.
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

/// Reads a module. What it imports must be there.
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
    /// Exports names of its own, or those of another module.
    fn export(&mut self, names: &[&str], from: Option<&str>) {
        for name in names {
            let value = from.map_or((*name).to_owned(), |from| {
                format!("{name}: pageModules[\"{from}\"].{name}")
            });
            self.exports.insert((*name).to_owned(), value);
        }
    }
}

/// The names in `{ one, two } from "./module.js";`, and the module where one is named.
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

/// The name that a line declares.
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

/// What a line finds relative to its module: `import("./other.js")`, `new URL("./other.css", import.meta.url)`.
struct Address {
    /// Where in the line its path stands.
    path: Range<usize>,
    /// Whether it is a module, to be loaded later.
    is_module: bool,
}

/// The addresses in a line, in the order in which they stand there.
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

/// A line of a module with its addresses as they are from the file that it was joined into.
fn moved(line: &str, module: &str, file: &str) -> String {
    let mut moved = line.to_owned();
    for Address { path, .. } in addresses(line).into_iter().flatten().rev() {
        moved.replace_range(path.clone(), &relative(file, &resolved(module, &line[path])));
    }
    moved
}

/// The path that a module means.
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

/// How a file names another: by way of the folder that both are in.
fn relative(file: &str, other: &str) -> String {
    "../".repeat(file.matches('/').count()) + other
}
