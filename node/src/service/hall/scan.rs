//! Decodes an admit card's QR code from a camera frame, for browsers that have no `BarcodeDetector`, such as those on
//! laptops. The frame is not stored.

use bytes::Bytes;

use crate::service::{Error, Invigilator, Operation, Service};

/// The maximum number of pixels in one frame, at one byte each.
pub const PIXELS_MAX: usize = 640 * 640;

impl Service {
    /// Returns the text of a QR code in a greyscale frame, if there is one. A node decodes one frame at a time, so that
    /// cameras never take more than one core from the exam. A frame that arrives meanwhile yields `None`.
    pub async fn scan(
        &self,
        who: &Invigilator,
        width: usize,
        pixels: Bytes,
    ) -> Result<Option<String>, Error> {
        if width == 0 || !(1..=PIXELS_MAX).contains(&pixels.len()) || !pixels.len().is_multiple_of(width) {
            return Err(Error::Invalid(
                "send whole rows of grey pixels, and their width".into(),
            ));
        }
        self.admit(&who.caller(), Operation::Scan)?;
        let Ok(turn) = self.shared.scanner.clone().try_lock_owned() else {
            return Ok(None);
        };
        let read = tokio::task::spawn_blocking(move || {
            let _turn = turn;
            let mut image =
                rqrr::PreparedImage::prepare_from_greyscale(width, pixels.len() / width, |x, y| {
                    pixels[y * width + x]
                });
            image
                .detect_grids()
                .iter()
                .find_map(|grid| Some(grid.decode().ok()?.1))
        });
        // If the decoder panics, treat the frame as having no code.
        Ok(read.await.unwrap_or_default())
    }
}
