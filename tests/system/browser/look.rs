//! How the page looks and what it weighs, in a real browser: accessibility on every screen, budgets, pictures of the screens.

use tests::binary::workspace;

use super::{
    hall::{Hall, ONE_NODE},
    is_ready,
};

#[tokio::test(flavor = "multi_thread")]
async fn browser_finds_every_screen_accessible_in_every_language_and_theme() -> anyhow::Result<()> {
    if !is_ready() {
        return Ok(());
    }
    let hall = Hall::open(ONE_NODE).await?;
    println!("{}", hall.run("exam/look/axe.mjs", &[]).await?);
    println!("{}", hall.run("exam/look/light.mjs", &[]).await?);
    Ok(())
}

#[tokio::test(flavor = "multi_thread")]
async fn browser_keeps_the_budgets() -> anyhow::Result<()> {
    if !is_ready() {
        return Ok(());
    }
    let hall = Hall::open(ONE_NODE).await?;
    println!("{}", hall.run("exam/look/budgets.mjs", &[]).await?);
    Ok(())
}

/// Not run with the others: it takes the pictures in `docs/screens` anew.
#[tokio::test(flavor = "multi_thread")]
#[ignore = "takes pictures; `tests/run screens` runs it"]
async fn browser_takes_pictures_of_every_screen() -> anyhow::Result<()> {
    if !is_ready() {
        return Ok(());
    }
    let hall = Hall::open(ONE_NODE).await?;
    let (all, shown) = (
        workspace().join("target/screens"),
        workspace().join("docs/screens"),
    );
    let settings = [
        ("PARIKSHA_SCREENS", &*all.to_string_lossy()),
        ("PARIKSHA_SCREENS_SHOWN", &*shown.to_string_lossy()),
    ];
    println!("{}", hall.run("exam/look/screens.mjs", &settings).await?);
    Ok(())
}
