//! Whether an answer costs more the more attempts a node holds: nodes with a thousand, ten thousand and a hundred thousand of them.

use anyhow::Result;
use tests::binary;

use crate::{
    Options,
    fixture::Fixture,
    report::Report,
    rivals::{self, Rival},
};

/// How much dearer the last may be: flat within 20 %.
const AIM: f64 = 0.8;

/// What is asked of it.
#[derive(Debug, clap::Args)]
pub(crate) struct Growth {
    /// Attempts of each node, ascending.
    #[arg(long, value_delimiter = ',', default_value = "1000,10000,100000")]
    attempts: Vec<usize>,
    /// Keep-alive connections to each.
    #[arg(long, default_value_t = 64)]
    connections: usize,
}

impl Growth {
    pub(crate) async fn run(&self, options: &Options) -> Result<Report> {
        let most = self.attempts.iter().copied().max().unwrap_or_default();
        eprintln!("enrolling {most} candidates");
        let fixture = Fixture::with_candidates(u32::try_from(most)?).await?;
        options.cores().hold_client()?;
        let mut sizes = Vec::new();
        for &attempts in &self.attempts {
            let (name, sign_ins) = (format!("{attempts} attempts"), &fixture.sign_ins[..attempts]);
            sizes.push(
                Rival::start(
                    name,
                    binary::pariksha(),
                    &fixture,
                    sign_ins,
                    self.connections,
                    options,
                )
                .await?,
            );
        }
        let mut report = Report::new("growth", "Time per answer by the number of attempts in one node");
        rivals::take_turns(&mut sizes, options, &mut report).await?;
        if let (Some(few), Some(many)) = (sizes.first(), sizes.last()) {
            report.ratio(
                "growth/rate",
                Some(AIM),
                few.beside(many).map(|(few, many)| many.rate / few.rate),
            );
            report.ratio(
                "growth/CPU time (less noisy)",
                Some(AIM),
                few.beside(many).map(|(few, many)| few.server_us / many.server_us),
            );
        }
        report.note(
            "1.0 is flat; all attempts were started by their candidates and each is answered in its turn",
        );
        Ok(report)
    }
}
