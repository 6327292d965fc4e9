//! Nodes that are compared with one another: beside one another on one core, turn by turn. The load goes round all attempts of each.

use std::path::Path;

use anyhow::Result;
use tests::crowd::SignIn;

use crate::{
    Options,
    fixture::{Fixture, Node},
    load::{self, Expect, Lane, Turn},
    report::Report,
};

/// One node with its attempts.
pub(crate) struct Rival {
    name: String,
    node: Node,
    lanes: Vec<Lane>,
    turns: Vec<Turn>,
}

impl Rival {
    /// Starts this program on a copy of the ground's node, and lets these candidates start their exam there.
    pub(crate) async fn start(
        name: String,
        program: &Path,
        fixture: &Fixture,
        sign_ins: &[SignIn],
        connections: usize,
        options: &Options,
    ) -> Result<Self> {
        eprintln!("starting: {name}");
        let node = fixture.start_copy(program, &name, options.cores()).await?;
        let sessions = fixture.sessions(&node, sign_ins).await?;
        Ok(Self {
            name,
            lanes: load::lanes(&node.dialler, connections, &sessions).await?,
            node,
            turns: Vec::new(),
        })
    }

    /// Each of its turns beside the same turn of another.
    pub(crate) fn beside<'a>(&'a self, other: &'a Self) -> impl Iterator<Item = (&'a Turn, &'a Turn)> {
        self.turns.iter().zip(&other.turns)
    }
}

/// Measures them, and adds each one's figures to the report.
pub(crate) async fn take_turns(rivals: &mut [Rival], options: &Options, report: &mut Report) -> Result<()> {
    for turn in 0..=options.turns {
        for rival in &mut *rivals {
            let server = rival.node.server.pid();
            let turned = load::turn(&mut rival.lanes, server, options.turn(), Expect::Saved).await?;
            // The first warms up and does not count.
            if turn > 0 {
                rival.turns.push(turned);
            }
        }
    }
    for Rival { name, turns, .. } in rivals {
        report.series(
            format!("{name}: answers"),
            "1/s",
            turns.iter().map(|turn| turn.rate),
        );
        report.series(
            format!("{name}: CPU of the server per answer"),
            "µs",
            turns.iter().map(|turn| turn.server_us),
        );
    }
    Ok(())
}
