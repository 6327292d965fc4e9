//! The programs under test: built by cargo in the profile of the running test, so that a plain `cargo test` is enough.

use std::{
    collections::BTreeMap,
    fs,
    os::unix::fs::PermissionsExt,
    path::{Path, PathBuf},
    process::{Command, Stdio},
    sync::OnceLock,
};

use anyhow::{Context, ensure};

static BINARY: OnceLock<PathBuf> = OnceLock::new();
static CARDS: OnceLock<PathBuf> = OnceLock::new();

/// The path of `pariksha`, built if it is not fresh; or the one that `PARIKSHA_TEST_BINARY` names (an installed package).
pub fn pariksha() -> &'static PathBuf {
    BINARY.get_or_init(|| {
        if let Some(built) = std::env::var_os("PARIKSHA_TEST_BINARY") {
            return built.into();
        }
        built("pariksha", "Cargo.toml")
    })
}

/// The path of `pariksha-cards`, beside `pariksha`, built if it is not fresh.
pub fn pariksha_cards() -> &'static PathBuf {
    CARDS.get_or_init(|| {
        if std::env::var_os("PARIKSHA_TEST_BINARY").is_some() {
            return pariksha().with_file_name("pariksha-cards");
        }
        built("pariksha-cards", "coordinator/cards/Cargo.toml")
    })
}

/// Builds a program of the package that the manifest belongs to, and gives its path.
fn built(program: &str, manifest: &str) -> PathBuf {
    let test = std::env::current_exe().expect("a test has a path");
    // Tests lie some levels below target/<profile>, and programs such as the swarm in it. Cargo keeps its lock there.
    let profile = test
        .ancestors()
        .find(|folder| folder.join(".cargo-build-lock").exists())
        .expect("the test lies in a folder of cargo's");
    let mut build = Command::new(std::env::var_os("CARGO").unwrap_or_else(|| "cargo".into()));
    build.args(["build", "--quiet", "--manifest-path", manifest, "--bin", program]);
    build
        .arg("--target-dir")
        .arg(profile.parent().expect("a profile lies in target"));
    let name = profile
        .file_name()
        .and_then(|name| name.to_str())
        .unwrap_or_default();
    build.args(["--profile", if name == "debug" { "dev" } else { name }]);
    let status = build
        .current_dir(workspace())
        .stdin(Stdio::null())
        .status()
        .expect("cargo runs");
    assert!(status.success(), "the program under test does not build");
    profile.join(program)
}

/// The workspace's folder.
pub fn workspace() -> PathBuf {
    PathBuf::from(env!("CARGO_MANIFEST_DIR"))
        .parent()
        .expect("tests/ lies in the workspace")
        .to_owned()
}

/// A released version. `tests/fixtures/releases.json` names its folder in `../shared/released`.
#[derive(Clone, Copy, Debug)]
pub enum Release {
    /// Stores format 1, and is older than the packages.
    Format1,
    /// Stores format 2, and knows no accounts.
    Format2,
    /// Stores format 3, and knows no exams.
    Format3,
    /// Stores format 4, and knows no awards.
    Format4,
    /// Stores format 5, and has neither an archive nor a continuous backup.
    Format5,
    /// Stores format 6, and knows no examiners.
    Format6,
    /// The version that users upgrade from.
    Newest,
}

impl Release {
    fn name(self) -> anyhow::Result<&'static str> {
        let names: BTreeMap<&str, &str> = serde_json::from_str(include_str!("../fixtures/releases.json"))?;
        Ok(names[match self {
            Self::Format1 => "format_1",
            Self::Format2 => "format_2",
            Self::Format3 => "format_3",
            Self::Format4 => "format_4",
            Self::Format5 => "format_5",
            Self::Format6 => "format_6",
            Self::Newest => "newest",
        }])
    }

    /// The archive of a local system that it wrote. `None` where [`fixtures::shared`] skips.
    pub fn data(self) -> anyhow::Result<Option<PathBuf>> {
        Ok(fixtures::shared(&format!(
            "released/{}/data.tar.zst",
            self.name()?
        )))
    }

    /// Unpacks its `pariksha` into `folder`. `None`, with a notice, where [`fixtures::shared`] skips or the processor is no x86-64.
    pub fn unpack(self, folder: &Path) -> anyhow::Result<Option<PathBuf>> {
        if !cfg!(target_arch = "x86_64") {
            eprintln!("NOTICE: skipped, because the released programs are for x86-64");
            return Ok(None);
        }
        let name = self.name()?;
        let Some(packed) = fixtures::shared(&format!("released/{name}/pariksha.zst")) else {
            return Ok(None);
        };
        let program = folder.join("pariksha");
        let unpacked = Command::new("zstd")
            .arg("-dq")
            .arg(packed)
            .arg("-o")
            .arg(&program)
            .status();
        ensure!(unpacked.context("zstd")?.success(), "{name} cannot be unpacked");
        // zstd copies the mode of the packed file, which need not be executable.
        fs::set_permissions(&program, fs::Permissions::from_mode(0o700))?;
        Ok(Some(program))
    }
}
