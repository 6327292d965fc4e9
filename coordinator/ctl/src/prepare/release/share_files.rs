//! The files in which holders get their key shares. Enough shares together decrypt a paper.

use std::path::Path;

use ops_api::{ShareRow, prepare::shares::OwnShare};
use qrcode::{
    QrCode,
    render::{svg, unicode::Dense1x2},
};

use crate::{failure::Failure, files::NewFile, output::Output};

/// Writes the signed-in user's own key share, and prints where it is. The share itself is never printed.
pub(crate) fn write_own(out: &Path, own: &OwnShare, output: &Output) -> Result<(), Failure> {
    std::fs::create_dir_all(out).map_err(|error| Failure::file(out, &error))?;
    write_share(out, &own.paper, (own.shares, own.need), &own.share)?;
    let (paper, number) = (&own.paper, own.share.number);
    output.show(&serde_json::json!({ "paper": paper, "share": number }), |_| {
        format!(
            "share {number} of paper {paper} is in {}: print it, show it to nobody, then delete the files",
            out.display()
        )
    })
}

fn write_share(
    out: &Path,
    paper: &str,
    (officers, need): (usize, u8),
    share: &ShareRow,
) -> Result<(), Failure> {
    let name = format!("paper-{paper}-share-{}", share.number);
    let code = QrCode::new(share.words.replace('\n', " ").to_uppercase())
        .map_err(|error| Failure::Other(format!("the QR code cannot be made: {error}")))?;
    let text = format!(
        "Share {} of {officers} of the key of paper {paper}. Any {need} of them open it.\n\n{}\n\n{}\n",
        share.number,
        share.words,
        code.render::<Dense1x2>().build()
    );
    let words = out.join(format!("{name}.txt"));
    if std::fs::read_to_string(&words).is_ok_and(|earlier| !earlier.contains(&share.words)) {
        return Err(Failure::Usage(format!(
            "{} has another share; give another directory, so that it is not lost",
            words.display()
        )));
    }
    let picture = code.render::<svg::Color>().build();
    for (ending, content) in [("txt", text), ("svg", picture)] {
        let path = out.join(format!("{name}.{ending}"));
        let mut file = NewFile::create(&path)?;
        file.write(content.as_bytes())?;
        file.finish()?;
    }
    Ok(())
}

#[cfg(test)]
mod tests {
    use std::os::unix::fs::PermissionsExt;

    use super::*;

    #[test]
    fn a_share_is_written_as_words_and_code_for_its_owner_alone_and_never_over_another() {
        let directory = tempfile::tempdir().unwrap();
        let out = directory.path().join("shares");
        let dealt = protocol::shares::deal(
            &[7; 32],
            protocol::ids::PaperRef {
                paper: protocol::ids::PaperId(1),
                version: protocol::ids::PaperVersion(1),
            },
            3,
            9,
            &[[5; 32]],
        )
        .unwrap();
        std::fs::create_dir(&out).unwrap();
        let row = ShareRow {
            number: 1,
            words: dealt[0].to_string(),
        };
        write_share(&out, "1v1", (3, 2), &row).unwrap();
        let path = out.join("paper-1v1-share-1.txt");
        let text = std::fs::read_to_string(&path).unwrap();
        assert!(text.contains(&row.words), "{text}");
        assert!(text.contains('█') || text.contains('▀'));
        assert!(
            std::fs::read_to_string(out.join("paper-1v1-share-1.svg"))
                .unwrap()
                .contains("<svg")
        );
        assert_eq!(
            std::fs::metadata(&path).unwrap().permissions().mode() & 0o777,
            0o600
        );
        write_share(&out, "1v1", (3, 2), &row).unwrap();
        let other = ShareRow {
            number: 1,
            words: dealt[1].to_string(),
        };
        assert!(write_share(&out, "1v1", (3, 2), &other).is_err());
        assert_eq!(std::fs::read_to_string(&path).unwrap(), text);
        assert!(!format!("{row:?}").contains(&row.words[..11]));
    }
}
