//! The routes of the candidates' API, each declared once. The router, `/api/openapi.json` and the table in
//! docs/reference/permissions.md are generated from them. After a change, run this crate's tests with
//! `PARIKSHA_UPDATE_DOCS=1`.

use protocol::{
    ids::{PaperId, PaperVersion, SittingId},
    openapi::{Api, BearerScheme, Header, Tag, Type},
    time::Instant,
};

use super::{
    forms::{
        AttemptReply, CheckForm, CheckReply, NodesReply, ResponsesForm, ResponsesReply, ShownNotices,
        SignInForm, SignInReply, SittingsReply, StartForm, StartReply, SubmitForm, SubmittedForm,
    },
    handlers::{
        attempt,
        heartbeat::{self, Heartbeat, HeartbeatReply},
        notices, papers, photo, receipts, responses, sign_in, sittings, start, submit,
        total::{self, TotalReply},
    },
    route::Route,
};

pub const BASE_PATH: &str = "/api/v1";

const WITHDRAWN: &str =
    "`withdrawn`: the paper was withdrawn, or the sitting cancelled; the detail says why.";
const BOARD_DAY: &str = "`board-day`: no examiner's test is served on a day of the board's exams.";
const NOT_STARTED: &str = "`not-started`: start the attempt at this node to go on.";

/// Routes that share a tag of the OpenAPI document.
struct Group {
    tag: &'static str,
    description: &'static str,
    routes: fn() -> Vec<Route>,
}

const GROUPS: [Group; 4] = [
    Group {
        tag: "without-token",
        description: "Signing in, and what anybody may ask. An exam takes `sign_in`, `start`, `save_responses` and `submit`.",
        routes: || without_token().into(),
    },
    Group {
        tag: "before-the-exam",
        description: "With the sign-in's token: waiting for a sitting, fetching its sealed paper, and starting.",
        routes: || before_the_exam().into(),
    },
    Group {
        tag: "during-the-exam",
        description: "With the attempt's token: saving answers, and handing in.",
        routes: || during_the_exam().into(),
    },
    Group {
        tag: "after-the-exam",
        description: "What a candidate can read at this node after handing in.",
        routes: || vec![after_the_exam()],
    },
];

/// Every route under [`BASE_PATH`].
pub fn routes() -> impl Iterator<Item = Route> {
    GROUPS.into_iter().flat_map(|group| {
        (group.routes)()
            .into_iter()
            .map(move |route| route.tag(group.tag))
    })
}

fn without_token() -> [Route; 3] {
    [
        Route::post("sign_in", "/sign-in", sign_in::sign_in)
            .summary("Sign in with a candidate's number and access code, or with a link for one test; wrong ones are rate-limited")
            .takes::<SignInForm>()
            .returns::<SignInReply>()
            .writes()
            .problem(401, "`sign-in-refused`: number and code do not belong together, or `seated_at` says where the candidate sits. \
                           `link-expired` or `link-refused`: get a new link.")
            .problem(409, BOARD_DAY),
        Route::get("list_nodes", "/nodes", sign_in::district_nodes)
            .summary("List the district's nodes, this one first")
            .returns::<NodesReply>(),
        Route::post("check_receipt", "/receipts/check", receipts::check)
            .summary("Check whether a receipt is genuine, and whether this node holds its submission")
            .takes::<CheckForm>()
            .returns::<CheckReply>(),
    ]
}

fn before_the_exam() -> [Route; 4] {
    [
        Route::get("list_sittings", "/sittings", sittings::sittings)
            .summary("List my sittings, with district time")
            .returns::<SittingsReply>()
            .conditional(&[
                Header { name: "Look-Again-Ms", description: "As `look_again_ms`.", value: Type::of::<u32>() },
                Header { name: "Server-Time-Ms", description: "As `server_time`.", value: Type::of::<Instant>() },
            ])
            .in_district(),
        Route::get("get_photo", "/photo", photo::photo)
            .summary("Get my photo")
            .returns_media(&["image/jpeg", "image/png", "image/webp"])
            .problem(404, "`no-photo`: nobody brought one to this node."),
        Route::get("get_paper", "/papers/{paper}/{version}", papers::paper)
            .summary("Get the sealed paper of one of my sittings, until it is withdrawn")
            .parameter::<PaperId>("paper")
            .parameter::<PaperVersion>("version")
            .returns_media(&["application/octet-stream"])
            .conditional(&[])
            .in_district()
            .problem(404, "`no-paper`: not here (yet), or not this candidate's.")
            .problem(409, BOARD_DAY)
            .problem(410, WITHDRAWN),
        Route::post("start", "/sittings/{id}/start", start::start)
            .summary("Start, resume or move my attempt, once the sitting is open and the paper released; a move needs the invigilator's unlock")
            .description(
                "Takes the sign-in's token, or better the attempt's last token where the device has one. That proves that this \
                 device has the attempt: a node that has not heard of that stay, or of the attempt, goes on after it, with its \
                 deadline. Once the attempt is handed in, another device gets only the receipt.",
            )
            .parameter::<SittingId>("id")
            .takes::<StartForm>()
            .returns::<StartReply>()
            .writes()
            .in_district()
            .problem(404, "`no-such-sitting` or `no-paper`.")
            .problem(
                409,
                "With `retry_after_ms`: `not-open`; `not-released`; `no-paper` (the sealed paper has not come to this node, and \
                 nobody's time begins); `clock-unconfirmed` (the node was off and does not know the time); `unlock-needed` (with \
                 `device`: once the invigilator has unlocked the attempt for it, the same request works); `lock-needed` (with \
                 `device`: the exam needs a locked computer, or the invigilator's leave for this one). Without: `closed`; \
                 `open-elsewhere`; `other-exam-open` (another exam of the candidate is open); `board-day` (an examiner's test \
                 would touch a day of the board's exams). With `reopened_at` where people \
                 opened the attempt again after it was submitted.",
            )
            .problem(410, WITHDRAWN),
    ]
}

