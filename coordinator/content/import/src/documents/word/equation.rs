//! Reads an equation of a Word document, without its deleted and hidden parts. `formula::omml` converts it to MathML.

use qti::xml::{Element, Node};

use super::{
    parts::{descendants, value},
    styles::{Properties, Styles},
};
use crate::{
    documents::blocks::{Object, Style},
    formula::omml::to_mathml,
};

/// Returns the formula, with the emphasis that all of its runs share. `None` if no part of it is visible.
pub(super) fn read(
    math: &Element,
    styles: &Styles,
    paragraph: &Properties,
) -> Result<Option<(Object, Style)>, String> {
    let mut math = math.clone();
    keep_visible(&mut math, &|run| styles.run(run, paragraph).is_hidden());
    let style_of = |run: &Element| {
        let style = styles.run(run, paragraph).style("");
        let is_bold = run
            .elements()
            .any(|own| matches!(value(own, "sty"), Some("b" | "bi")));
        if is_bold { style.with(Style::BOLD) } else { style }
    };
    let runs: Vec<Style> = descendants(&math)
        .filter(|one| one.name == "r")
        .map(style_of)
        .collect();
    if runs.is_empty() {
        return Ok(None);
    }
    let shared = [Style::BOLD, Style::COLOUR, Style::HIGHLIGHT]
        .into_iter()
        .filter(|format| runs.iter().all(|run| run.has(*format)));
    let style = shared.fold(Style::default(), Style::with);
    let mathml = to_mathml(&math).map_err(|fault| fault.to_string())?;
    Ok((!mathml.is_empty()).then_some((Object::Formula(mathml), style)))
}

fn keep_visible(element: &mut Element, is_hidden: &dyn Fn(&Element) -> bool) {
    for node in std::mem::take(&mut element.children) {
        let Node::Element(mut child) = node else {
            element.children.push(node);
            continue;
        };
        // The deletion of a fraction or a root is recorded in its properties.
        let is_deleted = child.elements().any(|own| {
            own.name.ends_with("Pr")
                && own
                    .first("ctrlPr")
                    .is_some_and(|control| control.first("del").is_some())
        });
        keep_visible(&mut child, is_hidden);
        match child.name.as_str() {
            "del" | "moveFrom" | "commentRangeStart" | "commentRangeEnd" | "commentReference"
            | "rPrChange" => {}
            "r" if is_hidden(&child) || child.elements().all(|own| own.name == "rPr") => {}
            "ins" | "moveTo" => element.children.append(&mut child.children),
            _ if is_deleted => {
                let arguments = child.elements().filter(|own| !own.name.ends_with("Pr"));
                element
                    .children
                    .extend(arguments.flat_map(|own| own.children.clone()));
            }
            _ => element.children.push(Node::Element(child)),
        }
    }
}
