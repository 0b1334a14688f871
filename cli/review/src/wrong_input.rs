//! Recognizes what people pass in place of plan JSON, and says what to run instead. No message quotes the file.

use plangate_base::display::{inert, shell_word};
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::Value;

const HOW_TO_PLAN: &str =
    "run `tofu plan -out tfplan`, and for plan JSON then `tofu show -json tfplan` (or the same with `terraform`)";
const ZIP: &[u8] = b"PK\x03\x04";
/// A plan file names its first member within these.
pub(crate) const HEADER_BYTES: usize = 512;

/// The top-level fields by which the engines' files differ.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
pub(crate) struct TopLevelFields {
    format_version: Option<Value>,
    resource_changes: Option<IgnoredAny>,
    planned_values: Option<IgnoredAny>,
    values: Option<IgnoredAny>,
    lineage: Option<IgnoredAny>,
    encrypted_data: Option<IgnoredAny>,
    #[serde(rename = "@level")]
    level: Option<IgnoredAny>,
}

impl TopLevelFields {
    /// Reads the JSON object at the start of `bytes`, and returns its length too.
    pub(crate) fn parse(bytes: &[u8]) -> Option<(Self, usize)> {
        Self::parse_or_line(bytes).ok()
    }

    /// The same, with the line of a syntax error.
    pub(crate) fn parse_or_line(bytes: &[u8]) -> Result<(Self, usize), usize> {
        let mut values = serde_json::Deserializer::from_slice(bytes).into_iter();
        let fields = values.next().ok_or(1_usize)?.map_err(|error| error.line())?;
        Ok((fields, values.byte_offset()))
    }

    pub(crate) const fn may_be_of_plan(&self) -> bool {
        self.format_version.is_some() || self.has_changes()
    }

    const fn has_changes(&self) -> bool {
        self.resource_changes.is_some() || self.planned_values.is_some()
    }
}

/// Whether this is the binary file that `plan -out` writes.
pub(crate) fn is_plan_file(bytes: &[u8]) -> bool {
    bytes.starts_with(ZIP) && memchr::memmem::find(bytes.get(..HEADER_BYTES).unwrap_or(bytes), b"tfplan").is_some()
}

/// Whether this is valid JSON that no engine has written, such as an IAM policy.
pub(crate) fn is_unrelated_json(bytes: &[u8]) -> bool {
    let is_of_engine =
        |(fields, _): (TopLevelFields, _)| fields.may_be_of_plan() || fields.encrypted_data.or(fields.level).is_some();
    let is_object = bytes.trim_ascii_start().starts_with(b"{");
    let has_plan_inside = ["\"format_version\"", "\"resource_changes\""]
        .iter()
        .all(|key| memchr::memmem::find(bytes, key.as_bytes()).is_some());
    let may_be_of_engine = has_plan_inside || is_object && TopLevelFields::parse(bytes).is_none_or(is_of_engine);
    !may_be_of_engine && serde_json::from_slice::<IgnoredAny>(bytes).is_ok()
}

/// Returns `None` if the kind of the file is unknown.
pub(crate) fn diagnose(bytes: &[u8], path: &str) -> Option<String> {
    let is_stdin = path == "-";
    let path = if is_stdin { "FILE".to_owned() } else { shell_word(&inert(path)) };

    Some(match std::str::from_utf8(bytes) {
        _ if is_stdin && bytes.trim_ascii().is_empty() => {
            "standard input is empty; pass a plan file, or pipe in the output of `show -json`".to_owned()
        }
        _ if bytes.trim_ascii().is_empty() => {
            "the file is empty; run `show -json` again, and read its error".to_owned()
        }
        _ if is_plan_file(bytes) => format!(
            "this is a binary plan file; run `plangate review {path}`, or pass the output of `terraform show -json {path}` (or `tofu`)"
        ),
        _ if bytes.starts_with(ZIP) => "this is a zip archive; unpack it first".to_owned(),
        Ok(text) if !text.contains('\0') => match TopLevelFields::parse(bytes) {
            Some((fields, _)) => diagnose_json(&fields, &path)?,
            None => format!("{}; {HOW_TO_PLAN}", diagnose_text(text)?),
        },
        _ => "this is not text in UTF-8, or in UTF-16 with a byte order mark; in PowerShell, save it with \
              `| Out-File -Encoding utf8`"
            .to_owned(),
    })
}

