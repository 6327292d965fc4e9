//! Converts Word's equations (OMML, ECMA-376 part 1, §22.1) to MathML. Deleted and hidden runs are left out. Element
//! names are compared case-insensitively, because HTML editors write them in lower case.

mod properties;
mod runs;

use qti::xml::Element;

use self::{
    properties::{Properties, children_named, is_unseen, lower_name},
    runs::Context,
};
use super::{
    error::FormulaError,
    mathml,
    tree::{self, element, fenced, row, thin_space, token, with},
};

/// Each OMML structure, with the operands that it may have.
const STRUCTURES: [(&str, &[&str]); 19] = [
    ("acc", &["e"]),
    ("bar", &["e"]),
    ("borderbox", &["e"]),
    ("box", &["e"]),
    ("d", &["e"]),
    ("eqarr", &["e"]),
    ("f", &["num", "den"]),
    ("func", &["fname", "e"]),
    ("groupchr", &["e"]),
    ("limlow", &["e", "lim"]),
    ("limupp", &["e", "lim"]),
    ("m", &["mr"]),
    ("nary", &["sub", "sup", "e"]),
    ("phant", &["e"]),
    ("rad", &["deg", "e"]),
    ("spre", &["sub", "sup", "e"]),
    ("ssub", &["e", "sub"]),
    ("ssubsup", &["e", "sub", "sup"]),
    ("ssup", &["e", "sup"]),
];

/// Converts an `m:oMath` or `m:oMathPara` to a `math` element. The returned HTML must still be sanitised, and is empty
/// if nothing of the equation is visible. Bold type on a whole equation is dropped, because that is how setters mark
/// the right option.
pub fn to_mathml(equation: &Element) -> Result<String, FormulaError> {
    tree::check_size(equation)?;
    let context = Context::of(equation);
    let content = content(equation, context)?;
    if content.is_empty() {
        return Ok(String::new());
    }
    let math = match lower_name(equation).as_str() {
        "omath" => element("math", content),
        "omathpara" if content.len() == 1 => with(element("math", content), "displaystyle", "true"),
        "omathpara" => element("math", [with(lines(content), "displaystyle", "true")]),
        _ => return Err(FormulaError::named(&equation.name)),
    };
    mathml::to_core(&math)
}

/// Converts the children of an equation or of an operand.
fn content(parent: &Element, context: Context) -> Result<Vec<Element>, FormulaError> {
    if parent.has_own_text() {
        return Err(FormulaError::malformed(&parent.name));
    }
    let mut shown = Vec::new();
    for child in parent.elements().filter(|child| !is_unseen(child)) {
        match lower_name(child).as_str() {
            "r" => runs::push(child, context, &mut shown)?,
            "ins" | "moveto" | "sdt" | "sdtcontent" | "smarttag" => shown.extend(content(child, context)?),
            "omath" => shown.extend(
                Some(content(child, context)?)
                    .filter(|line| !line.is_empty())
                    .map(row),
            ),
            _ if Properties::of(child).is_removed() => {
                if runs::has_text(child) {
                    return Err(FormulaError::PartlyDeleted);
                }
            }
            name => {
                check_operands(child, name)?;
                shown.push(
                    Structure {
                        source: child,
                        context,
                    }
                    .convert(name)?,
                );
            }
        }
    }
    Ok(shown)
}

fn check_operands(structure: &Element, name: &str) -> Result<(), FormulaError> {
    let known = STRUCTURES.iter().find(|(known, _)| *known == name);
    let (_, operands) = known.ok_or_else(|| FormulaError::named(&structure.name))?;
    check_children(structure, operands)
}

fn check_children(parent: &Element, names: &[&str]) -> Result<(), FormulaError> {
    let is_known = |child: &Element| is_unseen(child) || names.contains(&lower_name(child).as_str());
    match parent.elements().find(|child| !is_known(child)) {
        Some(unknown) => Err(FormulaError::named(&unknown.name)),
        None if parent.has_own_text() => Err(FormulaError::malformed(&parent.name)),
        None => Ok(()),
    }
}

fn table_row(cells: Vec<Element>) -> Element {
    element("mtr", cells.into_iter().map(|cell| element("mtd", [cell])))
}

fn lines(lines: Vec<Element>) -> Element {
    element("mtable", lines.into_iter().map(|line| table_row(vec![line])))
}

/// A fraction, a root, or another element with operands.
#[derive(Clone, Copy)]
struct Structure<'a> {
    source: &'a Element,
    context: Context,
}

