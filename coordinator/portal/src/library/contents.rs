//! Caches publications' answer keys and papers, which are too costly to parse for each request. The caches are bounded,
//! whatever the number of exams.

use std::{collections::BTreeMap, convert::Infallible, io::Read as _, sync::Arc};

use bytes::Bytes;
use flate2::read::GzDecoder;
use portal_format::publication::PublicationFile;
use protocol::{
    hash::Hash,
    ids::ItemNo,
    outline::Outline,
    paper::{Item, Paper},
};
use results::keys::KeyVersion;

use crate::{api::Refusal, cache::Cache, error::Error};

/// The capacity of each cache of parsed data, measured as JSON. The parsed form takes a few times as much memory.
const PARSED_BYTES_MAX: usize = 8 << 20;
const SERVED_BYTES_MAX: usize = 48 << 20;
/// The maximum size of a decompressed paper, so that a damaged file cannot cause a huge allocation.
const PAPER_BYTES_MAX: u64 = 256 << 20;

pub(crate) struct Contents {
    keys: Cache<Hash, Arc<[KeyVersion]>>,
    /// Keyed by exam and paper, because an exam's publications share their papers.
    questions: Cache<(String, String), Arc<Questions>>,
    /// Section titles, cached separately so that a sign-in need not re-parse a paper that was evicted from `questions`.
    titles: Cache<(String, String), Arc<Titles>>,
    papers: Cache<(String, String, Coding), Bytes>,
}

/// A paper without its passages and pictures.
pub(crate) struct Questions {
    pub(crate) outline: Outline,
    pub(crate) items: BTreeMap<ItemNo, Item>,
    /// The items' numbers, in the paper's order.
    pub(crate) order: Vec<ItemNo>,
    pub(crate) titles: Arc<Titles>,
}

/// Each section's title by language, for the page's languages that the paper has.
pub(crate) type Titles = BTreeMap<String, BTreeMap<String, String>>;

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Coding {
    Plain,
    Gzip,
}

impl Default for Contents {
    fn default() -> Self {
        Self {
            keys: Cache::new(PARSED_BYTES_MAX),
            questions: Cache::new(PARSED_BYTES_MAX),
            titles: Cache::new(PARSED_BYTES_MAX),
            papers: Cache::new(SERVED_BYTES_MAX),
        }
    }
}

impl Contents {
    /// Returns every version of each paper's answer key, oldest first.
    pub(crate) fn keys(&self, file: &PublicationFile) -> Result<Arc<[KeyVersion]>, Error> {
        self.keys.get_or_load(file.root, || {
            let keys = file.keys()?;
            let whole = |one: &KeyVersion| one.line.len() * (1 + one.set.mediums.len());
            let bytes = keys.iter().map(whole).sum();
            Ok((keys.into(), bytes))
        })
    }

    pub(crate) fn questions(&self, file: &PublicationFile, paper: &str) -> Result<Arc<Questions>, Error> {
        file.paper(paper).ok_or(Refusal::NotFound)?;
        self.questions
            .get_or_load((file.manifest.exam.clone(), paper.into()), || {
                let json = read(file, paper, Coding::Plain)?;
                let paper: Paper = serde_json::from_slice(&json).map_err(|_| Error::Content("paper"))?;
                let bytes = serde_json::to_vec(&paper.items).map_or(json.len(), |items| items.len());
                let questions = Questions {
                    outline: paper.outline(),
                    titles: titles_of(&paper).into(),
                    order: paper.items.iter().map(|item| item.no).collect(),
                    items: paper.items.into_iter().map(|item| (item.no, item)).collect(),
                };
                Ok((questions.into(), bytes))
            })
    }

    /// Returns the section titles of `paper`. They are empty if the paper is damaged, because a result can be shown
    /// without them.
    pub(crate) fn titles(&self, file: &PublicationFile, paper: &str) -> Arc<Titles> {
        let Ok(titles) = self
            .titles
            .get_or_load((file.manifest.exam.clone(), paper.into()), || {
                let titles = self
                    .questions(file, paper)
                    .map_or_default(|one| one.titles.clone());
                let bytes = titles.values().flat_map(BTreeMap::values).map(String::len).sum();
                Ok::<_, Infallible>((titles, bytes))
            });
        titles
    }

    /// Returns the JSON of `paper` in `coding`. It is cached, so that all slow downloads share one copy.
    pub(crate) fn paper(&self, file: &PublicationFile, paper: &str, coding: Coding) -> Result<Bytes, Error> {
        file.paper(paper).ok_or(Refusal::NotFound)?;
        self.papers
            .get_or_load((file.manifest.exam.clone(), paper.into(), coding), || {
                let mut body = read(file, paper, coding)?;
                body.shrink_to_fit();
                let bytes = body.len();
                Ok((body.into(), bytes))
            })
    }
}

fn titles_of(paper: &Paper) -> Titles {
    let mut titles = BTreeMap::new();
    for item in &paper.items {
        titles.entry(item.section.clone()).or_insert_with(|| {
            let mut names = paper.section_names(&item.section);
            names.retain(|language, _| portal_page::LANGUAGES.contains(&language.as_str()));
            names
        });
    }
    titles
}

fn read(file: &PublicationFile, paper: &str, coding: Coding) -> Result<Vec<u8>, Error> {
    let packed = file.file().read(file.paper(paper).ok_or(Refusal::NotFound)?)?;
    if coding == Coding::Gzip {
        return Ok(packed);
    }
    let mut json = Vec::new();
    let unpacked = GzDecoder::new(packed.as_slice())
        .take(PAPER_BYTES_MAX)
        .read_to_end(&mut json);
    unpacked.map_err(|_| Error::Content("paper"))?;
    Ok(json)
}
