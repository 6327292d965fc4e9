//! The audit log.

use protocol::audit::AuditEntry;

use crate::{Download, operation::operations};

operations! {
    /// Lists the latest entries of the audit log. The oldest of them comes first.
    Get "/api/v1/audit", Records,
    ListAudit {
        /// Lists only entries whose `by` contains this text, ignoring case.
        by: Option<String>,
        /// Lists only entries whose operation, subject, outcome, reason or changes contain this text, ignoring case.
        find: Option<String>,
        /// Only entries from this time on.
        since: Option<u64>,
        /// Lists only entries with a lower number than this. Use it to fetch the previous page.
        before: Option<u64>,
        /// The maximum number of entries, up to 1,000. The default is 50.
        limit: Option<u16>,
    } => Vec<AuditEntry>;

    /// Exports the whole audit log. Each line is an `AuditEntry`.
    Get "/api/v1/audit/export", Records,
    ExportAudit {} => Download as [NDJSON];
}
