//! Assembles a paper from a package: items in the test's order with the test's weights, and each picture and shared
//! text stored once.

use std::collections::BTreeMap;

use protocol::{
    ids::{ItemNo, PaperId, PaperRef, PaperVersion},
    limits::ITEMS_MAX,
    paper::{Flow, Item, Paper, PaperOrder, Picture, Text},
};

use super::{
    manifest::{EntryPoint, beginning},
    reading::{Reader, language_of, title_of},
    refusal::{Refusal, Refusals},
    test::Test,
};
use crate::{
    compile::compile_normalised,
    deliver::{self, DeliveryOptions, Judged, Source},
    fault::{Fault, Faults, excerpt},
    files::{Package, folder_of, resolve},
    names::Normalised,
    program::Remark,
    real::Real,
    xml::Element,
};

/// The maximum total size of a paper's pictures in Base64. It keeps the sealed paper within the blob size that nodes
/// accept.
pub const PICTURES_BYTES_MAX: usize = 12 * 1024 * 1024;
const WARNINGS_MAX: usize = 1_000;

/// The result of importing a package: a paper and, separately, the scoring of its items.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Assembled {
    /// The paper as candidates see it. Its ID and version are both the placeholder 0.
    pub paper: Paper,
    /// How each item is scored. This stays at the centre.
    pub judged: BTreeMap<ItemNo, Judged>,
    /// Warnings about things that are valid but look like mistakes. Each names its file.
    pub warnings: Vec<Remark>,
    /// The items that cannot be delivered. Empty for a faultless package.
    pub refused: Refusals,
}

/// Assembles the items that can be delivered, and lists the others. Fails if no item can be delivered, or the test as a
/// whole is invalid. `language` is used only if the files declare none. If `title` is empty, the test's title is used.
pub fn assemble(package: &Package, language: &str, title: &str) -> Result<Assembled, Refusals> {
    let mut builder = Builder::new(package);
    match beginning(package)? {
        EntryPoint::Test(path) => builder.test(&path, language, title)?,
        EntryPoint::Items(paths) => builder.items(&paths, language, title)?,
    }
    builder.finish()
}

struct Builder<'a> {
    reader: Reader<'a>,
    language: String,
    title: String,
    order: PaperOrder,
    items: Vec<Item>,
    judged: BTreeMap<ItemNo, Judged>,
    pictures: BTreeMap<String, Picture>,
    pictures_bytes: usize,
    stimuli: Vec<Flow>,
    warnings: Vec<Remark>,
    refused: Refusals,
}

/// An item to be added to the paper, with its context in the test.
struct ItemOptions<'a> {
    path: &'a str,
    section: &'a str,
    weight: Real,
    /// The rubrics that are shown above the item. `rubrics_folder` is the folder of the file that contains them.
    rubrics: &'a [&'a Element],
    rubrics_folder: &'a str,
}

impl<'a> Builder<'a> {
    fn new(package: &'a Package) -> Self {
        Self {
            reader: Reader::new(package),
            language: String::new(),
            title: String::new(),
            order: PaperOrder::Fixed,
            items: Vec::new(),
            judged: BTreeMap::new(),
            pictures: BTreeMap::new(),
            pictures_bytes: 0,
            stimuli: Vec::new(),
            warnings: Vec::new(),
            refused: Refusals::default(),
        }
    }

