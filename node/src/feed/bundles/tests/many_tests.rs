//! A node without a line, through years of examiners' tests. For 20,000 tests, run
//! `PARIKSHA_FULL=1 PARIKSHA_TESTS_VERBOSE=1 tests/run unit node many_tests`.

use protocol::{feed::Document, ids::CandidateId, time::Instant};

use super::{bundle_for, documents, import, node};
use crate::feed::tests::retired_tests;

#[tokio::test]
async fn a_bundle_imports_and_the_feed_does_not_grow_with_past_tests() {
    let is_full = std::env::var("PARIKSHA_FULL").is_ok_and(|value| value == "1");
    let (rounds, each): (u32, u32) = if is_full { (200, 100) } else { (3, 10) };
    let data = tempfile::tempdir().unwrap();
    let bundles = node(data.path(), 0);
    let feed = &bundles.shared.deps.feed;
    for round in 0..rounds {
        let (first, last) = (round * each + 1, (round + 1) * each);
        let (current, mut entries): (Vec<u32>, _) = ((first..=last).collect(), documents());
        // All tests use the paper that `documents` announces.
        let tests = (first..=last).flat_map(retired_tests::documents);
        entries.extend(tests.filter(|one| !matches!(one.document, Document::Paper(_))));
        let revision = 10 * u64::from(last) + 9;
        entries.push(retired_tests::retired(revision, first.into(), &current));
        let count = entries.len();
        let file = bundle_for("Pune", entries, Instant(60_000 * i64::from(round + 1)));

        let begun = tokio::time::Instant::now();
        assert!(!import(&bundles, &file).await.unwrap().older);
        println!("{last} tests: the import took {:?}", begun.elapsed());
        let catalogue = feed.catalogue();
        assert!(catalogue.lapsed.is_empty(), "retired tests look lost");
        assert!(catalogue.knows(CandidateId(first)) && !catalogue.knows(CandidateId(first - 1)));
        assert_eq!(feed.held().len(), count);

        feed.forget_retired(|_| false).unwrap();
        feed.erase_former_candidates(|_, _, _| false, |_| Ok(())).unwrap();
        assert_eq!(feed.disk().documents.len(), count);
        assert!(feed.catalogue().former_candidates.is_empty() && feed.missing_blobs().is_empty());
    }
}
