//! The demonstration's machines, with their names, directories and ports. All other modules look them up here.

use std::{
    net::SocketAddr,
    path::{Path, PathBuf},
};

/// The number of coordinators in the full system.
pub const COORDINATORS: u16 = 3;

/// The districts, each with the names of its nodes. Mumbai has two nodes, so that one can be killed.
pub const DISTRICTS: [(&str, &[&str]); 5] = [
    ("mumbai", &["mumbai-1", "mumbai-2"]),
    ("pune", &["pune-1"]),
    ("nagpur", &["nagpur-1"]),
    ("nashik", &["nashik-1"]),
    ("aurangabad", &["aurangabad-1"]),
];

/// The sample's venue that has its own nodes.
pub const VENUE: VenuePlan = VenuePlan {
    district: "pune",
    name: "Station Road School",
    line: "school",
    nodes: ["school-1", "school-2"],
};

/// The district and the node of the sample's training. No exam of the board sits there, because on such a day a node
/// starts no test.
pub const TRAINING: (&str, &str) = ("satara", "satara-1");

pub const PORTAL: &str = "portal";

pub const PORT_BASE: u16 = 7400;

/// The number of consecutive ports that a system uses.
pub const PORTS: u16 = 90;

/// The highest port base that leaves room for all [`PORTS`] ports.
pub const PORT_BASE_MAX: u16 = u16::MAX - PORTS + 1;

#[derive(Debug, Clone)]
pub struct Plan {
    pub data: PathBuf,
    pub port_base: u16,
    pub topology: Topology,
}

/// The machines that a system has. The default is all of them. Tests leave out machines that they do not need, and the
/// rest keep their names and ports.
#[derive(Debug, Clone, PartialEq, Eq, serde::Serialize, serde::Deserialize)]
pub struct Topology {
    /// The number of coordinators, from 1 to [`COORDINATORS`].
    pub coordinators: u16,
    /// The included districts, as names from [`DISTRICTS`].
    pub districts: Vec<String>,
}

