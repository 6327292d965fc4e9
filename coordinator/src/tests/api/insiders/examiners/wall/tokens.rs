//! What the wall's tests expect of an owner's tokens.

use ops_api::{Method, Spec, access::token_rights::token_may_call};
use protocol::audit::AuditOutcome;

use crate::tests::api::insiders::{
    board::{Board, Reply},
    examiners::samples::Request,
};

/// The examiners' operations that no token may call. The list is written out, so that a change of the product's is noticed.
#[rustfmt::skip]
const WITHHELD: [&str; 15] = [
    "AddOwnToken", "ChangePassword", "GetScript", "GiveMark", "InviteTrainers", "ListRoundSlips", "ListTokens", "MakeTestSheets",
    "RemoveToken", "RenewSlip", "RenewSlips", "ReplaceTestCode", "SetColleagues", "SettleSlips", "SignOut",
];

/// The names under which the board keeps two tokens of one owner.
#[derive(Clone, Copy)]
pub(super) struct Tokens {
    pub(super) writer: &'static str,
    pub(super) reader: &'static str,
}

pub(super) fn is_withheld(spec: Spec) -> bool {
    WITHHELD.contains(&spec.name)
}

impl Tokens {
    /// Has `maker` make both, with this query.
    pub(super) async fn make(self, board: &mut Board, maker: &str, query: &str) {
        board.add_token(maker, query, (self.writer, false)).await;
        board.add_token(maker, query, (self.reader, true)).await;
    }

    /// Sends a request of the owner's with both tokens. Returns the writer's reply, and the faults. The reader is refused,
    /// or gets a reply that changes nothing and has no question. Neither token gets a candidate's code.
    pub(super) async fn send(self, board: &Board, request: &Request) -> (Reply, Vec<String>) {
        let spec = request.spec;
        let read = request.send(board, self.reader).await;
        let written = request.send(board, self.writer).await;
        let is_refused = |reply: &Reply| reply.as_ref().is_err_and(|why| why.starts_with("403"));
        let is_right = if is_withheld(spec) {
            is_refused(&read) && is_refused(&written)
        } else if token_may_call(spec, true) {
            let is_harmless = spec.method == Method::Get && spec.name != "GetSignInLink";
            is_harmless && read.is_ok() == written.is_ok() && !format!("{read:?}").contains("QUIZ")
        } else {
            is_refused(&read)
        };
        let both = format!("{read:?} and {written:?}");
        let has_code = ["\"access_code\": String", "&c="]
            .iter()
            .any(|sign| both.contains(sign));
        let fault = (!is_right || has_code).then(|| format!("{request:?} by two tokens gets {both}"));
        (written, fault.into_iter().collect())
    }

    /// Asserts that the audit log has deeds of the writer, and only readings and refusals of the reader.
    pub(super) fn check_audit(self, board: &Board) {
        let changes = |name: &str| {
            board.read(|state| {
                let own = state
                    .audit_from(1)
                    .filter(|one| one.by.starts_with(&format!("program {name}#")));
                own.filter(|one| {
                    one.outcome != AuditOutcome::Refused && one.operation != "read personal data"
                })
                .count()
            })
        };
        assert_eq!(changes(self.reader), 0);
        assert_ne!(changes(self.writer), 0);
    }
}
