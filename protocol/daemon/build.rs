//! Fails the build, with a clear message, on or for any system other than Linux. Every server depends on this crate;
//! `protocol` and the importers do not.
//!
//! Cargo starts the ready job with the most dependents first. This script must have no dependencies, so that it is
//! ready from the start. Cargo then compiles it just before `store` and `sd-notify`, which fail on other systems with
//! errors that name no cause. Running the script has only the same priority as those crates, and a `compile_error!` in
//! the library would come after them.
//!
//! Known gap: no build was tried on macOS or Windows. Cargo may compile many dependencies there before this script
//! fails.

use std::env;

#[cfg(not(target_os = "linux"))]
compile_error!(
    "Pariksha needs Linux, because its servers use Linux's calls for disks and processes. Build and run it on Linux, or in a virtual machine."
);

fn main() {
    println!("cargo::rerun-if-changed=build.rs");
    // In a build script, `cfg` describes the machine that builds. This variable describes the one that will run the program.
    if let Ok(system) = env::var("CARGO_CFG_TARGET_OS")
        && system != "linux"
    {
        println!(
            "cargo::error=Pariksha needs Linux, because its servers use Linux's calls for disks and processes. It cannot be built for {system}."
        );
    }
}