/// A venue with its own nodes.
#[derive(Debug, Clone, Copy)]
pub struct VenuePlan {
    /// The venue's district, a name from [`DISTRICTS`].
    pub district: &'static str,
    /// The venue's name in the sample's list of venues.
    pub name: &'static str,
    /// The name by which the commands `wan` and `peer` refer to the venue's network lines.
    pub line: &'static str,
    /// The names of the venue's nodes. Their indexes follow those of the districts' nodes.
    pub nodes: [&'static str; 2],
}

#[derive(Debug, Clone)]
pub struct CoordinatorPlan {
    /// The name that commands use, such as `coordinator-1`.
    pub name: String,
    /// Its position among the coordinators, from 1; its ports derive from it.
    pub index: u16,
    pub data: PathBuf,
    /// The address of its QUIC link.
    pub link: SocketAddr,
    pub ops: SocketAddr,
    /// The address of its console, over plain HTTP.
    pub console: SocketAddr,
}

#[derive(Debug, Clone)]
pub struct NodePlan {
    /// The name that commands use, such as `mumbai-1`.
    pub name: String,
    pub district: &'static str,
    /// The name by which the commands `wan` and `peer` refer to its network lines: its district's name, or
    /// [`VenuePlan::line`].
    pub line: &'static str,
    /// Its position among all nodes, from 1; its ports derive from it.
    pub index: u16,
    pub data: PathBuf,
    /// The address of its QUIC link, for its peers.
    pub link: SocketAddr,
    /// The address of its HTTPS listener for candidates.
    pub https: SocketAddr,
    /// The address of its plain HTTP listener. It is on loopback, which browsers treat as a secure context.
    pub plain: SocketAddr,
    pub operator: SocketAddr,
}

#[derive(Debug, Clone)]
pub struct PortalPlan {
    pub data: PathBuf,
    /// The address of its plain HTTP listener, for candidates and the centre.
    pub plain: SocketAddr,
    pub metrics: SocketAddr,
}

/// Names a line that can be cut or slowed.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord)]
pub enum LineName {
    /// A district's connection to the centre. The home end is the district.
    Wan(&'static str),
    /// The link between a district's nodes; the home end is the district's first node.
    Peers(&'static str),
}

/// One UDP relay: from a node to a coordinator, or from a node's peers to that node.
#[derive(Debug, Clone)]
pub struct RelayPlan {
    /// The line whose conditions apply to the relay.
    pub line: LineName,
    /// Whether the dialling node is at the line's home end (see [`LineName`]).
    pub home_dials: bool,
    pub listen: SocketAddr,
    pub to: SocketAddr,
}

impl Default for Topology {
    fn default() -> Self {
        Self {
            coordinators: COORDINATORS,
            districts: DISTRICTS.iter().map(|(name, _)| (*name).to_owned()).collect(),
        }
    }
}

impl PortalPlan {
    /// Returns the URL with which the portal is invited.
    pub fn url(&self) -> String {
        format!("http://{}", self.plain)
    }
}

impl Plan {
    fn at(&self, offset: u16) -> SocketAddr {
        SocketAddr::from(([127, 0, 0, 1], self.port_base + offset))
    }

    /// Returns the plan of the coordinator with this `index`, counted from 1.
    pub fn coordinator(&self, index: u16) -> CoordinatorPlan {
        let name = format!("coordinator-{index}");
        CoordinatorPlan {
            data: self.data.join(&name),
            link: self.at(index),
            ops: self.at(10 + index),
            console: self.at(13 + index),
            name,
            index,
        }
    }

    /// Returns the plans of all coordinators, in index order.
    pub fn coordinators(&self) -> Vec<CoordinatorPlan> {
        (1..=self.topology.coordinators)
            .map(|index| self.coordinator(index))
            .collect()
    }

    /// Returns the names of the system's districts, in the order of [`DISTRICTS`].
    pub fn districts(&self) -> Vec<&'static str> {
        let all = DISTRICTS.iter().map(|(name, _)| *name);
        all.filter(|name| self.has_district(name)).collect()
    }

    fn has_district(&self, name: &str) -> bool {
        self.topology.districts.iter().any(|own| own == name)
    }

    /// Returns the plans of the districts' own nodes, in index order.
    pub fn nodes(&self) -> Vec<NodePlan> {
        let names = DISTRICTS
            .iter()
            .flat_map(|(district, nodes)| nodes.iter().map(move |node| (*district, *node)));
        (1..)
            .zip(names)
            .filter(|(_, (district, _))| self.has_district(district))
            .map(|(index, (district, name))| self.node(index, name, district, district))
            .collect()
    }

    /// Returns the plans of the nodes of [`VENUE`], whether or not the sample has invited them. The list is empty
    /// unless the system has the full topology.
    pub fn venue_nodes(&self) -> Vec<NodePlan> {
        let first = DISTRICTS.iter().map(|(_, nodes)| nodes.len() as u16).sum::<u16>() + 1;
        let all = (first..)
            .zip(VENUE.nodes)
            .filter(|_| self.topology == Topology::default());
        all.map(|(index, name)| self.node(index, name, VENUE.district, VENUE.line))
            .collect()
    }

    /// Returns the plan of the node of [`TRAINING`], whether or not the sample has invited it. Only the full topology
    /// has it.
    pub fn training_node(&self) -> Option<NodePlan> {
        let (district, name) = TRAINING;
        let last = self.venue_nodes().pop()?;
        Some(self.node(last.index + 1, name, district, district))
    }

    /// Returns the districts' nodes, and also those of the venue and the training if the sample has them.
    pub fn all_nodes(&self) -> Vec<NodePlan> {
        let of_venue = self
            .venue_nodes()
            .into_iter()
            .filter(|_| self.venue_mark().exists());
        let of_training = self.training_node().filter(|_| self.training_mark().exists());
        self.nodes()
            .into_iter()
            .chain(of_venue)
            .chain(of_training)
            .collect()
    }

    /// Returns the names of the lines of [`Self::all_nodes`].
    pub fn lines(&self) -> Vec<&'static str> {
        let mut lines: Vec<_> = self.all_nodes().iter().map(|node| node.line).collect();
        lines.dedup();
        lines
    }

