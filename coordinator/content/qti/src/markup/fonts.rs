//! Classifies fonts by name. A paper has a single font, so a text's own font may be dropped only if it draws the
//! characters that were typed. Pre-Unicode fonts (Kruti Dev, DevLys, Shree-Dev and hundreds more) do not, and no list
//! of them is complete, so this module lists the safe fonts instead.

use super::Loss;
use crate::fault::excerpt;

/// The first words of the names of fonts that draw the characters as typed.
const USUAL: &str = "abadi adobe agency akshar aleo algerian american amiko andale annapurna aparajita apple aptos archivo arial arimo arya \
    assistant avenir bahnschrift baloo barlow baskerville batang bell berlin bitstream bitter biryani blinkmacsystemfont bodoni book bookman \
    bradley britannic broadway brush cabin caladea calibri californian calisto cambria candara cantarell carlito castellar centaur century \
    chalkboard charter cmbx cmr cmti cochin comfortaa comic computer consolas constantia cooper copperplate corbel courier cousine \
    crimson cursive david dejavu dengxian didot dosis droid dubai ebrima eczar ek elephant eras fantasy figtree fira footlight forte franklin \
    freemono freesans freeserif frutiger futura gabriola gadugi garamond gargi gautami geneva georgia gill gisha goudy grandview gulim halant \
    helvetica hind hoefler ibm impact inconsolata inter iskoola josefin kaiti kalam kalimati kalinga karla karma kartika khand kohinoor kokila \
    laila latha latin lato leelawadee lexend liberation libre linux lohit lora lucida maiandra malgun mangal manrope martel meiryo menlo \
    merriweather microsoft mingliu minion modern monaco monospace monotype montserrat mukta mulish myriad nakula neue nimbus nirmala noto \
    nunito nyala optima oswald outfit oxygen palanquin palatino papyrus perpetua playfair pmingliu poppins pragati proxima quattrocento \
    quicksand raavi rajdhani raleway roboto rockwell rubik sahadeva sakal samyak san sarala seaford segoe sf shobhika shonar shruti siddhanta \
    simhei simsun sitka skeena slack söhne stix sylfaen system tahoma teko tenorite times tinos tiro titillium trebuchet tunga tw ubuntu \
    univers utsaah verdana vijaya vrinda webkit yantramanav yashomudra yashovenu yatra yu";

/// Words that occur only in the names of Unicode fonts.
const USUAL_ANYWHERE: &str = "sans serif mono unicode gothic mincho ui shell nastaleeq nastaliq arabic";

/// Prefixes of safe fonts whose names PDF files write without spaces, as in `TimesNewRomanPSMT`.
const USUAL_JOINED: [&str; 6] = ["times", "arial", "calibri", "cambria", "helvetica", "courier"];

/// Substrings of the names of symbol fonts, in which even digits and punctuation are drawn as symbols.
const OF_SIGNS: [&str; 7] = [
    "dings", "dingbat", "symbol", "sorts", "mt extra", "marlett", "outlook",
];

/// The characters that the font Symbol draws for the codes from 0x20. `NO_SIGN` marks pieces of large brackets and
/// roots.
const SYMBOL_LOW: &str =
    " !∀#∃%&∋()∗+,−./0123456789:;<=>?≅ΑΒΧΔΕΦΓΗΙϑΚΛΜΝΟΠΘΡΣΤΥςΩΞΨΖ[∴]⊥_\0αβχδεφγηιϕκλμνοπθρστυϖωξψζ{|}∼";
/// The characters that the font Symbol draws for the codes from 0xA0.
const SYMBOL_HIGH: &str =
    "\u{a0}ϒ′≤⁄∞ƒ♣♦♥♠↔←↑→↓°±″≥×∝∂•÷≠≡≈…\0\0↵ℵℑℜ℘⊗⊕∅∩∪⊃⊇⊄⊂⊆∈∉∠∇®©™∏√⋅¬∧∨⇔⇐⇑⇒⇓◊⟨®©™∑\0\0\0\0\0\0\0\0\0\0\0⟩∫";
const NO_SIGN: char = '\0';

/// Word shifts the codes of a symbol font by this offset, into the private use area.
const PRIVATE_OFFSET: u32 = 0xF000;

