//! Formulas from the file to the paper. The oracle of the property tests is a formula that is generated in all three notations at once.

use proptest::{prelude::*, sample::select, test_runner::RngSeed};
use protocol::paper::{Item, Node};

use super::{FormulaError, latex, omml};
use crate::{
    format::Format,
    paper::{Source, read},
    sanitise::fragment,
};

fn item(format: Format, file: &str) -> Result<Item, String> {
    let source = Source {
        name: "",
        bytes: file.as_bytes(),
        format: Some(format),
        language: "en",
        title: "T",
    };
    Ok(read(source)
        .map_err(|errors| errors.to_string())?
        .paper
        .items
        .remove(0))
}

fn in_table(text: &str) -> Result<Item, String> {
    item(Format::Csv, &format!("stem,a,b,key\n\"{text}\",one,two,A\n"))
}

fn in_moodle(text: &str) -> Result<Item, String> {
    let question = format!(
        "<question type='essay'><questiontext format='html'><text>{text}</text></questiontext></question>"
    );
    item(Format::MoodleXml, &format!("<quiz>{question}</quiz>"))
}

fn equation(content: &str) -> Result<String, FormulaError> {
    let xml = format!("<m:oMath xmlns:m='m' xmlns:w='w'>{content}</m:oMath>");
    omml::to_mathml(&qti::xml::parse(xml.as_bytes()).unwrap())
}

/// An equation in which `[x]` is short for a run, as plain text.
fn equation_text(content: &str) -> Result<String, String> {
    let mathml = equation(&content.replace('[', "<r><t>").replace(']', "</t></r>"));
    let shown = fragment(&mathml.map_err(|error| error.to_string())?).unwrap();
    shown
        .loss()
        .map_or_else(|| Ok(shown.text()), |loss| Err(loss.to_string()))
}

#[test]
fn tex_is_typeset_and_prices_stay() {
    for (written, shown) in [
        (
            r"Add $2\frac{1}{2}$ and \(\sqrt[3]{x+1}\).",
            "Add 2 1/2 and √[3](x+1).",
        ),
        (
            r"A pen costs $5 and a book $9. Find $\frac59$.",
            "A pen costs $5 and a book $9. Find 5/9.",
        ),
        (r"Pay \$5 or $\$x$.", "Pay $5 or $x."),
        (
            "If P $ Q is $P^2$, what is R $ S?",
            "If P $ Q is P^2, what is R $ S?",
        ),
        (r"Is $25% \times 8$ even?", "Is 25%×8 even?"),
        (
            r"H$_2$O at 30$^\circ$C, 3$\times$4, the $n$th",
            "H_2O at 30°C, 3×4, the nth",
        ),
        ("Use $V = lbh$.", "Use V=lbh."),
        ("Find $x + 2 $.", "Find x+2."),
        ("Fill $5 + $6 = $ ___", "Fill $5 + $6 = $ ___"),
        ("Is it $<$?", "Is it <?"),
        (r"$x$ची किंमत $१२ \text{ चौ. सेमी}$", "xची किंमत १२ चौ. सेमी"),
        ("Solve\n$$x +\n1$$\nand $ y = 2 $ now", "Solve\nx+1\nand y=2 now"),
        (r"Fill $1+\underline{\phantom{42}}\mbox{ kg}$", "Fill 1+__ kg"),
        ("|$x$|$y$|\n|1|2|", "x y\n1 2"),
    ] {
        assert_eq!(in_table(written).expect(written).stem["en"], shown);
    }
    let blank = in_table(r"Fill $\phantom{42}$").unwrap();
    assert!(!format!("{blank:?}").contains("42"));
}

/// A question is recognised in other papers by its plain text, whatever its spaces. So the converter's markup must not change that.
#[test]
fn functions_keep_their_plain_text() {
    for (written, plain) in [
        (r"$2\sin^2\theta$", "2sin^2θ"),
        (r"$\log_2 8$", "log_28"),
        (r"$\lim_{x\to0}f(x)$", "lim_(x→0)f(x)"),
        (r"$\frac{\cos x}{2}$", "(cosx)/2"),
    ] {
        assert_eq!(
            in_table(written).expect(written).stem["en"].replace(' ', ""),
            plain
        );
    }
}

