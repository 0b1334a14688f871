//! Reads the plan document that a person names on the command line, and explains a file that is none.

use std::path::{Path, PathBuf};

use plangate_bundle::WorkingDirectory;
use plangate_bundle::encoding::GZIP;
use plangate_plan::document::{DocumentError, PlanDocument};
use plangate_secrets::{RedactionPolicy, SecretInputs, SecretSearch, find_secrets};
use serde::Deserialize;
use serde::de::IgnoredAny;
use serde_json::Value;

use crate::error::CliError;
use crate::files::text_file::{PLAN_DOCUMENT_LIMIT, invalid, read_text};
use crate::format::inert;
use crate::output::console::Console;

/// The most lines before a document that are tried as its start.
const MAX_STARTS: usize = 1000;
/// The most characters of a skipped line that are shown.
const MAX_QUOTED_CHARS: usize = 120;

/// A file with a plan document, decoded.
pub(crate) struct PlanFile<'p> {
    path: &'p Path,
    bytes: Vec<u8>,
    /// The folder that may have the plan's configuration.
    configuration: Option<&'p Path>,
}

impl<'p> PlanFile<'p> {
    /// Reads a file. Text around the document, such as a warning of the shell, is skipped with a note. `configuration` is
    /// the folder with the plan's configuration, if the file lies elsewhere.
    ///
    /// # Errors
    /// The file cannot be read or is too large, or the folder does not exist.
    pub(crate) fn read(console: &Console, path: &'p Path, configuration: Option<&'p Path>) -> Result<Self, CliError> {
        if let Some(folder) = configuration.filter(|folder| !folder.is_dir()) {
            return Err(invalid(folder, "`--configuration` needs a folder"));
        }
        let mut bytes = read_text(path, PLAN_DOCUMENT_LIMIT)?;
        if let Some((start, end)) = surrounded_document(&bytes) {
            let skipped = String::from_utf8_lossy(
                if start > 0 { bytes.get(..start) } else { bytes.get(end..) }.unwrap_or_default(),
            );
            let line = skipped.lines().map(str::trim).find(|line| !line.is_empty()).unwrap_or_default();
            let quoted: String = line.chars().take(MAX_QUOTED_CHARS).collect();
            let advice = if quoted.starts_with("[command]") || quoted.starts_with("::") {
                "; to avoid it, set `terraform_wrapper: false` for setup-terraform"
            } else {
                ""
            };
            console.note(&format!("note: skipped text around the plan document: `{}`{advice}", inert(&quoted)));
            bytes.truncate(end);
            bytes.drain(..start);
        }
        Ok(Self { path, bytes, configuration: configuration.or_else(|| folder_of(path)) })
    }

    /// Parses the plan and finds its secrets. Unless a runner has done so, the configuration is used to mark computed secrets and to
    /// prove references.
    ///
    /// # Errors
    /// The file is not plan JSON; see [`PlanFile::explain`].
    pub(crate) fn analyze(&self, policy: &RedactionPolicy) -> Result<(PlanDocument<'_>, SecretSearch), DocumentError> {
        let mut plan = PlanDocument::parse_untrusted(&self.bytes)?;
        let data_directory = std::env::var_os("TF_DATA_DIR").filter(|path| !path.is_empty()).map(PathBuf::from);
        let root = self.configuration.filter(|_| plan.is_bare());
        let directory = root.and_then(|root| WorkingDirectory::read(root, data_directory.as_deref(), &plan));

        let configuration =
            directory.as_ref().map(|directory| directory.to_configuration(policy.secret_variables.clone()));
        let inputs =
            SecretInputs { plan: Some(&mut plan), configuration: configuration.as_ref(), ..SecretInputs::default() };
        let secrets = find_secrets(policy, inputs);

        if let Some(directory) = directory {
            plan.set_sole_references(directory.sole_references(&plan));
        }
        Ok((plan, secrets.search))
    }

    /// The error for a file that is not a plan document: what it is, and how to make the right one.
    pub(crate) fn explain(&self, error: &DocumentError) -> CliError {
        let detail = what_is(&self.bytes, &inert(&self.path.to_string_lossy())).unwrap_or_else(|| error.to_string());
        invalid(self.path, format!("{detail} ({})", error.reason()))
    }
}

/// The folder in which a file lies. Standard input has none.
fn folder_of(file: &Path) -> Option<&Path> {
    match file.parent() {
        _ if file == Path::new("-") => None,
        Some(folder) if folder.as_os_str().is_empty() => Some(Path::new(".")),
        folder => folder,
    }
}

