//! Tests of HTML as Word and Moodle's editors write it, imported as Moodle XML and as GIFT. Either candidates read what
//! the author saw, or the question is refused.

use crate::paper::{Source, read};

/// Imports a question with the stem `html`, and returns the text that candidates read or the error. Asserts that Moodle
/// XML and GIFT agree.
fn imported(html: &str) -> Result<String, String> {
    let xml = |format: &str| {
        format!(
            "<quiz>\n<question type='essay'><questiontext format='{format}'><text><![CDATA[{html}]]></text></questiontext></question></quiz>"
        )
    };
    let escaped = html.replace('\\', "\\\\").replace('{', "\\{").replace('}', "\\}");
    let files = [
        ("a.xml", xml("html")),
        ("a.xml", xml("moodle_auto_format")),
        ("a.gift", format!("\n[html]{escaped} {{}}")),
    ];
    let [first, others @ ..] = files.map(|(name, text)| {
        let source = Source {
            name,
            bytes: text.as_bytes(),
            format: None,
            language: "en",
            title: "T",
        };
        let read = read(source).map_err(|errors| errors.to_string());
        read.map(|imported| imported.paper.items[0].stem["en"].clone())
    });
    for other in others {
        assert_eq!(other.as_ref().ok(), first.as_ref().ok(), "{html}: {other:?}");
    }
    first
}

fn assert_refused(html: &str, named: &str) {
    let why = imported(html).err().unwrap_or_default();
    assert!(
        why.starts_with("line 2: ") && why.contains(named),
        "{html}: {why}"
    );
}

#[test]
fn an_equation_of_word_is_shown_and_its_other_objects_are_refused() {
    let half = "<m:oMath><m:f><m:num><m:r>1</m:r></m:num><m:den><m:r>2</m:r></m:den></m:f></m:oMath>";
    assert_eq!(imported(&format!("Take {half} of 6.")).unwrap(), "Take 1/2 of 6.");
    assert_eq!(
        imported(&format!("<p title=it's>3{half}<p title=it's>")).unwrap(),
        "3 1/2"
    );
    let pasted = "Find <!--[if gte msEquation 12]><m:oMath><m:rad><m:radPr><m:degHide m:val=\"on\"/><span\nstyle='font-family:\"Cambria Math\"'>\
        <m:ctrlPr></m:ctrlPr></span></m:radPr><m:deg></m:deg><m:e><i style='mso-bidi-font-style:normal'><span lang=EN-IN><m:r>4</m:r>\
        <m:r>&pi;</m:r></span></i><span style='display:none'><m:r>7</m:r></span></m:e></m:rad></m:oMath><![endif]--><![if !msEquation]><span>\
        <!--[if gte vml 1]><v:shape/><![endif]--><![if !vml]><img src='file:///C:/a.png'><![endif]></span><![endif]>.";
    assert_eq!(imported(pasted).unwrap(), "Find √(4π).");
    assert_refused(
        "Find <o:OLEObject ProgID='Equation.DSMT4'></o:OLEObject>.",
        "Insert > Equation",
    );
    assert_refused("Find <m:rad><m:e>81</m:e></m:rad>.", "`m:rad`");
    assert_refused("Find <v:shape><v:imagedata src='a.wmz'/></v:shape>.", "`v:shape`");
    assert_refused("Find <w:sym w:font='Symbol' w:char='F070'/>.", "`w:sym`");
    assert_refused("Find <script type='math/tex'>x^2</script>.", "`script`");
}

#[test]
fn content_in_a_conditional_comment_is_refused_unless_a_picture_shows_it() {
    let equation = "<!--[if gte msEquation 12]><m:oMath><m:borderBox/></m:oMath><![endif]-->";
    assert_refused(&format!("Find {equation}."), "`m:oMath`");
    assert_refused(
        &format!("<img src='a.png' alt='a'> Find {equation}."),
        "`m:oMath`",
    );
    assert_refused(
        "Find <!--[if mso]>half<![endif]--> of 6.",
        "conditional comment (`if mso`)",
    );
    assert_refused(
        r"Find <!--[if supportFields]><span></span> EQ \f(1,2) <![endif]-->.",
        r"EQ \f(1,2)",
    );
    let pictured =
        format!("Find {equation}<![if !msEquation]><span><img src='a.png' alt='x'></span><![endif]>.");
    assert_eq!(super::fragment(&pictured).unwrap().loss(), None);
}

