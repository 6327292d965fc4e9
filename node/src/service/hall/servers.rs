//! The hall page's operations for district IT: the doctor's findings, photos, importing a bundle, and exporting logs
//! for the centre.

use std::{collections::BTreeSet, io};

use bytes::Bytes;
use futures::{Stream, StreamExt, stream};
use protocol::{
    hall::Deed,
    ids::{AttemptKey, CandidateId, Sequence},
};
use upkeep::Findings;

use crate::{
    disk_work::disk_work,
    feed::bundles::Imported,
    photos::{Photo, PhotoError},
    service::{Error, Invigilator, Operation, Service, lookup::exams_of},
};

/// A function that runs the diagnostic checks of `pariksha-node doctor`. It blocks for as long as the centre takes to
/// answer.
pub type Doctor = Box<dyn Fn() -> anyhow::Result<Findings> + Send + Sync>;

/// How long the doctor's findings are cached for all halls, because each examination sends probes over the line.
const FINDINGS_CACHED_MS: u64 = 20_000;

impl Service {
    /// Installs the doctor. It queries the running node, so it can be set only after the node has started.
    pub fn set_doctor(&self, doctor: Doctor) {
        self.shared.doctor.get_or_init(|| doctor);
    }

    /// Returns the doctor's findings for this node, from the cache if they are recent.
    pub async fn findings(&self, who: &Invigilator) -> Result<Findings, Error> {
        who.caller().refuse_test()?;
        let (mut last, service) = (self.shared.findings.clone().lock_owned().await, self.clone());
        disk_work(move || match &*last {
            Some((at_ms, findings)) if service.deps.time.monotonic_ms() - at_ms < FINDINGS_CACHED_MS => {
                Ok(findings.clone())
            }
            _ => {
                let findings = service.shared.doctor.get().ok_or(Error::Stopping)?()
                    .map_err(|error| Error::Unable(format!("{error:#}")))?;
                Ok(last
                    .insert((service.deps.time.monotonic_ms(), findings))
                    .1
                    .clone())
            }
        })
        .await
    }

    /// Returns the photo of a candidate, who must be in the caller's hall.
    pub async fn photo(&self, who: &Invigilator, candidate: CandidateId) -> Result<Option<Photo>, Error> {
        let catalogue = self.deps.feed.catalogue();
        if !self.sees(&catalogue, who.scope(), candidate) {
            return Err(Error::OtherHall);
        }
        let photos = self.deps.photos.clone();
        Ok(disk_work(move || photos.get(candidate)).await)
    }

    /// Stores a candidate's photo. Any hall may import a missing photo of anybody whom this node knows, but only the
    /// candidate's own hall may replace one.
    pub async fn import_photo(
        &self,
        who: &Invigilator,
        candidate: CandidateId,
        bytes: Vec<u8>,
    ) -> Result<(), Error> {
        who.caller().refuse_test()?;
        let (catalogue, photos) = (self.deps.feed.catalogue(), self.deps.photos.clone());
        if !catalogue.knows(candidate) {
            return Err(PhotoError::NotOfDistrict(candidate).into());
        }
        self.admit(&who.caller(), Operation::ImportPhoto)?;
        if let Some(free_bytes) = self.deps.attempts.log().disk().too_full() {
            return Err(crate::log::AppendError::DiskFull { free_bytes }.into());
        }
        let (photo, is_own) = (Photo::of(bytes)?, self.sees(&catalogue, who.scope(), candidate));
        let reader = photos.clone();
        let held = disk_work(move || reader.get(candidate)).await;
        if held.as_ref() != Some(&photo) {
            match held {
                Some(_) if !is_own => return Err(Error::OtherHall),
                Some(_) => self.note_replaced_photo(who, candidate).await?,
                None => {}
            }
            disk_work(move || photos.keep(candidate, &photo).map_err(Error::Disk)).await?;
        }
        // All photos of one import share a request id, so this writes only one entry.
        self.note_for_node(&who.caller(), "photos imported").await;
        Ok(())
    }

    /// Records that a photo was replaced in each of the candidate's running or upcoming sittings, because a new photo
    /// could let an impostor sit them.
    async fn note_replaced_photo(&self, who: &Invigilator, candidate: CandidateId) -> Result<(), Error> {
        let (catalogue, attempts) = (self.deps.feed.catalogue(), &self.deps.attempts);
        let mut own =
            exams_of(&catalogue, attempts.table(), candidate, None).map_or(Vec::new(), |(_, all)| all);
        own.retain(|one| self.deps.time.now() < one.closes || self.is_in_scope(&catalogue, who.scope(), one));
        let originals: BTreeSet<_> = own.iter().map(|one| catalogue.original_of(one.id)).collect();
        for sitting in originals {
            let key = AttemptKey { sitting, candidate };
            self.has_room_for_entries(&[key])?;
            attempts
                .write_entry(key, &who.author(), Deed::PhotoReplaced)
                .await?;
        }
        Ok(())
    }

    /// Imports an offline bundle of the feed, which this node then offers to the site's other nodes.
    pub async fn import_bundle(
        &self,
        who: &Invigilator,
        file: impl Stream<Item = io::Result<Bytes>> + Send,
    ) -> Result<Imported, Error> {
        who.caller().refuse_test()?;
        self.admit(&who.caller(), Operation::EnterCode)?;
        let imported = self
            .deps
            .exchange
            .as_ref()
            .ok_or(Error::Stopping)?
            .bundles()
            .import(file)
            .await?;
        self.note_for_node(&who.caller(), "bundle imported").await;
        Ok(imported)
    }

    /// Exports every log that the centre does not have in full, encrypted so that only the centre can read it.
    pub async fn export(
        &self,
        who: &Invigilator,
    ) -> Result<impl Stream<Item = io::Result<Bytes>> + use<>, Error> {
        who.caller().refuse_test()?;
        self.admit(&who.caller(), Operation::Export)?;
        let exporter = self.deps.exporter.as_ref().ok_or_else(|| {
            Error::Unable(
                "this exam server must join the main server anew before it can make such a file".into(),
            )
        })?;
        self.note_for_node(&who.caller(), "file for the centre taken")
            .await;
        let mut files = Vec::new();
        for (log, head) in exporter.logs() {
            if head.sequence > self.deps.ship.watermark(&log).sequence {
                files.extend(exporter.file(log, Sequence(1)).await.map_err(Error::Disk)?);
            }
        }
        Ok(stream::iter(files).flatten())
    }
}
