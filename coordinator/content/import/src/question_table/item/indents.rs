//! Gives options of one line their indentation back, after the key has been compared with their trimmed texts.

use crate::{
    draft::{Interaction, Markup, Passage, Passages},
    question_table::columns::Columns,
    tables::table::Row,
    text::spaces,
};

/// A choice's smaller indentation is taken for stray spaces. In an order, such as the lines of a program, two count.
const CHOICE_INDENT_MIN: usize = 4;

/// Changes nothing if all options are indented alike.
pub(super) fn restore(interaction: &mut Interaction, row: &Row, columns: &Columns) {
    let (mut options, least): (Vec<&mut Passages>, _) = match interaction {
        _ if row.indents.is_empty() => return,
        Interaction::Choice(all) | Interaction::Choices(all, _) => (
            all.iter_mut().map(|one| &mut one.text).collect(),
            CHOICE_INDENT_MIN,
        ),
        Interaction::Order { options, .. } => (options.iter_mut().collect(), 0),
        _ => return,
    };
    for (language, texts) in &columns.texts {
        let width = |column| row.indents.get(column).copied().filter(|width| *width >= least);
        let widths: Vec<Option<usize>> = texts.options.values().take(options.len()).map(width).collect();
        if widths.iter().all(|width| *width == widths[0]) {
            continue;
        }
        for (option, width) in options.iter_mut().zip(widths) {
            if let Some((text, width)) = option.get_mut(language).zip(width)
                && text.markup() == Markup::Plain
            {
                *text = Passage::of_cell(spaces::indented(text.written(), width));
            }
        }
    }
}
