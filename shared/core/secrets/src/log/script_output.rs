//! The output of scripts that provisioners start. Engines pass it on in lines, and also cut a line where the script pauses for 100 ms. So a
//! secret can come in several messages. A line that ends like the beginning of a secret is held back until the next one.

use std::collections::BTreeMap;

use serde_json::Value;

use crate::log::masker::{Masker, redact_ranges};

/// The scripts that run, by the address of their resource.
#[derive(Default)]
pub struct ScriptOutput(BTreeMap<String, ScriptBuffer>);

/// The buffered output of one script.
#[derive(Default)]
struct ScriptBuffer {
    lines: Vec<OutputLine>,
    /// How many bytes of these lines belong to a secret that begins before them.
    covered: usize,
}

/// The output in one message of the engine.
struct OutputLine {
    /// The resource and the provisioner.
    prefix: String,
    text: String,
}

impl ScriptOutput {
    /// Takes a message of the engine. Returns the lines to print now, and whether the message was such a line itself.
    pub fn take(&mut self, message: &str, masker: &Masker) -> (Vec<String>, bool) {
        if !message.contains("\"provision_") {
            return (Vec::new(), false);
        }

        let message: Value = serde_json::from_str(message).unwrap_or_default();
        let text = |pointer: &str| message.pointer(pointer).and_then(Value::as_str);
        let Some(address) = text("/hook/resource/addr") else {
            return (Vec::new(), false);
        };

        let line = text("/hook/output").and_then(|output| {
            let prefix = text("/@message")?.strip_suffix(output)?.to_owned();
            Some(OutputLine { prefix, text: output.to_owned() })
        });

        let Some(line) = line else {
            // The script begins or has ended.
            return (self.0.remove(address).map_or_else(Vec::new, |script| script.end(masker)), false);
        };
        let script = self.0.entry(address.to_owned()).or_default();
        script.push(line, masker);
        (script.release(masker, |text| masker.find_unfinished(text)), true)
    }

    /// Flushes the buffered lines after the engine has exited.
    pub fn end(&mut self, masker: &Masker) -> Vec<String> {
        std::mem::take(&mut self.0).into_values().flat_map(|script| script.end(masker)).collect()
    }
}

impl ScriptBuffer {
    fn push(&mut self, line: OutputLine, masker: &Masker) {
        // Engines cut the spaces at the end of a line. If a secret can go on with one there, it gets it back.
        let text: String = self.lines.iter().map(|line| line.text.as_str()).chain([" "]).collect();
        if let Some(last) = self.lines.last_mut()
            && masker.find_unfinished(text.as_bytes()) < text.len() - 1
        {
            last.text.push(' ');
        }
        self.lines.push(line);
    }

    fn end(mut self, masker: &Masker) -> Vec<String> {
        self.release(masker, <[u8]>::len)
    }

