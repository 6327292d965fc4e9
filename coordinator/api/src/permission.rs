//! Who may call an operation. Each operation names one permission, and this file says which roles have it.

use protocol::role::Role;

/// A group of operations. The operators' token has all but [`Self::Host`], until strict mode makes it an engineer's.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Permission {
    /// No token is needed.
    Anyone,
    /// What concerns only the caller.
    SignedIn,
    /// Scraping by a monitoring system.
    Metrics,
    /// The names of districts, papers and sittings.
    Overview,
    /// How the exam day goes. The role `district` sees only its own districts.
    Status,
    /// Machines, logs and incidents of the whole state.
    Monitor,
    /// Looking up one candidate. The role `district` finds only its own.
    Candidates,
    /// A district's feed as a file.
    Bundles,
    /// The codes by which invigilators sign in. The role `district` gets only its own.
    Halls,
    /// The invitations that wait for the nodes of exam centres. The role `district` gets only its own.
    Invitations,
    /// Taking a problem on. The role `district` does so only in its own districts.
    Respond,
    /// Uploading and checking papers.
    Content,
    /// Reading the objections to questions, without who made them.
    Objections,
    /// Reading scripts and giving marks. A marker does so only under their own name.
    Marking,
    /// Reading rosters, answers, accounts and the audit log.
    Records,
    /// Reading what is right and wrong.
    Results,
    /// Computing what is right and wrong.
    Scoring,
    /// What one officer does alone.
    Manage,
    /// What either an engineer or an officer may have to do.
    Recover,
    /// Adding, renewing and removing machines.
    Machines,
    /// What takes two officers, once there are any.
    Officers,
    /// Whoever can read the private key of the coordinator that is asked.
    Host,
}

impl Permission {
    /// The roles that have it.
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

    /// Whether it shows which answers are right. No role may use it while somebody can still answer that paper.
    pub fn shows_verdicts(self) -> bool {
        matches!(self, Self::Results | Self::Scoring)
    }

    /// Whether a coordinator without a majority still serves it to a role. That one would not know of a removal, so it shows no more than
    /// people need to find the fault.
    pub fn works_without_majority(self) -> bool {
        matches!(
            self,
            Self::Anyone | Self::SignedIn | Self::Metrics | Self::Overview | Self::Status | Self::Monitor
        )
    }
}