impl Structure<'_> {
    fn convert(self, name: &str) -> Result<Element, FormulaError> {
        let properties = Properties::of(self.source);
        let marked = |side, sign| {
            self.operand("e")
                .map(|base| element(side, [base, token("mo", sign)]))
        };
        let side = if properties.value("pos") == Some("top") {
            "mover"
        } else {
            "munder"
        };
        match name {
            "f" => self.fraction(properties),
            "ssup" => self.layout("msup", &["e", "sup"]),
            "ssub" => self.layout("msub", &["e", "sub"]),
            "ssubsup" => self.layout("msubsup", &["e", "sub", "sup"]),
            "limlow" => self.layout("munder", &["e", "lim"]),
            "limupp" => self.layout("mover", &["e", "lim"]),
            "spre" => {
                let (base, below, above) = (self.operand("e")?, self.operand("sub")?, self.operand("sup")?);
                Ok(element(
                    "mmultiscripts",
                    [base, element("mprescripts", []), below, above],
                ))
            }
            "rad" => match self.optional("deg")? {
                Some(degree) => Ok(element("mroot", [self.operand("e")?, degree])),
                None => self.layout("msqrt", &["e"]),
            },
            "bar" => marked(side, "‾"),
            "groupchr" => marked(side, properties.value("chr").unwrap_or("⏟")),
            "acc" => Ok(with(
                marked("mover", properties.value("chr").unwrap_or("^"))?,
                "accent",
                "true",
            )),
            "d" => {
                let sign = |name, default| properties.value(name).unwrap_or(default);
                Ok(fenced(
                    sign("begChr", "("),
                    self.operands("e")?,
                    sign("sepChr", "|"),
                    sign("endChr", ")"),
                ))
            }
            "func" => Ok(row(vec![
                self.operand("fName")?,
                thin_space(),
                self.operand("e")?,
            ])),
            "nary" => self.large_operator(properties),
            "m" => self.matrix(),
            "eqarr" => {
                let context = self.context.in_array();
                Ok(lines(Self { context, ..self }.operands("e")?))
            }
            // The hidden content of a phantom must not reach the paper.
            "phant" if properties.switch("show") == Some(false) => {
                Ok(with(element("mspace", []), "width", "0.5em"))
            }
            "box" | "phant" => self.operand("e"),
            _ => Err(FormulaError::Unsupported(format!(
                "a box or a stroke (`{}`)",
                self.source.name
            ))),
        }
    }

    fn operands(self, name: &str) -> Result<Vec<Element>, FormulaError> {
        children_named(self.source, name)
            .map(|operand| content(operand, self.context).map(row))
            .collect()
    }

    fn operand(self, name: &str) -> Result<Element, FormulaError> {
        let only = <[Element; 1]>::try_from(self.operands(name)?);
        only.map(|[only]| only)
            .map_err(|_| FormulaError::malformed(&self.source.name))
    }

    /// Converts an optional operand, such as a degree or a limit. `None` if it is empty or hidden.
    fn optional(self, name: &str) -> Result<Option<Element>, FormulaError> {
        if Properties::of(self.source).is_on(&format!("{name}Hide")) {
            return Ok(None);
        }
        Ok(Some(row(self.operands(name)?)).filter(|operand| !operand.children.is_empty()))
    }

    fn layout(self, name: &str, operands: &[&str]) -> Result<Element, FormulaError> {
        let operands: Result<Vec<_>, _> = operands.iter().map(|operand| self.operand(operand)).collect();
        Ok(element(name, operands?))
    }

    fn fraction(self, properties: Properties<'_>) -> Result<Element, FormulaError> {
        let (above, below) = (self.operand("num")?, self.operand("den")?);
        match properties.value("type").unwrap_or("bar") {
            "bar" | "skw" => Ok(element("mfrac", [above, below])),
            "noBar" => Ok(with(element("mfrac", [above, below]), "linethickness", "0")),
            "lin" => Ok(row(vec![above, token("mo", "/"), below])),
            other => Err(FormulaError::named(other)),
        }
    }

    fn large_operator(self, properties: Properties<'_>) -> Result<Element, FormulaError> {
        let sign = properties.value("chr").unwrap_or("∫");
        let is_integral = sign.starts_with(|sign| ('∫'..='∳').contains(&sign));
        let [below, above, both] = if properties
            .value("limLoc")
            .map_or(is_integral, |place| place == "subSup")
        {
            ["msub", "msup", "msubsup"]
        } else {
            ["munder", "mover", "munderover"]
        };
        let sign = token("mo", sign);
        let operator = match (self.optional("sub")?, self.optional("sup")?) {
            (Some(from), Some(to)) => element(both, [sign, from, to]),
            (Some(from), None) => element(below, [sign, from]),
            (None, Some(to)) => element(above, [sign, to]),
            (None, None) => sign,
        };
        Ok(row(vec![operator, self.operand("e")?]))
    }

    fn matrix(self) -> Result<Element, FormulaError> {
        let rows = children_named(self.source, "mr").map(|source| {
            check_children(source, &["e"])?;
            Self { source, ..self }.operands("e").map(table_row)
        });
        Ok(element("mtable", rows.collect::<Result<Vec<_>, _>>()?))
    }
}
