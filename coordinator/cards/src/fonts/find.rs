//! Finds the installed fonts. For each script it takes the first known set of files that is present. It goes by file
//! name, because opening all of a machine's fonts would take seconds.

use std::{
    collections::HashMap,
    env, fs,
    path::{Path, PathBuf},
};

/// The system's font folders on Linux and macOS.
const FOLDERS: [&str; 4] = [
    "/usr/share/fonts",
    "/usr/local/share/fonts",
    "/Library/Fonts",
    "/System/Library/Fonts",
];
/// The user's font folders, relative to the home folder.
const FOLDERS_AT_HOME: [&str; 3] = [".local/share/fonts", ".fonts", "Library/Fonts"];

const DEPTH_MAX: usize = 6;
/// The maximum total number of folder entries that are examined.
const ENTRIES_MAX: usize = 20_000;

/// The known sets of font files for Devanagari, best first. They are loaded before the Latin fonts, which contain some
/// Devanagari signs too.
const DEVANAGARI: [&[&str]; 5] = [
    &["NotoSansDevanagari-Regular.ttf", "NotoSansDevanagari-Bold.ttf"],
    &["Lohit-Devanagari.ttf"],
    &["Mukta-Regular.ttf", "Mukta-Bold.ttf"],
    &["NotoSerifDevanagari-Regular.ttf", "NotoSerifDevanagari-Bold.ttf"],
    &["Gargi.ttf"],
];
const LATIN: [&[&str]; 4] = [
    &["NotoSans-Regular.ttf", "NotoSans-Bold.ttf"],
    &["DejaVuSans.ttf", "DejaVuSans-Bold.ttf"],
    &["LiberationSans-Regular.ttf", "LiberationSans-Bold.ttf"],
    &["Arial.ttf", "Arial Bold.ttf"],
];
/// The fonts for names and notices in Urdu. Nastaliq fonts would be too tall for a card's lines.
const ARABIC: [&[&str]; 2] = [
    &["NotoNaskhArabic-Regular.ttf", "NotoNaskhArabic-Bold.ttf"],
    &["NotoSansArabic-Regular.ttf", "NotoSansArabic-Bold.ttf"],
];

pub(super) fn of_this_machine() -> Vec<PathBuf> {
    let home = env::var_os("HOME").map(PathBuf::from);
    let at_home = home
        .iter()
        .flat_map(|home| FOLDERS_AT_HOME.map(|folder| home.join(folder)));
    let folders: Vec<PathBuf> = FOLDERS.iter().map(PathBuf::from).chain(at_home).collect();
    chosen(&files(&folders))
}

/// Selects the best available set for each script from `files`, which maps file names to paths.
fn chosen(files: &HashMap<String, PathBuf>) -> Vec<PathBuf> {
    let best = |sets: &[&[&str]]| -> Vec<PathBuf> {
        let there = sets.iter().find(|set| files.contains_key(set[0]));
        let names = there.into_iter().flat_map(|set| set.iter());
        names.filter_map(|name| files.get(*name).cloned()).collect()
    };
    [best(&DEVANAGARI), best(&LATIN), best(&ARABIC)].concat()
}

/// Lists the files below `folders` recursively, by file name.
fn files(folders: &[PathBuf]) -> HashMap<String, PathBuf> {
    let mut files = HashMap::new();
    let mut left = ENTRIES_MAX;
    for folder in folders {
        walk(folder, DEPTH_MAX, &mut left, &mut files);
    }
    files
}

fn walk(folder: &Path, depth: usize, left: &mut usize, files: &mut HashMap<String, PathBuf>) {
    let Ok(entries) = fs::read_dir(folder) else { return };
    for entry in entries.flatten() {
        if *left == 0 {
            return;
        }
        *left -= 1;
        let path = entry.path();
        match entry.file_type() {
            Ok(kind) if kind.is_dir() && depth > 0 => walk(&path, depth - 1, left, files),
            Ok(kind) if kind.is_dir() => {}
            _ => {
                if let Ok(name) = entry.file_name().into_string() {
                    files.entry(name).or_insert(path);
                }
            }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_best_set_of_each_script_is_used() {
        let place = tempfile::tempdir().unwrap();
        let deep = place.path().join("truetype/noto");
        fs::create_dir_all(&deep).unwrap();
        for name in [
            "Lohit-Devanagari.ttf",
            "Gargi.ttf",
            "DejaVuSans.ttf",
            "NotoSans-Bold.ttf",
        ] {
            fs::write(deep.join(name), "").unwrap();
        }
        let folders = [place.path().to_owned(), place.path().join("nowhere")];
        let used = chosen(&files(&folders));
        let names: Vec<_> = used.iter().map(|path| path.file_name().unwrap()).collect();
        assert_eq!(names, ["Lohit-Devanagari.ttf", "DejaVuSans.ttf"]);
    }
}
