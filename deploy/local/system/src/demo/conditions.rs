//! The simulated conditions of one network line, and the commands that change them. This code is pure.

use std::{fmt, time::Duration};

use anyhow::{Context, bail};
use serde::{Deserialize, Serialize};

pub(crate) const DELAY_MS_MAX: u16 = 10_000;

const RATE_KBIT_MAX: u32 = 1_000_000;

/// A change to a line. Loss, delay and rate combine, and each of them also ends a cut. The *home* end of a WAN line is
/// the district, and that of a peer link is the district's first node.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
pub enum Line {
    /// The line is healed: no loss, delay or rate limit.
    Whole,
    /// The line drops everything.
    Cut,
    /// The home end receives nothing, but can still send.
    Deaf,
    /// The home end cannot send, but still receives.
    Mute,
    /// This percentage of datagrams is lost in each direction.
    Loss(u8),
    /// Every datagram is delayed by this many milliseconds in each direction.
    Delay(u16),
    /// The line is limited to this many kbit/s in each direction, or unlimited if it is 0.
    Rate(u32),
}

/// The direction of a datagram on a line.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Way {
    /// Away from the home end: the district on a WAN line, or the district's first node on a peer link.
    FromHome,
    ToHome,
}

/// The current conditions of a line. In JSON it is `"whole"`, `"cut"`, `"deaf"`, `"mute"`, or an object with some of
/// `loss`, `delay` and `rate`.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(from = "Shown", into = "Shown")]
pub struct Conditions {
    reach: Reach,
    quality: Quality,
}

#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
#[serde(rename_all = "lowercase")]
enum Reach {
    #[default]
    Whole,
    Cut,
    Deaf,
    Mute,
}

/// A line's loss in percent, delay in milliseconds, and rate in kbit/s.
#[derive(Debug, Clone, Copy, PartialEq, Eq, Default, Serialize, Deserialize)]
struct Quality {
    #[serde(skip_serializing_if = "Option::is_none")]
    loss: Option<u8>,
    #[serde(skip_serializing_if = "Option::is_none")]
    delay: Option<u16>,
    #[serde(skip_serializing_if = "Option::is_none")]
    rate: Option<u32>,
}

#[derive(Serialize, Deserialize)]
#[serde(untagged)]
enum Shown {
    Reach(Reach),
    Quality(Quality),
}

/// Parses a rate in the notation of `tc`, such as `64kbit` or `2mbit`, into kbit/s. A bare number is kbit/s.
pub(crate) fn parse_rate(text: &str) -> anyhow::Result<u32> {
    let lower = text.to_lowercase();
    let (number, unit) = lower.split_at(lower.find(char::is_alphabetic).unwrap_or(lower.len()));
    let kbit = match unit.trim_end_matches("/s") {
        "" | "k" | "kbit" => 1.0,
        "m" | "mbit" => 1_000.0,
        _ => bail!("a rate is written like 64kbit or 2mbit, not {text}"),
    };
    let rate = number.trim().parse::<f64>().map(|number| number * kbit).ok();
    rate.filter(|rate| *rate == 0.0 || (1.0..=f64::from(RATE_KBIT_MAX)).contains(rate))
        .map(|rate| rate.round() as u32)
        .with_context(|| format!("a rate is 1kbit to 1000mbit, or 0 for no limit, not {text}"))
}

// === impl Conditions ===

impl Conditions {
    #[must_use]
    pub fn with(self, change: Line) -> Self {
        let (mut reach, mut quality) = (Reach::Whole, self.quality);
        match change {
            Line::Whole => quality = Quality::default(),
            Line::Cut => reach = Reach::Cut,
            Line::Deaf => reach = Reach::Deaf,
            Line::Mute => reach = Reach::Mute,
            Line::Loss(percent) => quality.loss = Some(percent),
            Line::Delay(ms) => quality.delay = Some(ms),
            Line::Rate(kbit) => quality.rate = Some(kbit).filter(|kbit| *kbit > 0),
        }
        Self { reach, quality }
    }

    /// Returns whether a datagram going `way` survives cuts and random loss. `dice` is a random number below 100.
    pub(crate) fn carries(self, way: Way, dice: u8) -> bool {
        let is_open = match self.reach {
            Reach::Whole => true,
            Reach::Cut => false,
            Reach::Deaf => way == Way::FromHome,
            Reach::Mute => way == Way::ToHome,
        };
        is_open && dice >= self.quality.loss.unwrap_or(0)
    }

