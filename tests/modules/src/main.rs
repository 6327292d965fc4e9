//! Says where modules of a package use each other in a circle, and which files and dependencies no source names; fails if there is any.
//! Called by `tests/run check` with the packages' manifests. It reads paths and imports, not types.

mod dependencies;
mod graph;
mod source;
mod tokens;

use std::{env, io, path::Path, process::ExitCode};

use graph::Modules;

fn main() -> ExitCode {
    let mut found = 0;
    for manifest in env::args().skip(1) {
        match look(Path::new(&manifest)) {
            Ok(faults) => found += faults,
            Err(error) => {
                eprintln!("{manifest}: {error}");
                return ExitCode::from(2);
            }
        }
    }
    if found == 0 {
        ExitCode::SUCCESS
    } else {
        ExitCode::FAILURE
    }
}

/// How much is wrong with one package.
fn look(manifest: &Path) -> io::Result<usize> {
    let unused = dependencies::unused(manifest)?;
    for name in &unused {
        println!("{}: nothing uses {name}; remove it", manifest.display());
    }
    let sources = manifest.with_file_name("src");
    if !sources.is_dir() {
        return Ok(unused.len());
    }
    let modules = Modules::read(&sources)?;
    let undeclared = modules.undeclared();
    for module in &undeclared {
        println!(
            "{}: nothing declares {module}; add its `mod`, or remove the file",
            sources.display()
        );
    }
    let circles = modules.without_tests().circles();
    for (place, steps) in &circles {
        println!(
            "{}: modules in {place} use each other in a circle; move what they share to a module of its own",
            sources.display()
        );
        for step in steps {
            println!("    {step}");
        }
    }
    Ok(unused.len() + undeclared.len() + circles.len())
}
