//! Values as Python writes them. Comment markers and finding ids are digests of such text, and must stay those of earlier releases.

use icu_properties::CodePointMapData;
use icu_properties::props::{GeneralCategory, GeneralCategoryGroup};
use serde_json::{Number, Value};

/// `str.isprintable`.
pub(crate) fn is_printable(c: char) -> bool {
    let category = CodePointMapData::<GeneralCategory>::new().get(c);
    c == ' ' || !GeneralCategoryGroup::Other.union(GeneralCategoryGroup::Separator).contains(category)
}

/// `repr` of a list of strings and `None`.
pub(crate) fn list_repr(items: &[Option<String>]) -> String {
    let items: Vec<String> =
        items.iter().map(|item| item.as_deref().map_or_else(|| "None".to_owned(), string_repr)).collect();
    format!("[{}]", items.join(", "))
}

fn string_repr(text: &str) -> String {
    let quote = if text.contains('\'') && !text.contains('"') { '"' } else { '\'' };
    let escape = |c: char| match c {
        '\t' => r"\t".to_owned(),
        '\n' => r"\n".to_owned(),
        '\r' => r"\r".to_owned(),
        _ if c == '\\' || c == quote => format!(r"\{c}"),
        _ if is_printable(c) => c.to_string(),
        '\0'..='\u{ff}' => format!(r"\x{:02x}", u32::from(c)),
        '\u{100}'..='\u{ffff}' => format!(r"\u{:04x}", u32::from(c)),
        _ => format!(r"\U{:08x}", u32::from(c)),
    };
    format!("{quote}{}{quote}", text.chars().map(escape).collect::<String>())
}

/// `json.dumps` with `sort_keys`.
pub(crate) fn json(value: &Value) -> String {
    match value {
        Value::Null | Value::Bool(_) => value.to_string(),
        Value::Number(number) => json_number(number),
        Value::String(text) => json_string(text),
        Value::Array(items) => format!("[{}]", items.iter().map(json).collect::<Vec<_>>().join(", ")),
        Value::Object(fields) => {
            let mut fields: Vec<_> = fields.iter().collect();
            fields.sort_by_key(|(key, _)| *key);
            let fields: Vec<String> =
                fields.iter().map(|(key, value)| format!("{}: {}", json_string(key), json(value))).collect();
            format!("{{{}}}", fields.join(", "))
        }
    }
}

fn json_string(text: &str) -> String {
    let escape = |unit: u16| match u8::try_from(unit) {
        Ok(byte @ ..=b'~') => char::from(byte).to_string(),
        _ => format!(r"\u{unit:04x}"),
    };
    Value::from(text).to_string().encode_utf16().map(escape).collect()
}

fn json_number(number: &Number) -> String {
    let written = number.to_string();
    let Some(float) = number.as_f64() else { return written };
    if !written.contains(['.', 'e', 'E']) {
        return written;
    }

    // Rust chooses the same digits, and an exponent for the same numbers. Python gives that a sign and two digits.
    let shortest = format!("{float:?}");
    match shortest.split_once('e').map(|(digits, exponent)| (digits, exponent.parse::<i32>())) {
        Some((digits, Ok(exponent))) => format!("{digits}e{exponent:+03}"),
        _ => shortest,
    }
}
