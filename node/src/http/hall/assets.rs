//! Serves the hall page's files, which are embedded from `node/hall`. None contains a secret.

use axum::{
    extract::{Path, State},
    http::{StatusCode, header},
    response::{Html, IntoResponse},
};

use crate::http::{backend::Backend, page};

macro_rules! files {
    ($($folder:literal: [$($name:literal),*]),*) => {
        &[$($(($name, include_str!(concat!("../../../hall/", $folder, "/", $name)))),*),*]
    };
}

const FILES: &[(&str, &str)] = files! {
    ".": ["hall.css", "sw.js"],
    "texts": ["en.json", "hi.json", "mr.json"],
    "js": [
        "app.js", "attendance.js", "camera.js", "candidate.js", "client.js", "correct.js", "day_end.js", "dialog.js", "dom.js", "drafts.js",
        "group.js", "hall.js", "help.js", "incidents.js", "lock.js", "more_time.js", "no_line.js", "parts.js", "report.js", "seats.js",
        "servers.js", "sheets.js", "sign_in.js", "texts.js", "troubles.js", "wrong_room.js"
    ]
};

pub(super) async fn document(State(backend): State<Backend>) -> impl IntoResponse {
    let mut html = include_str!("../../../hall/index.html").to_owned();
    if let Some(json) = backend.settings().class_words() {
        let Ok(escaped) = askama::filters::escape(json, askama::filters::Html);
        html = html.replacen("<html", &format!("<html data-class-words=\"{escaped}\""), 1);
    }

    (
        [(
            header::CONTENT_SECURITY_POLICY,
            page::policy(&backend.feed().catalogue()),
        )],
        [(header::CACHE_CONTROL, "no-cache")],
        Html(html),
    )
}

pub(super) async fn file(Path(name): Path<String>) -> Result<impl IntoResponse, StatusCode> {
    let (name, text) = FILES
        .iter()
        .find(|(known, _)| *known == name)
        .ok_or(StatusCode::NOT_FOUND)?;
    Ok((
        [
            ("content-type", page::content_type(name)),
            ("cache-control", "no-cache"),
            ("service-worker-allowed", "/hall"),
        ],
        *text,
    ))
}
