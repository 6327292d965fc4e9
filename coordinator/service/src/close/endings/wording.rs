//! Words the reasons for which a test waits.

use ops_api::close::endings::{TestWait, WaitKind};
use protocol::{time::Instant, zone::Zone};

/// Formats a time as the console's pages do, such as `4 Jan 2027, 13:20`.
pub(super) fn moment(zone: &Zone, at: Instant) -> String {
    zone.format(at, "%-d %b %Y, %H:%M")
}

/// Builds a wait whose text is a whole sentence, also if `text` is an error's message.
pub(super) fn wait(kind: WaitKind, text: &str) -> TestWait {
    let mut signs = text.trim_end_matches('.').chars();
    let first = signs.next().into_iter().flat_map(char::to_uppercase);
    TestWait {
        kind,
        text: first.chain(signs).chain(['.']).collect(),
    }
}
