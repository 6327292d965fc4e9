//! People delete, rename and replace the files of a running coordinator.

use super::*;

/// Replaces each file that the copy has with a new one, as `tar x` does.
fn unpack(copy: &Path, over: &Path) {
    for entry in fs::read_dir(copy).unwrap().map(Result::unwrap) {
        let (from, to) = (entry.path(), over.join(entry.file_name()));
        if from.is_dir() {
            unpack(&from, &to);
        } else {
            let _ = fs::remove_file(&to);
            fs::copy(from, to).unwrap();
        }
    }
}

#[tokio::test(flavor = "multi_thread", worker_threads = 4)]
async fn deleted_renamed_and_replaced_files_are_written_anew_from_their_open_files() {
    let mut exam = OpenExam::new(1).await;
    exam.deliver(1).await;
    let (older, data) = (exam.cluster.image(1), exam.cluster.data(1));
    exam.deliver(1).await;
    exam.seal(1);
    exam.deliver(1).await;
    exam.purge_log().await;
    let rename = |name: &str| fs::rename(data.join(name), data.join(format!("{name}-moved"))).unwrap();
    let deeds: [(&str, &dyn Fn()); 5] = [
        ("delete", &|| fs::remove_dir_all(data.join("archive")).unwrap()),
        ("rename the archive", &|| rename("archive")),
        ("rename the others", &|| {
            ["state", "raft"].into_iter().for_each(rename);
        }),
        ("unpack the archive", &|| {
            unpack(&older.path().join("archive"), &data.join("archive"));
        }),
        ("unpack all", &|| unpack(older.path(), &data)),
    ];
    for (name, deed) in deeds {
        let files = exam.cluster.centre(1).files();
        assert!(!files.are_displaced(), "{name}");
        deed();
        assert!(files.put_back(Instant(0)).unwrap(), "{name}");
        drop(files);
        exam.restart(1, |_| {}).await;
        assert!(
            exam.has_all(1) && !says(exam.cluster.centre(1), "has repaired"),
            "{name}"
        );
    }

    // `cp` writes into the file itself, so only another copy can bring the frames back.
    let (newest, journal) = (exam.cluster.image(1), segments(&data).pop().unwrap());
    fs::write(journal, "").unwrap();
    let is_reported = || exam.cluster.centre(1).storage_report().damaged_archive.is_some();
    eventually("the loss is reported", is_reported).await;
    copy(&newest.path().join("archive"), &data.join("archive/copy"));
    eventually("the loss is repaired", || exam.has_all(1)).await;
    exam.cluster.stop_all().await;
}