    pub(crate) fn delay(self) -> Duration {
        Duration::from_millis(self.quality.delay.unwrap_or(0).into())
    }

    pub(crate) fn has_rate(self) -> bool {
        self.quality.rate.is_some()
    }

    /// Returns the time to transmit `bytes` at the line's rate, which is zero without a rate limit.
    pub(crate) fn time_for(self, bytes: u64) -> Duration {
        let micros = (bytes * 8_000).checked_div(self.quality.rate.unwrap_or(0).into());
        Duration::from_micros(micros.unwrap_or(0))
    }
}

impl fmt::Display for Conditions {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match Shown::from(*self) {
            Shown::Reach(Reach::Whole) => f.write_str("whole"),
            Shown::Reach(Reach::Cut) => f.write_str("cut"),
            Shown::Reach(Reach::Deaf) => f.write_str("deaf"),
            Shown::Reach(Reach::Mute) => f.write_str("mute"),
            Shown::Quality(Quality { loss, delay, rate }) => {
                let parts = [
                    rate.map(|kbit| format!("{kbit} kbit/s")),
                    delay.map(|ms| format!("{ms} ms late")),
                    loss.map(|percent| format!("losing {percent} %")),
                ];
                f.write_str(&parts.into_iter().flatten().collect::<Vec<_>>().join(", "))
            }
        }
    }
}

impl From<Conditions> for Shown {
    fn from(Conditions { reach, quality }: Conditions) -> Self {
        if reach == Reach::Whole && quality != Quality::default() {
            Self::Quality(quality)
        } else {
            Self::Reach(reach)
        }
    }
}

impl From<Shown> for Conditions {
    fn from(shown: Shown) -> Self {
        let (reach, quality) = match shown {
            Shown::Reach(reach) => (reach, Quality::default()),
            Shown::Quality(quality) => (Reach::Whole, quality),
        };
        Self { reach, quality }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    fn after(changes: &[Line]) -> Conditions {
        changes
            .iter()
            .copied()
            .fold(Conditions::default(), Conditions::with)
    }

    #[test]
    fn each_kind_of_line_does_to_each_way_what_its_name_says() {
        let cases = [
            (Line::Whole, true, true),
            (Line::Cut, false, false),
            (Line::Deaf, true, false),
            (Line::Mute, false, true),
        ];
        for (line, from, to) in cases {
            let carries = |way| after(&[line]).carries(way, 0);
            assert_eq!(
                (carries(Way::FromHome), carries(Way::ToHome)),
                (from, to),
                "{line:?}"
            );
        }
        let lost = (0..100).filter(|dice| !after(&[Line::Loss(30)]).carries(Way::ToHome, *dice));
        assert_eq!(lost.count(), 30);
    }

    #[test]
    fn loss_delay_and_rate_combine_outlast_a_cut_and_end_with_healing() {
        let all = [Line::Loss(5), Line::Delay(300), Line::Cut, Line::Rate(64)];
        assert_eq!(after(&all[..3]).to_string(), "cut");
        assert_eq!(after(&all).to_string(), "64 kbit/s, 300 ms late, losing 5 %");
        assert_eq!(after(&all).with(Line::Whole), Conditions::default());
    }

    #[test]
    fn the_json_of_a_single_condition_is_that_of_its_command() {
        for line in [
            Line::Whole,
            Line::Cut,
            Line::Deaf,
            Line::Mute,
            Line::Loss(30),
            Line::Delay(800),
        ] {
            assert_eq!(json!(after(&[line])), json!(line));
        }
        let both = after(&[Line::Delay(300), Line::Rate(64)]);
        assert_eq!(json!(both), json!({ "delay": 300, "rate": 64 }));
        assert_eq!(serde_json::from_value::<Conditions>(json!(both)).unwrap(), both);
    }

    #[test]
    fn rates_are_read_as_people_write_them() {
        for (text, kbit) in [("64kbit", 64), ("64", 64), ("1.5Mbit/s", 1500), ("0", 0)] {
            assert_eq!(parse_rate(text).unwrap(), kbit);
        }
        for text in ["fast", "64kB", "", "-1", "0.1kbit", "2000mbit"] {
            assert!(parse_rate(text).is_err(), "{text}");
        }
    }
}
