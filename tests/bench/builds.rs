//! What an answer costs in the program that `cargo run` builds, against the one that packages are made of.

use std::path::PathBuf;

use anyhow::Result;
use tests::binary;

use crate::{
    Options,
    fixture::Fixture,
    report::Report,
    rivals::{self, Rival},
};

/// The load is that of `http`.
const CONNECTIONS: usize = 64;
const CANDIDATES: u32 = 6_400;

/// What is asked of it.
#[derive(Debug, clap::Args)]
pub(crate) struct Builds {
    /// `pariksha` as the profile `dev` makes it.
    #[arg(long, value_name = "FILE", default_value = "target/debug/pariksha")]
    dev: PathBuf,
}

impl Builds {
    pub(crate) async fn run(&self, options: &Options) -> Result<Report> {
        eprintln!("enrolling {CANDIDATES} candidates");
        let fixture = Fixture::with_candidates(CANDIDATES).await?;
        options.cores().hold_client()?;
        let start = |name: &str, program| {
            Rival::start(
                name.to_owned(),
                program,
                &fixture,
                &fixture.sign_ins,
                CONNECTIONS,
                options,
            )
        };
        let mut both = [
            start("release", binary::pariksha()).await?,
            start("dev", &self.dev).await?,
        ];
        let mut report = Report::new(
            "builds",
            "Durable answers over HTTPS, by the profile that built the node",
        );
        rivals::take_turns(&mut both, options, &mut report).await?;
        let [release, dev] = &both;
        report.ratio(
            "builds/CPU time, dev to release",
            None,
            dev.beside(release)
                .map(|(dev, release)| dev.server_us / release.server_us),
        );
        report.note(format!(
            "{CONNECTIONS} connections, {CANDIDATES} candidates, one answer a request"
        ));
        Ok(report)
    }
}