/// The place of a document that is surrounded by other text. `None` if the bytes are only a document, or have none.
fn surrounded_document(bytes: &[u8]) -> Option<(usize, usize)> {
    let starts_with_it = bytes.trim_ascii_start().starts_with(b"{");
    // Engines write the document on one line, so this passes all of it.
    let text = bytes.trim_ascii_end();
    let last_line = memchr::memrchr(b'\n', text).and_then(|at| text.get(at + 1..)).unwrap_or(text);
    if starts_with_it && !is_workflow_command(last_line) {
        return None;
    }
    let line_starts = std::iter::once(0).chain(memchr::memchr_iter(b'\n', bytes).map(|at| at + 1));
    let starts = line_starts.filter(|start| bytes.get(*start) == Some(&b'{')).take(MAX_STARTS);
    starts.into_iter().find_map(|start| {
        let (outline, length) = Outline::read(bytes.get(start..)?)?;
        let end = start + length;
        let is_over = bytes
            .get(end..)?
            .split(|byte| *byte == b'\n')
            .all(|line| line.trim_ascii().is_empty() || is_workflow_command(line));
        (outline.format_version.is_some() && is_over).then_some((start, end))
    })
}

/// Whether a line is a command for GitHub Actions, such as `::debug::`. Wrappers of an engine print them after its output.
fn is_workflow_command(line: &[u8]) -> bool {
    line.starts_with(b"::")
}

/// The top-level fields by which files of the engines differ.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Outline {
    format_version: Option<Value>,
    resource_changes: Option<IgnoredAny>,
    planned_values: Option<IgnoredAny>,
    values: Option<IgnoredAny>,
    lineage: Option<IgnoredAny>,
    encrypted_data: Option<IgnoredAny>,
    #[serde(rename = "@level")]
    level: Option<IgnoredAny>,
}

impl Outline {
    /// Reads the JSON object at the start of `bytes`, and returns its length too.
    fn read(bytes: &[u8]) -> Option<(Self, usize)> {
        let mut values = serde_json::Deserializer::from_slice(bytes).into_iter();
        let outline = values.next()?.ok()?;
        Some((outline, values.byte_offset()))
    }
}

/// The message for a file without a plan document: what the file is, and how to make a document. `None` if the kind is unknown.
/// The message quotes no text of the file, because it may contain a secret.
fn what_is(bytes: &[u8], path: &str) -> Option<String> {
    const MAKE: &str =
        "run `terraform plan -out plan.tfplan`, then `terraform show -json plan.tfplan > plan.json` (or `tofu`)";
    if bytes.trim_ascii().is_empty() {
        return Some(
            "the file is empty; if the engine failed, run its `show -json` again and read the error".to_owned(),
        );
    }
    if bytes.starts_with(b"PK\x03\x04") {
        let names = bytes.get(..512).unwrap_or(bytes);
        return Some(if names.windows(6).any(|name| name == b"tfplan") {
            format!(
                "this is the engine's plan file, not the document; give the output of `terraform show -json {path}` (or `tofu`)"
            )
        } else {
            "this is a zip archive; unpack it first".to_owned()
        });
    }
    if bytes.starts_with(GZIP) {
        return Some("this gzip file is damaged or too large; make it again".to_owned());
    }
    let Ok(text) = std::str::from_utf8(bytes) else {
        let message = "this is not a text in UTF-8 or UTF-16; in PowerShell, save it with `| Out-File -Encoding utf8`";
        return Some(message.to_owned());
    };
    let Some((outline, _)) = Outline::read(bytes) else {
        return if text.lines().any(|line| line.starts_with("{\"@level\"")) {
            Some(format!("this is the log of `plan -json`; {MAKE}"))
        } else if is_engine_output(text) {
            Some(format!("this is text for people, as `plan` and `show` print it; {MAKE}"))
        } else if text.contains("Error: ") {
            Some(
                "the file contains an error of the engine and no document; read it, then run `show -json` again"
                    .to_owned(),
            )
        } else {
            None
        };
    };
    let format = outline.format_version.as_ref();
    Some(if outline.lineage.is_some() || outline.values.is_some() {
        format!("this is a state, not a plan; {MAKE}")
    } else if outline.encrypted_data.is_some() {
        format!(
            "OpenTofu has encrypted this file; run `tofu show -json {path}` in the folder whose configuration has the key"
        )
    } else if outline.level.is_some() {
        format!("this is the log of `plan -json`; {MAKE}")
    } else if let Some(version) = format.and_then(Value::as_str).filter(|version| version.starts_with("0.")) {
        let version: String = version.chars().take(8).collect();
        format!(
            "the document has format {}, as Terraform before 1.1 writes it; make the plan with Terraform 1.1 or later",
            inert(&version)
        )
    } else if format.is_none() && (outline.resource_changes.is_some() || outline.planned_values.is_some()) {
        "the document has no `format_version`; give the unchanged output of `show -json`".to_owned()
    } else if format.is_none() {
        format!("this is not a plan document; {MAKE}")
    } else if format.is_some() && outline.resource_changes.is_none() && outline.planned_values.is_none() {
        format!("the document contains no plan; `show -json` needs the name of the plan file: {MAKE}")
    } else {
        return None;
    })
}

