//! Indian Standard Time, which is the default [`Zone`](crate::zone::Zone). Stored wording and the names of backups
//! use it in every installation.

/// The zone's name in the IANA time zone database.
pub const ZONE: &str = "Asia/Kolkata";

/// The offset of [`ZONE`] from UTC: 05:30, without summer time, since 1945. Use it for anything that machines must
/// agree on, because their time zone databases could differ.
pub const OFFSET_SECONDS: i32 = 19_800;

/// [`OFFSET_SECONDS`] in milliseconds, the unit of an instant.
pub const OFFSET_MS: i64 = OFFSET_SECONDS as i64 * 1000;
