//! Renders the preview of each kind of action that needs approval. The requesting and the approving officer both see it
//! through this one implementation.

use ops_api::access::approvals::ActPreview;

use crate::{
    access::approver::View,
    close::closings,
    mark::keys,
    output::{Output, printable, quoted},
    prepare::{release, sittings},
    publish::{publications, results},
};

impl View for ActPreview {
    fn text(&self) -> String {
        let own = match self {
            Self::Debarment(preview) => crate::prepare::debarments::preview(preview),
            Self::Releases(preview) => release::preview::text(preview),
            Self::Change(preview) => sittings::view::preview(preview),
            Self::Key(preview) => keys::key_preview(preview),
            Self::Closing(preview) => closings::view::closing(preview),
            Self::Exception(preview) => closings::view::exception(preview),
            Self::Rules(preview) => results::view::rules_preview(preview),
            Self::Order(preview) => results::view::order_preview(preview),
            Self::Adjustment(preview) => results::view::adjustment_preview(preview),
            Self::Publication(preview) => publications::view::preview(preview),
            Self::WriteOff(site) => printable(&site.to_string()),
            Self::CertificateRule(preview) => crate::programmes::certificates::preview(preview),
            Self::Zone(preview) => crate::machines::zone::preview(preview),
            Self::Marks(marks) => marks.iter().map(requested_mark).collect::<Vec<_>>().join("\n"),
        };
        own + &crate::prepare::namesakes::other_exams(self.other_exams())
    }

    fn warn(&self, output: &Output) {
        match self {
            // Without `--json`, these warnings are already part of the preview's text.
            Self::Change(preview) if output.is_json() => {
                for warning in &preview.warnings {
                    output.warn(&warning.text);
                }
            }
            Self::Releases(preview) if output.is_json() => {
                for warning in release::preview::warnings(preview) {
                    output.warn(&printable(warning));
                }
            }
            Self::Key(preview) => output.list("look at these:", &preview.warnings),
            Self::Adjustment(preview) => {
                for warning in &preview.warnings {
                    output.warn(&printable(warning));
                }
            }
            _ => {}
        }
    }
}

fn requested_mark(one: &ops_api::RequestedMark) -> String {
    let ops_api::ChangedMark {
        item,
        script,
        from,
        to,
    } = &one.change;
    let from = if from.is_empty() { "no mark" } else { from };
    let mut lines = vec![format!("  question {item}, script {script}: {from} becomes {to}")];
    if !one.markers.is_empty() {
        lines.push(format!("  the markers gave {}", one.markers.join(" and ")));
    }
    lines.extend(one.response.iter().flat_map(|text| quoted(text)));
    lines.join("\n")
}
