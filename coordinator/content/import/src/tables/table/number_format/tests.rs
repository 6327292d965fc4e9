use calamine::{ExcelDateTime, ExcelDateTimeType};
use proptest::prelude::*;

use super::*;

fn number(value: f64, code: &str) -> Result<String, NotShown> {
    super::number(exact(value)?, code)
}

#[test]
fn numbers_are_told_as_their_format_shows_them() {
    for (value, code, shown) in [
        (20.0, "General", "20"),
        (3.0 * 1.1, "General", "3.3"),
        (0.1 + 0.2, "General", "0.3"),
        (-0.5, "General", "-0.5"),
        (123_456_789_012.0, "General", "123456789012"),
        (0.000_001_5, "General", "0.0000015"),
        (7.0, "000", "007"),
        (7.0, "@", "7"),
        (12.5, "0.00", "12.50"),
        (1234.5, "#,##0.00", "1,234.50"),
        (12_345_678.0, "#,##0", "12,345,678"),
        (0.2, "0%", "20%"),
        (0.125, "0.0%", "12.5%"),
        (0.5, "# ?/?", "1/2"),
        (1.5, "# ?/?", "1 1/2"),
        (0.75, "# ??/??", "3/4"),
        (0.25, "# ?/8", "2/8"),
        (3.0, "# ?/?", "3"),
        (2.5, "?/?", "5/2"),
        (1250.0, "[$₹-4009]\\ #,##0", "₹ 1,250"),
        (125_000.0, "[$₹-4009]\\ #,##0", "₹ 1,25,000"),
        (12_500_000.0, "[$₹-4009] #,##0.00", "₹ 1,25,00,000.00"),
        (
            1_250_000.0,
            "[>=10000000]##\\,##\\,##\\,##0;[>=100000]##\\,##\\,##0;##,##0",
            "12,50,000",
        ),
        (1_250_000.0, "[$₹-4009] #,##0", "₹ 12,50,000"),
        (1250.0, "\"Rs \"#,##0", "Rs 1,250"),
        (-5.0, "0;(0)", "(5)"),
        (-5.0, "0.0", "-5.0"),
        (0.0, "0;-0;\"nil\"", "nil"),
        (-5.0, "#,##0 ;[Red](#,##0)", "(5)"),
        (0.0, "_(* #,##0_);_(* (#,##0);_(* \"-\"_);_(@_)", "-"),
        (5.0, "0 \"kg\"", "5 kg"),
        (9_876_543_210.0, "00000\\-00000", "98765-43210"),
        (2_500_000.0, "0.0,,\"M\"", "2.5M"),
        (1500.0, "0.00E+00", "1.50E+03"),
        (0.000_16, "0.0E+00", "1.6E-04"),
        (0.5, ".00", ".50"),
        (5.0, "0.##", "5."),
        (2.345, "0.00", "2.35"),
    ] {
        assert_eq!(number(value, code).as_deref(), Ok(shown), "{value} as {code}");
    }
}

#[test]
fn what_cannot_be_told_is_refused_by_name() {
    assert_eq!(number(2_026_016_401_234_560.0, "0"), Err(NotShown::TooLong));
    let told = number(1.0, "0 [").unwrap_err().to_string();
    assert!(told.contains("`0 [`"), "{told}");
    let value = ExcelDateTime::new(17_394.0, ExcelDateTimeType::DateTime, false);
    assert_eq!(date(&value, "mm-dd-yy", Some(14)), Err(NotShown::OfTheComputer));
    // The third of April 2026, where somebody typed 3/4 or 4/3.
    let value = ExcelDateTime::new(46_115.0, ExcelDateTimeType::DateTime, false);
    for code in ["mm/dd/yy", "DD/MM/YY", "m/d/yyyy", "[$-4009]dd\\/mm\\/yy"] {
        assert!(
            matches!(date(&value, code, None), Err(NotShown::Instead(_))),
            "{code}"
        );
    }
    assert_eq!(date(&value, "dd-mm-yyyy", None).as_deref(), Ok("03-04-2026"));
}

#[test]
fn dates_and_times_are_told_as_their_format_shows_them() {
    for (value, code, shown) in [
        (17_394.0, "dd-mm-yyyy", "15-08-1947"),
        (17_394.0, "d/m/yy", "15/8/47"),
        (17_394.0, "d-mmm-yy", "15-Aug-47"),
        (17_394.0, "[$-409]dddd, d mmmm yyyy;@", "Friday, 15 August 1947"),
        (0.375, "h:mm AM/PM", "9:00 AM"),
        (0.583_333_333_333_333_4, "h:mm AM/PM", "2:00 PM"),
        (0.0, "h:mm AM/PM", "12:00 AM"),
        (0.583_333_333_333_333_4, "hh:mm:ss", "14:00:00"),
        (1.25, "[h]:mm", "30:00"),
        (0.000_7, "mm:ss", "01:00"),
    ] {
        let value = ExcelDateTime::new(value, ExcelDateTimeType::DateTime, false);
        assert_eq!(date(&value, code, None).as_deref(), Ok(shown), "{code}");
    }
}

proptest! {
    #[test]
    fn no_number_and_no_code_make_it_panic(value in any::<f64>(), small in -1e6..1e6, code in "[0#?.,%/E+;\"\\\\\\[\\]<>$₹a-z _*@-]{0,12}") {
        for value in [value, small] {
            let _ = number(value, &code);
            let value = ExcelDateTime::new(value, ExcelDateTimeType::DateTime, false);
            let _ = date(&value, &code, None);
        }
    }
}
