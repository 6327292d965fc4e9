//! Converts a table with one row per hall into venues. The console and `parikshactl` both parse it with
//! [`VenueFile::read`], collect answers to its questions, and call [`VenueFile::import`].

use std::collections::BTreeMap;

use exams::{Meaning, Topic, Venue, VenueHall, fold};
use import::{
    RowError,
    lists::venues::{self, HallRow},
    mapping::ColumnMapping,
};
use ops_api::{
    Call, InputError,
    outline::prelude::*,
    prepare::{
        registrations::{CHUNK_MAX, SaveMeanings},
        venues::{ImportVenues, VenuesImported},
    },
};
use protocol::ids::DistrictId;

use crate::application_file::{Answer, Glossary, InvalidOptions, Known, Question};

#[derive(Debug, Default)]
pub struct VenueFile {
    /// The venues in file order, without the rows that have an error or an open question.
    pub venues: Vec<Venue>,
    /// Questions about unrecognised values. Nothing is imported while any is open.
    pub questions: Vec<Question>,
    /// The errors, ordered by line. Nothing is imported if there are any.
    pub errors: Vec<InputError>,
    /// Notes in English on what was skipped.
    pub notes: Vec<String>,
    /// A warning that lists the rows left out because they contain totals.
    pub warning: Option<String>,
    /// The first row of each venue.
    rows: Vec<HallRow>,
    /// Indices into `venues`, keyed by district and folded name.
    places: BTreeMap<(DistrictId, String), usize>,
    learnt: Vec<Meaning>,
    keep_accessible: bool,
}

impl VenueFile {
    /// Parses a CSV file or a workbook. `columns` maps to the names in [`venues::COLUMNS`]. `district` is the default
    /// for a table that names no district.
    pub fn read(
        bytes: &[u8],
        known: &Known,
        columns: &ColumnMapping,
        district: Option<&str>,
        answers: &[Answer],
    ) -> Result<Self, InvalidOptions> {
        let (mut glossary, mut questions) = (Glossary::new(known, answers), BTreeMap::new());
        if let Some(name) = district.filter(|name| glossary.district(name).is_none()) {
            return Err(InvalidOptions(format!("there is no district `{name}`")));
        }
        let only = known.districts.first().filter(|_| known.districts.len() == 1);
        let district = district.or(only.map(|one| one.name.as_str()));
        let mut table = venues::read_with(bytes, columns, district, &mut |column, value, line| {
            glossary.explain(column, value, line)
        });
        let doubts = glossary.doubts();
        table
            .errors
            .retain(|error| !doubts.iter().any(|doubt| doubt.settles(&error.column)));
        let mut file = Self {
            errors: table.errors.into_iter().map(InputError::from).collect(),
            warning: (!table.sums.is_empty()).then(|| {
                format!(
                    "left out as totals of the rows above: {}",
                    import::lines_in_words(&table.sums)
                )
            }),
            keep_accessible: !table.says_accessible,
            ..Self::default()
        };
        if !table.passed_over.is_empty() {
            file.notes.push(format!(
                "not read, because no exam needs it: {}",
                table.passed_over.join(", ")
            ));
        }
        for row in table.rows {
            match glossary.district(&row.district).as_deref() {
                Some([district, ..]) => file.add(*district, row),
                Some([]) => file.errors.push(error(
                    &row,
                    "district",
                    "names no district, and an exam centre needs one".to_owned(),
                )),
                None => {
                    let new = || Question::new(Topic::District, &row.district, row.line, known, &[]);
                    questions.entry(fold(&row.district)).or_insert_with(new).rows += 1;
                }
            }
        }
        let (learnt, unused) = glossary.finish()?;
        file.learnt = learnt;
        file.notes.extend(unused);
        file.questions = questions.into_values().chain(doubts).collect();
        file.questions.sort_by_key(|question| question.line);
        file.errors.sort_by_key(|error| error.line);
        Ok(file)
    }

