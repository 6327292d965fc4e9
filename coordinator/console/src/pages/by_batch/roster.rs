//! Importing a roster. The check step returns two things to the browser: the file of access codes, and the roster split
//! into chunks. The browser then sends one chunk after another. So no code is stored before the officer has it, and an
//! interrupted import can be repeated.

use std::io::{Read, Write};

use base64::{Engine, engine::general_purpose::STANDARD};
use export::access_codes;
use flate2::{Compression, read::GzDecoder, write::GzEncoder};
use import::{
    roster::{self, difference::Difference},
    survey,
};
use lists::roster_file::{Registrations, RosterFile};
use ops_api::{
    InputError, JSON_BYTES_MAX, RosterTaken,
    by_batch::roster::{CheckRoster, ImportRoster, PreviewRoster},
    machines::districts::ListDistricts,
    prepare::{candidates::CandidateRow, sittings::FindSharedSeats},
};
use protocol::limits::ROSTER_PAGE_MAX;

use crate::{
    form::unreadable,
    pages::prepare::{
        columns::{self, ColumnsStep},
        sittings::plan,
    },
    prelude::*,
};

#[derive(Template)]
#[template(path = "by_batch/roster/page.html")]
struct Upload {
    shared_seats: Vec<Text>,
}

#[derive(Template, Default)]
#[template(path = "by_batch/roster/checked.html")]
struct Checked {
    errors: Vec<InputError>,
    difference: Difference,
    ignored_columns: Vec<String>,
    hidden_columns: Vec<String>,
    unknown_mediums: Vec<String>,
    weak_codes: Option<String>,
    removed: Vec<CandidateRow>,
    effects: RosterTaken,
    rows: usize,
    loses_seats: bool,
    /// The number of registered candidates whose access code would stop working.
    replaced_codes: usize,
    /// The number of rows in the file of access codes.
    codes_made: usize,
    now: i64,
    /// The file of access codes in Base64, if any were made.
    codes: Option<String>,
    /// Whether there are too many codes for a workbook, so that `codes` is [`packed`] CSV.
    codes_are_csv: bool,
    /// The chunks to import, each a `RosterChunk` as [`packed`] JSON. Empty if the file has errors.
    chunks: Vec<String>,
}

impl Checked {
    /// Returns whether the officer should review the findings before importing. Changed entries count too: a list for
    /// another paper changes people's batches, and so takes them out of their sittings.
    fn needs_a_look(&self) -> bool {
        let counts = [
            self.difference.changed.len(),
            self.unknown_mediums.len(),
            self.removed.len(),
            self.effects.concerned.len(),
            self.effects.past.len(),
            self.replaced_codes,
        ];
        self.loses_seats || self.weak_codes.is_some() || counts.iter().any(|count| *count > 0)
    }

    /// Generates the access codes, the file that lists them, and the chunks to import.
    fn prepare_import(&mut self, mut file: RosterFile, replaces_codes: bool) -> Result<(), ServiceError> {
        let made = access_codes::assign(&mut file.rows, |number| replaces_codes || !file.known.has(number));
        self.replaced_codes += made
            .iter()
            .filter(|number| file.known.candidates.contains_key(number))
            .count();
        self.codes_made = file.rows.iter().filter(|row| row.access_code.is_some()).count();
        if !made.is_empty() {
            self.codes_are_csv = self.codes_made > roster::WORKBOOK_ROWS_MAX;
            self.codes = Some(if self.codes_are_csv {
                packed(&access_codes::csv(&file.rows, &file.districts).map_err(ServiceError::fault)?)?
            } else {
                STANDARD
                    .encode(access_codes::workbook(&file.rows, &file.districts).map_err(ServiceError::fault)?)
            });
        }
        for rows in file.rows.chunks(ROSTER_PAGE_MAX) {
            let json = serde_json::to_vec(&file.known.chunk(rows)).map_err(ServiceError::fault)?;
            self.chunks.push(packed(&json)?);
        }
        Ok(())
    }
}

/// Compresses `bytes` with gzip and encodes them as Base64. Uncompressed, the page for a million rows would exceed a
/// browser's maximum string length.
pub(crate) fn packed(bytes: &[u8]) -> Result<String, ServiceError> {
    let mut gzip = GzEncoder::new(Vec::new(), Compression::new(3));
    gzip.write_all(bytes).map_err(ServiceError::fault)?;
    Ok(STANDARD.encode(gzip.finish().map_err(ServiceError::fault)?))
}

