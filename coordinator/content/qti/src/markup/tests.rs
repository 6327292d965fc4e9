use super::*;
use crate::xml::parse;

/// The content of an element as XML, with the attributes that restyling sets.
fn written(parent: &Element) -> String {
    let one = |node: &Node| match node {
        Node::Text(text) => text.clone(),
        Node::Element(element) => {
            let set =
                ["type", "dir"].map(|name| element.attribute(name).map(|value| format!(" {name}={value}")));
            let set: String = set.into_iter().flatten().collect();
            format!("<{0}{set}>{1}</{0}>", element.name, written(element))
        }
    };
    parent.children.iter().map(one).collect()
}

fn restyled(css: &str, xml: &str) -> Result<String, String> {
    let mut body = parse(format!("<body>{xml}</body>").as_bytes()).unwrap();
    restyle(&mut body, &Stylesheet::parse(css)).map_err(|lost| lost.loss.to_string())?;
    Ok(written(&body))
}

fn span(style: &str, text: &str) -> Result<String, String> {
    restyled("", &format!("<span style=\"{style}\">{text}</span>"))
}

#[test]
fn styles_that_an_element_can_say_become_that_element() {
    for (style, expected) in [
        ("color: red; vertical-align: super;", "<sup>2</sup>"),
        ("FONT-WEIGHT: 700 !important", "<b>2</b>"),
        ("font-weight: bold; vertical-align: sub", "<sub><b>2</b></sub>"),
        ("text-decoration-line: underline line-through", "<u><s>2</s></u>"),
        ("font: italic 400 12px / 20px Arial", "<i>2</i>"),
        ("border-bottom: 1px solid rgb(0 0 0)", "<u>2</u>"),
        ("font-variant-position: super", "<sup>2</sup>"),
        ("direction: rtl", "<span dir=rtl>2</span>"),
        ("font-weight: bold; display: none", ""),
        ("mso-hide: all", ""),
    ] {
        assert_eq!(span(style, "2").as_deref(), Ok(expected), "{style}");
    }
    assert_eq!(
        span("text-transform: uppercase", "mw").unwrap(),
        "<span>MW</span>"
    );
}

#[test]
fn a_style_counts_on_every_element() {
    for (xml, expected) in [
        (
            "<p style='text-decoration: line-through'>a <b>b</b></p>",
            "<p><s>a <b>b</b></s></p>",
        ),
        (
            "<ul style='font-style: italic'> <li>a</li></ul>",
            "<ul> <li><i>a</i></li></ul>",
        ),
        ("<p hidden=''>a</p><b class='d-none'>b</b>c", "c"),
        ("<b style='font-weight: normal'>a</b>", "<span>a</span>"),
        (
            "<sup style='vertical-align: super; top: -1em'>a</sup>",
            "<sup>a</sup>",
        ),
        (
            "<ul style='list-style-type: decimal'><li>a</li></ul>",
            "<ol><li>a</li></ol>",
        ),
        (
            "<ul><li style='list-style: disc'>a</li><li>b</li></ul>",
            "<ul><li>a</li><li>b</li></ul>",
        ),
        ("<p class='QuesHead'>a</p>", "<p>a</p>"),
        ("<i class='qti-underline'>a</i>", "<i><u>a</u></i>"),
        (
            "<ol style='list-style: upper-roman'><li>a</li></ol>",
            "<ol type=I><li>a</li></ol>",
        ),
        (
            "<ol><li value='1' style='list-style-type: lower-alpha'>a</li></ol>",
            "<ol type=a><li>a</li></ol>",
        ),
        (
            "<ol style='list-style: none'><li>(i) a</li></ol>",
            "<ul><li>(i) a</li></ul>",
        ),
    ] {
        assert_eq!(restyled("", xml).as_deref(), Ok(expected), "{xml}");
    }
}

#[test]
fn a_style_that_is_not_known_to_be_layout_is_refused_by_name() {
    for style in [
        "text-decoration: overline",
        "text-decoration: underline double",
        "border-top: 1px solid",
        "border: solid windowtext 1pt",
        "vertical-align: 0.5em",
        "position: absolute",
        "display: block",
        "visibility: hidden",
        "opacity: 0",
        "transform: rotate(180deg)",
        "text-emphasis: dot",
        "unicode-bidi: bidi-override",
        "background: url(root.png)",
        "made-up: 1",
    ] {
        let why = span(style, "3").unwrap_err();
        assert!(why.contains(&format!("the style `{style}` of `span`")), "{why}");
    }
    assert!(
        span("white-space: pre", "a\n  b")
            .unwrap_err()
            .contains("white-space")
    );
    assert!(
        span("top: -4pt; position: relative", "2")
            .unwrap_err()
            .contains("top: -4pt")
    );
    assert!(
        span(
            "left: 90px; top: 40px; transform: scaleX(0.98)",
            "a line of a PDF"
        )
        .is_ok()
    );
    assert!(span("border-width: 0px; border-style: solid", "a").is_ok());
    assert!(span("white-space: pre-wrap", "a b").is_ok());
    assert!(span("position: relative; top: 3pt", "<img src='a.png'/>").is_ok());
}

