//! A state's test in one coordinator: 852 venues and 1,704 nodes, twenty minutes into the sitting. The nodes are registered by the real
//! commands and deliver real frames. What they would report over their links is put into the coordinator's sessions.

mod nodes;

use cluster::{
    keys::{account_secrets, cluster_key::ClusterKey},
    samples::PAPER,
    sessions::LinkOpen,
};
use exams::Patch;
use protocol::{
    exam::{ExamId, batch_of},
    hash::Hash,
    ids::{CandidateId, DistrictId, NodeId, SittingId},
    role::Role,
    site::Site,
    time::Instant,
    wire::join::Newcomer,
};
use state::{
    AccessChange, Act, Command, Credentials, NewNewcomer, NewSitting, Profile, State, SubjectCommand,
    exam::{Entry, ExamCommand, ExamSettings},
    sites::{InvitedNode, SiteCommand, VenueInvitation},
    venues::VenueCommand,
};

use super::places::{DISTRICTS, TestVenue, places};
use crate::harness::Cluster;

const CLERKS: [&str; 4] = ["Sunita Jadhav", "Ramesh Pawar", "Kavita More", "Imran Shaikh"];
const SITTING: SittingId = SittingId(1);
const MINUTE: i64 = 60_000;
const DAY: i64 = 24 * 60 * MINUTE;

pub(super) struct Stage {
    pub(super) cluster: Cluster,
    pub(super) console_port: u16,
    /// At each venue.
    pub(super) seats: u32,
    /// The session of the officer, and that of Latur's account.
    pub(super) officer: String,
    pub(super) latur: String,
    now: Instant,
    places: Vec<TestVenue>,
    links: Vec<LinkOpen>,
}

fn of_sites(command: SiteCommand) -> Command {
    Command::Subject(SubjectCommand::Sites(command))
}

fn join(node: NodeId, at: Instant) -> Command {
    Command::UseJoin {
        newcomer: Newcomer::Node(node),
        secret_hash: Hash::ZERO,
        link_address: format!("node-{node}.example:7400"),
        public_url: format!("https://node-{node}.example"),
        signing_key: Hash::blake3(&node.0.to_be_bytes()).0,
        at,
    }
}

impl Stage {
    pub(super) async fn set() -> Self {
        let console = std::net::TcpListener::bind("127.0.0.1:0")
            .unwrap()
            .local_addr()
            .unwrap();
        let cluster = Cluster::start_with(&[], |settings| {
            settings.console.plain_address = console.to_string();
        })
        .await;
        cluster.until(|state| state.has_site_keys().then_some(())).await;
        let seats = if fixtures::is_full() { 320 } else { 3 };
        let mut stage = Self {
            cluster,
            console_port: console.port(),
            seats,
            officer: String::new(),
            latur: String::new(),
            now: Instant(daemon::Clock::wall_ms(&daemon::SystemClock)),
            places: places(seats),
            links: Vec::new(),
        };
        let late = stage.add_nodes().await;
        stage.add_exam().await;
        let released = stage.read(|state| state.released_at(PAPER)).unwrap();
        stage.propose([join(late, released.plus_ms(1))]).await;
        stage.begin().await;
        stage.add_accounts().await;
        stage
    }

    pub(super) async fn stop(self) {
        self.cluster.stop().await;
    }

    fn read<T>(&self, read: impl FnOnce(&State) -> T) -> T {
        self.cluster.running.centre().read(read)
    }

    async fn propose(&self, commands: impl IntoIterator<Item = Command>) {
        let commands: Vec<_> = commands.into_iter().collect();
        let at_once = if commands.iter().all(|one| one.spec().is_idempotent) {
            8
        } else {
            1
        };
        for part in commands.chunks(at_once) {
            for outcome in self
                .cluster
                .running
                .centre()
                .propose_all("ops", part.to_vec())
                .await
                .unwrap()
            {
                outcome.unwrap();
            }
        }
    }

    fn second_node(&self, district: &str) -> (Site, NodeId) {
        let site = self.places.iter().find(|one| one.is(district, 1)).unwrap().site();
        (site, self.read(|state| state.nodes_at(site).last().unwrap().0))
    }

