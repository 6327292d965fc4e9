//! Starts the node's maintenance tasks: certificate renewal, DNS for the hall, drills, bundles, erasure, and the
//! handler of peers' requests.

use std::{sync::Arc, time::Duration};

use anyhow::Result;
use daemon::Tasks;
use link::{Endpoint, FramedStream, https::InUse};
use protocol::{ids::NodeId, wire::peer::Open};
use tokio::sync::mpsc;

use super::{
    erasure::Erasure,
    network::{self, Network},
    readmission,
};
use crate::{
    admin::DiagnosticsDeps,
    app::config::{DataDirectory, NodeSettings},
    attempts::Attempts,
    clock::DistrictTime,
    dns,
    feed::{
        Feed,
        bundles::{self, Bundles, Exchange, Strangers},
    },
    identity::{
        credentials, join,
        relocation::Relocator,
        renewal::{self, CertificateFiles, Renewal},
        web_certificate::{self, WebCertificate},
    },
    log::on_disk::LogsOnDisk,
    peers::{drill::Drills, first_contact::Contact, requests},
    photos::Photos,
};

pub(super) struct Maintenance<'a> {
    pub(super) endpoint: &'a Endpoint,
    pub(super) network: &'a Network,
    pub(super) served: Option<InUse>,
    pub(super) known: (&'a Feed, &'a Attempts, &'a DistrictTime),
    pub(super) on_disk: &'a LogsOnDisk,
    pub(super) peer_requests: mpsc::Receiver<(NodeId, Open, FramedStream)>,
}

impl Maintenance<'_> {
    /// Starts all maintenance tasks, and returns the handles that the operator port and the service need.
    pub(super) fn start(
        self,
        data: &DataDirectory,
        settings: &NodeSettings,
        tasks: &Tasks,
    ) -> Result<(Renewal, Relocator, DiagnosticsDeps, Option<WebCertificate>)> {
        let ((feed, attempts, time), uplink) = (self.known, &self.network.uplink);
        let table = attempts.table();
        let files = CertificateFiles::new(data.identity(), self.endpoint.clone(), self.served.clone());
        let certificates = renewal::Deps {
            files: files.clone(),
            uplink: Some(uplink.clone()),
            coordinators: network::coordinators(&settings.link, feed),
            feed: feed.clone(),
            table: table.clone(),
            time: time.clone(),
        };
        let web = self.served.clone().map(|served| {
            let deps = web_certificate::Deps {
                certificate_file: settings.http.certificate_file.clone(),
                key_file: settings.http.key_file.clone(),
                own_key: data.identity().join(join::HTTPS_KEY_FILE),
                served,
                feed: feed.clone(),
                table: table.clone(),
                time: time.clone(),
            };
            WebCertificate::start(deps, uplink.clone(), tasks)
        });
        if settings.one_pc {
            readmission::start(data.origins(), feed.clone(), attempts.clone(), tasks);
        }
        dns::start(&settings.names, table.own(), feed.clone(), tasks);
        let drills = Drills::start(
            data.drill(),
            feed.clone(),
            table.clone(),
            time.clone(),
            uplink.clone(),
            tasks,
        );
        let bundles = self.open_bundles(data)?;
        self.start_erasure(data, settings, bundles.clone(), tasks);
        let exchange = Exchange::start(bundles, table.own(), self.endpoint.clone(), tasks);
        let introducing = exchange.clone().introduce_loop(uplink.clone(), self.strangers());
        tasks.spawn_endless("introduction-to-peers", introducing);
        requests::start(
            self.peer_requests,
            feed.clone(),
            drills.clone(),
            (exchange.clone(), self.network.papers.clone()),
            self.network.presence.clone(),
            tasks,
        );
        let diagnostics = DiagnosticsDeps {
            endpoint: self.endpoint.clone(),
            drills,
            exchange,
        };
        Ok((
            renewal::start(certificates, tasks)?,
            Relocator::new(uplink.clone(), files),
            diagnostics,
            web,
        ))
    }

    fn strangers(&self) -> Strangers {
        let (feed, contacts) = (self.known.0.clone(), self.network.peers.contacts().clone());
        Arc::new(move || {
            let catalogue = feed.catalogue();
            let pending = contacts.pending(&catalogue).into_iter();
            // A peer that is catching up is connected, so it already knows this node.
            let strangers = pending.filter(|(_, contact)| *contact != Contact::CatchingUp);
            strangers
                .map(|(peer, contact)| (peer.clone(), contact == Contact::TurnsAway))
                .collect()
        })
    }

    fn open_bundles(&self, data: &DataDirectory) -> Result<Bundles> {
        let (feed, attempts, time) = self.known;
        Ok(Bundles::open(bundles::Deps {
            data: data.0.clone(),
            credentials: credentials::load(&data.identity())?,
            signing_key: join::load_signing_key(&data.identity())?,
            feed: feed.clone(),
            time: time.clone(),
            disk: attempts.log().disk().clone(),
        }))
    }

    fn start_erasure(&self, data: &DataDirectory, settings: &NodeSettings, bundles: Bundles, tasks: &Tasks) {
        let (feed, attempts, time) = self.known;
        let erasure = Erasure {
            feed: feed.clone(),
            table: attempts.table().clone(),
            time: time.clone(),
            on_disk: self.on_disk.clone(),
            photos: Photos::at(data.photos()),
            bundles,
        };
        erasure.start(
            Duration::from_millis(settings.retention.look_every_ms.max(1)),
            tasks,
        );
    }
}