fn diagnose_text(text: &str) -> Option<&'static str> {
    const PLAN_PHRASES: [&str; 7] = [
        "used the selected providers to generate",
        "will perform the following actions",
        "Refreshing state...",
        "No changes.",
        "Changes to Outputs:",
        " to add, ",
        "\nresource \"",
    ];

    if text.lines().any(|line| line.starts_with("{\"@level\"")) {
        Some("this is the event stream of `plan -json`")
    } else if text.trim_start().starts_with('{') {
        None
    } else if PLAN_PHRASES.iter().any(|phrase| text.contains(phrase)) {
        Some("this is text, such as the saved output of `plan` or `show`")
    } else if text.contains("Error: ") {
        Some("the file has an error message instead of a plan")
    } else {
        Some("this is not a plan")
    }
}

fn diagnose_json(fields: &TopLevelFields, path: &str) -> Option<String> {
    let version = fields.format_version.as_ref();

    Some(if fields.lineage.or(fields.values).is_some() {
        format!("this is a state, not a plan; {HOW_TO_PLAN}")
    } else if fields.encrypted_data.is_some() {
        format!(
            "this plan is encrypted; in its configuration directory, run `tofu show -json {path} | plangate review - --configuration .`"
        )
    } else if fields.level.is_some() {
        format!("this is the event stream of `plan -json`; {HOW_TO_PLAN}")
    } else if let Some(version @ ("0.1" | "0.2")) = version.and_then(Value::as_str) {
        format!(
            "the plan JSON has format {version}, as Terraform before 1.1 writes it; plan with Terraform 1.1 or later"
        )
    } else {
        match (version, fields.has_changes()) {
            (None, true) => {
                "the plan JSON has no `format_version`; pass the unchanged output of `show -json`".to_owned()
            }
            (None, false) => format!("this is not plan JSON; {HOW_TO_PLAN}"),
            (Some(_), false) => {
                format!("the JSON contains no plan, because `show -json` got no plan file; {HOW_TO_PLAN}")
            }
            (Some(_), true) => return None,
        }
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_wrong_file_is_named_with_the_command_that_makes_the_right_one() {
        for (bytes, expected) in [
            ("\n", "the file is empty"),
            ("PK\x03\x04\x14\0\x08\0tfplan", "`terraform show -json my.tfplan`"),
            ("PK\x03\x04\x14\0\x08\0plan.json", "a zip archive"),
            ("\x1f", "not a plan"),
            (r#"{"meta":{},"encrypted_data":"aaaa","encryption_version":"v0"}"#, "`tofu show -json my.tfplan |"),
            (r#"{"version":4,"serial":1,"lineage":"a","resources":[]}"#, "this is a state"),
            (r#"{"format_version":"1.0","values":{"root_module":{}}}"#, "this is a state"),
            (r#"{"serial":1,"lineage":"a","meta":{},"encrypted_data":"aaaa"}"#, "this is a state"),
            ("Warning: a\n{\"@level\":\"info\"}\n", "the event stream of `plan -json`"),
            ("│ Error: Failed to read the given file\n", "an error message"),
            ("{\"@level\":\"info\",\"@message\":\"a\"}\n{\"@level\":\"info\"}\n", "the event stream of `plan -json`"),
            ("\x1b[1mPlan:\x1b[0m 1 to add, 0 to change, 0 to destroy.\n", "saved output"),
            (r#"{"format_version":"0.2","resource_changes":[]}"#, "format 0.2, as Terraform before 1.1"),
            (r#"{"resource_changes":[]}"#, "no `format_version`"),
            (r#"{"format_version":"1.0"}"#, "contains no plan"),
            (r#"{"schema":"plangate.policy.v1"}"#, "this is not plan JSON"),
            (r#"{"format_version":"1.2","resource_changes":[1]}"#, "unknown"),
            ("{\"password\":", "unknown"),
        ] {
            let message = diagnose(bytes.as_bytes(), "my.tfplan").unwrap_or_else(|| "unknown".to_owned());
            assert!(message.contains(expected), "{bytes:?}: {message}");
        }
        assert!(diagnose(b"{\"format_version\":\"gr\xf6\xdfer\"}", "").unwrap().contains("UTF-8"));
    }
}
