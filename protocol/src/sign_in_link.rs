//! Links that sign a candidate in. The centre builds them, and the pages of nodes and portals read them.
//!
//! ```text
//! a slip's link        BASE#d=DISTRICT&n=NUMBER&c=CODE&l=mr
//! a link for one test  BASE#d=DISTRICT&t=SEALED&l=mr
//! ```
//!
//! Everything is in the fragment, which a browser sends to no server. A link must never be logged.

use crate::{
    exam::ExamId,
    hash::Hash,
    ids::{CandidateId, DistrictId},
    time::Instant,
};

/// How long a link for one test is valid, unless the caller asks for another time.
pub const MINUTES_DEFAULT: u32 = 10;
/// The longest time for which a link for one test is valid.
pub const MINUTES_MAX: u32 = 60;

/// The path of a portal's page that leads to an exam server.
pub const PORTAL_PATH: &str = "/go";

/// Separates the key of links from every other use of the token key. Never change it.
const KEY_CONTEXT: &str = "pariksha 2027-01 link for one test";

const FIELD_BYTES: usize = 22;
const TAG_BYTES: usize = 16;

/// The part of a link before its fragment.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Base<'a> {
    /// A portal's public address, whose page at [`PORTAL_PATH`] finds an exam server.
    Portal(&'a str),
    /// An exam server's address for candidates.
    ExamServer(&'a str),
}

/// What a link for one test opens.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct TestLink {
    /// The candidate whom the link signs in.
    pub candidate: CandidateId,
    /// The district whose nodes accept the link.
    pub district: DistrictId,
    /// The only test that the link opens.
    pub test: ExamId,
    /// The last instant at which the link signs in. An exam that has begun goes on after it.
    pub expires: Instant,
}

/// The value of `t` in a link: the fields of a [`TestLink`] and their BLAKE3 MAC, in hexadecimal. It is a quarter of a
/// token's length, so that a link fits into one SMS.
#[derive(Clone, Copy)]
pub struct Sealed {
    link: TestLink,
    tag: [u8; TAG_BYTES],
}

// === impl Base ===

impl Base<'_> {
    /// Returns a slip's link. `code` is the access code, with or without dashes.
    pub fn slip(
        self,
        district: DistrictId,
        candidate: CandidateId,
        code: &str,
        language: Option<&str>,
    ) -> String {
        let code = code.replace('-', "");
        self.link(&format!("d={district}&n={candidate}&c={code}"), language)
    }

    /// Returns a link for one test.
    pub fn test(self, sealed: &Sealed, language: Option<&str>) -> String {
        let fields = format!("d={}&t={}", sealed.link.district, sealed.text());
        self.link(&fields, language)
    }

    fn link(self, fields: &str, language: Option<&str>) -> String {
        let (address, path) = match self {
            Self::Portal(address) => (address, PORTAL_PATH),
            Self::ExamServer(address) => (address, "/"),
        };
        // A language's code needs no escaping. Any other text is left out.
        let is_code =
            |code: &&str| (2..=3).contains(&code.len()) && code.bytes().all(|b| b.is_ascii_lowercase());
        let language = language
            .filter(is_code)
            .map_or_default(|code| format!("&l={code}"));
        format!("{}{path}#{fields}{language}", address.trim_end_matches('/'))
    }
}

// === impl TestLink ===

impl TestLink {
    /// Seals the link under the token key of the district's own site. `code_hash` is the hash of the candidate's access
    /// code as that site's feed has it, which is after [`crate::site::rehash`]. A new code therefore ends the link.
    pub fn seal(self, token_key: &Hash, code_hash: Hash) -> Sealed {
        let key = blake3::derive_key(KEY_CONTEXT, token_key.as_bytes());
        let mut hasher = blake3::Hasher::new_keyed(&key);
        hasher.update(&self.fields()).update(code_hash.as_bytes());
        let mut tag = [0; TAG_BYTES];
        hasher.finalize_xof().fill(&mut tag);
        Sealed { link: self, tag }
    }

    fn fields(self) -> Vec<u8> {
        [
            &self.candidate.0.to_be_bytes()[..],
            &self.district.0.to_be_bytes(),
            &self.test.0.to_be_bytes(),
            &self.expires.0.to_be_bytes(),
        ]
        .concat()
    }
}

