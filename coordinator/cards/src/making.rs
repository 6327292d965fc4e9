//! From a stream of cards to files. One thread reads and fills batches, and the others typeset them. Only the batches in work are in
//! memory, however long the stream is.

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

use card_format::{AdmitCard, CardReader, Filing, Heading, JobError};
use serde::Serialize;

use crate::{
    output::{Output, OutputError},
    photo::Photo,
    press::{Photos, Press, PressError},
};

/// Files of many cards that are made at the same time, where there are as many processors: each takes a megabyte a card.
const THREADS_MAX: usize = 4;

/// Cards that a folder may lack before the whole run fails: then the cause is not in those cards.
const REFUSED_MAX: usize = 1_000;

/// The report of one run, for the program that started it.
#[derive(Debug, Default, Serialize)]
pub struct Made {
    /// How many cards are in the files.
    pub cards: usize,
    /// Empty where each card has its own: that list would grow with the cards.
    pub files: Vec<PathBuf>,
    /// The candidates whose card a folder lacks, each with the reason. A series of files is made whole or not at all.
    pub refused: Vec<(u32, String)>,
    /// The candidates whose photo cannot be used, each with the reason. Their cards have an empty frame.
    pub unusable_photos: Vec<(u32, String)>,
}

/// Why nothing was made.
#[derive(Debug, thiserror::Error)]
pub enum MakingError {
    /// The stream is not one, or broke off.
    #[error(transparent)]
    Stream(#[from] JobError),
    /// A card cannot be typeset.
    #[error(transparent)]
    Press(#[from] PressError),
    /// A file cannot be written.
    #[error(transparent)]
    Output(#[from] OutputError),
}

/// The cards of one file.
struct Batch {
    path: PathBuf,
    cards: Vec<AdmitCard>,
}

/// One run of the program.
pub struct Making<'a> {
    /// The typesetter, which all threads of the run share.
    pub press: &'a Press,
    /// Where the files go.
    pub output: Output,
    /// Cards in a file, unless each has its own.
    pub per_file: usize,
    /// The folder of photos, if the cards have any.
    pub photos: Option<&'a Path>,
}

impl Making<'_> {
    /// Makes all files, or leaves none.
    pub fn run(self, mut reader: CardReader<impl BufRead>) -> Result<Made, MakingError> {
        let heading = reader.heading().clone();
        self.press.check_heading(&heading)?;
        let processors = thread::available_parallelism().map_or(1, NonZero::get);
        // Small files spend part of their time waiting for the disk.
        let threads = if heading.filing == Filing::Each {
            processors + 1
        } else {
            processors.min(THREADS_MAX)
        };
        let (batches, queue) = sync_channel(0);
        let (queue, has_failed) = (Arc::new(Mutex::new(queue)), AtomicBool::new(false));
        let made = thread::scope(|scope| {
            // The last worker to end drops the queue, so the reader never waits for nobody.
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

    /// Fills the batches. It stops early if a worker has failed, whose error then counts.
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

    /// The next card that can be set. One name in a script without a font must not undo an hour's work on a folder.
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

    /// Typesets batches until there is none left. Gives the photos that it could not use.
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
