//! Tables for spreadsheets, as comma-separated values (RFC 4180).

use plangate_base::display::inert;

/// The characters with which a cell begins that a spreadsheet executes as a formula, also in their full-width forms.
const FORMULA: [char; 8] = ['=', '+', '-', '@', '＝', '＋', '－', '＠'];

/// A table with a line of names. The byte order mark makes spreadsheets read it as UTF-8.
pub fn csv<const N: usize>(names: [&str; N], rows: impl IntoIterator<Item = [String; N]>) -> String {
    let mut text = format!("\u{feff}{}\r\n", names.join(","));
    for row in rows {
        text.push_str(&row.map(|value| cell(&value)).join(","));
        text.push_str("\r\n");
    }
    text
}

/// A cell in quotes. A text that a spreadsheet would execute gets an apostrophe in front, which keeps it a text.
fn cell(value: &str) -> String {
    let value = inert(value);
    let is_formula = value.trim_start().starts_with(FORMULA);
    format!("\"{}{}\"", if is_formula { "'" } else { "" }, value.replace('"', "\"\""))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn texts_stay_texts_in_a_spreadsheet() {
        for (value, expected) in [
            ("Müller, \"Ana\"", "\"Müller, \"\"Ana\"\"\""),
            ("=HYPERLINK(\"https://example.com\")", "\"'=HYPERLINK(\"\"https://example.com\"\")\""),
            ("+1", "\"'+1\""),
            ("-2+3", "\"'-2+3\""),
            ("@SUM(A1)", "\"'@SUM(A1)\""),
            ("  =1", "\"'  =1\""),
            ("＝1", "\"'＝1\""),
            ("2026-11-30", "\"2026-11-30\""),
            ("", "\"\""),
        ] {
            assert_eq!(cell(value), expected);
        }
        assert!(!cell("a\r\n=1").contains('\n'), "a line break does not begin a new row");
        assert!(!cell("\t=1").starts_with("\"\t"));
    }

    #[test]
    fn table_has_names_and_rows() {
        let rows = [["1".to_owned(), "x".to_owned()]];
        assert_eq!(csv(["a", "b"], rows), "\u{feff}a,b\r\n\"1\",\"x\"\r\n");
    }
}
