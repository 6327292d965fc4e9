//! The flags shared by all commands that read a paper or a list.

use std::io::Read;

use import::{
    Options,
    decisions::{DECISIONS_BYTES_MAX, Decisions},
    mapping::{ColumnMapping, SHEETS_AS_SECTIONS},
};

#[derive(Debug, Default, clap::Args)]
pub(crate) struct ColumnFlags {
    /// What a table's column is, or that it is left out: "Gat=section", "Level=skip". #3 means the third column, and "*=skip" leaves
    /// out all unknown ones; may be given several times
    #[arg(long = "column", value_name = "HEADER=NAME")]
    columns: Vec<ColumnMapping>,
}

#[derive(Debug, clap::Args)]
pub(crate) struct PaperFlags {
    /// The language of files that name none
    #[arg(long, default_value = "en")]
    pub(crate) language: String,
    /// In a Word file, take each question's ticked, starred, bold or coloured option as its key
    #[arg(long)]
    key_from_emphasis: bool,
    /// In a workbook, read each sheet as a section with the sheet's name
    #[arg(long)]
    sheets_as_sections: bool,
    /// What the setter decided about a Word file's doubts, as the console saved it
    #[arg(long, value_name = "FILE", value_parser = read_decisions)]
    decisions: Option<Decisions>,
    #[command(flatten)]
    columns: ColumnFlags,
}

fn read_decisions(path: &str) -> Result<Decisions, Box<dyn std::error::Error + Send + Sync>> {
    let mut bytes = Vec::new();
    let file = std::fs::File::open(path)?;
    file.take(DECISIONS_BYTES_MAX as u64 + 1)
        .read_to_end(&mut bytes)?;
    Ok(import::decode(&bytes).parse()?)
}

impl ColumnFlags {
    pub(crate) fn mapping(&self) -> ColumnMapping {
        self.columns.iter().cloned().collect()
    }
}

impl PaperFlags {
    fn mapping(&self) -> ColumnMapping {
        let sheets = SHEETS_AS_SECTIONS
            .parse()
            .ok()
            .filter(|_| self.sheets_as_sections);
        [self.columns.mapping()].into_iter().chain(sheets).collect()
    }

    pub(crate) fn options(&self) -> Options {
        Options {
            key_from_emphasis: self.key_from_emphasis,
            columns: self.mapping(),
        }
    }

    pub(crate) fn decisions(&self) -> Decisions {
        self.decisions.clone().unwrap_or_default()
    }

    /// Returns the API's parameter `columns`, or `None` if no column is mapped.
    pub(crate) fn columns(&self) -> Option<String> {
        Some(self.mapping().to_string()).filter(|text| !text.is_empty())
    }

    /// Returns the API's parameter `key_from_emphasis`.
    pub(crate) fn key_from_emphasis(&self) -> Option<bool> {
        self.key_from_emphasis.then_some(true)
    }
}

#[cfg(test)]
impl Default for PaperFlags {
    fn default() -> Self {
        Self {
            language: "en".to_owned(),
            key_from_emphasis: false,
            sheets_as_sections: false,
            decisions: None,
            columns: ColumnFlags::default(),
        }
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn every_offline_command_takes_several_files_and_what_their_columns_are() {
        let folder = tempfile::tempdir().unwrap();
        let path = |name: &str| folder.path().join(name).display().to_string();
        std::fs::write(path("bank.csv"), "Prashna,a,b,key,Shelf\nWhich?,x,y,A,1\n").unwrap();
        std::fs::write(path("notes.md"), "Nothing").unwrap();
        for command in [
            &["check"][..],
            &["import", "--dry-run", "--title=T"],
            &["proof", "--out", &path("proof.html")],
        ] {
            let code = |flags: &[&str]| {
                let files = [path("bank.csv"), path("notes.md")];
                let words = [&["parikshactl", "paper"], command, flags, &[&files[0], &files[1]]].concat();
                crate::exit_code(words.into_iter().map(Into::into))
            };
            assert_eq!(code(&["--column", "Prashna"]), 2);
            assert_eq!(code(&["--column", "Prashna=stem"]), 5);
            assert_eq!(code(&["--column", "Prashna=stem", "--column", "Shelf=skip"]), 0);
        }
    }
}
