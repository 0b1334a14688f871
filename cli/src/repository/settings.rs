//! Reads `plangate.yaml`, the settings of a repository, with the places where they are written.

use std::collections::{BTreeMap, HashMap};
use std::path::Path;

use plangate_bundle::SETTINGS_FILE_NAMES;
use plangate_files::text_file::decode_text;
use plangate_files::yaml::{self, Spanned, YamlError};
use plangate_records::settings::repository::RepositorySettings;
use serde::Deserialize;
use serde::de::IgnoredAny;

use crate::error::CliError;
use crate::files::text_file::read_file;

/// The maximum size of the settings, in bytes.
pub(crate) const LIMIT: u64 = 1024 * 1024;

/// A file with settings.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(crate) struct SettingsFile {
    /// The name of the file.
    pub(crate) name: String,
    pub(crate) settings: RepositorySettings,
    /// The line of each folder and of each file to include, as they are written.
    lines: BTreeMap<String, u64>,
}

/// The settings with line numbers, for messages.
#[derive(Debug, Default, Deserialize)]
#[serde(default)]
struct Places {
    include: Option<Vec<Spanned<String>>>,
    folders: Option<HashMap<Spanned<String>, IgnoredAny>>,
}

impl SettingsFile {
    /// Reads the settings at the top of a repository. `None` if it has none.
    ///
    /// # Errors
    /// The settings are invalid, or there are two files.
    pub(crate) fn read(top: &Path) -> Result<Option<Self>, CliError> {
        let mut found = None;
        for name in SETTINGS_FILE_NAMES {
            match read_file(&top.join(name), LIMIT) {
                Err(CliError::Read { source, .. }) if source.kind() == std::io::ErrorKind::NotFound => {}
                Ok(_) if found.is_some() => return Err(two_files()),
                text => found = Some(Self::parse(name, &text?)?),
            }
        }
        Ok(found)
    }

    /// Parses the content of a file with this name, as people save it. An empty file has no settings.
    pub(crate) fn parse(name: &str, bytes: &[u8]) -> Result<Self, CliError> {
        let invalid = |error: YamlError| CliError::Usage(format!("`{name}`: {error}"));
        let text = yaml::utf8(decode_text(Path::new(name), bytes, LIMIT)?).map_err(invalid)?;
        let settings = yaml::read_as(&text).map_err(invalid)?;
        for written in yaml::read(&text).map_err(invalid)? {
            let variable_at =
                |pointer: &str| if is_in_variables(pointer) { written.value.pointer(pointer) } else { None };
            written.require_exact_numbers(variable_at).map_err(invalid)?;
        }
        let places: Places = yaml::read_as(&text).map_err(invalid)?;
        let written =
            places.include.into_iter().flatten().chain(places.folders.into_iter().flatten().map(|(at, _)| at));
        Ok(Self {
            name: name.to_owned(),
            settings,
            lines: written.map(|written| (written.value, written.referenced.line())).collect(),
        })
    }

    /// The line in which a folder or a file to include is written.
    pub(crate) fn line(&self, written: &str) -> Option<u64> {
        self.lines.get(written).copied()
    }

    /// That place as `plangate.yaml:7`.
    pub(crate) fn place(&self, written: &str) -> String {
        self.line(written).map_or_else(|| self.name.clone(), |line| format!("{}:{line}", self.name))
    }
}

/// Whether a JSON pointer is like `/folders/app/0/variables/size`. All other settings are texts, and keep their form.
fn is_in_variables(pointer: &str) -> bool {
    pointer.split('/').skip(3).any(|name| name == "variables")
}

/// The error for a repository with two files of settings.
pub(crate) fn two_files() -> CliError {
    CliError::Usage(format!(
        "the repository has {}: delete one of them",
        SETTINGS_FILE_NAMES.map(|name| format!("`{name}`")).join(" and ")
    ))
}

#[cfg(test)]
mod tests {
    use super::*;
    use plangate_test_inputs::encodings::encodings;

    const TEXT: &str = "include:\n  - ./shared/regions.json\nfolders:\n  # the shop\n  environments/*:\n    workspace: shop-*\n    variables:\n      account: 012345678901\n      country: no\n  environments/test/: test\n";