    /// Returns the lines before the place that `hold_from` finds in their joined text, without secrets.
    fn release(&mut self, masker: &Masker, hold_from: impl Fn(&[u8]) -> usize) -> Vec<String> {
        let text: String = self.lines.iter().map(|line| line.text.as_str()).collect();
        let secrets = masker.find_ranges(text.as_bytes(), self.covered, false);
        let hold_from = hold_from(text.as_bytes());
        let mut end = 0;
        let is_complete = |line: &&OutputLine| {
            end += line.text.len();
            end <= hold_from
        };

        let held = self.lines.split_off(self.lines.iter().take_while(is_complete).count());
        let mut start = 0;
        let mut printed = Vec::new();
        for line in std::mem::replace(&mut self.lines, held) {
            let end = start + line.text.len();
            printed.push(line.prefix + &redact_ranges(&text, &secrets, start..end));
            start = end;
        }

        if start > 0 {
            let crossing = secrets.iter().filter(|secret| secret.start < start);
            self.covered = crossing.map(|secret| secret.end.saturating_sub(start)).max().unwrap_or(0);
        }
        printed
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;
    use crate::log::MASK;

    fn progress(address: &str, output: &str) -> String {
        let hook = json!({ "resource": { "addr": address }, "provisioner": "local-exec", "output": output });
        json!({ "@message": format!("{address}: (local-exec): {output}"), "type": "provision_progress", "hook": hook })
            .to_string()
    }

    /// Returns the lines printed after each message, and at the end.
    fn printed(secrets: &[&str], messages: &[String]) -> Vec<Vec<String>> {
        let masker = Masker::default().with_workspace_secrets(secrets.iter().copied());
        let mut scripts = ScriptOutput::default();
        let mut all: Vec<_> = messages.iter().map(|message| scripts.take(message, &masker).0).collect();
        all.push(scripts.end(&masker));
        all.into_iter().map(|lines| lines.iter().map(|line| line.replace(": (local-exec)", "")).collect()).collect()
    }

    #[test]
    fn a_secret_that_a_script_prints_slowly_is_hidden_wherever_it_pauses() {
        let text = "it is hunter2-secret, hunter2-secret.";
        for size in 1..text.len() {
            let pieces = text.as_bytes().chunks(size).map(|piece| progress("a.b", std::str::from_utf8(piece).unwrap()));
            let shown = printed(&["hunter2-secret"], &pieces.collect::<Vec<_>>()).concat();
            let shown: String = shown.iter().map(|line| line.strip_prefix("a.b: ").unwrap()).collect();
            let rest: Vec<&str> = shown.split(MASK).filter(|rest| !rest.is_empty()).collect();
            assert_eq!(rest, ["it is ", ", ", "."], "in pieces of {size} bytes");
        }
    }

    #[test]
    fn a_secret_that_is_cut_at_a_space_is_hidden() {
        // Engines cut the space.
        let shown = printed(&["correct horse"], &["it is correct", "horse."].map(|text| progress("a", text)));
        assert_eq!(shown.concat(), ["a: it is (secret)", "a: (secret)."]);
    }

    #[test]
    fn only_a_line_that_can_begin_a_secret_waits_for_the_next_of_its_script() {
        let end = json!({ "@message": "a.b: (local-exec): Provisioning completed", "type": "provision_complete", "hook": { "resource": { "addr": "a.b" } } });
        let messages = [
            progress("a.b", "one."),
            progress("a.b", "eh"),
            progress("a.c", "two."),
            progress("a.b", "hun"),
            end.to_string(),
            progress("a.c", "hunt"),
        ];
        let shown = printed(&["hunter2"], &messages);
        assert_eq!(
            shown,
            [
                vec!["a.b: one."],
                vec![],
                vec!["a.c: two."],
                vec!["a.b: eh"],
                vec!["a.b: hun"],
                vec![],
                vec!["a.c: hunt"]
            ]
        );
    }

    #[test]
    fn overlapping_secrets_leave_no_remainder_and_are_not_held_without_end() {
        let shown = printed(&["abcdef", "efghij"], &["abc", "def", "gone."].map(|text| progress("a", text)));
        assert_eq!(shown, [vec![], vec!["a: (secret)"], vec!["a: (secret)", "a: gone."], vec![]]);
        let shown = printed(&["aaaa"], &vec![progress("a", "aaaa"); 4]);
        assert_eq!(shown.iter().map(Vec::len).collect::<Vec<_>>(), [0, 1, 1, 1, 1]);
    }

    #[test]
    fn other_messages_are_left_to_the_caller() {
        let masker = Masker::default();
        for message in [
            "text",
            r#"{"@message":"a.b: Creating..."}"#,
            r#"{"type":"provision_start"}"#,
            r#"{"@message":"other","type":"provision_progress","hook":{"resource":{"addr":"a.b"},"output":"x"}}"#,
        ] {
            assert_eq!(ScriptOutput::default().take(message, &masker), (vec![], false), "{message}");
        }
    }
}
