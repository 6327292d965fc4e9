//! Pictures that stand in the HTML itself, as `data:` addresses. They become files, and are then checked like any other picture.

use base64::{Engine, engine::general_purpose::STANDARD_NO_PAD};
use qti::picture::picture;

use super::tags::tags;

/// Pictures that are taken out of one text. Further ones stay in it, and are refused.
const PICTURES_MAX: usize = 50;

/// The HTML with a file name in place of each `data:` address, and the files by those names.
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
        // Named by content, so that checks for duplicates tell pictures apart.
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