    fn node(&self, index: u16, name: &str, district: &'static str, line: &'static str) -> NodePlan {
        NodePlan {
            name: name.to_owned(),
            district,
            line,
            index,
            data: self.data.join(name),
            link: self.at(20 + index),
            https: self.at(30 + index),
            plain: self.at(40 + index),
            operator: self.at(50 + index),
        }
    }

    /// Returns the portal's plan, whether or not the system has a portal.
    pub fn portal(&self) -> PortalPlan {
        PortalPlan {
            data: self.data.join(PORTAL),
            plain: self.at(17),
            metrics: self.at(18),
        }
    }

    /// Returns the relays from `node` to each coordinator.
    pub fn relays(&self, node: &NodePlan) -> Vec<RelayPlan> {
        let first = match 60 + (node.index - 1) * COORDINATORS {
            // Skip the offsets 81 and 82, which belong to Mumbai's peer relays.
            81 => 83,
            // The training's node takes free offsets below those of the nodes.
            84 => 4,
            other => other,
        };
        self.coordinators()
            .into_iter()
            .map(|coordinator| RelayPlan {
                line: LineName::Wan(node.line),
                home_dials: true,
                listen: self.at(first + coordinator.index - 1),
                to: coordinator.link,
            })
            .collect()
    }

    /// Returns the relay through which its peers reach `node`, or `None` if it has no peers.
    pub fn peer_relay(&self, node: &NodePlan) -> Option<RelayPlan> {
        let mut all = DISTRICTS.into_iter().chain([(VENUE.line, &VENUE.nodes[..])]);
        let (line, nodes) = all.find(|(line, _)| *line == node.line)?;
        (nodes.len() > 1).then(|| RelayPlan {
            line: LineName::Peers(line),
            // The line's home end is the district's first node. It is the dialler at every peer relay except its own.
            home_dials: nodes.first() != Some(&node.name.as_str()),
            listen: self.at(80 + node.index),
            to: node.link,
        })
    }

    pub fn all_relays(&self) -> Vec<RelayPlan> {
        let of_node = |node: &NodePlan| self.relays(node).into_iter().chain(self.peer_relay(node));
        self.nodes()
            .iter()
            .chain(&self.venue_nodes())
            .chain(&self.training_node())
            .flat_map(of_node)
            .collect()
    }

    /// Returns the path of the context file, with which `parikshactl` finds the cluster.
    pub fn ops_context(&self) -> PathBuf {
        self.data.join(crate::role::CONTEXT_FILE)
    }

    pub fn control_socket(&self) -> PathBuf {
        self.data.join("control.sock")
    }

    pub fn cluster_key(&self) -> PathBuf {
        self.data.join("cluster.key")
    }

    /// Returns the path of the file with the access codes of the sample candidates who can sit today.
    pub fn codes(&self) -> PathBuf {
        self.data.join("access-codes.csv")
    }

    /// Returns the path of the file with the access codes for the sample's closed exams. A system has a portal if this
    /// file exists.
    pub fn portal_codes(&self) -> PathBuf {
        self.data.join("portal-codes.csv")
    }

    /// Returns the path of the file with the access codes of the teachers who sat the sample's training.
    pub fn training_codes(&self) -> PathBuf {
        self.data.join("training-codes.csv")
    }

    /// Returns the path of the marker file that exists if the system has the nodes of [`VENUE`].
    pub fn venue_mark(&self) -> PathBuf {
        self.data.join("venue.sample")
    }

