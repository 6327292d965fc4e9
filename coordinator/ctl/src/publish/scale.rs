//! Formats the scale of an exam's normalisation, for `exam show` and for the previews of rules, releases and closings.

use ops_api::publish::scale::{ScalePaper, ScaleStatus, ScaleView};

use crate::output::{printable, table};

pub(crate) fn lines(view: &ScaleView) -> Vec<String> {
    let counted = if view.counts_attempts {
        "began"
    } else {
        "registered"
    };
    let header = [
        "paper",
        "sittings",
        "counts as",
        "districts",
        counted,
        "by lot",
        "by other draws",
        "by hand",
    ];
    let mut lines = vec![
        printable(&format!("exam {}: {}", view.exam, view.summary)),
        table(&header, view.papers.iter().map(cells)),
    ];
    lines.extend(
        view.warnings
            .iter()
            .map(|text| format!("WARNING: {}", printable(text))),
    );
    if view.scale.is_empty() && !view.warnings.is_empty() {
        let held = view.papers.iter().filter(|one| one.is_shift && !one.is_cancelled);
        lines.push(declaration(held.clone().map(|one| &one.paper)));
        if view.status == ScaleStatus::Undecided {
            let each: Vec<_> = held.map(|one| format!("{} = \"as-scored\"", one.paper)).collect();
            lines.push(format!(
                "to let the marks count as they are, which suits small groups: papers = {{ {} }}",
                printable(&each.join(", "))
            ));
        }
    }
    lines
}

/// Tells how to declare these papers as the scale in a file of rules.
pub(crate) fn declaration<'a>(papers: impl Iterator<Item = &'a String>) -> String {
    let quoted: Vec<_> = papers.map(|paper| format!("\"{paper}\"")).collect();
    format!(
        "to normalise to the mean of these papers, write in the rules, above any table: scale = [{}]",
        printable(&quoted.join(", "))
    )
}

fn cells(one: &ScalePaper) -> Vec<String> {
    let placed = one.placed.map_or_else(
        || ["-"; 3].map(String::from),
        |counts| [counts.by_lot, counts.by_other_draws, counts.by_hand].map(|count| count.to_string()),
    );
    let districts = if one.is_cancelled {
        "CANCELLED".to_owned()
    } else {
        printable(&one.districts_in_words())
    };
    let known = [
        one.paper.clone(),
        printable(&one.titles.join(", ")),
        one.role_in_words().to_owned(),
        districts,
        one.candidates.to_string(),
    ];
    known.into_iter().chain(placed).collect()
}
