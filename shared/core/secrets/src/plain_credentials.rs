//! The credentials that a plan newly writes in plain text.

use std::cell::LazyCell;
use std::collections::BTreeSet;

use plangate_plan::document::PlanDocument;
use plangate_plan::mask::Mask;
use plangate_plan::path;
use plangate_plan::value::Value;

use crate::policy::RedactionPolicy;
use crate::sources::SecretSources;
use crate::sources::credentials::{CredentialScanner, Sign};

/// The location of a plain-text credential.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct PlainCredential {
    /// The address of the resource, or `output.NAME`.
    pub address: String,
    /// The attribute. `None` for an output, and if its keys have a secret.
    pub path: Option<String>,
    /// Whether only its name suggests a credential, and not its format.
    pub is_guess: bool,
}

/// The credentials that a resource or an output has after the change and not before, and that nothing marks or withholds.
pub fn plain_credentials(plan: &PlanDocument<'_>, policy: &RedactionPolicy) -> Vec<PlainCredential> {
    // Most plans have no candidate, and need neither search.
    let sources = SecretSources::from_plan(plan, policy);
    let marked = LazyCell::new(|| sources.collect_marked().compile().1);
    let all = LazyCell::new(|| sources.collect());
    let scanner = CredentialScanner::default();

    let mut found = Vec::new();
    let mut compare = |address: &str, name: &str, [before, after]: [Option<&Value<'_>>; 2], mask: &Mask<'_>| {
        // Building the paths costs more than the scan.
        let mut has_candidate = false;
        scanner.scan_value(name, after.unwrap_or(&Value::Null), None, &mut |_, _, _| has_candidate = true);
        if !has_candidate {
            return;
        }
        let mut candidates = Vec::new();
        scanner.scan_value(name, after.unwrap_or(&Value::Null), Some(&mut String::new()), &mut |path, text, sign| {
            candidates.push((path.to_owned(), text.to_owned(), sign));
        });
        let mut known = BTreeSet::new();
        if let Some(before) = before {
            scanner.scan_value(name, before, None, &mut |_, text, _| known.extend([text.to_owned()]));
        }
        let mut new = Vec::new();
        let mut with_format = BTreeSet::new();
        for &(ref path, ref text, sign) in &candidates {
            with_format.extend((sign == Sign::Form).then(|| text.to_owned()));
            let is_new = sign != Sign::Undecodable && !is_marked(mask, path) && known.insert(text.to_owned());
            if is_new && !marked.is_in(text) && all.set.is_searched(text, sign.cause()) {
                let path = Some(path.to_owned()).filter(|path| name.is_empty() && !all.search.is_in(path));
                new.push((path, text.to_owned()));
            }
        }
        for (path, text) in new {
            found.push(PlainCredential { address: address.to_owned(), path, is_guess: !with_format.contains(&text) });
        }
    };

    for row in plan.planned().rows.iter().filter(|row| !row.actions.is_no_op()) {
        let change = row.change();
        compare(&row.address, "", [change.before.as_ref(), change.after.as_ref()], change.after_sensitive);
    }

    for output in plan.planned().outputs.iter().filter(|output| !output.actions.is_no_op()) {
        let sides = [output.before.as_ref(), output.after.as_ref()];
        compare(&format!("output.{}", output.name), &output.name, sides, &output.after_sensitive);
    }
    found
}

fn is_marked(mask: &Mask<'_>, path: &str) -> bool {
    let steps = path::parse(path).unwrap_or_default();
    *steps.iter().fold(mask, |mask, step| if *mask == Mask::Whole { mask } else { mask.child(step.as_step()) })
        == Mask::Whole
}
