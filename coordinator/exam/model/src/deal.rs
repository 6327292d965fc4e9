//! Deals a question bank out to papers, as a pure function of a seed. It is greedy: the blueprint row with the fewest
//! fitting questions is filled first.

use std::cmp::Reverse;

use protocol::hash::Hash;

/// The number of attempts that use a plain shuffle. Later attempts prefer groups that fit few blueprint rows, and then
/// large groups.
const PLAIN_TRIES: u8 = 4;
const TRIES: u8 = 12;

/// One question, or all questions of one passage.
#[derive(Debug, Clone)]
pub struct Group {
    pub size: usize,
    /// The indices of the blueprint rows that the group fits.
    pub rows: Vec<usize>,
    /// Whether the group was used before. A used group is dealt only when the others have run out.
    pub is_used: bool,
}

/// The indices of the dealt groups, by paper and then by row.
pub type Hands = Vec<Vec<Vec<usize>>>;

/// Gives each of `papers` papers `counts[row]` questions for each blueprint row, using no group twice. On failure,
/// returns how many questions each row lacks.
pub fn deal(groups: &[Group], counts: &[usize], papers: usize, seed: &[u8]) -> Result<Hands, Vec<usize>> {
    let mut least: Vec<usize> = counts.iter().map(|count| count * papers).collect();
    for attempt in 0..TRIES {
        let mut order: Vec<usize> = (0..groups.len()).collect();
        order.sort_by_cached_key(|place| {
            let group = &groups[*place];
            let care = (attempt >= PLAIN_TRIES).then_some((group.rows.len(), Reverse(group.size)));
            (group.is_used, care, lot(seed, attempt, *place))
        });
        let (hands, lacking) = deal_in_order(groups, counts, papers, &order);
        if lacking.iter().all(|count| *count == 0) {
            // The first papers get the longest passages, so the papers are shuffled too.
            let mut hands: Vec<_> = hands.into_iter().enumerate().collect();
            hands.sort_by_cached_key(|(place, _)| lot(seed, TRIES, *place));
            return Ok(hands.into_iter().map(|(_, hand)| hand).collect());
        }
        least = std::cmp::min_by_key(least, lacking, |counts| counts.iter().sum::<usize>());
    }
    Err(least)
}

/// Counts the questions that fit `row`. Some of them may fit other rows too.
fn available(groups: &[Group], row: usize) -> usize {
    groups
        .iter()
        .filter(|one| one.rows.contains(&row))
        .map(|one| one.size)
        .sum()
}

fn lot(seed: &[u8], attempt: u8, place: usize) -> Hash {
    Hash::blake3(&[seed, &[attempt], &(place as u64).to_le_bytes()].concat())
}

fn deal_in_order(groups: &[Group], counts: &[usize], papers: usize, order: &[usize]) -> (Hands, Vec<usize>) {
    let (mut hands, mut lacking) = (
        vec![vec![Vec::new(); counts.len()]; papers],
        vec![0; counts.len()],
    );
    let (mut rows, mut is_taken) = ((0..counts.len()).collect::<Vec<_>>(), vec![false; groups.len()]);
    rows.sort_by_cached_key(|row| available(groups, *row));
    for row in rows {
        let mut room = vec![counts[row]; papers];
        for &place in order.iter().filter(|place| groups[**place].rows.contains(&row)) {
            let Some(emptiest) = (0..papers)
                .max_by_key(|paper| room[*paper])
                .filter(|paper| room[*paper] > 0)
            else {
                break;
            };
            if !is_taken[place] && groups[place].size <= room[emptiest] {
                is_taken[place] = true;
                room[emptiest] -= groups[place].size;
                hands[emptiest][row].push(place);
            }
        }
        lacking[row] = room.iter().sum();
    }
    (hands, lacking)
}

#[cfg(test)]
mod tests {
    use super::*;

    fn groups(kinds: &[(usize, usize, &[usize])]) -> Vec<Group> {
        kinds
            .iter()
            .flat_map(|&(count, size, rows)| {
                vec![
                    Group {
                        size,
                        rows: rows.to_vec(),
                        is_used: false
                    };
                    count
                ]
            })
            .collect()
    }

    #[test]
    fn a_bank_without_a_spare_question_is_dealt_whole_despite_passages_and_overlapping_rows() {
        let all = groups(&[(10, 4, &[0]), (10, 1, &[0]), (30, 1, &[0, 1]), (10, 1, &[1])]);
        for seed in 0..20 {
            let hands = deal(&all, &[6, 3], 10, &[seed]).unwrap();
            assert!(hands.iter().all(|hand| {
                hand.iter()
                    .map(|row| row.iter().map(|place| all[*place].size).sum::<usize>())
                    .eq([6, 3])
            }));
            let mut dealt = hands.concat().concat();
            dealt.sort_unstable();
            assert!(dealt.into_iter().eq(0..all.len()));
        }
    }

    #[test]
    fn a_shortage_is_counted_by_row() {
        assert_eq!(
            deal(
                &groups(&[(9, 1, &[0]), (4, 1, &[1]), (1, 3, &[1])]),
                &[2, 2],
                3,
                &[]
            ),
            Err(vec![0, 2])
        );
    }

    #[test]
    fn a_question_is_equally_likely_in_each_paper_and_a_used_one_comes_last() {
        let (mut all, mut counts) = (groups(&[(9, 1, &[0])]), [0; 4]);
        all[8].is_used = true;
        for seed in 0..2_000_u16 {
            let hands = deal(&all, &[2], 4, &seed.to_le_bytes()).unwrap();
            counts[hands.iter().position(|hand| hand[0].contains(&0)).unwrap()] += 1;
        }
        assert!(
            counts.iter().all(|count| (430..570).contains(count)),
            "{counts:?}"
        );
    }
}