    /// Returns the path of the marker file that exists if the system has the district and the node of [`TRAINING`].
    pub fn training_mark(&self) -> PathBuf {
        self.data.join("training.sample")
    }

    /// Returns the path of the marker file that exists if the system has the sample. A system with the sample of 0.5.0
    /// or earlier lacks this file, so nothing is added to it.
    pub fn sample_mark(&self) -> PathBuf {
        self.data.join("exams.sample")
    }

    pub fn log_of(&self, name: &str) -> PathBuf {
        self.data.join(format!("{name}.log"))
    }

    /// Lists every address that must be free, each with its transport and a description of its purpose.
    pub fn addresses(&self) -> Vec<(SocketAddr, Transport, String)> {
        let mut all = Vec::new();
        for coordinator in self.coordinators() {
            all.push((
                coordinator.console,
                Transport::Tcp,
                format!("{} (console)", coordinator.name),
            ));
            all.push((
                coordinator.link,
                Transport::Udp,
                format!("{} (link)", coordinator.name),
            ));
            all.push((
                coordinator.ops,
                Transport::Tcp,
                format!("{} (ops API)", coordinator.name),
            ));
        }
        for node in self
            .nodes()
            .into_iter()
            .chain(self.venue_nodes())
            .chain(self.training_node())
        {
            all.push((node.link, Transport::Udp, format!("{} (link)", node.name)));
            all.push((node.https, Transport::Tcp, format!("{} (HTTPS)", node.name)));
            all.push((
                node.plain,
                Transport::Tcp,
                format!("{} (HTTP on loopback)", node.name),
            ));
            all.push((
                node.operator,
                Transport::Tcp,
                format!("{} (operator port)", node.name),
            ));
            all.extend(self.peer_relay(&node).map(|relay| {
                (
                    relay.listen,
                    Transport::Udp,
                    format!("{} (peer relay)", node.name),
                )
            }));
            all.extend(
                self.relays(&node)
                    .into_iter()
                    .map(|relay| (relay.listen, Transport::Udp, format!("{} (WAN relay)", node.name))),
            );
        }
        all.push((self.portal().plain, Transport::Tcp, PORTAL.to_owned()));
        all.push((
            self.portal().metrics,
            Transport::Tcp,
            format!("{PORTAL} (metrics)"),
        ));
        all
    }

    /// Creates the plan for a system in `data`, with all machines. It reads nothing from the directory.
    pub fn of_directory(data: &Path, port_base: u16) -> Self {
        Self {
            data: data.to_owned(),
            port_base,
            topology: Topology::default(),
        }
    }

    #[must_use]
    pub fn with(self, topology: Topology) -> Self {
        Self { topology, ..self }
    }
}

#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Transport {
    /// For QUIC links and their relays.
    Udp,
    /// For HTTP and HTTPS listeners.
    Tcp,
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn no_port_is_given_twice_and_all_lie_in_the_range() {
        let plan = Plan::of_directory(Path::new("x"), 20_000);
        let addresses = plan.addresses();
        let ports: BTreeSet<u16> = addresses.iter().map(|(address, ..)| address.port()).collect();
        assert_eq!(ports.len(), addresses.len());
        assert!(ports.iter().all(|port| (20_000..20_000 + PORTS).contains(port)));
    }

    #[test]
    fn a_smaller_system_keeps_the_ports_of_the_whole_one() {
        let whole = Plan::of_directory(Path::new("x"), 20_000);
        let small = whole.clone().with(Topology {
            coordinators: 1,
            districts: vec!["nashik".to_owned()],
        });
        let names: Vec<String> = small.nodes().into_iter().map(|node| node.name).collect();
        assert_eq!(names, ["nashik-1"]);
        assert_eq!(small.coordinators().len(), 1);
        assert!(
            small
                .addresses()
                .iter()
                .all(|one| whole.addresses().contains(one))
        );
    }
}
