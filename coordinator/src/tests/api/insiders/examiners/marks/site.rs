//! A real portal in this process, which the centre fills over HTTP, and a search of all that it has.

use std::{fmt::Write as _, fs, io::Read as _, net::SocketAddr, time::Duration};

use daemon::{CancellationToken, Tasks};
use flate2::read::GzDecoder;
use portal_format::{
    Invitation, codes::Codes, marks::MarksFile, publication::PublicationFile, signed_file::SignedFile,
};
use protocol::ids::CandidateId;
use serde_json::{Value, json};
use tempfile::TempDir;
use tokio::{
    net::{TcpListener, TcpStream},
    task::JoinSet,
};

use super::{Board, Held};

/// Only a broken centre or portal takes this long.
const PATIENCE: Duration = Duration::from_mins(2);

/// A candidate's number and access code.
pub(in super::super::super) type Slip = (u32, String);

pub(in super::super::super) struct Site {
    url: String,
    http: reqwest::Client,
    invitation: Invitation,
    folder: TempDir,
    tasks: Tasks,
    _relay: JoinSet<()>,
}

/// A portal needs its invitation before it listens, and an invitation needs an address. So the invited address relays.
async fn relay(listener: TcpListener, to: SocketAddr) {
    let mut connections = JoinSet::new();
    while let Ok((mut outer, _)) = listener.accept().await {
        connections.spawn(async move {
            let mut inner = TcpStream::connect(to).await?;
            tokio::io::copy_bidirectional(&mut outer, &mut inner).await
        });
    }
}

impl Site {
    pub(in super::super::super) async fn invited_by(board: &Board) -> Self {
        let listener = TcpListener::bind("127.0.0.1:0").await.unwrap();
        let url = format!("http://{}", listener.local_addr().unwrap());
        let invited = board.post("ops", "portals", json!({ "url": url })).await.unwrap();
        board.approve_link(&url).await;
        let invitation: Invitation = invited["invitation"].as_str().unwrap().parse().unwrap();
        let (folder, tasks) = (TempDir::new().unwrap(), Tasks::new(CancellationToken::new()));
        let address = portal::embedded::listen(folder.path(), invitation.clone(), &tasks).unwrap();
        let mut relays = JoinSet::new();
        relays.spawn(relay(listener, address));
        Self {
            url,
            http: reqwest::Client::builder()
                .no_proxy()
                .tls_certs_only([])
                .build()
                .unwrap(),
            invitation,
            folder,
            tasks,
            _relay: relays,
        }
    }

    pub(in super::super::super) async fn stop(self) {
        assert!(self.tasks.stop(PATIENCE).await.is_clean());
    }

    pub(in super::super::super) async fn get(&self, route: &str, slip: Option<&Slip>) -> String {
        let mut request = self.http.get(format!("{}/api/v1/{route}", self.url));
        if let Some((number, code)) = slip {
            request = request.header("Authorization", format!("Candidate {number} {code}"));
        }
        request.send().await.unwrap().text().await.unwrap()
    }

    /// Signs in until the reply, which may be a refusal, is the expected one.
    pub(in super::super::super) async fn until(
        &self,
        slip: &Slip,
        is_expected: impl Fn(&Value) -> bool,
    ) -> Value {
        let began = tokio::time::Instant::now();
        loop {
            let reply = serde_json::from_str(&self.get("me", Some(slip)).await).unwrap();
            if is_expected(&reply) {
                return reply;
            }
            assert!(began.elapsed() < PATIENCE, "{reply}");
            tokio::time::sleep(Duration::from_millis(100)).await;
        }
    }

    /// Returns the replies of every route that gives anything about an exam, with and without the slip.
    pub(super) async fn all_replies(&self, test: &Held, slip: &Slip) -> String {
        let (name, paper) = (&test.name, &test.paper);
        let mut routes = Vec::from(["board", "me", "marks"].map(String::from));
        routes.extend(["sheet", "proof", "certificate", "statement"].map(|part| format!("me/{name}/{part}")));
        for number in 0..3 {
            let base = format!("exams/{name}/{number}");
            routes.extend([
                format!("{base}/proof"),
                format!("{base}/papers/{paper}"),
                format!("{base}/keys/{paper}"),
                base,
            ]);
        }
        let mut all = String::new();
        for route in routes {
            for who in [None, Some(slip)] {
                all += &self.get(&route, who).await;
            }
        }
        all
    }

    /// Returns every file on the portal's disk, everything gzipped in them, and all that the slip decrypts.
    pub(super) fn unpacked(&self, test: &Held, (number, code): &Slip) -> String {
        let (mut open, mut all) = (vec![self.folder.path().to_owned()], String::new());
        while let Some(path) = open.pop() {
            if let Ok(entries) = fs::read_dir(&path) {
                open.extend(entries.map(|entry| entry.unwrap().path()));
                continue;
            }
            // An upload may have been installed meanwhile.
            let bytes = fs::read(path).unwrap_or_default();
            all += &String::from_utf8_lossy(&bytes);
            for start in (0..bytes.len()).filter(|at| bytes[*at..].starts_with(&[0x1f, 0x8b])) {
                let mut text = String::new();
                if GzDecoder::new(&bytes[start..]).read_to_string(&mut text).is_ok() {
                    all += &text;
                }
            }
        }
        let (codes, id) = (
            Codes::open(self.file(test, "codes").unwrap()).unwrap(),
            CandidateId(*number),
        );
        let key = codes
            .record_key(&self.invitation.keys, id, code)
            .unwrap()
            .unwrap();
        let marks = MarksFile::open(self.file(test, "marks").unwrap()).unwrap();
        let record = self.publication(test).map(|file| file.record(&key, id).unwrap());
        write!(all, "{}", json!([marks.marks(&key, id).unwrap(), record])).unwrap();
        all
    }

    pub(super) fn publication(&self, test: &Held) -> Option<PublicationFile> {
        Some(PublicationFile::open(self.file(test, "1")?, &self.invitation.board_key).unwrap())
    }

    fn file(&self, test: &Held, kind: &str) -> Option<SignedFile> {
        let name = &test.name;
        let path = self
            .folder
            .path()
            .join(format!("tests/{name}/{name}.{kind}.portal"));
        Some(SignedFile::open(fs::File::open(path).ok()?, &self.invitation.board_key).unwrap())
    }
}
