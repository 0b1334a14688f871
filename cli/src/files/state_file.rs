//! The state file of an engine. A file that is something else is refused with its kind, and no error contains a
//! value.

use std::collections::BTreeSet;

use plangate_base::version;
use plangate_plan::provider_target::account_of;
use plangate_plan::state::State;
use plangate_records::settings::plain;
use plangate_records::settings::workspace::EngineName;

/// How to get the state of a configuration from any backend.
const PULL: &str = "to get the state, run `tofu state pull` or `terraform state pull` in the root module's directory";

/// A state that can be the first one of a workspace.
#[derive(Debug)]
pub(crate) struct StateFile {
    /// The bytes, in UTF-8 without a byte order mark, as engines expect them.
    pub(crate) bytes: Vec<u8>,
    pub(crate) lineage: String,
    pub(crate) serial: u64,
    /// The number of managed resource instances. `None` if the state is encrypted.
    pub(crate) resources: Option<usize>,
    pub(crate) has_outputs: bool,
    /// The AWS accounts in the ARNs of its managed resources.
    pub(crate) accounts: BTreeSet<String>,
    /// The engine that wrote it, if the state shows that.
    pub(crate) engine: Option<EngineName>,
    /// The version of that engine.
    pub(crate) engine_version: Option<String>,
}

impl StateFile {
    /// Reads a state. `encrypted` is whether an encrypted one is accepted.
    ///
    /// # Errors
    /// What the file is instead, and what to do.
    pub(crate) fn parse(bytes: Vec<u8>, encrypted: bool) -> Result<Self, String> {
        if bytes.trim_ascii().is_empty() {
            return Err(format!("the file is empty; {PULL}"));
        }
        if bytes.starts_with(b"PK\x03\x04") {
            return Err(format!("this is a plan file or another archive, not a state; {PULL}"));
        }
        let state = State::parse(&bytes);
        if let Some(before) = state.error_offset.map(|offset| bytes.get(..offset).unwrap_or(&bytes)) {
            let line = before.split(|byte| *byte == b'\n').count();
            let column = before.rsplit(|byte| *byte == b'\n').next().unwrap_or_default().len() + 1;
            return Err(format!("this is not a state: its JSON has an error at line {line} column {column}; {PULL}"));
        }
        let resources = if state.is_encrypted() {
            if !encrypted {
                return Err(format!(
                    "OpenTofu has encrypted this state. If the configuration has an `encryption` block with the same key, repeat the \
                     command with --encrypted. Otherwise decrypt it: {PULL}"
                ));
            }
            None
        } else {
            Some(count_resources(&state)?)
        };
        let Some((lineage, serial)) = state.identity().filter(|(lineage, _)| plain(lineage, 128)) else {
            return Err(format!("this state has no lineage and serial; {PULL}"));
        };
        let has_outputs = state.objects.iter().any(|object| object.output_name().is_some());
        let managed = state.objects.iter().filter(|object| object.is_managed);
        let accounts = managed
            .filter_map(|object| account_of(object.stored_attributes().get("arn").text()?).map(str::to_owned))
            .collect();
        let engine_version = state.engine_version.as_deref().map(str::to_owned);
        let engine = writer(&bytes, engine_version.as_deref());
        Ok(Self {
            lineage: lineage.to_owned(),
            bytes,
            serial,
            resources,
            has_outputs,
            accounts,
            engine,
            engine_version,
        })
    }

    pub(crate) fn is_empty(&self) -> bool {
        self.resources == Some(0) && !self.has_outputs
    }

    /// Whether this is the state `earlier`, or a later version of it.
    pub(crate) fn succeeds(&self, earlier: &[u8]) -> bool {
        State::parse(earlier)
            .identity()
            .is_some_and(|(lineage, serial)| lineage == self.lineage && serial <= self.serial)
    }
}

