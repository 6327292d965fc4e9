//! What an act would do, as both officers read it. [`crate::outline`] words this one type, before the first approval and before the second.

use serde::Serialize;

use super::PendingRequest;
use crate::{
    KeyPreview, OutstandingSite, RequestedMark,
    close::closings::{ClosingPreview, ExceptionPreview},
    exam_day::amendments::AmendmentPreview,
    machines::zone::ZonePreview,
    prepare::{debarments::DebarmentPreview, shifts::ReleasesPreview},
    programmes::certificates::CertificateRulePreview,
    publish::{
        publications::PublicationPreview,
        results::{AdjustmentPreview, OrderPreview, RulesPreview},
    },
};

/// Declares each preview's variant, its type, and the field of [`PendingRequest`] that carries it.
macro_rules! previews {
    ($($(#[$doc:meta])* $variant:ident($type:ty) in $field:ident,)*) => {
        /// The preview of any act. It serialises as the preview inside it.
        #[derive(Debug, Clone, Serialize)]
        #[serde(untagged)]
        pub enum ActPreview {
            $($(#[$doc])* $variant(Box<$type>),)*
            /// The marks that an officer enters under another person's name, or that a moderator gives against both
            /// markers.
            Marks(Vec<RequestedMark>),
        }

        $(impl From<$type> for ActPreview {
            fn from(preview: $type) -> Self {
                Self::$variant(Box::new(preview))
            }
        })*

        impl PendingRequest {
            /// Stores `preview` in the field for its kind. A key correction's preview also fills `key_changes` and
            /// `key_effects`.
            pub fn set_act_preview(&mut self, preview: ActPreview) {
                if let ActPreview::Key(key) = &preview {
                    self.key_changes.clone_from(&key.changes);
                    self.key_effects.clone_from(&key.sittings);
                }
                match preview {
                    $(ActPreview::$variant(preview) => self.$field = Some(preview),)*
                    ActPreview::Marks(marks) => self.marks = marks,
                }
            }

            /// Returns the act's preview. Returns `None` for an entry in a list of requests, and for an act that has no
            /// preview.
            pub fn act_preview(&self) -> Option<ActPreview> {
                $(if let Some(preview) = &self.$field {
                    return Some(ActPreview::$variant(preview.clone()));
                })*
                (!self.marks.is_empty()).then(|| ActPreview::Marks(self.marks.clone()))
            }
        }
    };
}

previews! {
    /// The times and paper after a change to a sitting, a notice or a resit.
    Change(AmendmentPreview) in preview,
    /// What a key correction changes, and who gains and loses.
    Key(KeyPreview) in key,
    /// What a closing would sign.
    Closing(ClosingPreview) in closing,
    /// The answer sheets that an exception changes.
    Exception(ExceptionPreview) in exception,
    /// The result under new rules.
    Rules(RulesPreview) in rules,
    /// Whom an order concerns.
    Order(OrderPreview) in order,
    /// Whom an annulment, an award of marks or a revocation concerns.
    Adjustment(AdjustmentPreview) in adjustment,
    /// What a publication declares.
    Publication(PublicationPreview) in publication,
    /// The site whose answers would be written off.
    WriteOff(OutstandingSite) in write_off,
    /// The people whom the request debars, or whose debarment it lifts.
    Debarment(DebarmentPreview) in debarment,
    /// When each paper would be released, and all its sittings.
    Releases(ReleasesPreview) in releases,
    /// The coming sittings in the new time zone, and what to print again.
    Zone(ZonePreview) in zone,
    /// What a programme's certificates would say, and how many people meet their rule.
    CertificateRule(CertificateRulePreview) in certificate_rule,
}

impl ActPreview {
    /// Returns the other exams of the people whom the act names. The first officer can extend the act to those exams.
    pub fn other_exams(&self) -> &[crate::prepare::namesakes::OtherExam] {
        match self {
            Self::Order(order) => &order.other_exams,
            Self::Exception(exception) => &exception.other_exams,
            _ => &[],
        }
    }

    /// Returns the number of changes since the request that the preview names, if it counts them. The second officer's
    /// approval sends it back as `changes_seen`.
    pub fn changes_since_request(&self) -> Option<u32> {
        match self {
            Self::Releases(releases) => releases.changes,
            _ => None,
        }
    }

    /// Returns why the centre would refuse an approval now, or `None` if the preview shows no obstacle.
    pub fn obstacle(&self) -> Option<String> {
        match self {
            Self::Closing(closing) => closing.refusal.clone(),
            Self::Publication(publication) => {
                Some(publication.summary.blockers.join(". ")).filter(|why| !why.is_empty())
            }
            // For other acts, the request for the preview itself fails if the act is impossible.
            _ => None,
        }
    }

    /// Whether the act would leave everything as it is, so that there is nothing to confirm.
    pub fn changes_nothing(&self) -> bool {
        match self {
            Self::Change(change) => change.changes_nothing(),
            Self::Key(key) => key.changes.is_empty(),
            Self::Exception(exception) => exception.changed == 0,
            Self::Debarment(debarment) => debarment.people.is_empty(),
            _ => false,
        }
    }
}
