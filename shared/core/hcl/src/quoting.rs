//! Writes HCL string literals.

/// Quotes a string, and escapes the template markers `${` and `%{`: `${x}` becomes `"$${x}"`.
pub fn quote(text: &str) -> String {
    let escaped: String = text.chars().map(escape_char).collect();
    format!("\"{}\"", escaped.replace("${", "$${").replace("%{", "%%{"))
}

/// Escapes a character for a quoted string. The engines do not know JSON's `\b` and `\f`.
pub fn escape_char(character: char) -> String {
    match character {
        '"' | '\\' => format!("\\{character}"),
        '\n' => "\\n".to_owned(),
        '\r' => "\\r".to_owned(),
        '\t' => "\\t".to_owned(),
        _ if character.is_control() => format!("\\u{:04x}", u32::from(character)),
        _ => character.to_string(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::parser::parse;

    #[test]
    fn the_parser_reads_a_quoted_text_as_it_was() {
        for text in
            ["plain", "a \"b\" \\ c", "one\r\ntwo\t\u{8}\u{c}", "${var.x} %{ if y }", "$${kept}", "100% $5 {}", "ü"]
        {
            let body = parse(format!("x = {}\n", quote(text)).as_bytes()).unwrap();
            assert_eq!(body.attributes[0].value.as_str(), Some(text));
        }
    }
}
