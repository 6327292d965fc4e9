//! Who may call an operation. Each operation names one permission, and this file says which roles have it.

use protocol::role::Role;

/// A group of operations that the same roles may call. The operators' token has every permission except [`Self::Host`].
/// In strict mode it has only an engineer's permissions.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Permission {
    /// No token is needed.
    Anyone,
    /// Operations that concern only the caller. Every role has this permission.
    SignedIn,
    /// Scraping by a monitoring system.
    Metrics,
    /// Reading the names of districts, papers and sittings.
    Overview,
    /// Watching the progress of the exam day. The role `district` sees only its own districts.
    Status,
    /// Reading the machines, logs and incidents of the whole installation.
    Monitor,
    /// Looking up one candidate. The role `district` finds only its own.
    Candidates,
    /// Downloading a site's feed as a file.
    Bundles,
    /// Getting the codes with which invigilators sign in. The role `district` gets only those of its own districts.
    Halls,
    /// Getting the unused invitations for the nodes of exam centres. The role `district` gets only those of its own
    /// districts.
    Invitations,
    /// Taking responsibility for a problem that the overview lists. The role `district` may do so only in its own
    /// districts.
    Respond,
    /// Uploading and checking papers.
    Content,
    /// Reading the objections to questions, without the objectors' identities.
    Objections,
    /// Reading anonymous answers and marking them. A marker does so only under their own name.
    Marking,
    /// Reading registrations, answers, accounts and the audit log.
    Records,
    /// Reading scores and anything else that shows which answers are right.
    Results,
    /// Deciding which answers are right.
    Scoring,
    /// Operations that one officer normally carries out alone. In an exam, some need a second officer's
    /// countersignature.
    Manage,
    /// Operations that either an engineer or an officer may have to carry out.
    Recover,
    /// Adding, renewing and removing machines.
    Machines,
    /// Operations that need two officers, once officers have been added, and those of a sole officer on one PC.
    Officers,
    /// Operations for callers who can read the private key of the coordinator that they call. No role has this
    /// permission.
    Host,
}

impl Permission {
    /// Returns the roles that have this permission.
    pub fn roles(self) -> &'static [Role] {
        use Role::{Auditor, Content, District, Engineer, Marker, Metrics, Officer, Viewer};
        match self {
            Self::Anyone | Self::SignedIn => &Role::ALL,
            Self::Metrics => &[Viewer, Officer, Engineer, Auditor, Metrics],
            Self::Overview => &[Viewer, District, Content, Marker, Officer, Engineer, Auditor],
            Self::Status => &[Viewer, District, Officer, Engineer, Auditor],
            Self::Monitor => &[Viewer, Officer, Engineer, Auditor],
            Self::Candidates => &[District, Officer, Auditor],
            Self::Bundles | Self::Respond => &[District, Officer, Engineer],
            Self::Halls => &[District, Officer],
            Self::Invitations => &[District, Engineer],
            Self::Content => &[Content, Officer],
            Self::Objections => &[Content, Officer, Auditor],
            Self::Marking => &[Marker, Officer],
            Self::Records | Self::Results => &[Officer, Auditor],
            Self::Scoring | Self::Manage | Self::Officers => &[Officer],
            Self::Recover => &[Officer, Engineer],
            Self::Machines => &[Engineer],
            Self::Host => &[],
        }
    }

    /// Returns whether this permission reveals which answers are right. If so, no role may use it while somebody can
    /// still answer the paper.
    pub fn shows_verdicts(self) -> bool {
        matches!(self, Self::Results | Self::Scoring)
    }

    /// Returns whether a coordinator that has lost its quorum still serves this permission to accounts and tokens. Such
    /// a coordinator would not learn that an account or token was revoked, so it shows only what people need to find
    /// the fault.
    pub fn works_without_majority(self) -> bool {
        matches!(
            self,
            Self::Anyone | Self::SignedIn | Self::Metrics | Self::Overview | Self::Status | Self::Monitor
        )
    }
}