    /// Gives the node that is to join after the release.
    async fn add_nodes(&self) -> NodeId {
        self.propose(
            DISTRICTS
                .split(' ')
                .map(|name| Command::AddDistrict { name: name.into() }),
        )
        .await;
        let venues = self.places.iter().map(|one| one.venue.clone()).collect();
        self.propose([Command::Subject(SubjectCommand::Venues(VenueCommand::Put(
            venues,
        )))])
        .await;
        let (expires, mut invitations) = (self.now.plus_ms(DAY), Vec::new());
        for place in &self.places {
            let district = place.venue.district;
            let names = ["a", "b"]
                .map(|letter| format!("{}-{}{letter}", place.district.to_lowercase(), place.index + 1));
            if place.site().venue.is_some() {
                let (venue, nodes) = (
                    place.venue.name.clone(),
                    names
                        .map(|name| InvitedNode {
                            name,
                            host: None,
                            secret_hash: Hash::ZERO,
                        })
                        .into(),
                );
                invitations.push(of_sites(SiteCommand::Invite(VenueInvitation {
                    district,
                    venue,
                    nodes,
                    expires,
                })));
            } else {
                let newcomers = names.map(|name| NewNewcomer::NewNode { name, district });
                self.propose(newcomers.map(|newcomer| Command::MakeJoin {
                    newcomer,
                    secret_hash: Hash::ZERO,
                    expires,
                }))
                .await;
            }
        }
        self.propose(invitations).await;
        let [(robbed, stolen), (_, never), (_, late)] =
            ["Wardha", "Ratnagiri", "Kolhapur"].map(|name| self.second_node(name));
        self.propose([of_sites(SiteCommand::NoteSheets(
            self.places.iter().map(TestVenue::site).collect(),
        ))])
        .await;
        let nodes: Vec<_> = self.read(|state| state.nodes().map(|(id, _)| id).collect());
        assert_eq!((self.places.len(), nodes.len()), (852, 1_704));
        let joining = nodes.into_iter().filter(|id| ![never, late].contains(id));
        self.propose(joining.map(|id| join(id, self.now.plus_ms(-7 * DAY))))
            .await;
        self.propose([Command::RemoveNode {
            node: stolen,
            token_key: Hash([9; 32]),
        }])
        .await;
        self.propose([of_sites(SiteCommand::RenewHallKey(robbed))]).await;
        late
    }

    fn candidates(&self, place: usize) -> impl Iterator<Item = (u32, CandidateId)> + use<> {
        let first = place as u32 * self.seats;
        (1..=self.seats).map(move |seat| (seat, CandidateId(first + seat)))
    }

    async fn add_exam(&self) {
        let settings = ExamSettings {
            title: "TET 2027".into(),
            board: "State Council".into(),
            report_before_minutes: 60,
        };
        let of_exam = |command| Command::Subject(SubjectCommand::Exam(command));
        self.propose([of_exam(ExamCommand::Create("tet".into(), settings))])
            .await;
        let entries = self.places.iter().enumerate().flat_map(|(index, place)| {
            self.candidates(index).map(|(seat, id)| {
                let patch = Patch {
                    name: Some(format!("Teacher {id}")),
                    preferences: Some(vec![place.venue.district]),
                    venue: Some(place.venue.name.clone()),
                    seat: Some(seat.to_string()),
                    ..Patch::default()
                };
                Entry {
                    id,
                    code_hash: Some(Hash::blake3(&id.0.to_be_bytes())),
                    patch,
                }
            })
        });
        let entries: Vec<_> = entries.collect();
        self.propose(
            entries
                .chunks(250)
                .map(|part| of_exam(ExamCommand::Register(ExamId::of("tet"), part.to_vec()))),
        )
        .await;
        self.propose(cluster::samples::paper(3)).await;
        let sitting = NewSitting {
            title: "Paper I".into(),
            paper: PAPER,
            opens: self.now.plus_ms(-20 * MINUTE),
            closes: self.now.plus_ms(130 * MINUTE),
            duration_ms: 150 * 60_000,
            districts: (1..=36).map(DistrictId).collect(),
            batch: batch_of("tet"),
            order_secret: Hash::ZERO,
        };
        self.propose([cluster::samples::plan(sitting)]).await;
        self.propose([Command::Release {
            paper: PAPER,
            key: [1; 32],
        }])
        .await;
        // The leader's own task would send these, in its own time.
        let due = |state: &State, site: Site| Some((site, state.due_gate(SITTING, site)?));
        let venues = self
            .places
            .iter()
            .map(TestVenue::site)
            .filter(|site| site.venue.is_some());
        let gates = self.read(|state| venues.filter_map(|site| due(state, site)).collect());
        self.propose([of_sites(SiteCommand::SetGates(gates))]).await;
    }

    /// One for each district, and then an officer. Nobody has a password: the sessions are made here.
    async fn add_accounts(&mut self) {
        let clerks = (1..)
            .zip(DISTRICTS.split(' '))
            .map(|(id, district): (u16, _)| Profile {
                name: format!("{} {district}", CLERKS[usize::from(id) % 4]),
                phone: format!("98220 410{id:02}"),
                roles: [Role::District].into(),
                districts: [DistrictId(id)].into(),
            });
        let officer = Profile {
            name: "Asha".into(),
            roles: [Role::Officer].into(),
            ..Profile::default()
        };
        let add = |profile| Command::Decide {
            act: Act::Access(AccessChange::AddAccount(profile)),
            officer: None,
        };
        self.propose(clerks.chain([officer]).map(add)).await;
        (self.officer, self.latur) = (
            self.session("Asha").await,
            self.session("Sunita Jadhav Latur").await,
        );
    }

    async fn session(&self, name: &str) -> String {
        let account = || self.read(|state| state.account(name).unwrap().clone());
        let credentials = Credentials {
            password_hash: "none".into(),
            wrapped_totp: None,
        };
        self.propose([Command::SetCredentials {
            name: name.into(),
            generation: account().generation,
            credentials,
        }])
        .await;
        let key = ClusterKey::read(&self.cluster.path("cluster.key")).unwrap();
        account_secrets::session(&key, &account(), self.now.plus_ms(600 * MINUTE))
    }
}
