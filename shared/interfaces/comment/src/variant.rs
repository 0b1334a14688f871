//! A variant of a plan without its findings, as a suggestion.

use plangate_base::ids::RunId;

use crate::markdown::{code, fenced};

/// A suggested change.
#[derive(Debug, Clone, Copy)]
pub struct SuggestedChange<'a> {
    /// The variables in one line: `public = false`.
    pub variables: &'a str,
    /// What they do.
    pub note: Option<&'a str>,
    /// The findings that they avoid, in sentences.
    pub findings: &'a [String],
    /// The change of the variable files.
    pub diff: &'a str,
}

/// The suggestion for a workspace. `run` is the plan of the variant.
pub fn of_variant(workspace: &str, run: &RunId, changes: &[SuggestedChange<'_>]) -> String {
    let mut text = format!(
        "**A variant of this change for {} can be auto-approved.** {} planned the variant with:\n",
        code(workspace),
        code(run.as_str())
    );
    for change in changes {
        let note = change.note.map_or(String::new(), |note| format!(" ({})", code(note)));
        text += &format!("\n- {}{note}\n", code(change.variables));
        text.extend(change.findings.iter().map(|finding| format!("  - avoids {}\n", code(finding))));
        text += &format!("\n{}", fenced("diff", change.diff));
    }
    text
}

#[cfg(test)]
mod tests {
    use plangate_base::time::Timestamp;

    use super::*;

    #[test]
    fn a_suggestion_has_its_reason_and_its_diff_and_stays_text() {
        let at: Timestamp = "2026-11-30T05:00:00Z".parse().unwrap();
        let change = SuggestedChange {
            variables: "public = false",
            note: Some("Keeps it private, @all."),
            findings: &["Access would be wider: `x`".to_owned()],
            diff: "-public = true\n+public = false # ```\n",
        };
        let text = of_variant("shop", &RunId::new(at, [7; 10]), &[change]);
        assert!(text.contains("(`Keeps it private, @all.`)"), "{text}");
        assert!(text.contains("````diff\n-public = true\n+public = false # ```\n````"), "{text}");
        assert!(text.contains("avoids `` Access would be wider: `x` ``"), "{text}");
    }
}
