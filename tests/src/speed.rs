//! Times that the manual promises. An ordinary run only prints them, because no test may fail on a slow machine.

use std::time::Duration;

/// Prints how long something took. Fails above the promise only under `tests/run bench`, which sets `PARIKSHA_JUDGE_SPEED`.
pub fn promised(what: &str, took: Duration, promise: Duration) -> anyhow::Result<()> {
    let said = format!("{what}: {took:.2?} (promised: {promise:?})");
    println!("{said}");
    anyhow::ensure!(
        took <= promise || std::env::var_os("PARIKSHA_JUDGE_SPEED").is_none(),
        said
    );
    Ok(())
}
