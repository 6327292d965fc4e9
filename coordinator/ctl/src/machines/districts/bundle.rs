//! `parikshactl district bundle` writes the feed of a district or venue to a file. The file gets its final name only
//! after it is read back and its signatures are verified, because otherwise a fault would show only after a day's
//! journey to the site.

use std::{
    fs::File,
    io::BufReader,
    path::{Path, PathBuf},
};

use ops_api::machines::{districts::GetBundle, logs::GetCluster};
use protocol::{
    bundle::{BundleError, BundleReader, Contents, FILE_BYTES_MAX, Head, MAGIC},
    cluster::ClusterKeys,
};
use serde::Serialize;

use crate::{
    client::{self, Client},
    failure::Failure,
    files::NewFile,
    output::Output,
    times,
};

#[derive(Debug, Serialize)]
struct Bundle {
    out: PathBuf,
    bytes: u64,
    district: String,
    made: i64,
    /// The names of the nodes that can decrypt the bundle.
    nodes: Vec<String>,
    contents: Contents,
}

pub(crate) async fn run(
    asked: GetBundle,
    out: &Path,
    client: &Client,
    output: &Output,
) -> Result<(), Failure> {
    let cluster = client.call(GetCluster {}).await?;
    let keys = cluster.public_key.parse::<ClusterKeys>();
    let keys = keys.map_err(|error| Failure::Other(format!("the main server's public key: {error}")))?;
    let mut file = NewFile::replacing(out, MAGIC)?;
    let fetched = output
        .spin("making the bundle", fetch(asked, &mut file, client))
        .await;
    let checked = fetched.and_then(|()| {
        let failed = |error| Failure::NotProved(format!("{} was not written: {error}", out.display()));
        verify(file.unfinished(), &keys).map_err(failed)
    });
    let head = checked.inspect_err(|_| drop(std::fs::remove_file(file.unfinished())))?;
    file.finish()?;
    let header = &head.header;
    let bundle = Bundle {
        out: out.to_owned(),
        bytes: head.file_bytes(),
        district: header.district_name.clone(),
        made: header.made.0,
        nodes: header.recipient_names().into_iter().map(str::to_owned).collect(),
        contents: header.contents,
    };
    output.show(&bundle, words)
}

async fn fetch(asked: GetBundle, file: &mut NewFile<'_>, client: &Client) -> Result<(), Failure> {
    let mut response = client.download(asked).await?;
    let mut bytes = 0;
    while let Some(piece) = client::piece(&mut response).await? {
        bytes += piece.len() as u64;
        if bytes > FILE_BYTES_MAX {
            return Err(Failure::Other(BundleError::TooLarge.to_string()));
        }
        file.write(&piece)?;
    }
    Ok(())
}

fn verify(path: &Path, keys: &ClusterKeys) -> Result<Head, BundleError> {
    let file = File::open(path).map_err(BundleError::Unreadable)?;
    let mut reader = BundleReader::open(BufReader::new(file), keys)?;
    while reader.next_piece()?.is_some() {}
    Ok(reader.head().clone())
}

fn words(bundle: &Bundle) -> String {
    let Contents {
        papers,
        released,
        withdrawn,
        ..
    } = bundle.contents;
    let sealed = if papers > released + withdrawn {
        "\nA paper that is not released stays sealed: officers' shares open it, or a bundle that is made after the release."
    } else {
        ""
    };
    format!(
        "Bundle for {}, made {}: {}\n{} bytes are in {}. Only {} can read them.{sealed}\nOn one exam server there: sudo pariksha-node feed import FILE",
        bundle.district,
        times::shown(bundle.made),
        bundle.contents,
        bundle.bytes,
        bundle.out.display(),
        bundle.nodes.join(", "),
    )
}
