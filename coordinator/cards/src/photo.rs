//! Turns whatever an applicant uploaded into a small, upright JPEG. The typesetter never sees the original, so a damaged file costs only
//! its own photo, and neither its size nor a phone's metadata reaches the PDF.

use std::{
    fs::{self, File},
    io::{self, Cursor, Read},
    panic,
    path::Path,
    sync::{Mutex, PoisonError},
};

use image::{
    DynamicImage, ImageDecoder, ImageError, ImageFormat, ImageReader, Rgba, RgbaImage,
    codecs::jpeg::JpegEncoder, imageops, metadata::Orientation,
};
use typst::foundations::Bytes;

const FILE_MEGABYTES_MAX: u64 = 20;
/// The maximum size of a decoded photo. It allows for the 50 megapixels of a good phone.
const DECODED_BYTES_MAX: u64 = 160 << 20;
/// Photos that need more memory than this are decoded one at a time, however many threads typeset.
const SMALL_BYTES_MAX: u64 = 16 << 20;
/// The size in pixels of the card's photo frame: 30 by 38 mm at 250 dots per inch.
const FRAME: (u32, u32) = (300, 380);
const JPEG_QUALITY: u8 = 80;

static LARGE_DECODING: Mutex<()> = Mutex::new(());

/// A JPEG that fits the card's frame. It is never cropped, because the face may be anywhere in it.
#[derive(Debug, Clone)]
pub struct Photo(pub(crate) Bytes);

/// The reason why a file cannot be used as a photo. Each message is worded to follow the file's name.
#[derive(Debug, thiserror::Error)]
pub enum PhotoError {
    #[error("cannot be read: {0}")]
    File(#[from] io::Error),
    #[error("has more than {FILE_MEGABYTES_MAX} MB or too many pixels; make it smaller")]
    TooLarge,
    /// The file has another format, such as HEIC or PDF, whatever its extension.
    #[error("is no JPEG, PNG or WebP picture; save it as JPEG")]
    Format,
    #[error("is damaged or cut short; get it again")]
    Damaged,
}

impl From<ImageError> for PhotoError {
    fn from(error: ImageError) -> Self {
        if matches!(error, ImageError::Limits(_)) {
            Self::TooLarge
        } else {
            Self::Damaged
        }
    }
}

impl Photo {
    /// Reads an untrusted file, and converts it to a photo for a card.
    pub fn read(path: &Path) -> Result<Self, PhotoError> {
        // Opening a named pipe would wait for ever.
        if !fs::metadata(path)?.is_file() {
            return Err(PhotoError::Format);
        }
        let (mut bytes, bytes_max) = (Vec::new(), FILE_MEGABYTES_MAX << 20);
        if File::open(path)?.take(bytes_max + 1).read_to_end(&mut bytes)? as u64 > bytes_max {
            return Err(PhotoError::TooLarge);
        }
        // A decoder that panics on one applicant's file must not undo an hour's work.
        panic::catch_unwind(|| Self::of(&bytes)).unwrap_or(Err(PhotoError::Damaged))
    }