    fn test(&mut self, path: &str, language: &str, title: &str) -> Result<(), Refusals> {
        let all = |faults: Faults| {
            let mut refused = Refusals::default();
            refused.add_all(path, "the test", faults);
            refused
        };
        let normalised = self.reader.read(path)?;
        let program = compile_normalised(&normalised).map_err(all)?;
        let test = &normalised.root;
        let Test {
            structure,
            weights,
            remarks,
        } = Test::of(test, &program).map_err(all)?;
        let folder = folder_of(path);
        let paths = structure.items.iter().map(|item| resolve(folder, &item.href));
        let paths: Vec<Option<String>> = paths.collect();
        self.begin(test, paths.iter().flatten(), language, title)?;
        self.order = structure.order;
        self.warn(path, remarks);
        for ((item, file), weight) in structure.items.iter().zip(&paths).zip(weights) {
            let Some(file) = file
                .as_deref()
                .filter(|file| self.reader.package.get(file).is_some())
            else {
                let problem = format!("the file `{}` is not in the package; add it", excerpt(&item.href));
                let what = format!("item `{}`", excerpt(&item.identifier));
                let fault = Fault {
                    line: item.line,
                    problem,
                };
                self.refused.add(Refusal::at(path, &what, fault));
                continue;
            };
            self.add(&ItemOptions {
                path: file,
                section: &item.section,
                weight,
                rubrics: &item.rubrics,
                rubrics_folder: folder,
            });
        }
        Ok(())
    }

    fn items(&mut self, paths: &[String], language: &str, title: &str) -> Result<(), Refusals> {
        let first = paths.first().map(|path| self.reader.read(path)).transpose()?;
        if let Some(first) = first {
            self.begin(&first.root, paths.iter(), language, title)?;
        }
        for path in paths {
            self.add(&ItemOptions {
                path,
                section: "",
                weight: Real::from(1),
                rubrics: &[],
                rubrics_folder: "",
            });
        }
        Ok(())
    }

