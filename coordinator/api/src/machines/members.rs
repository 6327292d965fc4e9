//! Nodes and coordinators: joining, leaving, certificates, upgrades.

use protocol::{ids::CoordinatorId, wire::renewal::RenewalRequest};
use serde::{Deserialize, Serialize};

use super::settled::Settled;
use crate::{
    CaState, CoordinatorRow, NodeRenewed, Trusted, UpgradeState, WebChain, WebRow, operation::operations,
};

operations! {
    /// Lists the nodes.
    Get "/api/v1/nodes", Monitor,
    ListNodes {} => Vec<NodeRow>;

    /// Creates a join token for a node. It works once, for seven days.
    Post "/api/v1/nodes/token", Machines,
    InviteNode {} with MakeNodeToken => JoinTokenMade;

    /// Invites nodes for exam centres. It creates invitations until each exam centre has two, renews expired
    /// invitations, and returns all unused ones. An invitation works once, for thirty days. From an exam centre's first
    /// invitation on, the district's own nodes no longer serve its candidates.
    Post "/api/v1/nodes/invitations", Machines,
    InviteVenueNodes {} with VenuesToInvite => Vec<NodeInvitation>;

    /// Returns the unused invitations for the nodes of exam centres. The audit log records who requested them.
    Post "/api/v1/nodes/invitations/waiting", Invitations,
    HandOutInvitations {
        /// The district's name or number. The default is all districts that the caller may see.
        district: Option<String>,
    } => Vec<NodeInvitation>;

    /// Removes a node permanently. Its connections are refused from then on. If it is the last node of a district or
    /// exam centre that sits an exam now or within a day, and there are officers, one must approve the removal, and the
    /// response is the problem `awaits-approval`.
    Delete "/api/v1/nodes/{node}", Machines,
    RemoveNode {
        /// The node's name or number.
        node: String,
        /// Removes the node even if it, or its exam centre, may have answers that the centre lacks.
        undelivered: bool,
        /// Whether another machine replaces the node. If so, the removal is refused only for undelivered records that
        /// the node is known to have.
        replacing: Option<bool>,
    } => ();

    /// Lists the coordinators.
    Get "/api/v1/coordinators", Monitor,
    ListCoordinators {} => Vec<CoordinatorRow>;

    /// Creates a join token for a coordinator. It works once, for seven days.
    Post "/api/v1/coordinators/token", Machines,
    InviteCoordinator {
        /// The new machine's host name or address, which makes the request repeatable: it then returns the token that
        /// waits for that host, or none if a coordinator has it. Without it, each request invites a further machine.
        host: Option<String>,
    } => JoinTokenMade;

    /// Removes a coordinator permanently. Refused if the remaining coordinators that answer would not be a majority.
    Delete "/api/v1/coordinators/{id}", Machines,
    RemoveCoordinator { id: CoordinatorId } => ();

    /// Shows which machines run the new version.
    Get "/api/v1/upgrade", Monitor,
    GetUpgrade {} => UpgradeState;

    /// Waits up to 20 seconds for the upgrade to finish, which it does by itself. A refusal says what holds it up.
    Post "/api/v1/upgrade/finish", Machines,
    FinishUpgrade {} => UpgradeState;

    /// Renews a node's certificates by file. The body is the file from `pariksha-node renew request`, and the reply is
    /// the file for `renew take`.
    Post "/api/v1/renewals", Machines,
    RenewNode {} with RenewalRequest => NodeRenewed;

    /// Shows the CA and how long all certificates last.
    Get "/api/v1/ca", Monitor,
    GetCa {} => CaState;

    /// Begins to replace the CA. Refused during a replacement or an upgrade, or while a machine would be unable to
    /// switch to the new CA.
    Post "/api/v1/ca/replace", Machines,
    ReplaceCa {} => CaState;

    /// Stops trusting the old CA. Refused while a machine still needs it.
    Post "/api/v1/ca/finish", Machines,
    FinishCaReplacement {} => CaState;

    /// Returns the CA that a client should trust now. The body has the CA that it trusts so far, the `ca` of its
    /// `ops.json`.
    Post "/api/v1/ca/follow", SignedIn,
    FollowCa {} with Trusted => Trusted;

    /// Lists the nodes' certificates for browsers. Each comes with the node's signing request.
    Get "/api/v1/web", Monitor,
    ListWebCertificates {} => Vec<WebRow>;

    /// Sends a node its certificate for browsers. Refused if the chain is for another key or name, or has expired.
    Post "/api/v1/web/{node}", Machines,
    SetWebCertificate {
        /// The node's name, in any letter case.
        node: String,
    } with WebChain => Settled<WebRow>;
}

