//! Programmes, as their managers and trainers use them. This file has the set-up: a [`Board`] with its two officers and
//! the districts mumbai and pune, and a programme with a manager who has signed in.

mod certificates;
mod charter;
mod links;
mod list;
mod marks;
mod people;
mod progress;
mod rounds;
mod tokens;

use serde_json::json;
use state::examiners::ExaminerId;

use super::board::{Board, PAPER};

/// The short name of the programme.
pub(super) const FLN: &str = "fln";
/// Its manager.
pub(super) const MEERA: &str = "meera";

impl Board {
    /// Has the programme [`FLN`] in all districts, without a list.
    async fn with_programme() -> Self {
        let mut board = Self::with_paper(PAPER).await;
        board.add_programme(FLN, MEERA).await;
        board
    }

    /// Has two officers approve a programme with a new manager, who then signs in.
    pub(super) async fn add_programme(&mut self, name: &str, manager: &'static str) {
        let body = json!({ "title": format!("Training {name}"), "name": name, "managers": [manager] });
        self.post("asha", "programmes", body).await.unwrap();
        self.approve().await;
        self.sign_in_as(manager).await;
    }

    /// Activates an invited account, such as a trainer's. Requests can then be sent in her name.
    pub(super) async fn sign_in_as(&mut self, name: &'static str) {
        let session = self.cluster.activate(name).await;
        self.tokens.insert(name, session);
    }

    pub(super) fn programme_id(&self, name: &str) -> ExaminerId {
        self.read(|state| state.programme_named(name).unwrap())
    }
}
