//! Removes the text from those messages of the engine that can repeat a value which is computed from a secret. No search finds such a
//! value before a plan or a state has it.

use std::borrow::Cow;
use std::collections::BTreeSet;

use plangate_plan::address::{block_of_address, is_data_source};
use serde_json::{Value, json};

use crate::declared::arguments::SecretArgument;
use crate::log::masker::Masker;
use crate::log::titles::{Repeats, classify, is_fixed_headline};
use crate::search::SensitiveText;
use crate::taint::{ComputingBlocks, Exposure, matches_header};

/// The fields in which messages name their object.
const ADDRESSES: [&str; 3] = ["/diagnostic/address", "/hook/resource/addr", "/change/resource/addr"];
/// The control plane reads the progress of an apply from these messages. They have values only in brackets.
const PROGRESS: [&str; 4] = ["apply_start", "apply_progress", "apply_complete", "apply_errored"];
const REASON: &str = "it can repeat what is computed from a secret (docs/guides/omitted-errors.md)";

/// Replaces the omitted text of this common first error.
const UNSET_VARIABLE: &str =
    "Set the variable that is declared there. If it is a secret, add it to the workspace's `secrets`.";

/// Filters the engine's machine-readable messages.
#[derive(Default)]
pub struct MessageFilter {
    /// The blocks that compute from unmarked secrets. The engine takes no care with their values.
    pub(crate) unmarked: ComputingBlocks,
    /// The blocks that compute from any secret. Functions, providers and provisioners get marked values in plain text.
    pub(crate) marked: ComputingBlocks,
    /// The selected fields and the short values of JSON and YAML secrets, which an error can quote alone.
    pub(crate) json_fields: Vec<SensitiveText>,
    /// A provider can reject the value of such an argument before any plan has marked it.
    pub(crate) arguments: BTreeSet<SecretArgument>,
}

impl MessageFilter {
    /// Also filters what `other` filters.
    pub fn extend(&mut self, other: Self) {
        self.unmarked.extend(other.unmarked);
        self.marked.extend(other.marked);
        self.json_fields.extend(other.json_fields);
        self.arguments.extend(other.arguments);
    }

    /// Returns a JSON `line` as it may be passed to the `masker`, or `None` if it is dropped.
    pub fn apply<'l>(&self, line: &'l str, masker: &Masker) -> Option<Cow<'l, str>> {
        let may_match =
            !self.unmarked.all.is_empty() || !self.unmarked.scripts.is_empty() || line.contains("\"diagnostic\"");
        let Some(mut message) = may_match.then(|| serde_json::from_str::<Value>(line).ok()).flatten() else {
            return Some(line.into());
        };
        if self.repeats_unmarked(&message) || self.repeats_marked(&message) || self.secret_argument(&message).is_some()
        {
            return Some(self.strip(&message)?.to_string().into());
        }
        if self.json_fields.is_empty() || message.get("diagnostic").is_none() {
            return Some(line.into());
        }

        // The fields come second, because replacing one would cut a longer secret in two.
        let fields = Masker::default().with_sensitive(self.json_fields.clone());
        for pointer in ["/diagnostic/summary", "/diagnostic/detail"] {
            if let Some(Value::String(text)) = message.pointer_mut(pointer) {
                *text = fields.mask(&masker.mask(text));
            }
        }
        Some(message.to_string().into())
    }

    fn repeats_unmarked(&self, message: &Value) -> bool {
        let blocks = &self.unmarked;
        match (address(message), message.get("diagnostic"), header(message)) {
            (Some(address), ..) if is_about_script(message) => blocks.has_script(address),
            (Some(address), ..) => blocks.has_object(address),
            (None, None, _) => false,
            (None, _, Some(header)) => blocks.has_header(header),
            _ if text(message, "/diagnostic/range/filename").is_some() => {
                !blocks.all.is_empty() || !blocks.scripts.is_empty()
            }
            // An example is `Provider produced inconsistent final plan`.
            (None, Some(diagnostic), _) => blocks.has_header("provider") || blocks.is_named_in(&diagnostic.to_string()),
        }
    }

    fn repeats_marked(&self, message: &Value) -> bool {
        let Some(headline) = text(message, "/diagnostic/summary") else { return false };
        let line = message.pointer("/diagnostic/range/start/line").and_then(Value::as_u64);
        let exposure = header(message).zip(line).map(|(header, line)| self.marked.exposure_at(header, line as usize));
        let is_computing = |address| self.marked.all.contains(&block_of_address(address));

        match (classify(headline), exposure, address(message)) {
            (Some(Repeats::Nothing | Repeats::UnmarkedValues), ..) => false,
            (Some(Repeats::FunctionArguments), Some(exposure), _) => exposure.is_some(),
            // JSON syntax has no headers, so any argument can be meant.
            (Some(_), None, _) => !self.marked.lines.is_empty(),
            (None, None, Some(address)) => is_computing(address),
            (_, Some(Some(Exposure::Computes)), _) => true,
            (None, _, Some(address)) if is_about_script(message) => self.marked.has_script(address),
            // Neither a plan nor a state has the arguments of a data source that fails.
            (None, _, Some(address)) => is_data_source(address) && is_computing(address),
            _ => false,
        }
    }

    /// Returns the name of the sensitive argument that a provider's diagnostic is about.
    fn secret_argument(&self, message: &Value) -> Option<&str> {
        let headline = text(message, "/diagnostic/summary").filter(|headline| classify(headline).is_none())?;
        let words = [headline, text(message, "/diagnostic/detail").unwrap_or_default()].concat();
        let line = header(message).and(message.pointer("/diagnostic/range/start/line")).and_then(Value::as_u64);

        // While it validates the configuration, the engine can leave out the address.
        let is_in_block = |argument: &&SecretArgument| match (address(message), header(message)) {
            (Some(address), _) => argument.block == block_of_address(address),
            (None, header) => header.is_none_or(|header| matches_header(&argument.block, header)),
        };
        let mut arguments = self.arguments.iter().filter(is_in_block);
        arguments.find(|one| one.is_subject(line.map(|line| line as usize), &words)).map(|one| one.name.as_str())
    }

    /// Reduces a message to its fixed words and its place.
    fn strip(&self, message: &Value) -> Option<Value> {
        let shown_address = address(message).map(|address| match self.unmarked.has_key_in(address) {
            true => format!("{}[\"(secret)\"]", block_of_address(address)),
            false => address.to_owned(),
        });

        if let Some(diagnostic) = message.get("diagnostic") {
            let headline = text(diagnostic, "/summary").unwrap_or_default();
            let is_fixed = is_fixed_headline(headline) || headline == "local-exec provisioner error";
            let detail = match headline {
                "No value for required variable" => Some(UNSET_VARIABLE),
                _ if classify(headline) == Some(Repeats::Nothing) => text(diagnostic, "/detail"),
                _ => None,
            };
            let reason = match self.secret_argument(message) {
                Some(name) => format!("it can repeat `{name}`, which the provider marks as sensitive"),
                None => REASON.to_owned(),
            };
            return Some(json!({"@message": "", "diagnostic": {
                "severity": diagnostic.get("severity"),
                "summary": if is_fixed { headline } else { "(not shown)" },
                "address": shown_address,
                "range": diagnostic.get("range"),
                "snippet": {"context": text(diagnostic, "/snippet/context")},
                "detail": detail.map_or_else(|| format!("The text was omitted: {reason}."), str::to_owned),
            }}));
        }

        let words = match text(message, "/type").unwrap_or_default() {
            "provision_progress" => return None,
            "provision_start" => format!("The output of a provisioner is omitted: {REASON}"),
            kind => match progress(message) {
                Some(words) if PROGRESS.contains(&kind) => words.to_owned(),
                _ => kind.replace('_', " "),
            },
        };
        Some(json!({"@message": format!("{}: {words}", shown_address.unwrap_or_default())}))
    }
}