/// A join token to be made for a node.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct MakeNodeToken {
    /// The node's name, e.g. `mumbai-1`.
    pub name: String,
    /// Its district, by name or number.
    pub district: String,
    /// Makes the request repeatable: it then returns the token that waits, or none if the node has joined. Otherwise a
    /// token that waits stops working, and a node that has joined is a conflict.
    #[serde(default)]
    pub keep: bool,
}

/// Which exam centres get their own nodes.
#[derive(Debug, Clone, Default, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
#[serde(deny_unknown_fields)]
pub struct VenuesToInvite {
    /// Their district, by name or number.
    pub district: String,
    /// The name of an imported exam centre. The default is all exam centres of the district.
    pub venue: Option<String>,
    /// Only with `venue`: invites one node of this name, however many nodes the exam centre has. It cancels any earlier
    /// invitation for that name, unless `keep` is set.
    pub name: Option<String>,
    /// With `name`: changes nothing if that node has joined here, or its invitation waits.
    #[serde(default)]
    pub keep: bool,
    /// With `name`: the host name that candidates will type.
    pub host: Option<String>,
    /// A domain, such as `exam.example.org`. Each node's host name is its name followed by this domain.
    pub domain: Option<String>,
}

/// What one machine of an exam centre needs to join. Whoever has it can join as that node.
#[derive(Debug, Clone, PartialEq, Eq, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct NodeInvitation {
    /// The id that the node will have.
    pub id: u32,
    /// The node's name, such as `pune-modern-college-1`.
    pub node: String,
    /// The name of the venue's district.
    pub district: String,
    /// The exam centre's name.
    pub venue: String,
    /// The exam centre's postal address; may be empty.
    pub address: String,
    /// The host name that candidates will type, if it has one.
    pub host: Option<String>,
    /// The invitation to pass to `pariksha-node setup`.
    pub invitation: String,
    /// When the invitation expires.
    pub expires: i64,
    /// Whether this request made the invitation.
    #[serde(default)]
    pub changed: bool,
}

/// A one-time join token. The centre keeps only a hash of its secret.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct JoinTokenMade {
    /// The token to pass to the new machine's `join` command. Empty if the machine has joined already.
    pub token: String,
    /// The id that the new machine will have.
    pub id: u64,
    /// When the token expires, or 0 without one.
    pub expires: i64,
    /// Whether this request made the token.
    #[serde(default)]
    pub changed: bool,
}

/// A node. Its addresses are empty until it has joined.
#[derive(Debug, Clone, Serialize, Deserialize)]
#[cfg_attr(test, derive(schemars::JsonSchema))]
pub struct NodeRow {
    /// The id that the centre assigned to the node. It is never reused.
    pub id: u32,
    /// The name from the node's invitation, such as `pune-1`.
    pub name: String,
    /// The name of the district that it serves.
    pub district: String,
    /// The exam centre that the node belongs to. Absent for a district's own node.
    #[serde(default, skip_serializing_if = "Option::is_none")]
    pub venue: Option<String>,
    /// Where peers reach it.
    pub link_address: String,
    /// Where candidates reach it.
    pub candidate_url: String,
}