    #[test]
    fn settings_are_read_as_people_save_them() {
        let expected = SettingsFile::parse("plangate.yaml", TEXT.as_bytes()).unwrap();
        let rule = expected.settings.rule("environments/live").unwrap().unwrap();
        assert_eq!(rule.assignments[0].variables["account"], "012345678901");
        assert_eq!(rule.assignments[0].variables["country"], "no");
        let lines =
            ["./shared/regions.json", "environments/*", "environments/test/", "other"].map(|at| expected.line(at));
        assert_eq!(lines, [Some(2), Some(5), Some(10), None]);
        for (name, bytes) in encodings(&TEXT.replace('\n', "\r\n")) {
            assert_eq!(SettingsFile::parse("plangate.yaml", &bytes).unwrap(), expected, "{name}");
        }
    }

    #[test]
    fn empty_files_and_lists_have_no_settings() {
        for empty in ["", "# nothing yet\n", "---\n", "folders:\n  # nothing yet\ninclude:\n"] {
            let file = SettingsFile::parse("plangate.yaml", empty.as_bytes()).unwrap();
            assert_eq!(file.settings, RepositorySettings::default(), "{empty:?}");
        }
    }

    #[test]
    fn an_error_names_the_file_the_line_and_the_field() {
        for (text, parts) in [
            ("include: []\nfolder:\n  a: b\n", ["`folder`", "line 2"]),
            ("folders:\n  a:\n    workspace: x\n    var_file: [y]\n", ["`var_file`", "line 4"]),
            ("folders:\n  a:\n    workspace: x\n    variables:\n      version: 1.10\n", ["in quotes", "line 5"]),
            ("folders:\n  a: x\n  b: y\n  a: z\n", ["`a` appears twice", "line 4"]),
            ("include: []\n---\ninclude: []\n", ["a second YAML document", "line "]),
            ("include:\n  - ~\n", ["null", "line 2"]),
            ("folders:\n  a: [x\n", ["plangate.yml", "line "]),
            ("folders:\n  a:\n    workspace:\n", ["`workspace` needs the name", "line 3"]),
            ("folders:\n  a:\n    workspace:\u{a0}x\n", ["no-break space", "line 3"]),
        ] {
            let error = SettingsFile::parse("plangate.yml", text.as_bytes()).unwrap_err().to_string();
            assert!(parts.iter().all(|part| error.contains(part)) && error.contains("`plangate.yml`"), "{error}");
            assert!(!error.contains("Option"), "advice for programmers: {error}");
        }
    }

    #[test]
    fn variables_refuse_the_same_numbers_as_in_a_workspace_document() {
        use plangate_records::settings::DocumentKind;

        use plangate_files::document_file::DocumentFile;

        let refused = ["+4915112345678", "0x1F", "0o17", "1_000", "1.10", "1.0", "1e3", ".5", "[1, {a: +2}]"];
        let kept = ["0", "-7", "0.5", "123456789012345678901234567890", "007", "'+49'", "1.2.3", "[1, {a: 2.5}]"];
        for value in refused.into_iter().chain(kept) {
            let document = format!("id: w\nnamespace: n\nowner: o\nspec:\n  variables: {{a: {value}}}\n");
            let expected = DocumentFile::parse(&document, DocumentKind::Workspace)
                .map(|file| file.spec["variables"]["a"].clone())
                .map_err(|error| format!("`plangate.yaml`: {error}"));
            assert_eq!(expected.is_err(), refused.contains(&value), "{value}");
            for start in [" ", "-"] {
                let text = format!(
                    "folders:\n  1.10:\n  {start} workspace: w\n    var_files: [2.10]\n    variables: {{a: {value}}}\n"
                );
                let found = SettingsFile::parse("plangate.yaml", text.as_bytes())
                    .map(|file| file.settings.rule("1.10").unwrap().unwrap().assignments[0].variables["a"].clone())
                    .map_err(|error| error.to_string());
                assert_eq!(found, expected, "{text}");
            }
        }
    }

    #[test]
    fn both_endings_are_read_but_not_together() {
        let top = tempfile::tempdir().unwrap();
        assert_eq!(SettingsFile::read(top.path()).unwrap(), None);
        std::fs::write(top.path().join("plangate.yml"), TEXT).unwrap();
        assert_eq!(SettingsFile::read(top.path()).unwrap().unwrap().place("environments/*"), "plangate.yml:5");
        std::fs::write(top.path().join("plangate.yaml"), TEXT).unwrap();
        let error = SettingsFile::read(top.path()).unwrap_err().to_string();
        assert_eq!(error, "the repository has `plangate.yaml` and `plangate.yml`: delete one of them");
    }
}
