//! Loads an item's pictures from its package. For a file that is checked alone, the pictures are only listed. Only PNG,
//! JPEG, GIF and WebP are accepted, identified by their first bytes. A picture's name in the paper reveals nothing
//! about its file name.

use protocol::paper::Picture;

use super::reason::Reason;
use crate::{
    files::{Package, resolve},
    picture::{NotAPicture, PICTURE_BYTES_MAX, picture},
};

/// A stand-in for the unknown folder of a file that is checked without its package. It is as deep as an archive's entry
/// may be.
const ANY_FOLDER: &str = "a/a/a/a/a/a/a/a/a/a/a/a/a/a/a";

/// Where the files that an item references are looked up.
#[derive(Debug, Clone, Copy)]
pub(crate) enum Source<'a> {
    /// In a package, relative to the given folder (empty for its root).
    Package(&'a Package, &'a str),
    /// Nowhere, because the file is checked without its package.
    Alone,
}

pub(super) enum Found {
    /// The picture's name in the paper, and its data.
    Picture(String, Picture),
    /// The picture was not loaded, because the item is checked without its package. Contains the picture's path if that
    /// is within the item's own folder.
    Named(Option<String>),
}

impl Source<'_> {
    pub(super) fn picture(self, href: &str) -> Result<Found, Reason> {
        let shown = || crate::fault::excerpt(href);
        if href.to_ascii_lowercase().ends_with(".svg") {
            return Err(Reason::Svg(shown()));
        }
        let (package, folder) = match self {
            Self::Alone => {
                let path = resolve("", href);
                // The path may lead out of the file's own folder with `..`, and that folder's depth in the package is
                // unknown.
                if path.is_none() && resolve(ANY_FOLDER, href).is_none() {
                    return Err(Reason::Outside(shown()));
                }
                return Ok(Found::Named(path));
            }
            Self::Package(package, folder) => (package, folder),
        };
        let path = resolve(folder, href).ok_or_else(|| Reason::Outside(shown()))?;
        let bytes = package.get(&path).ok_or_else(|| Reason::Missing(shown()))?;
        let (name, picture) = picture(bytes).map_err(|error| match error {
            NotAPicture::TooLarge(bytes) => Reason::PictureTooLarge {
                name: shown(),
                bytes,
                max: PICTURE_BYTES_MAX,
            },
            NotAPicture::Kind if looks_like_svg(bytes) => Reason::Svg(shown()),
            NotAPicture::Kind => Reason::NotAPicture(shown()),
        })?;
        Ok(Found::Picture(name, picture))
    }
}

fn looks_like_svg(bytes: &[u8]) -> bool {
    let head = String::from_utf8_lossy(&bytes[..bytes.len().min(512)]);
    head.contains("<svg") || head.contains("<?xml")
}

#[cfg(test)]
mod tests {
    use super::*;

    const PNG: &[u8] = b"\x89PNG\r\n\x1a\nrest";

    fn found(bytes: &[u8], href: &str) -> Result<String, String> {
        let package = Package::single("media/a b.png", bytes);
        match Source::Package(&package, "items").picture(href) {
            Ok(Found::Picture(name, picture)) => Ok(format!("{name} {}", picture.media_type)),
            Ok(Found::Named(_)) => panic!("{href}"),
            Err(reason) => Err(reason.to_string()),
        }
    }

    #[test]
    fn a_picture_is_known_by_its_bytes_and_its_name_says_nothing() {
        let named = found(PNG, "../media/a%20b.png").unwrap();
        assert!(
            named.starts_with('p') && named.ends_with(" image/png") && !named.contains("a b"),
            "{named}"
        );
        for (bytes, href, why) in [
            (PNG, "../../media/a%20b.png", "outside the package"),
            (PNG, "http://host/a.png", "outside the package"),
            (PNG, "a.png", "not in the package"),
            (PNG, "x.SVG", "SVG"),
            (b"<svg xmlns='x'/>", "../media/a%20b.png", "SVG"),
            (b"GIF9", "../media/a%20b.png", "no PNG"),
        ] {
            let refused = found(bytes, href).unwrap_err();
            assert!(refused.contains(why), "{href}: {refused}");
        }
        let mut large = PNG.to_vec();
        large.resize(PICTURE_BYTES_MAX + 1, 0);
        assert!(
            found(&large, "../media/a%20b.png")
                .unwrap_err()
                .contains("make it smaller")
        );
    }
}
