//! Turns a stream of cards into files. One thread reads the cards into batches, and the other threads typeset them.
//! Only the batches in progress are in memory, however long the stream is.

use std::{
    io::BufRead,
    num::NonZero,
    path::{Path, PathBuf},
    sync::{
        Arc, Mutex, PoisonError,
        atomic::{AtomicBool, Ordering},
        mpsc::{Receiver, SyncSender, sync_channel},
    },
    thread,
};

use card_format::{AdmitCard, CardReader, Filing, Heading, StreamError};
use serde::Serialize;

use crate::{
    output::{Output, OutputError},
    photo::Photo,
    press::{Photos, Press, PressError},
};

/// The maximum number of threads that typeset multi-card files, because each thread needs a megabyte of memory per
/// card.
const THREADS_MAX: usize = 4;

/// The maximum number of cards that may be skipped as unusable when writing a folder. Beyond it the whole run fails,
/// because the cause is then unlikely to be in the individual cards.
const REFUSED_MAX: usize = 1_000;

/// The report of one run, for the program that started it.
#[derive(Debug, Default, Serialize)]
pub struct Made {
    pub cards: usize,
    /// The files that were written. It is empty if each card has its own file, because the list would be as long as the
    /// input.
    pub files: Vec<PathBuf>,
    /// The candidates whose card could not be typeset and was skipped, each with the reason. That happens only when
    /// writing a folder. With [`Filing::Series`] the run fails instead.
    pub refused: Vec<(u32, String)>,
    /// The candidates whose photo cannot be used, each with the reason. Their cards have an empty frame.
    pub unusable_photos: Vec<(u32, String)>,
}

/// The reason why a run failed and left no files.
#[derive(Debug, thiserror::Error)]
pub enum MakingError {
    /// The input is not a valid stream of cards, or is truncated.
    #[error(transparent)]
    Stream(#[from] StreamError),
    #[error(transparent)]
    Press(#[from] PressError),
    #[error(transparent)]
    Output(#[from] OutputError),
}

/// The cards of one file.
struct Batch {
    path: PathBuf,
    cards: Vec<AdmitCard>,
}

/// One run of `pariksha-cards`, which turns a stream of cards into files.
pub struct Making<'a> {
    /// The typesetter, which all threads of the run share.
    pub press: &'a Press,
    pub output: Output,
    /// The maximum number of cards in a file. It is ignored if each card has its own file.
    pub per_file: usize,
    /// The folder of photos, if the cards have any.
    pub photos: Option<&'a Path>,
}

impl Making<'_> {
    /// Writes all files. If it fails, it leaves none behind.
    pub fn run(self, mut reader: CardReader<impl BufRead>) -> Result<Made, MakingError> {
        let heading = reader.heading().clone();
        self.press.check_heading(&heading)?;
        let processors = thread::available_parallelism().map_or(1, NonZero::get);
        // Use one extra thread for single-card files, which spend part of their time waiting for the disk.
        let threads = if heading.filing == Filing::Each {
            processors + 1
        } else {
            processors.min(THREADS_MAX)
        };
        let (batches, queue) = sync_channel(0);
        let (queue, has_failed) = (Arc::new(Mutex::new(queue)), AtomicBool::new(false));
        let made = thread::scope(|scope| {
            // Only the workers own the receiver, so it is dropped when the last one ends and the reader cannot block
            // for ever.
            let workers: Vec<_> = std::iter::repeat_n(queue, threads)
                .map(|queue| {
                    let (making, heading, has_failed) = (&self, &heading, &has_failed);
                    scope.spawn(move || {
                        making
                            .work(heading, &queue)
                            .inspect_err(|_| has_failed.store(true, Ordering::Relaxed))
                    })
                })
                .collect();
            let made = self.deal(&mut reader, &batches, &has_failed);
            drop(batches);
            let mut unusable_photos = Vec::new();
            for worker in workers {
                let unusable = worker
                    .join()
                    .unwrap_or_else(|panic| std::panic::resume_unwind(panic))?;
                unusable_photos.extend(unusable);
            }
            unusable_photos.sort_unstable();
            made.map(|made| Made {
                unusable_photos,
                ..made
            })
        })?;
        self.output.keep();
        Ok(made)
    }

    /// Reads the cards into batches and sends them to the workers. It stops early if a worker has failed; the caller
    /// then returns that worker's error.
    fn deal(
        &self,
        reader: &mut CardReader<impl BufRead>,
        batches: &SyncSender<Batch>,
        has_failed: &AtomicBool,
    ) -> Result<Made, MakingError> {
        let filing = reader.heading().filing;
        let (mut made, mut parts) = (Made::default(), 0);
        let mut next = self.next(reader, &mut made)?;
        while let Some((name, first)) = next.take() {
            let (mut cards, mut goes_on) = (vec![first], false);
            loop {
                next = self.next(reader, &mut made)?;
                match next.take_if(|(other, _)| filing != Filing::Each && *other == name) {
                    Some((_, card)) if cards.len() < self.per_file => cards.push(card),
                    Some(further) => {
                        (next, goes_on) = (Some(further), true);
                        break;
                    }
                    None => break,
                }
            }
            let path = self
                .output
                .path(&name, (goes_on || parts > 0).then_some(parts + 1))?;
            parts = if goes_on { parts + 1 } else { 0 };
            made.cards += cards.len();
            made.files.extend((filing != Filing::Each).then(|| path.clone()));
            if has_failed.load(Ordering::Relaxed) || batches.send(Batch { path, cards }).is_err() {
                break;
            }
        }
        Ok(made)
    }

    /// Returns the next card that can be typeset. When writing a folder, it records unusable cards in `made` and skips
    /// them, so that one name without a font does not undo an hour's work.
    fn next(
        &self,
        reader: &mut CardReader<impl BufRead>,
        made: &mut Made,
    ) -> Result<Option<(String, AdmitCard)>, MakingError> {
        while let Some((name, card)) = reader.card()? {
            let Err(error) = self.press.check(reader.heading(), &card) else {
                return Ok(Some((name, card)));
            };
            if reader.heading().filing == Filing::Series || made.refused.len() == REFUSED_MAX {
                return Err(error.into());
            }
            made.refused.push((card.number, error.to_string()));
        }
        Ok(None)
    }

    /// Typesets batches until none is left. Returns the candidates whose photo was unusable, each with the reason.
    fn work(
        &self,
        heading: &Heading,
        queue: &Mutex<Receiver<Batch>>,
    ) -> Result<Vec<(u32, String)>, MakingError> {
        let mut unusable = Vec::new();
        let take = || queue.lock().unwrap_or_else(PoisonError::into_inner).recv();
        while let Ok(batch) = take() {
            let photos = self
                .photos
                .map(|folder| read_photos(folder, &batch.cards, &mut unusable));
            self.output.write(
                &batch.path,
                &self.press.pdf(heading, &batch.cards, photos.as_ref())?,
            )?;
        }
        Ok(unusable)
    }
}

fn read_photos(folder: &Path, cards: &[AdmitCard], unusable: &mut Vec<(u32, String)>) -> Photos {
    let read = |card: &AdmitCard| {
        let name = Path::new(card.photo.as_ref()?).file_name()?;
        let photo = Photo::read(&folder.join(name))
            .map_err(|error| unusable.push((card.number, format!("{} {error}", name.display()))));
        Some((card.number, photo.ok()?))
    };
    cards.iter().filter_map(read).collect()
}
