//! Indian Standard Time, which defines calendar days and in which all times are shown.

/// The zone's name in the IANA time zone database.
pub const ZONE: &str = "Asia/Kolkata";

/// The offset of [`ZONE`] from UTC: 05:30, without summer time, since 1945. Use it for anything that machines must
/// agree on, because their time zone databases could differ.
pub const OFFSET_SECONDS: i32 = 19_800;

/// [`OFFSET_SECONDS`] in milliseconds, the unit of an instant.
pub const OFFSET_MS: i64 = OFFSET_SECONDS as i64 * 1000;
