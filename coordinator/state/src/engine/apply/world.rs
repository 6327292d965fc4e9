//! Applies the commands that set up the cluster, its districts and its machines.

use crate::{
    model::{
        command::Command,
        effects::{Changes, Outcome},
        rejection::Rejection,
    },
    state::State,
    tables::registry::{Cluster, JoinDetails, Moved},
};

impl State {
    pub(super) fn decide_world(
        &mut self,
        command: &Command,
        changes: &mut Changes,
    ) -> Result<Outcome, Rejection> {
        let registry = &mut self.registry;
        match command {
            Command::InitCluster {
                name,
                ca_certificate,
                wrapped_ca_key,
                token_key,
                code_key,
                ops_token_hash,
            } => {
                let cluster = Cluster {
                    name: name.clone(),
                    ca_certificate: ca_certificate.clone(),
                    wrapped_ca_key: wrapped_ca_key.clone(),
                    token_key: *token_key,
                    code_key: *code_key,
                    ops_token_hash: *ops_token_hash,
                };
                registry.init_cluster(cluster, changes)
            }
            Command::AddDistrict { name } => registry.add_district(name, changes),
            Command::MakeJoin {
                newcomer,
                secret_hash,
                expires,
            } => self.registry.make_join(newcomer, *secret_hash, *expires, changes),
            Command::UseJoin { .. } | Command::Admit { .. } | Command::AdmitSharingPrivate { .. } => {
                let shown = JoinDetails::of(command).ok_or(Rejection::Misrouted)?;
                self.registry.use_join(&shown, &self.shared_machines(), changes)
            }
            Command::NoteHosts { coordinator, names } => registry.note_hosts(*coordinator, names, changes),
            Command::TakeBack { entry } => self.take_back_node(entry, "", changes),
            Command::SetCoordinator { entry } => registry.set_coordinator(entry, changes),
            Command::RemoveCoordinator { id } => registry.remove_coordinator(*id, changes),
            Command::FinishUpgrade { level } => {
                let before = registry.level.get(&()).copied().unwrap_or_default();
                registry.level.put(changes, (), before.max(*level));
                registry.add_officers_accounts(changes);
                self.recall_open_dealings(before, changes);
                self.begin_tracking_deliveries(changes);
                self.adopt_sole_officers_banks(before, changes);
                self.doubt_shown_tests(before, changes);
                self.keep_older_portals(before, changes);
                self.doubt_older_grants(before, changes);
                self.skip_numbers_of_older_restore(before, changes);
                Ok(Outcome::Done)
            }
            Command::MoveNode { node, .. } | Command::MoveSharingPrivate { node, .. } => {
                let moved = Moved::of(command).ok_or(Rejection::Misrouted)?;
                self.registry
                    .move_node(*node, &moved, &self.shared_machines(), changes)
            }
            Command::NoteWebRequest { node, request } => registry.note_web_request(*node, request, changes),
            Command::SetWebCertificate { node, chain } => registry.set_web_certificate(*node, chain, changes),
            Command::NoteOpsUrl { coordinator, url } => registry.note_ops_url(*coordinator, url, changes),
            Command::NoteCertificates { machine, used } => {
                registry.note_certificates(*machine, *used, changes)
            }
            Command::SetAuthorities {
                before,
                ca_certificate,
                wrapped_ca_key,
            } => registry.set_authorities(before, ca_certificate, wrapped_ca_key, changes),
            // `decide` routes only the commands above to this function.
            _ => Err(Rejection::Misrouted),
        }
    }
}