    /// Determines the paper's language and title.
    fn begin<'p>(
        &mut self,
        root: &Element,
        mut paths: impl Iterator<Item = &'p String>,
        language: &str,
        title: &str,
    ) -> Result<(), Refusals> {
        let of_items = || {
            paths
                .by_ref()
                .take(ITEMS_MAX)
                .find_map(|path| language_of(&self.reader.read(path).ok()?.root))
        };
        self.language = language_of(root)
            .or_else(of_items)
            .unwrap_or_else(|| language.trim().to_ascii_lowercase());
        self.title = title_of(root, title)?;
        Ok(())
    }

    fn add(&mut self, options: &ItemOptions<'_>) {
        if self.items.len() >= ITEMS_MAX {
            let why = format!("a paper has at most {ITEMS_MAX} items; split the test");
            return self.refused.add(Refusal::file(options.path, why));
        }
        let normalised = match self.reader.read(options.path) {
            Ok(normalised) => normalised,
            Err(refusal) => return self.refused.add(refusal),
        };
        let what = match normalised.root.attribute("title").unwrap_or_default().trim() {
            "" => "the question".to_owned(),
            title => format!("question `{}`", excerpt(title)),
        };
        if let Err(faults) = self.add_read(options, &normalised) {
            self.refused.add_all(options.path, &what, faults);
        }
    }

    fn add_read(&mut self, options: &ItemOptions<'_>, normalised: &Normalised) -> Result<(), Faults> {
        let line = normalised.root.line;
        let refused = |problem: String| Faults::from(Fault { line, problem });
        let mut made = deliver::item(normalised, self.wanted(folder_of(options.path), options.weight))?;
        let above = self.above(options, &made.stimuli)?;
        made.pictures.extend(above.pictures);
        let bytes: usize = made
            .pictures
            .iter()
            .filter(|(name, _)| !self.pictures.contains_key(*name))
            .map(|(_, picture)| picture.data.len())
            .sum();
        if self.pictures_bytes + bytes > PICTURES_BYTES_MAX {
            return Err(refused(format!(
                "with its pictures the paper holds more than {PICTURES_BYTES_MAX} bytes of them; make them smaller"
            )));
        }
        self.pictures_bytes += bytes;
        self.pictures.extend(made.pictures);
        let no = ItemNo(u16::try_from(self.items.len() + 1).unwrap_or(u16::MAX));
        made.item.no = no;
        options.section.clone_into(&mut made.item.section);
        made.item.stimulus = self.stimulus(above.nodes);
        self.judged.insert(no, made.judged);
        self.items.push(made.item);
        if let Some(other) = language_of(&normalised.root).filter(|language| *language != self.language) {
            let text = format!(
                "its language is `{other}`, the paper's is `{}`; it is delivered as the paper's",
                self.language
            );
            self.warn(options.path, [Remark { line, text }]);
        }
        self.warn(options.path, made.wordless);
        self.warn(options.path, made.remarks.into_iter().chain(above.remarks));
        Ok(())
    }

    fn wanted<'w>(&'w self, folder: &'w str, weight: Real) -> DeliveryOptions<'w> {
        DeliveryOptions {
            language: &self.language,
            source: Source::Package(self.reader.package, folder),
            weight,
        }
    }

    /// Converts the content that is shown above an item: the sections' rubrics, then its shared stimuli.
    fn above(
        &self,
        options: &ItemOptions<'_>,
        stimuli: &[(String, u32)],
    ) -> Result<deliver::Content, Faults> {
        let mut content = deliver::content(
            options.rubrics,
            None,
            self.wanted(options.rubrics_folder, options.weight),
        )?;
        for (href, line) in stimuli {
            let missing = || {
                let problem = format!(
                    "the shared text `{}` is not in the package; add it",
                    excerpt(href)
                );
                Faults::from(Fault { line: *line, problem })
            };
            let path =
                resolve(folder_of(options.path), href).filter(|path| self.reader.package.get(path).is_some());
            let path = path.ok_or_else(missing)?;
            let refused = |fault: &str| {
                let problem = format!(
                    "the shared text `{}` cannot be delivered ({fault}); correct it",
                    excerpt(href)
                );
                Faults::from(Fault { line: *line, problem })
            };
            let read = self.reader.read(&path).map_err(|refusal| refused(&refusal.why))?;
            let body = read
                .root
                .first("stimulusBody")
                .ok_or_else(|| refused("it has no stimulusBody"))?;
            let more = deliver::content(
                &[body],
                Some(&read.root),
                self.wanted(folder_of(&path), options.weight),
            );
            content.add(more.map_err(|faults| refused(&faults.to_string()))?);
        }
        Ok(content)
    }

    /// Adds `nodes` to the paper's stimuli unless they are already there, and returns their index. `None` if `nodes` is
    /// empty.
    fn stimulus(&mut self, nodes: Vec<protocol::paper::Node>) -> Option<u16> {
        if nodes.is_empty() {
            return None;
        }
        let flow = Flow::from([(self.language.clone(), nodes)]);
        let place = self.stimuli.iter().position(|existing| *existing == flow);
        let place = place.unwrap_or_else(|| {
            self.stimuli.push(flow);
            self.stimuli.len() - 1
        });
        u16::try_from(place).ok()
    }

    fn warn(&mut self, path: &str, remarks: impl IntoIterator<Item = Remark>) {
        for remark in remarks {
            let warning = Remark {
                line: remark.line,
                text: format!("{path}: {}", remark.text),
            };
            if self.warnings.len() < WARNINGS_MAX && !self.warnings.contains(&warning) {
                self.warnings.push(warning);
            }
        }
    }

    fn finish(self) -> Result<Assembled, Refusals> {
        if self.items.is_empty() {
            return Err(if self.refused.is_empty() {
                Refusal::file("", "there is no question in it").into()
            } else {
                self.refused
            });
        }
        let paper = PaperRef {
            paper: PaperId(0),
            version: PaperVersion(0),
        };
        let paper = Paper {
            paper,
            title: Text::from([(self.language.clone(), self.title)]),
            languages: vec![self.language],
            items: self.items,
            order: self.order,
            stimuli: self.stimuli,
            pictures: self.pictures,
        };
        Ok(Assembled {
            paper,
            judged: self.judged,
            warnings: self.warnings,
            refused: self.refused,
        })
    }
}