#[test]
fn unknown_classes_and_attributes_are_refused_by_name() {
    for (xml, named) in [
        (
            "<span class='text-center overline'>3</span>",
            "the class `overline` of `span`",
        ),
        (
            "<p class='visually-hidden'>a</p>",
            "the class `visually-hidden` of `p`",
        ),
        ("<i class='fa fa-check'/>", "the class `fa-check` of `i`"),
        (
            "<ol reversed=''><li>a</li></ol>",
            "the attribute `reversed` of `ol`",
        ),
        (
            "<ol><li>a</li><li value='5'>b</li></ol>",
            "the attribute `value` of `li`",
        ),
        (
            "<ol><li type='a'>a</li><li>b</li></ol>",
            "`list-style-type: one for each item`",
        ),
        (
            "<ol class='qti-list-style-type-devanagari'/>",
            "`list-style-type: devanagari`",
        ),
        (
            "<math><mtable columnlines='solid'/></math>",
            "the attribute `columnlines`",
        ),
        (
            "<math><mi style='font-weight: bold'>v</mi></math>",
            "`font-weight: bold` of `mi`",
        ),
    ] {
        let why = restyled("", xml).unwrap_err();
        assert!(why.contains(named), "{why}");
    }
}

#[test]
fn text_that_its_colour_or_size_hides_is_refused() {
    for style in [
        "color: #FFF",
        "color: transparent",
        "font-size: 0px",
        "color: rgb(0, 0, 0); background: black",
    ] {
        assert!(
            span(style, "key").unwrap_err().starts_with("`key` is hidden"),
            "{style}"
        );
    }
    assert!(restyled("", "<td bgcolor='navy'><font color='white'>Year</font></td>").is_ok());
}

#[test]
fn the_font_symbol_becomes_unicode() {
    let drawn = span("font-family: Symbol", "p W \u{f070} ~ ³ ´ Ö å ò π");
    assert_eq!(drawn.unwrap(), "<span>π Ω π ∼ ≥ × √ ∑ ∫ π</span>");
    // The bar of a root, which stands over the next sign.
    assert!(
        span("font-family: Symbol", "`")
            .unwrap_err()
            .contains("the font Symbol")
    );
    let within = "<font face='Symbol'>a<span style='font-family: Arial'>a</span></font>";
    assert_eq!(restyled("", within).unwrap(), "<font>α<span>a</span></font>");
}

#[test]
fn a_font_is_dropped_only_where_it_draws_what_was_typed() {
    let in_font = |font: &str, text: &str| span(&format!("font-family: {font}"), text);
    for font in [
        "'Kruti Dev 010', Arial",
        "DevLys 010",
        "Shree-Dev-0714",
        "Sanskrit 99",
        "AMS Manthan",
    ] {
        assert!(
            in_font(font, "unh")
                .unwrap_err()
                .starts_with("`unh` is written in the font"),
            "{font}"
        );
        assert!(in_font(font, "नदी 12.").is_ok(), "{font}");
    }
    for font in ["Wingdings 2", "Webdings", "MT Extra", "Bookshelf Symbol 7"] {
        assert!(in_font(font, "4").unwrap_err().contains(font), "{font}");
    }
    for font in [
        "'Times New Roman',serif",
        "TimesNewRomanPSMT",
        "-apple-system",
        "Open Sans",
        "Segoe UI Symbol",
        "Mangal",
        "inherit",
    ] {
        assert!(in_font(font, "river").is_ok(), "{font}");
    }
    assert!(span("font: 14pt 'Kruti Dev 010'", "unh").is_err());
    assert!(in_font("Arial", "\u{f0fc}").unwrap_err().contains("U+F0FC"));
}

#[test]
fn a_stylesheet_says_what_its_classes_mean() {
    let css = "<!-- /* a */ @font-face { font-family: Symbol } span.stress { font-style: italic } .stress { font-style: normal }
        @media print { .stress { display: none } } .frame, td p { margin: 0 } a:link { text-decoration: underline }
        @media screen { .bar { text-decoration: overline } } .root::before { content: '√' } div .key { display: none } -->";
    let kept = restyled(css, "<p class='frame'><span class='stress'>a</span><a>b</a></p>");
    assert_eq!(kept.unwrap(), "<p><i>a</i><a>b</a></p>");
    for (class, named) in [("bar", "overline"), ("root", "content"), ("key", "div .key")] {
        let why = restyled(css, &format!("<span class='{class}'>3</span>")).unwrap_err();
        assert!(why.contains(named), "{why}");
    }
    assert!(restyled("body { font-family: DevLys 010 }", "unh").is_err());
}

#[test]
fn the_work_for_one_text_is_bounded() {
    let why = restyled(&".a { margin: 0 }".repeat(3_000), &"<br/>".repeat(1_000));
    assert_eq!(why, Err(Loss::TooManyStyles.to_string()));
}