    fn of(bytes: &[u8]) -> Result<Self, PhotoError> {
        let format = match image::guess_format(bytes) {
            Ok(ImageFormat::Jpeg) if !has_jpeg_end(bytes) => return Err(PhotoError::Damaged),
            Ok(format @ (ImageFormat::Jpeg | ImageFormat::Png | ImageFormat::WebP)) => format,
            Ok(_) | Err(_) => return Err(PhotoError::Format),
        };
        let small = shrink(ImageReader::with_format(Cursor::new(bytes), format).into_decoder()?)?;
        let mut on_white = RgbaImage::from_pixel(small.width(), small.height(), Rgba([255; 4]));
        imageops::overlay(&mut on_white, &small.into_rgba8(), 0, 0);
        let mut jpeg = Vec::new();
        JpegEncoder::new_with_quality(&mut jpeg, JPEG_QUALITY).encode_image(&on_white)?;
        Ok(Self(Bytes::new(jpeg)))
    }
}

/// Decodes a picture, scales it down to fit the frame and turns it upright. It rotates last, because rotating copies
/// the picture.
fn shrink(mut decoder: impl ImageDecoder) -> Result<DynamicImage, PhotoError> {
    use Orientation::{NoTransforms, Rotate90, Rotate90FlipH, Rotate270, Rotate270FlipH};
    if decoder.total_bytes() > DECODED_BYTES_MAX {
        return Err(PhotoError::TooLarge);
    }
    let _turn = (decoder.total_bytes() > SMALL_BYTES_MAX)
        .then(|| LARGE_DECODING.lock().unwrap_or_else(PoisonError::into_inner));
    let orientation = decoder.orientation().unwrap_or(NoTransforms);
    let is_sideways = matches!(orientation, Rotate90 | Rotate270 | Rotate90FlipH | Rotate270FlipH);
    let (width, height) = if is_sideways { (FRAME.1, FRAME.0) } else { FRAME };
    let mut picture = DynamicImage::from_decoder(decoder)?;
    if picture.width() > width || picture.height() > height {
        picture = picture.thumbnail(width, height);
    }
    picture.apply_orientation(orientation);
    Ok(picture)
}

/// Whether a JPEG has its end marker. Without this check, the decoder would silently fill the rest of a truncated
/// upload with grey. The segments before the scan are skipped, because a thumbnail in them has its own end marker.
fn has_jpeg_end(bytes: &[u8]) -> bool {
    let mut rest = bytes.get(2..).unwrap_or_default();
    while let [0xff, 0xc0..=0xcf | 0xdb..=0xfe, high, low, ..] = rest {
        rest = rest
            .get(2 + usize::from(u16::from_be_bytes([*high, *low]))..)
            .unwrap_or_default();
    }
    rest.windows(2).any(|pair| pair == [0xff, 0xd9])
}

#[cfg(test)]
mod tests {
    use image::{GrayImage, Luma};

    use super::*;

    /// An Exif segment with the orientation "rotate clockwise". It ends with a JPEG end marker, as a thumbnail does.
    const EXIF: &[u8] =
        b"\xff\xe1\0\x24Exif\0\0MM\0\x2a\0\0\0\x08\0\x01\x01\x12\0\x03\0\0\0\x01\0\x06\0\0\0\0\0\0\xff\xd9";

    /// A phone's photo that lies on its side. Upright, its upper half is black.
    fn sideways() -> Vec<u8> {
        let mut jpeg = Cursor::new(Vec::new());
        GrayImage::from_fn(760, 200, |x, _| Luma([if x < 380 { 0 } else { 255 }]))
            .write_to(&mut jpeg, ImageFormat::Jpeg)
            .unwrap();
        [&jpeg.get_ref()[..2], EXIF, &jpeg.get_ref()[2..]].concat()
    }

    fn printed(bytes: &[u8]) -> GrayImage {
        image::load_from_memory(&Photo::of(bytes).unwrap().0)
            .unwrap()
            .into_luma8()
    }

    #[test]
    fn a_phones_photo_is_shrunk_and_turned_upright() {
        let photo = printed(&sideways());
        assert_eq!(photo.dimensions(), (100, 380));
        assert!(photo[(50, 10)][0] < 20 && photo[(50, 370)][0] > 235);
    }

    #[test]
    fn a_transparent_background_is_white() {
        let mut png = Cursor::new(Vec::new());
        RgbaImage::new(8, 8).write_to(&mut png, ImageFormat::Png).unwrap();
        assert!(printed(png.get_ref())[(4, 4)][0] > 250);
    }

    #[test]
    fn half_a_photo_a_huge_one_and_another_format_are_refused() {
        let mut jpeg = sideways();
        assert!(matches!(
            Photo::of(&jpeg[..jpeg.len() / 2]),
            Err(PhotoError::Damaged)
        ));
        assert!(matches!(
            Photo::of(b"\0\0\0\x18ftypheic"),
            Err(PhotoError::Format)
        ));
        let frame = jpeg.windows(2).position(|pair| pair == [0xff, 0xc0]).unwrap();
        jpeg[frame + 5..frame + 9].fill(0x3f);
        assert!(matches!(Photo::of(&jpeg), Err(PhotoError::TooLarge)));
        let file = tempfile::NamedTempFile::new().unwrap();
        file.as_file().set_len((FILE_MEGABYTES_MAX << 20) + 1).unwrap();
        assert!(matches!(Photo::read(file.path()), Err(PhotoError::TooLarge)));
    }
}
