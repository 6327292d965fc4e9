//! Metrics for the continuous backups and the archives. A coordinator without a backup on another disk has no backup series.

use daemon::{
    Metrics,
    metrics::{Family, Gauge},
};

use crate::Service;

type ByCoordinator = Family<[(&'static str, u64); 1], Gauge>;

#[derive(Debug, Clone)]
pub(super) struct BackupGauges {
    lag: ByCoordinator,
    check_age: ByCoordinator,
    failing: ByCoordinator,
    archive_damaged: ByCoordinator,
}

impl BackupGauges {
    pub(super) fn register(metrics: &Metrics) -> Self {
        Self {
            lag: metrics.gauges(
                "backup_lag_seconds",
                "How long ago a coordinator's continuous backup last had everything",
            ),
            check_age: metrics.gauges(
                "backup_check_age_seconds",
                "How long ago it last passed its check",
            ),
            archive_damaged: metrics.gauges(
                "archive_damaged",
                "1 while a file of a coordinator's archive is damaged or missing",
            ),
            failing: metrics.gauges("backup_failing", "1 while it is behind or cannot be relied on"),
        }
    }

    pub(super) fn set(&self, service: &Service) {
        for family in [&self.lag, &self.check_age, &self.failing, &self.archive_damaged] {
            family.clear();
        }
        for (id, report) in service.centre.storage_reports() {
            let label = [("coordinator", id.0)];
            self.archive_damaged
                .get_or_create(&label)
                .set(report.damaged_archive.is_some().into());
            let Some(backup) = report.backup else {
                continue;
            };
            self.failing
                .get_or_create(&label)
                .set(backup.problem.is_some().into());
            for (family, at) in [
                (&self.lag, backup.current_at),
                (&self.check_age, backup.checked_at),
            ] {
                if let Some(at) = at {
                    family
                        .get_or_create(&label)
                        .set((service.now().0 - at).max(0) / 1000);
                }
            }
        }
    }
}