/// Both engines call themselves Terraform in a state. But each writes its own registry into the addresses of providers, and OpenTofu
/// began with version 1.6.
fn writer(bytes: &[u8], version: Option<&str>) -> Option<EngineName> {
    let text = String::from_utf8_lossy(bytes);
    let has_provider_of = |registry: &str| text.contains(&format!(r#"provider[\"{registry}/"#));
    let is_before_opentofu = version.and_then(version::major_and_minor).is_some_and(|found| found < (1, 6));

    if has_provider_of("registry.opentofu.org") {
        Some(EngineName::Opentofu)
    } else {
        (has_provider_of("registry.terraform.io") || is_before_opentofu).then_some(EngineName::Terraform)
    }
}

/// The number of managed resource instances in a plain state of the current format.
fn count_resources(state: &State<'_>) -> Result<usize, String> {
    if state.has_key("format_version") {
        return Err(format!("this is the output of `show -json`, not a state; {PULL}"));
    }
    if state.has_key("backend") {
        return Err(format!("this file only records the backend settings, and is not the state itself; {PULL}"));
    }
    match state.version {
        Some(4) => {}
        Some(0..4) => {
            let next = "run `terraform apply` once with Terraform 0.12 or newer, which writes the current format";
            return Err(format!("this state has the format of Terraform 0.11 or older; {next}"));
        }
        Some(version) => {
            let engine = state.engine_version.as_deref().filter(|text| plain(text, 32)).unwrap_or("unknown");
            return Err(format!(
                "this state has format {version}, written by a newer OpenTofu or Terraform (version {engine}), but plangate supports only format 4"
            ));
        }
        None if state.has_key("data") => {
            return Err("this is a response from HCP Terraform's API, not a state; download the state from the URL in `hosted-state-download-url`"
                .to_owned());
        }
        None => return Err(format!("this is not a state: it has no `version`; {PULL}")),
    }
    Ok(state.objects.iter().filter(|object| object.is_managed).count())
}

#[cfg(test)]
mod tests {
    use std::path::Path;

    use plangate_files::text_file::decode_text;
    use plangate_test_inputs::encodings::encodings;

    use super::*;

    const STATE: &str = r#"{"version":4,"terraform_version":"1.11.4","serial":7,"lineage":"l-1","outputs":{"é":{"value":"hunter2"}},
        "resources":[{"mode":"managed","type":"a","instances":[{},{}]},{"mode":"data","type":"b","instances":[{}]}]}"#;

    #[test]
    fn a_state_is_read_in_each_encoding_that_people_save() {
        for (_, bytes) in encodings(STATE) {
            let state = StateFile::parse(decode_text(Path::new("state"), &bytes, 1000).unwrap(), false).unwrap();
            assert_eq!(state.bytes, STATE.as_bytes());
            assert_eq!((state.lineage.as_str(), state.serial, state.resources), ("l-1", 7, Some(2)));
        }
    }

    #[test]
    fn another_file_is_refused_with_its_kind_and_without_its_values() {
        let refused = |text: &str| StateFile::parse(text.into(), false).unwrap_err();
        for (text, kind) in [
            ("\n", "the file is empty"),
            ("PK\u{3}\u{4}hunter2", "a plan file"),
            ("hunter2", "error at line 1 column 1"),
            ("[]", "not a state"),
            (r#"{"serial":"hunter2"}"#, "error at line 1 column 20"),
            (r#"{"format_version":"1.0","values":{}}"#, "the output of `show -json`"),
            (r#"{"version":3,"serial":1,"lineage":"l","backend":{"type":"s3"}}"#, "only records the backend settings"),
            (r#"{"version":3,"serial":1,"lineage":"l","modules":[]}"#, "Terraform 0.11 or older"),
            (r#"{"version":5,"terraform_version":"9.0.0"}"#, "a newer OpenTofu or Terraform (version 9.0.0)"),
            (r#"{"data":{"type":"state-versions"}}"#, "`hosted-state-download-url`"),
            (&STATE.replace("\"lineage\":\"l-1\"", "\"lineage\":\"\""), "no lineage"),
            (r#"{"serial":1,"lineage":"l","encrypted_data":"hunter2"}"#, "OpenTofu has encrypted this state"),
        ] {
            let error = refused(text);
            assert!(error.contains(kind) && !error.contains("hunter2"), "{text}: {error}");
        }
        let damaged = decode_text(Path::new("state"), b"\xff\xfe\x00\xd8", 1000).unwrap_err().to_string();
        assert!(damaged.contains("invalid UTF-16"), "{damaged}");
    }

    #[test]
    fn the_engine_is_told_by_the_registry_of_a_provider_or_by_an_early_version() {
        let engine = |version: &str, provider: &str| {
            let resource = format!(r#""provider":"module.a.provider[\"{provider}\"].east","type":"a""#);
            StateFile::parse(STATE.replace("1.11.4", version).replace(r#""type":"a""#, &resource).into(), false)
                .unwrap()
                .engine
        };
        assert_eq!(engine("1.11.4", "registry.opentofu.org/hashicorp/aws"), Some(EngineName::Opentofu));
        assert_eq!(engine("1.11.4", "registry.terraform.io/hashicorp/aws"), Some(EngineName::Terraform));
        assert_eq!(engine("1.5.7", "terraform.io/builtin/terraform"), Some(EngineName::Terraform));
        assert_eq!(engine("1.11.4", "terraform.io/builtin/terraform"), None);
    }

    #[test]
    fn an_encrypted_state_is_read_if_the_person_wants_it() {
        let text = r#"{"serial":1,"lineage":"l","meta":{},"encrypted_data":"x","encryption_version":"v0"}"#;
        let state = StateFile::parse(text.into(), true).unwrap();
        assert_eq!((state.lineage.as_str(), state.serial, state.resources), ("l", 1, None));
    }
}