/// How a font maps the characters of a text to glyphs.
#[derive(Debug, Clone, PartialEq, Eq, Default)]
pub(super) enum Font {
    /// The font draws the characters as typed.
    #[default]
    Usual,
    /// The font Symbol, which draws Greek letters and mathematical signs that Unicode has too.
    Symbol,
    /// The named font draws pictograms, as Wingdings does.
    Signs(String),
    /// The named font is unknown, and may draw other letters in place of Latin ones.
    Unknown(String),
}

impl Font {
    /// Classifies the first font of a `font-family` value, which is the font that the author saw. Returns `None` if the
    /// value names no font.
    pub(super) fn of(families: &str) -> Option<Self> {
        let name = families.split(',').next().unwrap_or_default();
        let name = name.trim_matches(|c: char| c.is_whitespace() || matches!(c, '"' | '\''));
        let lower = name.to_lowercase();
        let mut words = lower
            .split(|c: char| !c.is_alphabetic())
            .filter(|word| !word.is_empty());
        let first = words.clone().next()?;
        let is_in = |list: &str, word: &str| list.split(' ').any(|known| known == word);
        let is_usual = is_in(USUAL, first)
            // Of the names that begin with "Sanskrit", only this one is safe: Sanskrit 99 is a pre-Unicode font.
            || lower == "sanskrit text"
            || USUAL_JOINED.iter().any(|usual| first.starts_with(usual))
            || words.any(|word| is_in(USUAL_ANYWHERE, word));
        // Segoe UI Symbol and Noto Sans Symbols have their symbols at the standard Unicode code points.
        let has_signs =
            OF_SIGNS.iter().any(|piece| lower.contains(piece)) && !matches!(first, "segoe" | "noto");
        Some(match first {
            "inherit" | "unset" | "revert" | "var" => return None,
            "symbol" | "symbolmt" => Self::Symbol,
            _ if has_signs => Self::Signs(excerpt(name)),
            _ if is_usual || first == "initial" => Self::Usual,
            _ => Self::Unknown(excerpt(name)),
        })
    }

    /// Converts `text` to the Unicode characters that this font draws for it, or fails if they are unknown.
    pub(super) fn draw(&self, text: &str) -> Result<String, Loss> {
        let loss = |font: &str| Loss::Font {
            font: font.to_owned(),
            text: excerpt(text.trim()),
        };
        // A pre-Unicode font has only 256 characters. Any other character is drawn by a Unicode fallback font, so it is
        // not checked.
        let mut own = text.chars().filter(|c| !c.is_whitespace() && code(*c).is_some());
        match self {
            Self::Symbol => {
                let drawn: Option<String> = text.chars().map(symbol).collect();
                drawn.ok_or_else(|| loss("Symbol"))
            }
            Self::Signs(font) if own.clone().next().is_some() => Err(loss(font)),
            Self::Unknown(font) if own.any(|c| c.is_alphabetic() || !c.is_ascii()) => Err(loss(font)),
            Self::Usual | Self::Signs(_) | Self::Unknown(_) => Ok(text.to_owned()),
        }
    }
}

/// Returns whether `character` is in a private use area, where its meaning depends on the font.
pub(super) fn is_private(character: char) -> bool {
    matches!(character, '\u{e000}'..='\u{f8ff}' | '\u{f0000}'..)
}

/// Returns the code of `character` in a 256-character font, undoing Word's [`PRIVATE_OFFSET`].
fn code(character: char) -> Option<u8> {
    let code = u32::from(character);
    u8::try_from(code.checked_sub(PRIVATE_OFFSET).unwrap_or(code)).ok()
}

fn symbol(character: char) -> Option<char> {
    let drawn = match code(character) {
        _ if character.is_whitespace() => Some(character),
        Some(code @ 0xA0..) => SYMBOL_HIGH.chars().nth(usize::from(code - 0xA0)),
        Some(code @ 0x20..) => SYMBOL_LOW.chars().nth(usize::from(code - 0x20)),
        Some(_) => None,
        None => Some(character),
    };
    drawn.filter(|drawn| *drawn != NO_SIGN)
}
