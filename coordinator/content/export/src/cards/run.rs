//! One run of making admit cards, from requesting the plan to recording at the centre which cards were made.

use std::collections::{BTreeMap, BTreeSet};

use ops_api::{
    Call,
    prepare::cards::{
        CARDS_NOTED_MAX, CARDS_READ_MAX, CODES_TRIED_MAX, CardCodes, CardMade, CardRow, CardSelection,
        CardsWanted, NoteCards, PlanCards, ReadCards, VenueCards,
    },
};
use papers::cards::{AdmitCard, CardContact};
use protocol::ids::{CandidateId, SittingId};

use super::{Addresses, CardsError, Codes, file_names, in_groups};

pub const NAMED_MAX: usize = CARDS_READ_MAX;

/// Makes the admit cards for the people in one [`CardSelection`].
pub struct CardRun {
    sitting: Option<SittingId>,
    codes: Codes,
    addresses: Addresses,
    contact: CardContact,
    /// The cards made but not yet recorded at the centre, keyed by exam name.
    made: BTreeMap<String, Vec<CardMade>>,
    tally: Tally,
}

/// A card that may be printed.
#[derive(Debug)]
pub struct ReadyCard {
    /// The card, completed with its access code and sign-in addresses.
    pub card: AdmitCard,
    /// The name, without extension, for a file that contains only this card.
    pub file_name: String,
    /// The possible file names of the person's photo, in lower case and without extension. The first that exists is
    /// used.
    pub photo_names: Vec<String>,
}

/// The outcome of a [`CardRun`] so far.
#[derive(Debug, Clone, Default)]
pub struct Tally {
    /// The number of cards returned to the caller.
    pub cards: u64,
    /// The number of returned cards that lack a seat.
    pub unseated: u64,
    /// People who have no upcoming sitting.
    pub without_sitting: LeftOut,
    /// People for whom no file has an access code.
    pub without_code: LeftOut,
    /// People whose codes in the files have all been replaced since.
    pub replaced_code: LeftOut,
    /// The number of people in the codes files who are not selected, or have no sitting.
    pub not_selected: u64,
    /// The centre's warnings about information that is missing from all cards.
    pub warnings: Vec<String>,
}

/// The people who get no card, or no photo, for one particular reason.
#[derive(Debug, Clone, Default)]
pub struct LeftOut {
    pub numbers: Vec<CandidateId>,
    /// The first [`NAMED_MAX`] of these people, each formatted as `100001 Asha Patil`.
    pub named: Vec<String>,
}

impl LeftOut {
    pub fn add(&mut self, card: &AdmitCard) {
        self.numbers.push(CandidateId(card.number));
        if self.named.len() < NAMED_MAX {
            self.named.push(format!("{} {}", card.number, card.name));
        }
    }
}

impl CardRun {
    /// Asks the centre who is in `selection`. Returns the people who have a code in `codes`, ordered by venue, hall and
    /// seat; the others are added to the tally.
    pub async fn start<C, E>(
        centre: &C,
        selection: CardSelection,
        codes: Codes,
        addresses: Addresses,
    ) -> Result<(Self, Vec<VenueCards>), E>
    where
        C: Call<PlanCards, E> + Call<ReadCards, E>,
        E: From<CardsError>,
    {
        let mut run = Self {
            sitting: selection.sitting,
            codes,
            addresses,
            contact: CardContact::default(),
            made: BTreeMap::new(),
            tally: Tally::default(),
        };
        let mut plan = centre.run(PlanCards { body: selection }).await?;
        (run.contact, run.tally.warnings) = (plan.contact, plan.warnings);
        let (mut without_code, mut listed) = (Vec::new(), 0);
        for venue in &mut plan.venues {
            venue.candidates.retain(|number| {
                let lines = run.codes.of(*number);
                listed += usize::from(!lines.is_empty());
                let has_code = lines.iter().any(|line| line.code.is_some());
                without_code.extend((!has_code).then_some(*number));
                has_code
            });
            // Detect a missing address now, rather than after an hour of typesetting.
            run.addresses.check(venue)?;
        }
        plan.venues.retain(|venue| !venue.candidates.is_empty());
        without_code.sort_unstable();
        run.tally.not_selected = run.codes.people().saturating_sub(listed) as u64;
        run.tally.without_code = run.left_out(centre, without_code).await?;
        run.tally.without_sitting = run.left_out(centre, plan.without_sitting).await?;
        Ok((run, plan.venues))
    }