    /// Reports what an import would do. The errors are both the file's and the centre's, with the file's line numbers.
    pub async fn preview<E>(&self, centre: &impl Call<ImportVenues, E>) -> Result<VenuesImported, E> {
        self.send(
            centre,
            ImportVenues {
                dry_run: true,
                keep_accessible: self.keep_accessible,
                body: self.venues.clone(),
            },
        )
        .await
    }

    /// Words what an import of this file does, for the console and for `parikshactl`.
    pub fn outline(&self, effects: &VenuesImported) -> Outline {
        let halls = || self.venues.iter().flat_map(|venue| &venue.halls);
        let seats = |hall: &VenueHall| u64::from(hall.seats);
        let all: u64 = halls().map(seats).sum();
        let accessible: u64 = halls().filter(|hall| hall.accessible).map(seats).sum();
        let mut out = Outline::default();
        out.counts([
            ("new", u64::from(effects.added)),
            ("get another address or other halls", effects.changed.into()),
            ("unchanged", effects.unchanged.into()),
        ]);
        let of_them = "and # of them {is in an accessible hall|are in accessible halls}.";
        let halls = halls().count().counted("Halls: #.");
        out.say(words![
            halls,
            all.counted("Computers: #,"),
            accessible.counted(of_them)
        ]);
        if accessible == 0 {
            out.warn("No hall of this file is accessible, so nobody with a disability gets a seat in one.");
        }
        let outdated = "# admit {card has|cards have} the old address, and {becomes|become} wrong.";
        out.say_count(Warning, effects.outdated_cards, outdated);
        out
    }

    /// Imports all venues and saves the user's answers at the centre. If there is any error, nothing changes.
    pub async fn import<E, C>(&self, centre: &C) -> Result<VenuesImported, E>
    where
        C: Call<ImportVenues, E> + Call<SaveMeanings, E>,
    {
        let done = self
            .send(
                centre,
                ImportVenues {
                    dry_run: false,
                    keep_accessible: self.keep_accessible,
                    body: self.venues.clone(),
                },
            )
            .await?;
        if done.errors.is_empty() {
            for meanings in self.learnt.chunks(CHUNK_MAX) {
                centre
                    .run(SaveMeanings {
                        body: meanings.to_vec(),
                    })
                    .await?;
            }
        }
        Ok(done)
    }

    async fn send<E>(
        &self,
        centre: &impl Call<ImportVenues, E>,
        request: ImportVenues,
    ) -> Result<VenuesImported, E> {
        let errors = Question::after_errors(&self.errors, &self.questions);
        if !errors.is_empty() {
            return Ok(VenuesImported {
                errors,
                ..VenuesImported::default()
            });
        }
        let mut done = centre.run(request).await?;
        for one in &mut done.errors {
            if let Some(row) = (one.line as usize)
                .checked_sub(1)
                .and_then(|place| self.rows.get(place))
            {
                *one = error(row, &one.column, one.problem.clone());
            }
        }
        Ok(done)
    }

    fn add(&mut self, district: DistrictId, row: HallRow) {
        let hall = VenueHall {
            name: row.hall.clone(),
            seats: row.seats,
            accessible: row.is_accessible,
        };
        let place = *self
            .places
            .entry((district, fold(&row.venue)))
            .or_insert(self.venues.len());
        let Some(venue) = self.venues.get_mut(place) else {
            self.venues.push(Venue {
                district,
                name: row.venue.clone(),
                address: row.full_address.clone(),
                halls: vec![hall],
            });
            self.rows.push(row);
            return;
        };
        let first = self.rows[place].line;
        if venue.address.is_empty() {
            venue.address.clone_from(&row.full_address);
            self.rows[place].address.clone_from(&row.address);
        }
        if !row.address.is_empty() && fold(&row.address) != fold(&self.rows[place].address) {
            let problem = format!(
                "the exam centre of line {first} has this name and another address; correct it, or give them different names"
            );
            self.errors.push(error(&row, "address", problem));
        } else if venue.hall(&hall.name).is_some() || hall.name.is_empty() || venue.hall("").is_some() {
            let problem = format!(
                "the exam centre of line {first} has several rows; give each of its halls a name of its own"
            );
            self.errors.push(error(&row, "hall", problem));
        } else {
            venue.halls.push(hall);
        }
    }
}

