//! A teacher's files with three bad questions of a hundred become tests in the console. The story is `faulty.mjs`.

use std::{
    fs,
    io::{self, Cursor, Write},
    path::Path,
};

use anyhow::{Context, Result};
use rust_xlsxwriter::Workbook;
use zip::{ZipArchive, ZipWriter, write::SimpleFileOptions};

use super::{class_test::in_browser, lab::Lab, serve::serve};
use crate::browser;

/// The numbers of the questions that have no key.
const BAD: [u32; 3] = [7, 50, 100];
const SHEET: &str = "xl/worksheets/sheet1.xml";
/// The key follows the problem, the number, the question and four options.
const KEY_COLUMN: char = 'H';

#[tokio::test]
async fn browser_makes_tests_of_files_with_bad_questions() -> Result<()> {
    if !browser::is_ready() {
        return Ok(());
    }
    let name = "offices::faulty_papers::browser_makes_tests_of_files_with_bad_questions";
    let Some(lab) = Lab::around(name).await? else {
        return Ok(());
    };
    let mut pc = lab.in_office("pc", "lab", "192.168.1.20/24").await?;
    lab.sh("ip link set lab address 02:00:00:00:00:01; ip address add 192.168.1.1/24 dev lab")
        .await?;
    let (printed, folder) = (serve(&mut pc, "--name Modern").await?, lab.folder.path());
    write_files(folder)?;
    in_browser(&lab, &printed, "faulty").await?;
    let mended = mend(&fs::read(folder.join("hundred-to-correct.xlsx"))?)?;
    fs::write(folder.join("mended.xlsx"), mended)?;
    in_browser(&lab, &printed, "mended").await
}

/// Does what the workbook's first row asks: types the key of each red row, and empties its cell in column A.
fn mend(workbook: &[u8]) -> Result<Vec<u8>> {
    let mut old = ZipArchive::new(Cursor::new(workbook))?;
    let mut new = ZipWriter::new(Cursor::new(Vec::new()));
    for index in 0..old.len() {
        let part = old.by_index(index)?;
        if part.name()? != SHEET {
            new.raw_copy_file(part)?;
            continue;
        }
        let mut xml = io::read_to_string(part)?;
        for row in BAD.map(|no| no + import::corrections::FIRST_ROW - 1) {
            type_into(&mut xml, &format!("A{row}"), "")?;
            type_into(&mut xml, &format!("{KEY_COLUMN}{row}"), "B")?;
        }
        new.start_file(SHEET, SimpleFileOptions::default())?;
        new.write_all(xml.as_bytes())?;
    }
    Ok(new.finish()?.into_inner())
}

/// Replaces a cell that is not the last of its row.
fn type_into(xml: &mut String, cell: &str, text: &str) -> Result<()> {
    let tag = format!("<c r=\"{cell}\"");
    let start = xml.find(&tag).with_context(|| format!("{cell} is missing"))?;
    let length = xml[start + 1..].find("<c ").context("no cell follows")?;
    let typed = format!("{tag} t=\"inlineStr\"><is><t>{text}</t></is></c>");
    xml.replace_range(start..=start + length, &typed);
    Ok(())
}

/// Writes the same hundred questions as a workbook, a GIFT file and a Word file.
fn write_files(folder: &Path) -> Result<()> {
    let (mut book, mut gift, mut typed) = (Workbook::new(), Vec::new(), Vec::new());
    let sheet = book.add_worksheet();
    let header = [
        "Question",
        "A",
        "B",
        "Answer",
        "Category",
        "Image",
        "Weightage",
        "Kept in",
    ];
    sheet.write_row(0, 0, header)?;
    for no in 1..=100 {
        let stem = format!("Which number comes after {no}?");
        let [wrong, right] = [no + 5, no + 1].map(|number| format!("the number {number}"));
        let (key, sign, line) = if BAD.contains(&no) {
            ("", '~', "")
        } else {
            ("B", '=', "Ans: b\n")
        };
        let shelf = format!("Shelf {no}");
        sheet.write_row(no, 0, [&stem, &wrong, &right, key, "Counting", "", "2", &shelf])?;
        gift.push(format!("{stem} {{~{wrong} {sign}{right}}}\n\n"));
        typed.push(format!("{no}. {stem}\n(a) {wrong}\n(b) {right}\n{line}"));
    }
    book.save(folder.join("hundred.xlsx"))?;
    fs::write(folder.join("hundred.gift"), gift.concat())?;
    let word = import::template::docx_of(&typed.concat())?;
    Ok(fs::write(folder.join("hundred.docx"), word)?)
}
