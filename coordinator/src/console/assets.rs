//! The console's styles and scripts, and the candidates' page for previews. None holds a secret, so they need no session.

use axum::{
    extract::Path,
    http::{StatusCode, Uri, header},
    response::IntoResponse,
};

pub(super) async fn console(Path(name): Path<String>) -> Result<impl IntoResponse, StatusCode> {
    let (media_type, text) = match name.as_str() {
        "console.css" => (
            "text/css",
            concat!(
                include_str!("../../console/assets/base.css"),
                include_str!("../../console/assets/pages.css")
            ),
        ),
        "console.js" => ("text/javascript", include_str!("../../console/assets/console.js")),
        "forms.js" => ("text/javascript", include_str!("../../console/assets/forms.js")),
        "live.js" => ("text/javascript", include_str!("../../console/assets/live.js")),
        _ => return Err(StatusCode::NOT_FOUND),
    };
    Ok((
        [(header::CONTENT_TYPE, format!("{media_type}; charset=utf-8"))],
        [(header::CACHE_CONTROL, "max-age=60")],
        text,
    ))
}

pub(super) async fn preview(uri: Uri) -> Result<impl IntoResponse, StatusCode> {
    let (media_type, bytes) = uri
        .path()
        .strip_prefix("/preview/")
        .and_then(export::preview::page_file)
        .ok_or(StatusCode::NOT_FOUND)?;
    Ok((
        [
            (header::CONTENT_TYPE, media_type),
            (header::CONTENT_SECURITY_POLICY, export::preview::POLICY),
        ],
        bytes,
    ))
}