#[test]
fn mathml_is_shown_as_browsers_can_draw_it() {
    for (html, shown) in [
        ("<math>\n<mfrac>\n<mn>3</mn> <mn>4</mn></mfrac></math>", "3/4"),
        (
            "<mml:math><mml:mi>&#x3C0;<!-- pi --></mml:mi><mml:mspace/></mml:math>",
            "π",
        ),
        (
            "<math><mfenced open='['><mn>1</mn><mn>2</mn></mfenced></math>",
            "[1,2)",
        ),
        (
            "<math><mn>0.</mn><menclose notation=top><mn>27</mn></menclose></math>",
            "0.(27)‾",
        ),
        (
            "<math><mstyle mathvariant='double-struck'><mi>R</mi><mi>A</mi></mstyle></math>",
            "ℝ𝔸",
        ),
        (
            "<math><semantics><mi>x</mi><annotation-xml><ci>y</ci></annotation-xml></semantics></math>",
            "x",
        ),
        (
            "<math><mmultiscripts><mi>C</mi><mprescripts/><none/><mn>14</mn></mmultiscripts></math>",
            "^14 C",
        ),
        (
            "<math><mi fontfamily=Symbol>p</mi><mo>&lt;</mo><mn>4</mn></math>",
            "π<4",
        ),
    ] {
        assert_eq!(imported(html).as_deref(), Ok(shown), "{html}");
    }
    let linked = super::fragment("<math href='x' onclick='y'><mi mathvariant=normal>m</mi></math>").unwrap();
    assert_eq!(linked.html(), "<math><mi mathvariant=\"normal\">m</mi></math>");
    assert!(imported(&"<math><msup><mi>x</mi><mn>2</mn></msup></math> ".repeat(600)).is_ok());
}

#[test]
fn mathml_that_a_browser_would_draw_otherwise_is_refused() {
    for (html, named) in [
        ("<math><mfrac><mn>3</mn></mfrac></math>", "`mfrac`"),
        ("<math><msqrt><mn>3</mn></math>", "incomplete"),
        ("<math>3</math>", "incomplete"),
        ("<math><mstack><mn>3</mn></mstack></math>", "`mstack`"),
        ("<math><mtext><img src='a.png'/></mtext></math>", "`img`"),
        (
            "<math><menclose notation='updiagonalstrike'/></math>",
            "updiagonalstrike",
        ),
        ("<math><mtable columnlines='solid'/></math>", "`columnlines`"),
        ("Find <mfrac><mn>3</mn><mn>4</mn></mfrac>", "`mfrac`"),
    ] {
        assert_refused(html, named);
    }
}

#[test]
fn the_font_symbol_is_shown_as_its_signs() {
    let ohms = imported("Is it 5 <span style='font-family:Symbol;mso-char-type:symbol'><b>W</b></span>?");
    assert_eq!(ohms.unwrap(), "Is it 5 Ω?");
    // An element that is never closed ends where a browser ends it.
    let open = imported("<p><span style='font-family:&quot;Symbol&quot;'>p<p>p");
    assert_eq!(open.unwrap(), "π\np");
}

#[test]
fn a_bar_over_a_digit_is_refused() {
    assert_refused(
        "0.<span style='text-decoration:overline'>6</span>",
        "`text-decoration: overline`",
    );
    assert_refused(
        "<style>.r{border-top:1px solid}</style>0.<span class=r>6</span>",
        "`border-top: 1px solid`",
    );
}

#[test]
fn text_in_a_legacy_font_is_refused() {
    assert_refused(
        "<p style='font-family:\"Kruti Dev 010\"'><b>Hkkjr</b></p>",
        "the font Kruti Dev 010",
    );
    assert_refused("<FONT FACE='DevLys 010'>Hkkjr</FONT>", "the font DevLys 010");
    assert_refused(
        "Which is <span style='font-family:Wingdings'>ü</span>?",
        "the font Wingdings",
    );
    assert_refused("Is \u{f0fc} a tick?", "U+F0FC");
}