fn error(row: &HallRow, column: &str, problem: String) -> InputError {
    RowError {
        line: row.line,
        column: column.to_owned(),
        problem,
        place: row.place.clone(),
    }
    .into()
}

#[cfg(test)]
mod tests {
    use ops_api::DistrictRow;

    use super::*;

    fn read(text: &str, answers: &[&str]) -> VenueFile {
        let districts = vec![DistrictRow {
            id: 4,
            name: "Pune".into(),
            ..DistrictRow::default()
        }];
        let answers: Vec<Answer> = answers.iter().map(|text| text.parse().unwrap()).collect();
        let known = Known {
            districts,
            ..Known::default()
        };
        VenueFile::read(text.as_bytes(), &known, &ColumnMapping::default(), None, &answers).unwrap()
    }

    #[test]
    fn taluka_and_pin_code_complete_an_address_and_need_no_repeating() {
        let ditto = r#""-""-""#;
        let file = read(
            &format!(
                "Taluka,venue,address,पिन कोड,hall,संगणक संख्या\nHaveli,Fort,JM Road,411005,1,20\n,{ditto},{ditto},,2,10\n"
            ),
            &[],
        );
        assert!(file.errors.is_empty(), "{file:?}");
        let venue = &file.venues[0];
        assert_eq!(
            (venue.address.as_str(), venue.seats()),
            ("JM Road, Haveli, 411005", 30)
        );
        assert_eq!(
            read("venue,Taluka,seats\nFort,Haveli,9\n", &[]).venues[0].address,
            ""
        );
    }

    #[test]
    fn halls_are_gathered_under_their_venue_and_an_unknown_district_is_asked_about() {
        let text = "District,Exam Centre,Address,Room No,No. of Computers,Wheelchair Access\n\
                    पुणे,Modern College,\"1, FC Road\",Lab 1,40,yes\n,,,Lab 2,30,\npune,Grand School,,,25,no\n";
        let asked = read(text, &[]).questions;
        assert_eq!((asked[0].rows, asked[0].suggestion.as_deref()), (2, Some("Pune")));
        let file = read(text, &["पुणे=Pune"]);
        assert!(file.errors.is_empty() && file.questions.is_empty(), "{file:?}");
        let seats: Vec<_> = file
            .venues
            .iter()
            .map(|venue| (venue.seats(), venue.halls[0].accessible))
            .collect();
        assert_eq!(seats, [(70, true), (25, false)]);
        assert_eq!(
            (file.venues[0].address.as_str(), file.learnt.len()),
            ("1, FC Road", 1)
        );
    }

    #[test]
    fn the_only_district_needs_no_column_and_a_word_for_yes_is_asked_about() {
        let text = "venue,seats,accessible\nFort,9,Ramp\nLake,8,ramp\n";
        let asked = read(text, &[]);
        assert_eq!((asked.questions[0].rows, asked.errors.len()), (2, 0));
        let venue = &read(text, &["Ramp=yes"]).venues[1];
        assert_eq!((venue.district, venue.halls[0].accessible), (DistrictId(4), true));
    }

    #[test]
    fn a_hall_twice_another_address_and_no_seats_are_errors_of_their_lines() {
        let text = "district,venue,address,hall,seats,accessible\npune,A,x,1,5,\npune,a,x,1,5,\npune,A,y,2,5,\npune,B,,1,0,\n";
        let errors = read(text, &[]).errors;
        let places: Vec<_> = errors
            .iter()
            .map(|error| (error.line, error.column.as_str()))
            .collect();
        assert_eq!(places, [(3, "hall"), (4, "address"), (5, "seats")]);
    }
}
