//! The form of a redacted plan that the checks judge. It also has the texts that are only not known to be harmless.

use std::ops::Range;

use crate::bytes::RedactedBytes;
use crate::view::{RedactedPlanView, ViewError};

/// A plan that can have secrets. Codes, names of attributes and severities may come out of it, and no sentence.
#[derive(Clone, Copy)]
pub struct CheckedPlan<'p> {
    pub(crate) bytes: &'p RedactedBytes,
    /// Whether it is the redacted plan itself.
    pub(crate) is_shown: bool,
}

impl<'p> CheckedPlan<'p> {
    /// The number of its bytes.
    pub fn size(self) -> usize {
        self.bytes.as_slice().len()
    }

    /// Returns its content, for a decision.
    ///
    /// # Errors
    /// A value is nested too deeply to be read back.
    pub fn expose(self) -> Result<&'p RedactedPlanView<'p>, ViewError> {
        self.bytes.view()
    }

    /// Returns its content if people may see all of it, even without signing in.
    pub fn as_public(self) -> Option<&'p RedactedPlanView<'p>> {
        if self.is_shown { self.bytes.view().ok().filter(|view| view.is_public()) } else { None }
    }
}

/// Writes both forms in one pass. Most resources are the same in both.
#[derive(Default)]
pub(crate) struct Writer {
    pub(crate) shown: Vec<u8>,
    /// What the checks get in place of each part of `shown` that leaves a text out, in order.
    originals: Vec<(Range<usize>, Vec<u8>)>,
}

impl Writer {
    pub(crate) fn with_capacity(bytes: usize) -> Self {
        Self { shown: Vec::with_capacity(bytes), originals: Vec::new() }
    }

    pub(crate) fn write_apart(&mut self, shown: impl FnOnce(&mut Vec<u8>), checked: impl FnOnce(&mut Vec<u8>)) {
        let start = self.shown.len();
        shown(&mut self.shown);
        let mut original = Vec::new();
        checked(&mut original);
        if self.shown.get(start..) != Some(&original) {
            self.originals.push((start..self.shown.len(), original));
        }
    }

    pub(crate) fn append(&mut self, other: Self) {
        let offset = self.shown.len();
        let moved = other.originals.into_iter().map(|(part, bytes)| (offset + part.start..offset + part.end, bytes));
        self.originals.extend(moved);
        self.shown.extend(other.shown);
    }

    /// `None` if nothing is left out.
    pub(crate) fn to_checked(&self) -> Option<RedactedBytes> {
        if self.originals.is_empty() {
            return None;
        }
        let mut pieces = Vec::new();
        let mut copied = 0;
        for (part, original) in &self.originals {
            pieces.extend([self.shown.get(copied..part.start)?, original]);
            copied = part.end;
        }
        pieces.push(self.shown.get(copied..)?);
        Some(RedactedBytes::new(pieces.concat()))
    }
}

#[cfg(test)]
mod tests {
    use plangate_plan::document::PlanDocument;
    use plangate_secrets::RedactionPolicy;
    use serde_json::json;

    use crate::{RedactedPlan, RedactedPlanView};

    const KEY: &str = "q8Zx3vKp0WmT7bNd";

    /// Every third function has `text`, and so has an output. There are enough for two threads.
    fn plan(text: &str) -> String {
        let function = |number: usize| {
            let variables = json!({ "MODE": if number.is_multiple_of(3) { text } else { "fast" } });
            json!({ "address": format!("aws_lambda_function.f{number}"), "type": "aws_lambda_function",
                "change": { "actions": ["create"], "after": { "environment": [{ "variables": variables }] } } })
        };
        let rows: Vec<_> = (0..300).map(function).collect();
        let outputs = json!({ "mode": { "actions": ["create"], "after": text } });
        json!({ "format_version": "1.2", "resource_changes": rows, "output_changes": outputs }).to_string()
    }

    fn redact(json: &str) -> RedactedPlan {
        RedactedPlan::from_plan(&PlanDocument::parse_untrusted(json.as_bytes()).unwrap(), &RedactionPolicy::default())
    }

    #[test]
    fn only_the_checks_get_an_omitted_text() {
        let (doubtful, harmless) = (redact(&plan(KEY)), redact(&plan("careful")));
        assert!(!str::from_utf8(doubtful.bytes()).unwrap().contains(KEY));
        assert!(doubtful.for_checks().as_public().is_none() && harmless.for_checks().as_public().is_some());

        let checked = doubtful.for_checks().bytes.as_slice();
        assert!(RedactedPlanView::parse(checked).is_ok());
        assert_eq!(str::from_utf8(checked).unwrap().replace(KEY, "careful").as_bytes(), harmless.bytes());
    }

    #[test]
    fn people_see_nothing_of_an_unredacted_plan() {
        for text in [KEY, "careful"] {
            let json = plan(text);
            let unredacted = RedactedPlan::unredacted(&PlanDocument::parse_untrusted(json.as_bytes()).unwrap());
            assert!(unredacted.view().unwrap().resources.is_empty() && unredacted.for_checks().as_public().is_none());
            assert_eq!(unredacted.for_checks().expose().unwrap().resources.len(), 300);
        }
    }
}
