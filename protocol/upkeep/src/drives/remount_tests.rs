//! Runs one round of the package's script `remount`, with an fstab of its own and a stand-in for `systemctl`.
//! `tests/installed` tries it with a real systemd.

use std::{fs, process::Command};

const SCRIPT: &str = include_str!("../../../../deploy/debian/backup/remount");
/// Only `mounted` is active, and the first pause ends the script.
const STAND_INS: &str = r#"
systemctl() { if [ "$1" = is-active ]; then [ "$3" = /media/pariksha/mounted ]; else echo "$*"; fi; }
sleep() { exit 0; }
"#;
const FSTAB: &str = "\
files:/a /media/pariksha/share nfs nofail 0 0
files:/b /media/pariksha/share2/ nfs nofail 0 0
//files/c /media/pariksha/my\\040share cifs nofail 0 0
files:/d /media/pariksha/by-hand nfs noauto 0 0
files:/e /media/pariksha/mounted nfs nofail 0 0
files:/f /mnt/share nfs nofail 0 0
";

/// Returns what the script asks of systemd while the backup is kept in `folder`.
fn requests(folder: Option<&str>) -> String {
    let place = tempfile::tempdir().unwrap();
    let (fstab, record) = (place.path().join("fstab"), place.path().join("backup.json"));
    fs::write(&fstab, FSTAB).unwrap();
    if let Some(folder) = folder {
        fs::write(&record, serde_json::json!({ "folder": folder }).to_string()).unwrap();
    }
    let output = Command::new("sh")
        .args([
            "-c",
            &format!("{STAND_INS}{SCRIPT}"),
            "remount",
            "/media/pariksha",
        ])
        .arg(record)
        .env("LIBMOUNT_FSTAB", fstab)
        .output()
        .unwrap();
    assert!(output.status.success(), "{output:?}");
    String::from_utf8(output.stdout).unwrap()
}

#[test]
fn the_share_that_has_the_backup_is_mounted_again() {
    for (folder, point) in [
        ("share", "share"),
        ("share2/college", "share2"),
        ("my share", "my share"),
    ] {
        assert_eq!(
            requests(Some(&format!("/media/pariksha/{folder}"))),
            format!("start --no-block /media/pariksha/{point}\n")
        );
    }
}

#[test]
fn no_other_mount_is_touched_and_none_after_the_backup_has_stopped() {
    for folder in [
        "/media/pariksha/by-hand",
        "/media/pariksha/mounted",
        "/media/pariksha/1234-ABCD",
        "/mnt/share",
    ] {
        assert_eq!(requests(Some(folder)), "", "{folder}");
    }
    assert_eq!(requests(None), "");
}