#[test]
fn tex_that_would_lose_its_meaning_is_refused_by_name() {
    for (written, named) in [
        (r"$\cancel{2}$", "a stroke"),
        (r"$\ce{H2O}$", r#""\ce""#),
        (r"$\def\a{\a\a}\a$", r#""\def""#),
        (r"$\newcommand{\a}{\a\a}\a$", r#""\newcommand""#),
        (r"$\gdef\a#1{{{{{#1}}}}}\a{\a{\a x}}$", r#""\gdef""#),
        (r"$\let\a\sqrt\a2$", r#""\let""#),
        (r"$\color{white}x$", "`color`"),
        (r"$1\\2$", "a line break"),
        (r"$\begin{array}{r}1\\\hline 2\end{array}$", "lines in an array"),
        (r"\(x % 2\)", "comment"),
        (r"\(लांबी\)", r"`\text{…}`"),
        (r"$x$ and \frac{1}{2}", r"between \( and \)"),
        ("=$A$1^2+$B$1", r"between \( and \)"),
        ("P $ Q ^ R $ S", r"between \( and \)"),
    ] {
        let why = in_table(&format!("Find {written}")).expect_err(written);
        assert!(
            why.starts_with("line 2") && why.contains(named),
            "{written}: {why}"
        );
    }
    assert!(
        item(Format::Gift, r"Type it. {=$\frac{1}{2}$}")
            .unwrap_err()
            .contains("to be typed")
    );
    assert!(in_moodle(r"$x$ and \(a<b>+1</b>\)").is_err());
}

#[test]
fn gift_takes_formulas_with_and_without_its_escapes() {
    for (written, shown) in [
        (r"$x = \frac{1}{2}$", "x=1/2"),
        (r"$x \= \frac\{1\}\{2\}$", "x=1/2"),
        (r"\\(x \\neq \\frac\{1\}\{2\}\\)", "x≠1/2"),
        (r"\(x \neq 2\)", "x≠2"),
        (r"$A = \{1\} \cup \{2\}$", "A={1}∪{2}"),
        (r"$\\\{x\\\}$", "{x}"),
        (r"$\{x^{2}\}$", "{x^2}"),
        (r"$\{x\}^\{2\}$", "x^2"),
        (r"$\frac{F}{T}$", "F/T"),
        (r"$a<b$ or $c>d$", "a<b or c>d"),
        (r"$\begin{matrix}1&2\\3&4\end{matrix}$", "1, 2; 3, 4"),
        ("$5", "$5"),
    ] {
        let item = item(Format::Gift, &format!("Is it {written}? {{={written} ~6$}}")).expect(written);
        let options: Vec<&str> = item
            .kind
            .options()
            .iter()
            .map(|option| option.text["en"].as_str())
            .collect();
        assert_eq!(item.stem["en"], format!("Is it {shown}?"));
        assert_eq!(options, [shown, "6$"]);
    }
    assert!(item(Format::Gift, "How much? {=$5 =5$}").is_ok());
}

#[test]
fn moodle_xml_may_have_entities_elements_and_pictures_of_html() {
    let written = "H&uarr; <math><mfrac><mn>3</mn><mn>4</mn></mfrac></math>";
    assert_eq!(in_moodle(written).unwrap().stem["en"], "H↑ 3/4");
    assert!(in_moodle("&nothing;").unwrap_err().contains("nothing"));
    let pictured = |data: &str| {
        in_moodle(&format!(
            "<![CDATA[See <img alt='a dot' src='data:image/png;base64,{data}'>]]>"
        ))
    };
    let dot =
        "iVBORw0KGgoAAAANSUhEUgAAAAEAAAABCAYAAAAfFcSJAAAADUlEQVR42mNk+M9QDwADhgGAWjR9awAAAABJRU5ErkJggg";
    for data in [format!("{dot}=="), format!("{dot}AA{}", "AAAA".repeat(10_000))] {
        assert!(matches!(pictured(&data).unwrap().body["en"][1], Node::Image(_)));
    }
    assert!(pictured("PHN2Zy8+").unwrap_err().contains("the picture `pasted`"));
}

#[test]
fn words_structures_are_read_with_their_defaults() {
    for (written, shown) in [
        ("<d><e>[a]</e><e>[b]</e></d>", "(a|b)"),
        (
            "<d><dPr><begChr m:val='{'/><endChr m:val=''/></dPr><e><eqArr><e>[x&amp;=1]</e><e>[y]</e></eqArr></e></d>",
            "{x=1; y",
        ),
        (
            "<nary><naryPr><supHide/></naryPr><sub>[0]</sub><sup>[9]</sup><e>[x]</e></nary>",
            "∫_0 x",
        ),
        (
            "<func><fName><limLow><e>[lim]</e><lim>[n]</lim></limLow></fName><e>[a]</e></func>",
            "lim_n a",
        ),
        ("<m><mr><e>[1]</e><e>[2]</e></mr></m>", "1, 2"),
        ("<acc><e>[i]</e></acc>", "(i)^"),
        ("<r><w:sym w:font='Symbol' w:char='F070'/></r>", "π"),
        ("<r><rPr><sty m:val='b'/></rPr><t>v</t></r>", "𝐯"),
        ("<r><rPr><sty m:val='bi'/></rPr><t>2x</t></r>", "2x"),
    ] {
        assert_eq!(equation_text(written).as_deref(), Ok(shown), "{written}");
    }
    let cut = equation("<r><t>1</t></r><r><t>2.5 से</t></r><r><t>मी</t></r>").unwrap();
    assert_eq!(cut, "<math><mn>12.5</mn><mtext>\u{a0}सेमी</mtext></math>");
}

#[test]
fn what_word_does_not_show_is_left_out_and_what_is_not_understood_is_named() {
    for unseen in [
        "<w:del>[7]</w:del>",
        "<w:moveFrom>[7]</w:moveFrom>",
        "<r><w:del><t>7</t></w:del></r>",
        "<r><w:rPr><w:vanish/></w:rPr><t>7</t></r>",
        "<r><w:ins><w:rPr><w:vanish/></w:rPr><t>7</t></w:ins></r>",
        "<rad><radPr><ctrlPr><w:del/></ctrlPr></radPr><e><w:del>[7]</w:del></e></rad>",
    ] {
        assert_eq!(
            equation_text(&format!("[1]{unseen}")).as_deref(),
            Ok("1"),
            "{unseen}"
        );
    }
    for (written, named) in [
        (
            "<rad><radPr><ctrlPr><w:del/></ctrlPr></radPr><e>[7]</e></rad>",
            "tracked changes",
        ),
        ("<borderBox><e>[7]</e></borderBox>", "`borderBox`"),
        ("<r><w:drawing/></r>", "`drawing`"),
        ("<f><num>[1]</num></f>", "incomplete at `f`"),
        ("<r><w:rPr><w:strike/></w:rPr><t>7</t></r>", "struck through"),
        (
            "<r><w:rPr><w:rFonts w:ascii='Kruti Dev 010'/></w:rPr><t>Hk</t></r>",
            "Kruti Dev",
        ),
    ] {
        assert!(equation_text(written).unwrap_err().contains(named), "{written}");
    }
}

#[test]
fn no_nesting_overflows_half_of_a_threads_stack() {
    let nest = || {
        let pairs = [
            ("{", "}"),
            (r"\sqrt", ""),
            ("x^{", "}"),
            (r"\left(", r"\right)"),
            (r"\bf", ""),
            (r"\pmod{", "}"),
            ("'", ""),
            ("(", ")"),
            ("√", ""),
            (r"\sqrt[", "]x"),
            (r"\hat", ""),
        ];
        for (open, close) in pairs {
            for depth in [2, 12, 13, 30, 60, 99, 160, 199, 990, 100_000] {
                let _ = latex::to_mathml(&format!("{} x{}", open.repeat(depth), close.repeat(depth)));
            }
        }
        let roots = |depth| {
            equation(&format!(
                "{}{}",
                "<rad><e>".repeat(depth),
                "</e></rad>".repeat(depth)
            ))
        };
        assert!(roots(30).is_ok());
        assert_eq!(roots(40), Err(FormulaError::TooLarge));
    };
    std::thread::Builder::new()
        .stack_size(1 << 20)
        .spawn(nest)
        .unwrap()
        .join()
        .unwrap();
    let deep = format!("${}x{}$", r"\sqrt{".repeat(40), "}".repeat(40));
    assert!(in_table(&deep).unwrap_err().contains("too deeply"));
}

/// Structures in TeX, OMML and MathML, with the operands `①` and `②`.
const STRUCTURES: [[&str; 3]; 8] = [
    ["①+②", "①<r><t>+</t></r>②", "①<mo>+</mo>②"],
    [
        r"\frac{①}{②}",
        "<f><num>①</num><den>②</den></f>",
        "<mfrac><mrow>①</mrow><mrow>②</mrow></mfrac>",
    ],
    [
        "{①}^{②}",
        "<sSup><e>①</e><sup>②</sup></sSup>",
        "<msup><mrow>①</mrow><mrow>②</mrow></msup>",
    ],
    [
        "{①}_{②}",
        "<sSub><e>①</e><sub>②</sub></sSub>",
        "<msub><mrow>①</mrow><mrow>②</mrow></msub>",
    ],
    [
        r"\sqrt{①}",
        "<rad><deg/><e>①</e></rad>",
        "<msqrt><mrow>①</mrow></msqrt>",
    ],
    [
        r"\sqrt[{②}]{①}",
        "<rad><deg>②</deg><e>①</e></rad>",
        "<mroot><mrow>①</mrow><mrow>②</mrow></mroot>",
    ],
    [r"\left(①\right)", "<d><e>①</e></d>", "<mo>(</mo>①<mo>)</mo>"],
    [
        r"\overline{①}",
        "<bar><barPr><pos m:val='top'/></barPr><e>①</e></bar>",
        "<mover><mrow>①</mrow><mo>‾</mo></mover>",
    ],
];

fn any_formula() -> impl Strategy<Value = [String; 3]> {
    let leaf = |name: &str, text: String| {
        [
            text.clone(),
            format!("<r><t>{text}</t></r>"),
            format!("<{name}>{text}</{name}>"),
        ]
    };
    let leaves = prop_oneof![
        "[0-9]{1,3}|[०-९]{2}".prop_map(move |text| leaf("mn", text)),
        "[a-zπθ]".prop_map(move |text| leaf("mi", text))
    ];
    leaves.prop_recursive(4, 16, 2, |inner| {
        (select(&STRUCTURES[..]), inner.clone(), inner).prop_map(|(forms, one, other)| {
            std::array::from_fn(|at| forms[at].replace('①', &one[at]).replace('②', &other[at]))
        })
    })
}

/// The structure without attributes, and without rows that only group.
fn shape(node: &Node) -> String {
    match node {
        Node::Element(element) => {
            let parts: Vec<String> = element.content.iter().map(shape).collect();
            match element.tag.as_str() {
                "math" | "mrow" => parts.concat(),
                tag => format!("{tag}{parts:?}"),
            }
        }
        other => format!("{other:?}"),
    }
}

const TEX_PIECES: &str = r"$ $$ \( \) \[ \] { } { } \{ \} [ ] ^ _ & \\ \ % # ~ = < ' x 1 . क ́ \frac \sqrt \left \right \text \not \over \pmod \bra \cosec \mathbf \big \begin{array} \end{array} \begin{cases} \end{cases} \hspace \limits \operatorname";

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), failure_persistence: None, ..ProptestConfig::default() })]

    #[test]
    fn a_formula_is_the_same_in_every_notation_and_format([tex, word, mathml] in any_formula()) {
        let expected = shape(&Node::Element(crate::sanitise::formula_within(&format!("<math>{mathml}</math>"), 0).unwrap()));
        let exported = format!(r"\({tex}\)").replace('\\', r"\\").replace('{', r"\{").replace('}', r"\}");
        for read in [
            in_table(&format!("Find ${tex}$")),
            item(Format::Aiken, &format!("Find $${tex}$$\nA. one\nB. two\nANSWER: A\n")),
            item(Format::Gift, &format!("Find ${tex}$ {{T}}")),
            item(Format::Gift, &format!("Find {exported} {{T}}")),
            in_moodle(&format!(r"Find \[{tex}\]")),
            in_moodle(&format!("Find <math>{mathml}</math>")),
            in_moodle(&format!("Find {}", equation(&word).unwrap())),
        ] {
            prop_assert_eq!(&shape(&read.unwrap().body["en"][1]), &expected);
        }
    }

    #[test]
    fn any_tex_is_refused_or_passes_the_sanitiser(pieces in prop::collection::vec(select(TEX_PIECES.split(' ').chain([" "; 6]).collect::<Vec<_>>()), 1..9)) {
        let source = pieces.concat();
        if let Ok(mathml) = latex::to_mathml(&source) {
            let shown = fragment(&mathml).unwrap();
            prop_assert!(shown.loss().is_none() && shown.dropped().is_empty(), "{shown:?}");
        }
        let _ = item(Format::Gift, &format!("${source}$ {{={source} ~b}}"));
    }
}
