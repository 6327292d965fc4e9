//! The commands, most of them beside a running portal.

use std::{
    ffi::OsString,
    fs,
    os::unix::fs::{FileExt as _, PermissionsExt as _},
    path::Path,
    process::ExitCode,
};

use exams::Stage;
use portal_format::objections::{evidence_path, list_path};
use serde_json::json;
use tempfile::TempDir;

use super::{
    centre::{ASHA, Centre, START},
    objections::{file, object},
    running::{Running, eventually},
    serving::new_certificate,
};
use crate::{
    api::MyObjection,
    cli::main_from,
    settings::{self, HttpSettings, PROXIED_ADDRESS, PortalSettings},
};

/// `words` has no spaces within an argument.
fn command(data: &Path, words: &str) -> ExitCode {
    let start = ["pariksha-portal".into(), "--data".into(), data.into()];
    main_from(start.into_iter().chain(words.split(' ').map(OsString::from)))
}

fn succeeds(data: &Path, words: &str) -> bool {
    command(data, words) == ExitCode::SUCCESS
}

/// Writes what a running portal was started with.
fn set_up(portal: &Running) {
    let (invitation, app) = (portal.centre.invitation(), &portal.app);
    let words = format!(
        "setup --invitation {invitation} --behind-proxy --listen {} --metrics-listen {}",
        app.address, app.metrics_address
    );
    assert!(succeeds(&portal.data(), &words));
}

fn http(data: &Path) -> HttpSettings {
    settings::layers(&data.join("portal.toml"))
        .unwrap()
        .load::<PortalSettings>()
        .unwrap()
        .http
}

#[test]
fn setup_checks_before_it_writes_and_can_be_given_again() {
    let folder = TempDir::new().unwrap();
    let (here, data, invitation) = (
        folder.path().display(),
        folder.path().join("data"),
        Centre::new(1).invitation().to_string(),
    );
    new_certificate(folder.path());
    fs::rename(folder.path().join("key.pem"), folder.path().join("other.pem")).unwrap();
    new_certificate(folder.path());
    let https = |key| format!("--certificate {here}/chain.pem --key {here}/{key}.pem");

    assert_eq!(
        command(&data, &format!("setup --invitation {invitation}")),
        ExitCode::from(2)
    );
    assert!(!succeeds(
        &data,
        &format!("setup --invitation {invitation} {}", https("other"))
    ));
    assert!(!succeeds(
        &data,
        &format!("setup --invitation {} --behind-proxy", &invitation[..100])
    ));
    assert!(!succeeds(&data, "run") && !data.exists());

    assert!(succeeds(
        &data,
        &format!("setup --invitation {invitation} --behind-proxy")
    ));
    assert_eq!(
        (http(&data).behind_proxy, http(&data).address),
        (true, PROXIED_ADDRESS)
    );
    assert_eq!(
        fs::metadata(data.join("invitation"))
            .unwrap()
            .permissions()
            .mode()
            & 0o077,
        0
    );
    assert!(succeeds(&data, &format!("setup {}", https("key"))));
    assert_eq!(
        (http(&data).key_file, http(&data).address.port()),
        (folder.path().join("key.pem"), 443)
    );

    assert!(!succeeds(
        &data,
        &format!(
            "setup --invitation {} --behind-proxy",
            Centre::new(50).invitation()
        )
    ));
    assert!(!http(&data).behind_proxy);
    assert_eq!(
        fs::read_to_string(data.join("invitation")).unwrap().trim(),
        invitation
    );
    fs::write(data.join("portal.toml"), "[http]\nconnections_max = 0").unwrap();
    assert!(!succeeds(&data, "config show"));
}

#[test]
fn a_stick_brings_the_files_and_takes_the_objections() {
    let mut portal = Running::with(|_| ());
    set_up(&portal);
    let (data, stick) = (portal.data(), portal.folder.path().join("stick"));
    let [import, export] = ["import", "export"].map(|verb| format!("{verb} {}", stick.display()));
    assert!(succeeds(&data, &export) && stick.join("objections").is_dir());
    assert!(!succeeds(&data, &import));

    let (name, sound) = portal.centre.publish(Stage::Provisional, START);
    let others = [
        (name.clone(), sound[1..].to_vec()),
        (format!(".{name}.part"), Vec::new()),
    ];
    for (name, bytes) in portal.centre.small_files().into_iter().chain(others) {
        fs::write(stick.join(name), bytes).unwrap();
    }
    assert!(!succeeds(&data, &import));
    eventually(|| portal.status().files.len() == 3);
    fs::write(stick.join(name), sound).unwrap();
    assert!(succeeds(&data, &import) && succeeds(&data, &import));
    eventually(|| portal.get("/exams/tet/1").status == 200);
    assert_eq!(fs::read_dir(data.join("files")).unwrap().count(), 4);

    let stored: MyObjection = object(&portal, ASHA, "1/3", &json!({"evidence": file(b"%PDF-1.7")})).json();
    assert!(succeeds(&data, &export));
    let read = |root: &Path| {
        let paths = [
            list_path(root, "tet", ASHA),
            evidence_path(root, "tet", ASHA, stored.evidence.unwrap().id),
        ];
        paths.map(|path| fs::read(path).unwrap())
    };
    assert_eq!(read(&stick), read(&data));
}

#[test]
fn doctor_finds_a_flipped_bit_and_the_same_revision_mends_it() {
    let mut portal = Running::with(|_| ());
    let publication = portal.publish(Stage::Provisional);
    set_up(&portal);
    assert!(succeeds(&portal.data(), "doctor"));

    // In a section's name within the keys, which a start does not read.
    let (name, bytes) = &publication;
    let place = bytes.windows(8).position(|some| some == b"Pedagogy").unwrap();
    let stored = fs::OpenOptions::new()
        .write(true)
        .open(portal.data().join("files").join(name));
    stored.unwrap().write_all_at(b"Q", place as u64).unwrap();
    assert!(!succeeds(&portal.data(), "doctor --json"));
    eventually(|| !portal.status().files.contains_key(&name.parse().unwrap()));
    portal.as_candidate(ASHA, "GET /me/tet/sheet", b"").assert(500);

    portal.upload(&publication).assert(204);
    assert!(portal.status().files.contains_key(&name.parse().unwrap()));
    portal.as_candidate(ASHA, "GET /me/tet/sheet", b"").assert(200);
    assert!(succeeds(&portal.data(), "doctor"));
}
