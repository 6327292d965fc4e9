//! Streams several downloads as one ZIP file. Only one chunk is in memory at a time.

use std::{
    collections::VecDeque,
    io::{self, Write},
    mem,
    sync::{Arc, Mutex, MutexGuard, PoisonError},
};

use daemon::blocking::ChunkError;
use ops_api::Download;
use zip::{
    CompressionMethod, ZipWriter,
    write::{SimpleFileOptions, StreamWriter},
};

/// A buffer for the bytes that the ZIP writer has produced and that are not sent yet. It is behind an `Arc` because the
/// writer gives no access to its output.
#[derive(Clone, Default)]
struct Output(Arc<Mutex<Vec<u8>>>);

struct Archive {
    /// `None` after the end or an error. An interrupted archive never gets its central directory, so no program
    /// mistakes it for complete.
    writer: Option<ZipWriter<StreamWriter<Output>>>,
    output: Output,
    current: Option<Download>,
    waiting: VecDeque<(String, Download)>,
}

/// Streams `files` as one ZIP archive. Each download is paired with its path in the archive.
pub(crate) fn zipped(files: Vec<(String, Download)>) -> Download {
    let output = Output::default();
    let archive = Archive {
        writer: Some(ZipWriter::new_stream(output.clone()).set_auto_large_file()),
        output,
        current: None,
        waiting: files.into(),
    };
    Download::new("application/zip", archive)
}

impl Archive {
    /// Writes the next piece: a chunk of the current file, the header of the next file, or the central directory.
    fn advance(&mut self, mut writer: ZipWriter<StreamWriter<Output>>) -> Result<(), ChunkError> {
        if let Some(chunk) = self.current.as_mut().and_then(|file| file.chunks.next()) {
            writer.write_all(&chunk?)?;
        } else if let Some((path, file)) = self.waiting.pop_front() {
            let options = SimpleFileOptions::default().compression_method(CompressionMethod::Deflated);
            writer.start_file(path, options.compression_level(Some(1)))?;
            self.current = Some(file);
        } else {
            writer.finish()?;
            return Ok(());
        }
        self.writer = Some(writer);
        Ok(())
    }
}

impl Iterator for Archive {
    type Item = Result<Vec<u8>, ChunkError>;

    fn next(&mut self) -> Option<Self::Item> {
        loop {
            let writer = self.writer.take()?;
            if let Err(error) = self.advance(writer) {
                return Some(Err(error));
            }
            let made = mem::take(&mut *self.output.bytes());
            if !made.is_empty() {
                return Some(Ok(made));
            }
        }
    }
}

impl Output {
    fn bytes(&self) -> MutexGuard<'_, Vec<u8>> {
        self.0.lock().unwrap_or_else(PoisonError::into_inner)
    }
}

impl Write for Output {
    fn write(&mut self, bytes: &[u8]) -> io::Result<usize> {
        self.bytes().extend_from_slice(bytes);
        Ok(bytes.len())
    }

    fn flush(&mut self) -> io::Result<()> {
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn file(path: &str, chunks: Vec<Result<&'static str, &'static str>>) -> (String, Download) {
        let chunks = chunks
            .into_iter()
            .map(|chunk| chunk.map(Vec::from).map_err(ChunkError::from));
        (path.into(), Download::new("text/plain", chunks))
    }

    #[test]
    fn an_archive_has_each_file_whole() {
        let files = vec![file("empty", vec![]), file("folder/two", vec![Ok("a"), Ok("b")])];
        let bytes: Vec<u8> = zipped(files).chunks.flat_map(Result::unwrap).collect();
        let mut read = zip::ZipArchive::new(io::Cursor::new(bytes)).unwrap();
        for (path, text) in [("empty", ""), ("folder/two", "ab")] {
            assert_eq!(io::read_to_string(read.by_name(path).unwrap()).unwrap(), text);
        }
    }

    #[test]
    fn an_archive_ends_with_the_first_error() {
        let files = vec![
            file("one", vec![Ok("a"), Err("the disk failed")]),
            file("two", vec![Ok("b")]),
        ];
        let last = zipped(files).chunks.last().unwrap();
        assert_eq!(last.unwrap_err().to_string(), "the disk failed");
    }
}