/// Reverses [`packed`]. The output is truncated at the size limit of a JSON body.
pub(crate) fn unpacked(text: &str) -> Result<Vec<u8>, ServiceError> {
    let (gzip, mut bytes) = (STANDARD.decode(text).map_err(unreadable)?, Vec::new());
    GzDecoder::new(&gzip[..])
        .take(JSON_BYTES_MAX as u64)
        .read_to_end(&mut bytes)
        .map_err(unreadable)?;
    Ok(bytes)
}

pub(crate) async fn page(cx: Context) -> PageResult {
    let shared_seats = plan::in_words(&cx.call(FindSharedSeats {}).await?);
    Reply::page(t("roster.import_roster"), &Upload { shared_seats })
}

pub(crate) async fn template(_: Context) -> PageResult {
    Reply::workbook("roster", export::workbook::template(import::template::ROSTER))
}

/// Parses the uploaded roster, and fetches the existing registrations to compare it with.
async fn read(cx: &Context) -> Result<RosterFile, ServiceError> {
    let ((_, bytes), districts) = (cx.form.file()?, cx.call(ListDistricts {}).await?);
    let today = cx.now().formatted("%Y-%m-%d");
    let mapping = columns::mapping(&cx.form)?;
    let numbers = {
        let (bytes, today, mapping) = (bytes.clone(), today.clone(), mapping.clone());
        blocking::run(move || roster::numbers(&bytes, &today, &mapping))
    };
    let list = |request| async move {
        tokio::task::yield_now().await;
        cx.call(request).await
    };
    let known = Registrations::fetch(list, numbers).await?;
    blocking::run(move || RosterFile::read_mapped(&bytes, districts, known, &today, &mapping)).await
}

pub(crate) async fn check(cx: Context) -> PageResult {
    let mut file = read(&cx).await?;
    if file.rows.is_empty() {
        let ((_, bytes), mapping) = (cx.form.file()?, columns::mapping(&cx.form)?);
        if let Some(columns) = blocking::run(move || survey::roster(&bytes, &mapping)).await? {
            return Reply::fragment(&ColumnsStep::of_roster(&cx.form, columns, file.errors));
        }
    }
    let cx = &cx;
    let ask = |request: CheckRoster| async move {
        tokio::task::yield_now().await;
        cx.call(request).await.map(Some)
    };
    let findings = file.check(ask).await?;
    if let Some(no_room) = findings.no_room {
        let text = if no_room.is_until_upgrade {
            t("roster.centre_has_room_until")
        } else {
            t("roster.centre_has_room_for")
        };
        return Err(ServiceError {
            errors: findings.errors,
            ..ServiceError::bad_request(text.count(no_room.room.grouped()))
        });
    }
    let mut checked = Checked {
        errors: findings.errors,
        ignored_columns: file.ignored_columns.clone(),
        hidden_columns: file.hidden_columns.clone(),
        unknown_mediums: file.unknown_mediums.clone(),
        weak_codes: file.weak_codes.clone(),
        removed: findings.removed,
        rows: file.rows.len(),
        loses_seats: findings.loses_seats,
        replaced_codes: findings.other_codes.len(),
        now: cx.now(),
        ..Checked::default()
    };
    for rows in file.rows.chunks(ROSTER_PAGE_MAX) {
        let body = file
            .known
            .chunk(rows.iter().filter(|row| file.known.has(row.number)));
        checked.effects.add(cx.call(PreviewRoster { body }).await?);
        tokio::task::yield_now().await;
    }
    let replaces_codes = cx.form.has("replace");
    blocking::run(move || {
        checked.difference = file.difference();
        if checked.errors.is_empty() {
            checked.prepare_import(file, replaces_codes)?;
        }
        Reply::fragment(&checked)
    })
    .await?
}

/// Imports one chunk of the roster. The browser shows the reply's message only after the last chunk.
pub(crate) async fn import(cx: Context) -> PageResult {
    let rows: u64 = cx.form.get("rows")?;
    cx.call(ImportRoster {
        body: serde_json::from_slice(&unpacked(&cx.form.text("step"))?).map_err(unreadable)?,
    })
    .await?;
    // If seats are shared, go to the roster's page, which shows the warnings.
    let has_shared_seats = cx.form.has("last") && !cx.call(FindSharedSeats {}).await?.is_empty();
    Ok(Reply::done(
        if has_shared_seats {
            "/candidates/roster"
        } else {
            "/candidates"
        },
        t("roster.count_candidates_are_imported").count(rows.grouped()),
    ))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_step_unpacks_to_no_more_than_a_json_body() {
        let round_trip = |bytes: &[u8]| unpacked(&packed(bytes).unwrap()).unwrap();
        assert_eq!(round_trip(b"{}"), b"{}");
        assert_eq!(round_trip(&vec![0; JSON_BYTES_MAX + 1]).len(), JSON_BYTES_MAX);
    }
}