fn text<'m>(message: &'m Value, pointer: &str) -> Option<&'m str> {
    message.pointer(pointer)?.as_str().filter(|text| !text.is_empty())
}

fn address(message: &Value) -> Option<&str> {
    ADDRESSES.into_iter().find_map(|pointer| text(message, pointer))
}

/// Returns the header of the block that a diagnostic is about, in a file of the native syntax.
fn header(message: &Value) -> Option<&str> {
    text(message, "/diagnostic/range/filename").filter(|file| file.ends_with(".tf") || file.ends_with(".tofu"))?;
    text(message, "/diagnostic/snippet/context")
}

fn is_about_script(message: &Value) -> bool {
    text(message, "/type").is_some_and(|kind| kind.starts_with("provision_"))
        || text(message, "/diagnostic/summary").is_some_and(|headline| headline.ends_with(" provisioner error"))
}

/// Extracts `Creation complete after 1s` from `a.b: Creation complete after 1s [id=c]`.
fn progress(message: &Value) -> Option<&str> {
    let (_, step) = text(message, "/@message")?.strip_prefix(address(message)?)?.split_once(": ")?;
    step.split(" [").next()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_provider_does_not_repeat_an_argument_that_it_marks() {
        let file =
            plangate_hcl::parse(b"resource aws_vpn_connection a {\n type = var.a\n tunnel1_preshared_key = var.b\n}");
        let arguments = SecretArgument::of_block("module.m.aws_vpn_connection.a", &file.unwrap().blocks[0]);
        let filter = MessageFilter { arguments: arguments.into_iter().collect(), ..MessageFilter::default() };

        for (line, argument, is_shown) in
            [(2, "type", true), (3, "value", false), (1, "tunnel1_preshared_key", false), (1, "type", true)]
        {
            let message = json!({"diagnostic": {
                "summary": format!("expected {argument} to be shorter, got hunter2"), "address": "module.m[0].aws_vpn_connection.a",
                "range": {"filename": "main.tf", "start": {"line": line}}, "snippet": {"context": "resource \"aws_vpn_connection\" \"a\""},
            }});
            let shown = filter.apply(&message.to_string(), &Masker::default()).unwrap().into_owned();
            assert_eq!(
                (shown.contains("hunter2"), shown.contains("`tunnel1_preshared_key`")),
                (is_shown, !is_shown),
                "{shown}"
            );
        }
    }

    #[test]
    fn an_unset_variable_gets_advice_instead_of_the_original_text() {
        let message = json!({"diagnostic": {"summary": "No value for required variable", "detail": "hunter2"}});
        let shown = MessageFilter::default().strip(&message).unwrap().to_string();

        assert!(shown.contains("`secrets`") && !shown.contains("hunter2"), "{shown}");
    }
}