fn during_the_exam() -> [Route; 5] {
    [
        Route::get("get_attempt", "/attempt", attempt::attempt)
            .summary("Read my attempt back")
            .returns::<AttemptReply>()
            .in_district()
            .problem(404, NOT_STARTED),
        Route::post("save_responses", "/attempt/responses", responses::save_routed)
            .summary("Save responses in my device's own stay, until a week after the token expired")
            .description(
                "Answered only when what is acknowledged is durable. A repeat is harmless. A response after the deadline is kept \
                 as late; one after handing in is kept but not scored by itself. After a new access code, this is all \
                 that an earlier token can do.",
            )
            .takes::<ResponsesForm>()
            .returns::<ResponsesReply<'_>>()
            .writes()
            .in_district()
            .problem(404, "`no-paper`: not at this node. `not-started`: this device only saw the receipt.")
            .problem(409, "`submitted`: handed in, nothing can be changed.")
            .problem(422, "`responses-refused`: none could be taken. It also has the members of a reply with status 200."),
        Route::post("heartbeat", "/attempt/heartbeat", heartbeat::heartbeat)
            .summary("Say that my page is there, after 20 seconds without a start, a save or a read")
            .takes::<Heartbeat>()
            .returns::<HeartbeatReply>()
            .in_district(),
        Route::post("notices_shown", "/attempt/notices", notices::shown)
            .summary("Say which of the board's notices my page has shown")
            .takes::<ShownNotices>()
            .returns::<ShownNotices>()
            .writes()
            .in_district()
            .problem(404, NOT_STARTED),
        Route::post("submit", "/attempt/submit", submit::submit)
            .summary("Hand in my attempt, until a week after the token expired")
            .description("Idempotent: the same submission id gives the same receipt.")
            .takes::<SubmitForm>()
            .returns::<SubmittedForm>()
            .writes()
            .in_district()
            .problem(404, NOT_STARTED)
            .problem(
                409,
                "`digest-differs`: carries `expected` and `responses`, so that what is missing can be sent. `open-elsewhere`: the \
                 attempt went on at another device, and is submitted there.",
            ),
    ]
}

fn after_the_exam() -> Route {
    Route::get("get_total", "/attempt/total", total::total)
        .summary("Get my provisional total in an unsupervised test, after my own hand-in")
        .description(
            "Ask again while the state is `waiting`: the main server scores the hand-in once it has arrived there. A sign-in by \
             a link for one test gets a total only for an attempt that it started or continued.",
        )
        .returns::<TotalReply>()
        .writes()
        .in_district()
}

pub fn document() -> String {
    let api = Api {
        title: "Pariksha candidate API",
        version: "1",
        description: "Served by every district node. Times are milliseconds since 1970-01-01T00:00:00Z by district time. Errors are \
                      application/problem+json and say what to do. Filters may keep answers that say no-store: a request to any \
                      address may carry the query `ask`, 1 to 32 random characters of a-z and 0-9, and its answer then has the \
                      header `Asked` with the same. Other query parameters are ignored, so that a filter which adds one stops no exam.",
        base_path: BASE_PATH,
        tags: Vec::from(GROUPS.map(|group| Tag {
            name: group.tag.into(),
            description: group.description.into(),
        })),
        examples: serde_json::from_str(include_str!("examples.json"))
            .expect("the test of the OpenAPI document parses the same file"),
        other_schemas: Vec::new(),
        bearer_schemes: vec![
            BearerScheme {
                name: "sign_in_token",
                description: "The token (PASETO v4.local) that `sign_in` gives, or an attempt's. Valid at every node of the site that issued it.",
            },
            BearerScheme {
                name: "attempt_token",
                description: "The token (PASETO v4.local) that `start` gives. It names the sitting, the device and its stay.",
            },
        ],
        operations: routes().map(|route| route.operation).collect(),
    };
    api.document()
}
