//! The files of a closed sitting: its item analysis, and its tables.

use bytes::Bytes;
use ops_api::AnalysisRow;
use parquet::{
    file::reader::{FileReader as _, SerializedFileReader},
    record::Field,
};

use crate::harness::Cluster;

pub(super) async fn the_analysis_says_how_the_items_did(cluster: &Cluster) {
    let report: AnalysisRow = cluster.get("sittings/2/analysis").await;
    assert_eq!((report.candidates, report.key_version), (4, 2));
    // -0.5, 2, -0.5, -0.5 of 2; 4, 1, 3, 0 of 5.
    let facilities: Vec<&str> = report
        .items
        .iter()
        .map(|item| item.facility.as_deref().unwrap())
        .collect();
    assert_eq!(facilities, ["0.0625", "0.4000"]);
    let given: Vec<(&str, u32, &str)> = report.items[0]
        .given
        .iter()
        .map(|row| (row.given.as_str(), row.candidates, row.mean_total.as_str()))
        .collect();
    assert_eq!(
        given,
        [("2", 2, "3.0000"), ("1", 1, "3.0000"), ("3", 1, "-0.5000")]
    );
    let left_out = report.items[1].omitted + report.items[1].not_reached.unwrap();
    assert_eq!(left_out, 1);
    assert_eq!(report.districts[&1], "Pune");
    let before: AnalysisRow = cluster.get("sittings/2/analysis?key_version=1").await;
    assert_eq!(before.items[0].facility.as_deref(), Some("0.3750"));
    assert_eq!(cluster.ctl(&["sitting", "analyse", "2"]).await, 0);
    let out = cluster.path("analysis.json").display().to_string();
    assert_eq!(cluster.ctl(&["sitting", "analyse", "2", "--out", &out]).await, 0);
    let written: AnalysisRow = serde_json::from_slice(&std::fs::read(&out).unwrap()).unwrap();
    assert_eq!(written, report);
}

pub(super) async fn both_formats_hold_the_same_tables(cluster: &Cluster) {
    let mut tables = Vec::new();
    for format in ["csv", "parquet"] {
        let folder = cluster.path(&format!("export-{format}"));
        let line = format!("sitting export 2 --out {} --format {format}", folder.display());
        assert_eq!(cluster.run(&line).await, 0, "{format}");
        assert_eq!(cluster.run(&line).await, 2, "nothing is overwritten");
        tables.push(["events", "marks"].map(|name| {
            let path = folder.join(format!("{name}.{format}"));
            let mode =
                std::os::unix::fs::PermissionsExt::mode(&std::fs::metadata(&path).unwrap().permissions());
            assert_eq!(mode & 0o777, 0o600, "{name}");
            let bytes = std::fs::read(&path).unwrap();
            if format == "csv" {
                csv_rows(&bytes)
            } else {
                parquet_rows(bytes)
            }
        }));
    }
    assert_eq!(tables[0], tables[1], "both forms say the same");
    let [events, marks] = &tables[0];
    // 4 starts with a choice, 3 texts, and one later piece of three records; marks: 3 + 3 + 1 + 2.
    assert_eq!((events.len(), marks.len()), (14, 9));
    let text = "{\"text\":\"=HYPERLINK(\\\"http://elsewhere\\\")\"}";
    assert!(
        events.iter().any(|row| row[5] == "27003" && row[11] == text),
        "{events:?}"
    );
}

fn csv_rows(bytes: &[u8]) -> Vec<Vec<String>> {
    let mut csv = csv::Reader::from_reader(bytes);
    csv.records()
        .map(|row| row.unwrap().iter().map(str::to_owned).collect())
        .collect()
}

fn parquet_rows(bytes: Vec<u8>) -> Vec<Vec<String>> {
    let reader = SerializedFileReader::new(Bytes::from(bytes)).unwrap();
    let cell = |field: &Field| match field {
        Field::Null => String::new(),
        Field::Long(number) => number.to_string(),
        Field::Str(text) => text.clone(),
        Field::Decimal(_) => {
            let text = field.to_string();
            text.trim_end_matches('0').trim_end_matches('.').to_owned()
        }
        other => panic!("{other:?}"),
    };
    let rows = reader.get_row_iter(None).unwrap().map(Result::unwrap);
    rows.map(|row| row.get_column_iter().map(|(_, field)| cell(field)).collect())
        .collect()
}