/// Whether an engine has printed this text for people.
fn is_engine_output(text: &str) -> bool {
    [
        "used the selected providers to generate",
        "will perform the following actions",
        "Refreshing state...",
        "No changes.",
        " to add, ",
        "\nresource \"",
    ]
    .iter()
    .any(|phrase| text.contains(phrase))
}

#[cfg(test)]
mod tests {
    use super::*;

    const PLAN: &str = r#"{"format_version":"1.2","resource_changes":[]}"#;

    #[test]
    fn text_around_a_document_is_found() {
        for (before, after) in [
            ("[command]/bin/terraform show -json plan.tfplan\n", "\n"),
            ("\nWarning: {\n{ not this }\n", ""),
            ("", "\n::debug::Terraform exited with code 0.\r\n::set-output name=stdout::x\n"),
        ] {
            let text = format!("{before}{PLAN}{after}");
            let found = surrounded_document(text.as_bytes()).and_then(|(start, end)| text.get(start..end));
            assert_eq!(found, Some(PLAN), "{text}");
        }
        for text in [PLAN, "", "Plan: 1 to add", "x\n{}", &format!("x\n{PLAN}{PLAN}"), &format!("{PLAN}\nmore")] {
            assert_eq!(surrounded_document(text.as_bytes()), None, "{text}");
        }
    }

    #[test]
    fn a_wrong_file_is_named_with_the_command_that_makes_the_right_one() {
        for (bytes, expected) in [
            ("\n", "the file is empty"),
            ("PK\x03\x04\x14\0\x08\0tfplan", "`terraform show -json my.tfplan`"),
            ("PK\x03\x04\x14\0\x08\0plan.json", "a zip archive"),
            ("\x1f", "unknown"),
            (r#"{"meta":{},"encrypted_data":"aaaa","encryption_version":"v0"}"#, "`tofu show -json my.tfplan`"),
            (r#"{"version":4,"serial":1,"lineage":"a","resources":[]}"#, "this is a state"),
            (r#"{"format_version":"1.0","values":{"root_module":{}}}"#, "this is a state"),
            (r#"{"serial":1,"lineage":"a","meta":{},"encrypted_data":"aaaa"}"#, "this is a state"),
            ("Warning: a\n{\"@level\":\"info\"}\n", "the log of `plan -json`"),
            ("│ Error: Failed to read the given file\n", "an error of the engine"),
            ("{\"@level\":\"info\",\"@message\":\"a\"}\n{\"@level\":\"info\"}\n", "the log of `plan -json`"),
            ("\x1b[1mPlan:\x1b[0m 1 to add, 0 to change, 0 to destroy.\n", "text for people"),
            (r#"{"format_version":"0.2","resource_changes":[]}"#, "format 0.2, as Terraform before 1.1"),
            (r#"{"resource_changes":[]}"#, "no `format_version`"),
            (r#"{"format_version":"1.0"}"#, "contains no plan"),
            (r#"{"schema":"plangate.policy.v1"}"#, "this is not a plan document"),
            (r#"{"format_version":"1.2","resource_changes":[1]}"#, "unknown"),
            ("{\"password\":", "unknown"),
        ] {
            let message = what_is(bytes.as_bytes(), "my.tfplan").unwrap_or_else(|| "unknown".to_owned());
            assert!(message.contains(expected), "{bytes:?}: {message}");
        }
        assert!(what_is(b"{\"format_version\":\"gr\xf6\xdfer\"}", "").unwrap().contains("UTF-8"));
    }
}
