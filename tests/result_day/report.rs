//! The figures of both servers, and the aims. A missed aim is only printed.

use std::fmt;

use comfy_table::{Table, presets::ASCII_MARKDOWN};

use crate::{load::Run, visit::Visit};

const VISITORS_PER_SECOND_MIN: f64 = 2_000.0;
const SHARE_OF_NGINX_MIN: f64 = 0.5;
const FIRST_VISIT_KB_MAX: f64 = 60.0;
const MEMORY_MB_MAX: f64 = 200.0;

/// A server that uses less of its core was waiting for something else.
const BUSY_SHARE_MIN: f64 = 0.9;

/// Each pair has the portal first, and nginx second.
pub(crate) struct Report<'a> {
    pub(crate) records: u32,
    pub(crate) nginx_version: String,
    pub(crate) runs: [Vec<Run>; 2],
    pub(crate) visits: [&'a Visit; 2],
    pub(crate) peaks_kb: [u64; 2],
}

impl Report<'_> {
    fn medians(&self) -> [Run; 2] {
        self.runs.clone().map(|mut runs| {
            runs.sort_by(|one, other| one.per_second.total_cmp(&other.per_second));
            runs[(runs.len() - 1) / 2]
        })
    }

    fn peaks_mb(&self) -> [f64; 2] {
        self.peaks_kb.map(|kb| kb as f64 * 1024.0 / 1e6)
    }

    fn figures(&self) -> Table {
        let mut table = table(&["", "portal", &self.nginx_version]);
        let mut row = |name: &str, [portal, nginx]: [String; 2]| {
            table.add_row([name, &portal, &nginx]);
        };
        let whole = |of: fn(Run) -> f64| self.medians().map(|run| format!("{:.0}", of(run)));
        let each = |runs: &Vec<Run>| {
            runs.iter()
                .map(|run| format!("{:.0}", run.per_second))
                .collect::<Vec<_>>()
                .join(", ")
        };
        row("visitors a second, median run", whole(|run| run.per_second));
        row("each run", self.runs.each_ref().map(each));
        row("server's CPU for a visitor, µs", whole(|run| run.server_us));
        row("generator's CPU for a visitor, µs", whole(|run| run.generator_us));
        row(
            "server's core in use, %",
            whole(|run| run.server_us * run.per_second / 1e4),
        );
        row(
            "generator's core in use, %",
            whole(|run| run.generator_us * run.per_second / 1e4),
        );
        row(
            "a whole visit, 99th percentile, ms",
            whole(|run| run.p99.as_secs_f64() * 1e3),
        );
        row(
            "peak resident memory, MB",
            self.peaks_mb().map(|mb| format!("{mb:.0}")),
        );
        for (one, other) in self.visits[0].fetches.iter().zip(&self.visits[1].fetches) {
            row(
                &format!("bytes of {}", one.path),
                [one, other].map(|fetch| fetch.answer.size().to_string()),
            );
        }
        table
    }

    fn aims(&self) -> Table {
        let [portal, nginx] = self.medians();
        let mut table = table(&["", "measured", "aim", ""]);
        let verdict = |is_met| if is_met { "met" } else { "MISSED" };
        for (name, value, aim, places) in [
            ("visitors a second", portal.per_second, VISITORS_PER_SECOND_MIN, 0),
            (
                "share of nginx's visitors",
                portal.per_second / nginx.per_second,
                SHARE_OF_NGINX_MIN,
                2,
            ),
            (
                "the same by CPU for a visitor",
                nginx.server_us / portal.server_us,
                SHARE_OF_NGINX_MIN,
                2,
            ),
        ] {
            table.add_row([
                name,
                &format!("{value:.places$}"),
                &format!("at least {aim}"),
                verdict(value >= aim),
            ]);
        }
        for (name, value, aim) in [
            (
                "first visit, KB",
                self.visits[0].bytes() as f64 / 1e3,
                FIRST_VISIT_KB_MAX,
            ),
            ("peak resident memory, MB", self.peaks_mb()[0], MEMORY_MB_MAX),
        ] {
            table.add_row([
                name,
                &format!("{value:.1}"),
                &format!("at most {aim}"),
                verdict(value <= aim),
            ]);
        }
        table
    }
}

impl fmt::Display for Report<'_> {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        writeln!(
            f,
            "\n{} records\n\n{}\n\n{}\n",
            self.records,
            self.figures(),
            self.aims()
        )?;
        for (name, run) in ["the portal", "nginx"].into_iter().zip(self.medians()) {
            let [server, generator] = [run.server_us, run.generator_us].map(|us| us * run.per_second / 1e6);
            if server < BUSY_SHARE_MIN {
                let limit = if generator >= BUSY_SHARE_MIN {
                    "The generator was the limit"
                } else {
                    "Neither core was full, so something else ran or a process waited"
                };
                writeln!(
                    f,
                    "{limit}: by its CPU time, {name} would serve {:.0} a second.",
                    1e6 / run.server_us
                )?;
            }
        }
        write!(
            f,
            "Each visitor makes one connection with a full handshake: TLS 1.3, X25519, ECDSA P-256, AES-128-GCM.\n\
             The generator compares the certificate, and does not verify the server's signature.\n\
             Bytes are responses with their headers, without TLS and TCP. The portal's files are in the page cache."
        )
    }
}

fn table(header: &[&str]) -> Table {
    let mut table = Table::new();
    table.load_style(ASCII_MARKDOWN).set_header(header);
    table
}