#[test]
fn hidden_text_stays_hidden_and_struck_text_stays_struck() {
    assert_eq!(
        imported("<p>Why?</p><p style='display:none'>Because.</p>").unwrap(),
        "Why?"
    );
    let struck = super::fragment("<strike>a</strike><del>b</del><p style='text-decoration:line-through'>c");
    assert_eq!(struck.unwrap().html(), "<s>a</s><s>b</s><p><s>c</s></p>");
    assert_eq!(imported("<center>3</center><center>4</center>").unwrap(), "3\n4");
}

#[test]
fn ordinary_html_of_editors_and_word_is_imported() {
    for html in [
        "<p dir='ltr' style='text-align: left;'><span style='color: rgb(239, 69, 64); font-size: 0.9375rem;' class=''>Why?</span><br></p>",
        "<!--[if gte mso 9]><xml><w:WordDocument><w:View>Normal</w:View><m:mathPr><m:mathFont m:val='Cambria Math'/></m:mathPr>\
         </w:WordDocument></xml><![endif]--><!--[if gte mso 10]><style>table.MsoNormalTable{mso-style-noshow:yes}</style><![endif]-->\
         <!--StartFragment--><p class=MsoNormal style='margin-bottom:0cm;line-height:115%;tab-stops:36.0pt;text-autospace:none'>\
         <span lang=EN-IN style='font-size:12.0pt;font-family:\"Times New Roman\",serif;mso-bidi-font-family:Mangal;color:black;\
         border:none windowtext 1.0pt;background:yellow'><st1:place w:st='on'><span class=SpellE>Why</span></st1:place>?<o:p></o:p></span></p>",
        "<b style='font-weight:normal;' id='docs-internal-guid-1'><span style='font-family:Arial,sans-serif;background-color:transparent;\
         font-weight:400;font-variant:normal;text-decoration:none;vertical-align:baseline;white-space:pre-wrap;'>Why?</span></b>",
        "<span style='font-family: -apple-system, Roboto; orphans: 2; text-transform: none; -webkit-text-stroke-width: 0px; \
         text-decoration-style: initial; display: inline !important; float: none; --tw-ring: 0; border: 0px solid;'>Why?</span>",
        "<span style=\"font-family:\" times=\"\" new=\"\" roman\",\"serif\"\"=\"\">Why?</span>",
        "<div class='editor-indent mt-2'><span class='TextRun SCXW12 BCX0' data-contrast='auto'><font size=3 face=Verdana>Why?</font></span></div>",
        "<table class='table table-bordered MsoTableGrid' border=1 cellpadding=0 style='border-collapse:collapse'><colgroup><col width=9>\
         </colgroup><tr><td valign=top style='border:solid windowtext 1pt;vertical-align:top'>Why?</td></tr></table>",
    ] {
        assert_eq!(imported(html).as_deref(), Ok("Why?"), "{html}");
    }
}

#[test]
fn the_bullets_of_words_lists_are_bullets() {
    for (font, bullet) in [("Symbol", '·'), ("Wingdings", '§')] {
        let html = format!(
            "<p class=MsoListParagraph style='text-indent:-18pt;mso-list:l0 level1 lfo1'><!--[if !supportLists]--><span \
             style='font-family:{font}'><span style='mso-list:Ignore'>{bullet}<span style='font:7.0pt \"Times New Roman\"'> </span></span>\
             </span><!--[endif]-->Tapi</p>"
        );
        assert_eq!(imported(&html).as_deref(), Ok("• Tapi"));
    }
}

#[test]
fn a_line_that_ends_within_a_tag_is_no_line_of_the_text() {
    let fragment =
        super::fragment_with_lines("<span\nstyle='color:red;\nfont-weight:bold'>a\nb</span>").unwrap();
    assert_eq!((fragment.html(), fragment.loss()), ("<b>a<br>b</b>", None));
}
