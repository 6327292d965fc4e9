use super::*;

fn help(path: &str) -> String {
    let line = format!("parikshactl {path} --help");
    let error = program()
        .try_get_matches_from(line.split_whitespace())
        .unwrap_err();
    assert!(!error.use_stderr(), "{error}");
    error.to_string()
}

#[test]
fn the_first_screen_has_each_listed_command_in_one_group() {
    let program = program();
    let listed = program.get_subcommands().filter(|command| !command.is_hide_set());
    let mut listed: Vec<_> = listed.map(Command::get_name).collect();
    let rows = GROUPS.iter().flat_map(|(_, rows)| *rows);
    let mut grouped: Vec<_> = rows.flat_map(|(names, _)| names.split(", ")).collect();
    listed.sort_unstable();
    grouped.sort_unstable();
    assert_eq!(grouped, listed);
    let screen = help("");
    assert!(
        screen.lines().count() <= 45 && screen.lines().all(|line| line.len() <= 80),
        "{screen}"
    );
}

#[test]
fn every_example_is_taken() {
    let refused = |examples| upkeep::examples::refused(&program(), examples);
    assert_eq!(refused(EXAMPLES), [""; 0]);
    assert_eq!(refused("parikshactl candidate import a.csv").len(), 1);
    assert!(help("exam close").contains("Examples:\n  parikshactl exam close tet-1 --dry-run"));
}
