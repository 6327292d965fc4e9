//! Word's automatic numbering. The file stores only the rules, so this module computes the labels in the way that Word
//! does.

use std::collections::BTreeMap;

use qti::xml::Element;

use super::parts::{attribute, number, value};
use crate::fault::excerpt;

const LEVELS: usize = 9;

#[derive(Default)]
pub(super) struct Lists {
    definitions: BTreeMap<u32, BTreeMap<usize, Level>>,
    instances: BTreeMap<u32, Instance>,
    /// The counters by definition id, because instances of one definition continue each other's numbering.
    counters: BTreeMap<u32, [Option<u32>; LEVELS]>,
}

struct Instance {
    definition: u32,
    overrides: BTreeMap<usize, Level>,
    /// By level, the number at which that level restarts when this instance first uses it.
    restarts: BTreeMap<usize, u32>,
}

struct Level {
    start: u32,
    format: String,
    /// The template of the label, such as `Q.%1)`.
    pattern: String,
    /// The level restarts after any list item whose depth, counted from 0, is less than this value.
    restart_after: usize,
}

fn level(element: &Element) -> Option<(usize, Level)> {
    let fallback = || value(element.first("AlternateContent")?.first("Fallback")?, "numFmt");
    let level = Level {
        start: number(element, "start").unwrap_or(1),
        format: excerpt(value(element, "numFmt").or_else(fallback).unwrap_or("decimal")),
        // U+F020 is the space of the font Symbol.
        pattern: excerpt(value(element, "lvlText").unwrap_or_default()).replace('\u{f020}', " "),
        restart_after: number(element, "lvlRestart").unwrap_or(LEVELS),
    };
    Some((attribute(element, "ilvl")?.parse().ok()?, level))
}

impl Lists {
    pub(super) fn read(root: Option<&Element>) -> Self {
        let mut lists = Self::default();
        let Some(root) = root else { return lists };
        let with_ids = |name: &'static str, id: &'static str| {
            root.elements_named(name)
                .filter_map(move |one| Some((attribute(one, id)?.parse::<u32>().ok()?, one)))
        };
        let definitions = || with_ids("abstractNum", "abstractNumId");
        let by_style: BTreeMap<&str, u32> = definitions()
            .filter_map(|(id, one)| Some((value(one, "styleLink")?, id)))
            .collect();
        let mut links = BTreeMap::new();
        for (id, definition) in definitions() {
            links.extend(
                value(definition, "numStyleLink").and_then(|style| Some((id, *by_style.get(style)?))),
            );
            lists
                .definitions
                .insert(id, definition.elements_named("lvl").filter_map(level).collect());
        }
        for (id, instance) in with_ids("num", "numId") {
            let Some(definition) = number(instance, "abstractNumId") else {
                continue;
            };
            let overrides = || instance.elements_named("lvlOverride");
            let restart = |one| {
                Some((
                    attribute(one, "ilvl")?.parse().ok()?,
                    number(one, "startOverride")?,
                ))
            };
            let instance = Instance {
                definition: links.get(&definition).copied().unwrap_or(definition),
                overrides: overrides().filter_map(|one| level(one.first("lvl")?)).collect(),
                restarts: overrides().filter_map(restart).collect(),
            };
            lists.instances.insert(id, instance);
        }
        lists
    }

    /// Advances the counter of `list` at `depth`, and returns the paragraph's label. The label is empty if there is no
    /// such list or level.
    pub(super) fn next_label(&mut self, list: u32, depth: usize) -> Result<String, String> {
        let Some(instance) = self.instances.get_mut(&list).filter(|_| depth < LEVELS) else {
            return Ok(String::new());
        };
        let restart = instance.restarts.remove(&depth);
        let level = |depth| {
            instance
                .overrides
                .get(&depth)
                .or_else(|| self.definitions.get(&instance.definition)?.get(&depth))
        };
        let Some(own) = level(depth) else {
            return Ok(String::new());
        };
        let counters = self.counters.entry(instance.definition).or_default();
        counters[depth] = restart
            .or(counters[depth].map(|last| last.saturating_add(1)))
            .or(Some(own.start));
        // pandoc gives the continuation paragraphs of a list item a blank bullet.
        let mut label = if own.format == "bullet" && !own.pattern.trim().is_empty() {
            "•".to_owned()
        } else {
            own.pattern.clone()
        };
        for (place, counter) in counters.iter_mut().enumerate() {
            let Some(level) = level(place) else { continue };
            if place > depth && depth < level.restart_after {
                *counter = None;
            }
            let placeholder = format!("%{}", place + 1);
            if label.contains(&placeholder) {
                let written = formatted(counter.unwrap_or(level.start), &level.format).ok_or_else(|| {
                    format!("the automatic numbering `{}` is not read this far; number the list with 1, 2, 3 or a, b, c", level.format)
                })?;
                label = label.replace(&placeholder, &written);
            }
        }
        Ok(label)
    }
}

fn formatted(count: u32, format: &str) -> Option<String> {
    const UNITS: [&str; 10] = ["", "i", "ii", "iii", "iv", "v", "vi", "vii", "viii", "ix"];
    let count = usize::try_from(count).ok()?;
    let letter = |letters: &str| letters.chars().nth(count.checked_sub(1)?).map(String::from);
    let roman = || (count < 40).then(|| "x".repeat(count / 10) + UNITS[count % 10]);
    match format {
        "none" => Some(String::new()),
        "decimal" | "decimalHalfWidth" => Some(count.to_string()),
        "decimalZero" => Some(format!("{count:02}")),
        "lowerLetter" => letter("abcdefghijklmnopqrstuvwxyz"),
        "upperLetter" => letter("ABCDEFGHIJKLMNOPQRSTUVWXYZ"),
        "lowerRoman" => roman(),
        "upperRoman" => Some(roman()?.to_uppercase()),
        "hindiNumbers" => count
            .to_string()
            .chars()
            .map(|digit| char::from_u32(u32::from('०') + digit.to_digit(10)?))
            .collect(),
        // OOXML has the names `hindiVowels` and `hindiConsonants` the wrong way round.
        "hindiVowels" => letter("कखगघङचछजझञ"),
        "hindiConsonants" => letter("अआइईउऊऋ"),
        "arabicAbjad" => letter("أبجدهوزح"),
        "arabicAlpha" => letter("أبتثجحخد"),
        _ => None,
    }
}
