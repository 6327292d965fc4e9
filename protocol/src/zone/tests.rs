use super::*;

fn utc(text: &str) -> Instant {
    Instant(format!("{text}Z").parse::<Timestamp>().unwrap().as_millisecond())
}

fn zone(name: &str) -> Zone {
    Zone::named(name, utc("2027-07-01T00:00")).unwrap()
}

#[test]
fn a_zone_is_found_by_its_name_and_keeps_its_standard_offset() {
    let offsets = [
        "europe/berlin",
        "America/Los_Angeles",
        "Australia/Sydney",
        "Europe/Dublin",
        "UTC",
    ];
    assert_eq!(
        offsets.map(|name| zone(name).offset_ms() / 3_600_000),
        [1, -8, 10, 0, 0]
    );
    assert_eq!(zone(" europe/berlin ").name(), "Europe/Berlin");
    assert_eq!(
        [zone("Asia/Kolkata"), zone("Asia/Calcutta")],
        [Zone::INDIA, Zone::INDIA]
    );
    let refused = |name| Zone::named(name, Instant(0)).unwrap_err().to_string();
    assert_eq!(zone("los angeles").name(), "America/Los_Angeles");
    for name in ["", "IST", "Eastern", "+01:00", "Etc/Unknown", "../etc/passwd"] {
        assert!(refused(name).contains("is not a time zone"), "{name}");
    }
}

#[test]
fn times_follow_daylight_saving() {
    let berlin = zone("Europe/Berlin");
    for (instant, local) in [
        ("2027-03-28T00:59", "2027-03-28 01:59:00 CET"),
        ("2027-03-28T01:00", "2027-03-28 03:00:00 CEST"),
        ("2027-10-31T02:00", "2027-10-31 03:00:00 CET"),
    ] {
        assert_eq!(berlin.stamp(utc(instant)), local);
        assert_eq!(berlin.parse(&local[..16]), Ok(utc(instant)));
    }
    assert_eq!(berlin.hour(utc("2027-07-01T04:30")), 6);
    assert_eq!(berlin.format(Instant(i64::MAX), "%H"), format!("{} ms", i64::MAX));
}

#[test]
fn a_skipped_or_repeated_time_is_refused() {
    let refused = |text| zone("Europe/Berlin").parse(text).unwrap_err().to_string();
    assert!(
        refused("2027-03-28T02:30").starts_with("02:30 on 28 March 2027 in Europe/Berlin does not exist")
    );
    assert!(refused("2027-10-31T02:00").contains("happens twice"));
    assert_eq!(Zone::INDIA.parse("tomorrow"), Err(LocalTimeError::Unreadable));
}

#[test]
fn only_india_is_called_ist() {
    let label = |name| zone(name).format(utc("2027-07-01T00:00"), "%Z");
    assert_eq!(
        [
            "Asia/Kolkata",
            "Europe/Dublin",
            "America/Sao_Paulo",
            "America/Los_Angeles"
        ]
        .map(label),
        ["IST", "UTC+01:00", "UTC-03:00", "PDT"]
    );
}

#[test]
fn a_day_has_a_fixed_offset_and_a_date_has_not() {
    let (berlin, at) = (zone("Europe/Berlin"), utc("2027-06-30T22:30"));
    assert_eq!(berlin.date(at).0, berlin.day(at).0 + 1);
    assert_eq!(berlin.begins(berlin.date(at)), utc("2027-06-30T23:00"));
    let (morning, evening) = (utc("2027-02-01T17:00"), utc("2027-02-02T03:00"));
    assert_eq!(zone("America/Los_Angeles").days(morning, evening).count(), 1);
    assert_eq!(Zone::INDIA.days(morning, evening).count(), 2);
    for at in [morning, evening, Instant(-1)] {
        let day = Zone::INDIA.day(at);
        assert_eq!((day, Zone::INDIA.begins(day)), (Day::of(at), day.begins()));
    }
}

#[test]
fn a_zone_that_this_version_lacks_is_shown_by_its_offset() {
    let newer: Zone =
        serde_json::from_str(r#"{"name": "Europe/Atlantis", "offset_seconds": -3600}"#).unwrap();
    assert_eq!(
        newer.stamp(utc("2027-01-31T10:00")),
        "2027-01-31 09:00:00 UTC-01:00"
    );
}

#[test]
fn indias_stamps_are_restated_and_other_text_stays() {
    let text = "from 2027-03-28 06:29:00 IST to 2027-03-28 06:30:00 IST; मराठी परीक्षा IST, IST";
    assert_eq!(
        zone("Europe/Berlin").restate(text),
        "from 2027-03-28 01:59:00 CET to 2027-03-28 03:00:00 CEST; मराठी परीक्षा IST, IST"
    );
    assert_eq!(Zone::INDIA.restate(text), text);
}

#[test]
fn pages_are_told_each_offset_with_its_beginning() {
    let now = utc("2027-01-01T00:00");
    let [name, offsets] = zone("Europe/Berlin").page_headers(100, now).try_into().unwrap();
    assert_eq!(name, (HEADER, "Europe/Berlin".into()));
    let expected = "0:7200,1792890000:3600,1806195600:7200,1824944400:3600,1837645200:7200,1856394000:3600";
    assert_eq!(offsets, (OFFSETS_HEADER, expected.into()));
    assert_eq!(Zone::INDIA.offsets(now, now), "0:19800");
    assert!(Zone::INDIA.page_headers(100, now).is_empty());
}
