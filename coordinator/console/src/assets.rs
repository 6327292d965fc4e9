//! The console's styles and scripts, and the candidates' page for previews. None holds a secret, so they need no session.

use axum::{
    extract::{Path, State},
    http::{StatusCode, Uri, header},
    response::IntoResponse,
};
use export::preview::{POLICY, PageFiles, page_file};

pub(crate) async fn console(Path(name): Path<String>) -> Result<impl IntoResponse, StatusCode> {
    let (media_type, text) = match name.as_str() {
        "console.css" => (
            "text/css",
            concat!(
                include_str!("../assets/base.css"),
                include_str!("../assets/pages.css"),
                include_str!("../assets/formulas.css"),
                include_str!("../assets/report.css"),
                include_str!("../assets/settle.css"),
                include_str!("../assets/banks.css"),
                include_str!("../assets/rounds.css"),
                include_str!("../assets/slips.css")
            ),
        ),
        "cards.js" => ("text/javascript", include_str!("../assets/cards.js")),
        "console.js" => ("text/javascript", include_str!("../assets/console.js")),
        "forms.js" => ("text/javascript", include_str!("../assets/forms.js")),
        "pictures.js" => ("text/javascript", include_str!("../assets/pictures.js")),
        "session.js" => ("text/javascript", include_str!("../assets/session.js")),
        "settle.js" => ("text/javascript", include_str!("../assets/settle.js")),
        "live.js" => ("text/javascript", include_str!("../assets/live.js")),
        _ => return Err(StatusCode::NOT_FOUND),
    };
    Ok((
        [(header::CONTENT_TYPE, format!("{media_type}; charset=utf-8"))],
        [(header::CACHE_CONTROL, "max-age=60")],
        text,
    ))
}

pub(crate) async fn preview(
    State(page): State<PageFiles>,
    uri: Uri,
) -> Result<impl IntoResponse, StatusCode> {
    let (media_type, bytes) = uri
        .path()
        .strip_prefix("/preview/")
        .and_then(|name| page_file(page, name))
        .ok_or(StatusCode::NOT_FOUND)?;
    Ok((
        [
            (header::CONTENT_TYPE, media_type),
            (header::CONTENT_SECURITY_POLICY, POLICY),
        ],
        bytes,
    ))
}