// === impl Sealed ===

impl Sealed {
    /// Parses the value of `t`, without checking the seal.
    pub fn parse(text: &str) -> Option<Self> {
        let mut bytes = [0; FIELD_BYTES + TAG_BYTES];
        hex::decode_to_slice(text, &mut bytes).ok()?;
        let (candidate, rest) = bytes.split_first_chunk()?;
        let (district, rest) = rest.split_first_chunk()?;
        let (test, rest) = rest.split_first_chunk()?;
        let (expires, tag) = rest.split_first_chunk()?;
        let link = TestLink {
            candidate: CandidateId(u32::from_be_bytes(*candidate)),
            district: DistrictId(u16::from_be_bytes(*district)),
            test: ExamId(u64::from_be_bytes(*test)),
            expires: Instant(i64::from_be_bytes(*expires)),
        };
        let tag = tag.try_into().ok()?;
        Some(Self { link, tag })
    }

    /// Returns the value of `t`.
    pub fn text(&self) -> String {
        hex::encode([&self.link.fields()[..], &self.tag].concat())
    }

    /// Returns what the link claims. It proves nothing until [`Self::is_sealed_under`] returns true.
    pub fn unverified(&self) -> TestLink {
        self.link
    }

    /// Returns whether [`TestLink::seal`] made this with the same arguments. It compares in constant time, and does not
    /// check the expiry.
    pub fn is_sealed_under(&self, token_key: &Hash, code_hash: Hash) -> bool {
        let expected = self.link.seal(token_key, code_hash).tag;
        aws_lc_rs::constant_time::verify_slices_are_equal(&expected, &self.tag).is_ok()
    }
}

impl std::fmt::Debug for Sealed {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        write!(f, "Sealed({:?}, seal not shown)", self.link)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    const KEY: Hash = Hash([1; 32]);
    const CODE_HASH: Hash = Hash([2; 32]);
    const LINK: TestLink = TestLink {
        candidate: CandidateId(27_001),
        district: DistrictId(7),
        test: ExamId(0xc0_ffee),
        expires: Instant(1_800_000_000_000),
    };

    #[test]
    fn a_slips_link_has_number_and_code_only_in_its_fragment() {
        let link =
            |base: Base, language| base.slip(LINK.district, LINK.candidate, "ABCD-EFGH-JKLM-NPQR", language);
        assert_eq!(
            link(Base::Portal("https://marks.example/"), Some("mr")),
            "https://marks.example/go#d=7&n=27001&c=ABCDEFGHJKLMNPQR&l=mr"
        );
        for language in [None, Some(""), Some("m&c")] {
            assert_eq!(
                link(Base::ExamServer("https://10.0.0.2:8443"), language),
                "https://10.0.0.2:8443/#d=7&n=27001&c=ABCDEFGHJKLMNPQR"
            );
        }
    }

    #[test]
    fn a_link_for_one_test_opens_only_under_its_key_and_its_code() {
        let link = Base::Portal("https://marks.example").test(&LINK.seal(&KEY, CODE_HASH), None);
        let text = link.strip_prefix("https://marks.example/go#d=7&t=").unwrap();
        let sealed = Sealed::parse(text).unwrap();
        assert_eq!(sealed.unverified(), LINK);
        assert!(sealed.is_sealed_under(&KEY, CODE_HASH));
        assert!(!sealed.is_sealed_under(&Hash::ZERO, CODE_HASH));
        assert!(!sealed.is_sealed_under(&KEY, Hash::ZERO));
    }

    #[test]
    fn no_digit_of_a_link_for_one_test_can_be_changed() {
        let text = LINK.seal(&KEY, CODE_HASH).text();
        for at in 0..text.len() {
            let mut altered = text.clone().into_bytes();
            altered[at] = if altered[at] == b'0' { b'1' } else { b'0' };
            let altered = Sealed::parse(&String::from_utf8(altered).unwrap()).unwrap();
            assert!(!altered.is_sealed_under(&KEY, CODE_HASH), "{at}");
        }
        for other in ["", "ą", "v4.local.AAAA", text.split_at(2).1, &format!("{text}00")] {
            assert!(Sealed::parse(other).is_none(), "{other}");
        }
    }
}
