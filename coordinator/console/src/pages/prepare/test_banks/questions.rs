//! A bank's page: its questions as candidates see them, with their keys, tags and uses.

use std::collections::{BTreeMap, BTreeSet};

use export::proof::{ShownLine, shown};
use ops_api::prepare::test_banks::{BankContent, BankQuestion, BankRow, GetBank, LeftOut, UnshareBank};

use crate::prelude::*;

/// The number of questions on one page.
const SHOWN_MAX: usize = 100;

#[derive(Template)]
#[template(path = "prepare/test_banks/page.html")]
struct Page {
    row: BankRow,
    number: u32,
    holds_tests: bool,
    /// The short name of the programme for which the bank is read.
    programme: Option<String>,
    may_unshare: bool,
    /// How many questions no test has had, among those that a draw can take.
    unused: usize,
    corrected: usize,
    left_out: usize,
    /// The values of all tags.
    tags: BTreeSet<String>,
    filter: Filter,
    /// How many questions the filter lets through.
    matching: usize,
    /// This page's questions, each with its lines in every language.
    questions: Vec<(BankQuestion, Vec<Vec<ShownLine>>)>,
}

struct Filter {
    words: String,
    tag: String,
    skip: usize,
}

impl Filter {
    fn has(&self, one: &BankQuestion) -> bool {
        let text = exams::fold(&format!("{} {}", one.text, one.key));
        self.words
            .split_whitespace()
            .all(|word| text.contains(&exams::fold(word)))
            && (self.tag.is_empty() || one.tags.iter().any(|(_, value)| *value == self.tag))
    }

    fn address(&self, skip: usize) -> String {
        format!(
            "?words={}&tag={}&skip={skip}",
            self.words.percent_encoded(),
            self.tag.percent_encoded()
        )
    }
}

impl Page {
    fn previous(&self) -> Option<String> {
        let skip = self.filter.skip;
        (skip > 0).then(|| self.filter.address(skip.saturating_sub(SHOWN_MAX)))
    }

    fn next(&self) -> Option<String> {
        let skip = self.filter.skip + SHOWN_MAX;
        (skip < self.matching).then(|| self.filter.address(skip))
    }
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let number = cx.form.get("bank")?;
    let BankContent { row, questions: all } = cx.call(GetBank { bank: number }).await?;
    let filter = Filter {
        words: cx.form.text("words"),
        tag: cx.form.text("tag"),
        skip: cx.form.get::<Option<u32>>("skip")?.unwrap_or_default() as usize,
    };
    let matching: Vec<_> = all.iter().filter(|one| filter.has(one)).collect();
    let (mut parts, mut questions) = (BTreeMap::new(), Vec::new());
    for &one in matching.iter().skip(filter.skip).take(SHOWN_MAX) {
        if !parts.contains_key(&one.paper) {
            parts.insert(&one.paper, super::read_part(&cx, one.paper.clone()).await?.paper);
        }
        let paper = &parts[&one.paper];
        let item = paper.items.iter().find(|item| item.no == one.item);
        questions.push((one.clone(), item.map_or_default(|item| shown(paper, item))));
    }
    let count = |counts: fn(&BankQuestion) -> bool| all.iter().filter(|one| counts(one)).count();
    let page = Page {
        number,
        holds_tests: super::holds_tests(&cx),
        programme: cx.programme().map(str::to_owned),
        may_unshare: row.is_shared && cx.may_call::<UnshareBank>(),
        unused: count(|one| one.tests == 0 && one.left_out.is_none()),
        corrected: count(|one| one.file_key.is_some()),
        left_out: count(|one| one.left_out.is_some()),
        tags: all.iter().flat_map(tag_values).map(str::to_owned).collect(),
        matching: matching.len(),
        row,
        filter,
        questions,
    };
    Reply::page(page.row.title.clone(), &page)
}

/// Returns each value once, although tags of several kinds may have it.
fn tag_values(one: &BankQuestion) -> BTreeSet<&str> {
    one.tags.iter().map(|(_, value)| value.as_str()).collect()
}

fn is_right(one: &BankQuestion, line: &ShownLine) -> bool {
    line.letter.len() == 1 && one.letters.contains(&line.letter)
}

fn why_left_out(one: &BankQuestion) -> Option<Text> {
    one.left_out.map(|why| match why {
        LeftOut::Duplicate => t("banks.duplicate"),
        LeftOut::Faulty => t("banks.faulty"),
    })
}