    async fn left_out<E>(
        &self,
        centre: &impl Call<ReadCards, E>,
        numbers: Vec<CandidateId>,
    ) -> Result<LeftOut, E> {
        let mut first = LeftOut::default();
        if let Some(some) = numbers.chunks(NAMED_MAX).next() {
            for row in centre.run(self.request(some)).await? {
                first.add(&row.card);
            }
        }
        Ok(LeftOut {
            numbers,
            named: first.named,
        })
    }

    /// Fetches the current cards of `people`, in that order. Anybody without a working code or a sitting gets no card,
    /// and is added to the tally.
    pub async fn cards<E: From<CardsError>>(
        &mut self,
        centre: &impl Call<ReadCards, E>,
        people: &[CandidateId],
    ) -> Result<Vec<ReadyCard>, E> {
        let mut cards = Vec::new();
        for some in people.chunks(CARDS_READ_MAX) {
            let rows = centre.run(self.request(some)).await?;
            for row in rows {
                cards.extend(self.complete(row)?);
            }
        }
        Ok(cards)
    }

    /// Excludes the cards of `people` from [`Self::note`], because they could not be made after all.
    pub fn forget(&mut self, people: &BTreeSet<CandidateId>) {
        for made in self.made.values_mut() {
            made.retain(|card| !people.contains(&card.number));
        }
    }

    /// Records at the centre that the cards returned so far have been made. Call it only once they exist.
    pub async fn note<E>(&mut self, centre: &impl Call<NoteCards, E>) -> Result<(), E> {
        for (exam, mut made) in std::mem::take(&mut self.made) {
            // The centre stores these records in pages by candidate number.
            made.sort_unstable_by_key(|card| card.number);
            for some in made.chunks(CARDS_NOTED_MAX) {
                centre
                    .run(NoteCards {
                        exam: exam.clone(),
                        body: some.to_vec(),
                    })
                    .await?;
            }
        }
        Ok(())
    }

    pub fn tally(&self) -> &Tally {
        &self.tally
    }

    fn request(&self, people: &[CandidateId]) -> ReadCards {
        let person = |number: &CandidateId| CardCodes {
            number: *number,
            codes: tried(&self.codes, *number).map(str::to_owned).collect(),
        };
        ReadCards {
            body: CardsWanted {
                sitting: self.sitting,
                people: people.iter().map(person).collect(),
            },
        }
    }

    /// Adds the access code, contact details and sign-in addresses to the card from the centre. Returns `None`
    /// if the person has no sitting or no working code.
    fn complete(&mut self, row: CardRow) -> Result<Option<ReadyCard>, CardsError> {
        let (file_name, mut card) = (file_names::of_person(&row), row.card);
        let number = CandidateId(card.number);
        if card.exams.is_empty() {
            self.tally.without_sitting.add(&card);
            return Ok(None);
        }
        let Some(code) = row
            .working_code
            .and_then(|place| tried(&self.codes, number).nth(place))
        else {
            self.tally.replaced_code.add(&card);
            return Ok(None);
        };
        card.access_code = in_groups(code);
        card.contact = Some(self.contact.clone());
        for exam in card.exams.iter_mut().filter(|exam| exam.times.is_some()) {
            if exam.sign_in_url.is_empty() {
                exam.sign_in_url = self.addresses.of_candidate(&exam.district, number.0)?;
            }
        }
        for (exam, fingerprint) in row.fingerprints {
            self.made
                .entry(exam)
                .or_default()
                .push(CardMade { number, fingerprint });
        }
        self.tally.cards += 1;
        self.tally.unseated += u64::from(!card.is_seated());
        Ok(Some(ReadyCard {
            card,
            file_name,
            photo_names: row.photo_names,
        }))
    }
}

/// Returns the candidate's codes that are sent to the centre for checking.
fn tried(codes: &Codes, number: CandidateId) -> impl Iterator<Item = &str> {
    let lines = codes.of(number).iter();
    lines
        .filter_map(|line| line.code.as_deref())
        .take(CODES_TRIED_MAX)
}
