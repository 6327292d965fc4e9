//! Writes the page's files, compressed, and the Rust code that embeds them.

use std::{env, fmt::Write as _, fs, io::Write as _, path::PathBuf};

use flate2::{Compression, write::GzEncoder};

use crate::files::{Failed, Files};

/// Writes `files.rs` into `OUT_DIR`, with the constant `FILES` followed by `constants`. The crate that includes it must
/// have `page::File` in scope.
pub fn embed(files: &Files, constants: &str) -> Result<(), Failed> {
    let out = PathBuf::from(env::var("OUT_DIR")?);
    let mut entries = String::new();
    for (number, (name, text)) in files.iter().enumerate() {
        let place = |kind: &str| out.join(format!("{number}.{kind}"));
        let embed = |kind: &str, bytes: &[u8]| -> Result<String, Failed> {
            fs::write(place(kind), bytes)?;
            Ok(format!("include_bytes!({:?})", place(kind).display().to_string()))
        };
        let smaller = |kind: &str, packed: Vec<u8>| -> Result<String, Failed> {
            if packed.len() >= text.len() {
                return Ok("None".to_owned());
            }
            Ok(format!("Some({})", embed(kind, &packed)?))
        };
        let plain = embed("plain", text.as_bytes())?;
        // Compressing source maps would take as long as everything else, and they are rarely requested.
        let (gzip, brotli) = match name.strip_suffix(".map") {
            Some(_) => ("None".to_owned(), "None".to_owned()),
            None => (smaller("gz", gzip(text)?)?, smaller("br", brotli(text)?)?),
        };
        writeln!(
            entries,
            "    File {{ name: {name:?}, plain: {plain}, gzip: {gzip}, brotli: {brotli} }},"
        )?;
    }
    let code = format!("/// All files, by name.\npub const FILES: &[File] = &[\n{entries}];\n{constants}");
    Ok(fs::write(out.join("files.rs"), code)?)
}

fn gzip(text: &str) -> Result<Vec<u8>, Failed> {
    let mut encoder = GzEncoder::new(Vec::new(), Compression::best());
    encoder.write_all(text.as_bytes())?;
    Ok(encoder.finish()?)
}

fn brotli(text: &str) -> Result<Vec<u8>, Failed> {
    let mut packed = Vec::new();
    brotli::BrotliCompress(
        &mut text.as_bytes(),
        &mut packed,
        &brotli::enc::BrotliEncoderParams::default(),
    )?;
    Ok(packed)
}
