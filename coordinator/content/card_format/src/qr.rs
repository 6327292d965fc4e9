//! Renders an address as a QR code in vector graphics, so that it prints sharply at any size.

use std::fmt::Write;

use qrcode::{Color, EcLevel, QrCode};

/// The maximum length of an address in bytes. At this length, a 46 mm code still has modules large enough for a cheap
/// camera.
pub const ADDRESS_BYTES_MAX: usize = 250;

/// The width in modules of the white margin that the QR standard requires.
const QUIET_ZONE: usize = 4;

/// Returns the QR code of `address` as SVG, or `None` if the address is empty or too long. Each run of dark modules is
/// drawn as one bar, because drawing modules singly took about a tenth of the time per card.
pub fn svg(address: &str) -> Option<String> {
    if address.is_empty() || address.len() > ADDRESS_BYTES_MAX {
        return None;
    }
    // Level M tolerates damage to about a seventh of the code.
    let code = QrCode::with_error_correction_level(address, EcLevel::M).ok()?;
    let across = code.width() + 2 * QUIET_ZONE;
    let mut drawn = format!(
        r#"<svg xmlns="http://www.w3.org/2000/svg" width="{across}" height="{across}" viewBox="0 0 {across} {across}"><path d=""#
    );
    let modules = code.to_colors();
    for (y, row) in modules.chunks(code.width()).enumerate() {
        for (x, length) in bars(row) {
            let (x, y) = (x + QUIET_ZONE, y + QUIET_ZONE);
            // Writing to a `String` cannot fail.
            let _ = write!(drawn, "M{x} {y}h{length}v1h-{length}z");
        }
    }
    drawn.push_str(r#""/></svg>"#);
    Some(drawn)
}

/// Returns the start and the length of each run of dark modules in `row`.
fn bars(row: &[Color]) -> impl Iterator<Item = (usize, usize)> {
    let runs = row.chunk_by(|one, other| one == other);
    let placed = runs.scan(0, |at, run| {
        let from = *at;
        *at += run.len();
        Some((from, run))
    });
    placed
        .filter(|(_, run)| run[0] == Color::Dark)
        .map(|(from, run)| (from, run.len()))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn bars_are_the_runs_of_dark_modules() {
        use Color::{Dark as D, Light as L};
        let found = |row: &[Color]| bars(row).collect::<Vec<_>>();
        assert_eq!(found(&[D, D, L, D, L, L, D]), [(0, 2), (3, 1), (6, 1)]);
        assert_eq!(found(&[L, L]), []);
    }

    #[test]
    fn an_address_becomes_a_drawing_and_one_that_does_not_fit_is_refused() {
        let drawn = svg("https://192.0.2.17:8443/#c=27001").unwrap();
        assert!(
            drawn.contains("<path") && drawn.len() < 8 * 1024,
            "{}",
            drawn.len()
        );
        assert!(svg(&"x".repeat(ADDRESS_BYTES_MAX)).is_some());
        assert!(svg(&"x".repeat(ADDRESS_BYTES_MAX + 1)).is_none());
        assert!(svg("").is_none());
    }
}
