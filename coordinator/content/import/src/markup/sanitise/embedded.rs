//! Extracts pictures that are embedded in HTML as `data:` URLs. They become files, and are then checked like any other
//! picture.

use base64::{Engine, engine::general_purpose::STANDARD_NO_PAD};
use qti::picture::picture;

use super::tags::tags;

/// The maximum number of pictures extracted from one text. Further ones stay embedded, and are refused.
const PICTURES_MAX: usize = 50;

/// Replaces each `data:` URL with a file name. Returns the new HTML, and the files with those names.
pub(crate) fn extract_pictures(html: &str) -> (String, Vec<(String, Vec<u8>)>) {
    let (mut rest, mut files) = (String::new(), Vec::new());
    let mut from = 0;
    let images = tags(html).filter(|tag| tag.name.eq_ignore_ascii_case("img"));
    let embedded = images.filter_map(|tag| {
        let (_, address) = tag
            .written_attributes()
            .find(|(name, _)| name.eq_ignore_ascii_case("src"))?;
        let (_, data) = address.trim().strip_prefix("data:")?.split_once(";base64,")?;
        let packed: String = data.split_ascii_whitespace().collect();
        Some((
            tag,
            address,
            STANDARD_NO_PAD.decode(packed.trim_end_matches('=')).ok()?,
        ))
    });
    for (tag, address, content) in embedded.take(PICTURES_MAX) {
        // Name the file after its content, so that the checks for duplicate questions can tell pictures apart.
        let name =
            picture(&content).map_or_else(|_| "pasted".to_owned(), |(name, _)| format!("pasted-{name}"));
        rest.extend([
            &html[from..tag.start],
            &html[tag.start..tag.end].replace(address, &name),
        ]);
        from = tag.end;
        files.push((name, content));
    }
    (rest + &html[from..], files)
}
