//! Explains why a change cannot be read, and how to avoid that.

use plangate_base::display::inert;
use plangate_overview::{Overview, Unreadable};
use plangate_secrets::{Explainer, SecretCause};

/// Each explanation takes as long as a search for all secrets of the plan.
const EXPLAINED: usize = 50;

/// One paragraph for each change that cannot be read. Empty if there is none.
pub(super) fn text(overview: &Overview, explainer: &Explainer<'_, '_>) -> String {
    let Some(changes) = overview.unreadable_changes() else { return String::new() };
    let heading = changes.split_once(':').map_or(changes.as_str(), |(heading, _)| heading);
    let mut text = format!("\n{heading}:\n");
    for unreadable @ Unreadable { address, path, .. } in overview.unreadable.iter().take(EXPLAINED) {
        let explanation = match address {
            Some(address) => explainer.of_attribute(address, path),
            None => explainer.of_output(path),
        };
        let (why, advice) = in_words(explanation, &format!("{}.{path}", address.as_deref().unwrap_or("output")));
        text += &format!("  {} {why}.\n    {advice}\n", unreadable.place());
    }
    if let more @ 1.. = overview.unreadable.len().saturating_sub(EXPLAINED) {
        text += &format!("  … and {more} more\n");
    }
    text
}

const BY_REFERENCE: &str = "Keep the secret in Secrets Manager or Parameter Store, and write its ARN or path here.";
const IF_PUBLIC: &str =
    "Pass the secret by its ARN or path. If it is no secret, list it in the policy's `public_values`.";

fn in_words(explanation: Option<Explanation>, own_place: &str) -> (String, &'static str) {
    let (cause, place) = match explanation {
        Some(Explanation::Copy(SecretCause::Credential | SecretCause::CredentialOrName, place))
            if place == own_place =>
        {
            return ("has a credential, by its form or its name".to_owned(), BY_REFERENCE);
        }
        Some(Explanation::Copy(cause, place)) => {
            (cause, if place.is_empty() { "the plan".to_owned() } else { inert(&place) })
        }
        Some(Explanation::Withheld) => {
            return ("is withheld by the policy".to_owned(), "Change the policy's `withhold`.");
        }
        Some(Explanation::Marked) => {
            let advice = "One sensitive part marks a whole text or set. To keep the rest readable, pass the secret by its ARN or path.";
            return ("is marked as sensitive".to_owned(), advice);
        }
        None => return ("is marked, or has a copy of a secret".to_owned(), "See docs/guides/masking.md."),
    };
    match cause {
        SecretCause::Withheld => {
            (format!("has a copy of a withheld value or a workspace's secret, from {place}"), BY_REFERENCE)
        }
        SecretCause::Marked => (format!("has a copy of {place}, which is marked as sensitive"), IF_PUBLIC),
        SecretCause::Contained => (format!("has a part of {place}, which is marked as a whole"), IF_PUBLIC),
        SecretCause::Former => ("has what was a secret before this change".to_owned(), IF_PUBLIC),
        SecretCause::Credential | SecretCause::CredentialOrName => {
            (format!("has a credential, by the form or the name of {place}"), BY_REFERENCE)
        }
        SecretCause::Random => (
            format!("has a value of {place}, which also makes a secret"),
            "Give the secret a random resource of its own.",
        ),
        SecretCause::Computed => (format!("has a value that {place} computes beside a secret"), BY_REFERENCE),
        SecretCause::Undecodable => {
            ("is compressed or nested beyond the limits of decoding".to_owned(), "Put large content into a file.")
        }
        SecretCause::Unrecorded => (
            "loses a line that may have held a secret".to_owned(),
            "A run shows that line if its workspace has recorded that it held none.",
        ),
    }
}
