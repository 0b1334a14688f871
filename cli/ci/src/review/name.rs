//! What tells a review from the others of a pull request.

use plangate_base::digest::Digest;
use plangate_base::display::truncate;
use serde_json::{Map, Value};

use crate::error::JobError;
use crate::python_text;
use crate::variables::Variables;

/// Each leg of each job has its own comment for each set of plans.
const IDENTIFYING: [&str; 5] = ["GITHUB_WORKFLOW", "GITHUB_JOB", "CI_JOB_NAME", "PLANGATE_FOLDER", "PLANGATE_PLANS"];
const MARKER_DIGITS: usize = 16;
/// `plangate review --markdown` leaves room for three of these, in UTF-16.
const MAX_LABEL_CHARS: usize = 90;

pub(super) struct ReviewName {
    /// The first line of the comment, on which finding ids depend too. It must not start like the comment of a run, which would replace it.
    pub(super) marker: String,
    job: String,
    leg: String,
    directory: String,
}

impl ReviewName {
    pub(super) fn new(variables: &Variables) -> Result<Self, JobError> {
        let leg = leg(variables)?;
        let mut key = IDENTIFYING.map(|name| variables.get(name)).to_vec();
        key.push(Some(variables.trimmed("PLANGATE_NAME").unwrap_or_default()));
        key.push(Some(leg.clone()));
        let digest = Digest::of(python_text::list_repr(&key).as_bytes()).hex();

        let job = ["PLANGATE_NAME", "GITHUB_JOB", "CI_JOB_NAME"].into_iter().find_map(|name| variables.trimmed(name));
        Ok(Self {
            marker: format!("<!-- review by plangate: {digest:.MARKER_DIGITS$} -->"),
            job: job.unwrap_or_default(),
            leg,
            directory: variables.trimmed("PLANGATE_FOLDER").unwrap_or_else(|| ".".to_owned()),
        })
    }

    /// Says what the review is of.
    pub(super) fn heading(&self, commit: Option<String>) -> String {
        let names = [&self.job, &self.leg].into_iter().filter(|name| !name.is_empty());
        let mut parts: Vec<String> = names.map(|name| format!("**{}**", code_span(name))).collect();
        parts.push(format!("directory {}", code_span(&self.directory)));
        parts.extend(commit);
        parts.join(" · ") + "\n\n"
    }
}

/// The values of the job's matrix, such as `env=prod`. GitLab has them in the job's name.
fn leg(variables: &Variables) -> Result<String, JobError> {
    let Some(json) = variables.trimmed("PLANGATE_MATRIX") else { return Ok(String::new()) };
    let matrix: Option<Map<String, Value>> = serde_json::from_str(&json)
        .map_err(|_| JobError::failed("`matrix` (PLANGATE_MATRIX) must be a JSON object, or empty"))?;

    let mut entries: Vec<(String, Value)> = matrix.into_iter().flatten().collect();
    entries.sort_by(|(one, _), (other, _)| one.cmp(other));
    let write = |(key, value): &(String, Value)| match value {
        Value::String(text) => format!("{key}={text}"),
        other => format!("{key}={}", python_text::json(other)),
    };
    Ok(entries.iter().map(write).collect::<Vec<_>>().join(", "))
}

/// In it, a name is no markup and mentions nobody.
fn code_span(text: &str) -> String {
    let text: String = text.chars().map(|c| if python_text::is_printable(c) && c != '`' { c } else { '?' }).collect();
    format!("`{}`", truncate(&text, MAX_LABEL_CHARS))
}

#[cfg(test)]
mod tests {
    use super::*;

    /// The digests are those that the job of 0.8 computes.
    #[test]
    fn markers_stay_those_of_earlier_releases() {
        let cases: [(&[(&str, &str)], &str); 6] = [
            (&[], "1cbdfe0c8b28a122"),
            (
                &[
                    ("GITHUB_WORKFLOW", "ci"),
                    ("GITHUB_JOB", "review"),
                    ("PLANGATE_FOLDER", "."),
                    ("PLANGATE_PLANS", "a\r\n\tb\n"),
                    ("PLANGATE_NAME", ""),
                    ("PLANGATE_MATRIX", "null"),
                ],
                "b3076535eb7b478a",
            ),
            (
                &[("CI_JOB_NAME", "review: [prod]"), ("PLANGATE_PLANS", "it's"), ("PLANGATE_NAME", " \"it's\" a\\b ")],
                "7f9d887f076d079e",
            ),
            (
                &[(
                    "GITHUB_WORKFLOW",
                    "Prüfung 🏗\u{fe0f} e\u{301} \u{7f}\u{a0}\u{ad}\u{200d}\u{2028}\u{e000}\u{e0001}",
                )],
                "fe3ba39a5b7ffc7b",
            ),
            (
                &[(
                    "PLANGATE_MATRIX",
                    "{\"env\": \"prod\", \"a-b\": 1, \"a\": {\"z\": [true, null], \"ü\": \"🏗\\n\\u007f\"}}",
                )],
                "b4af4f7a6aad99a3",
            ),
            (
                &[(
                    "PLANGATE_MATRIX",
                    "{\"n\": [1.10, 1.0, -0.0001, 1E-5, 1e15, 1e16, 2.5e100, 123456789012345678901234567890]}",
                )],
                "c1057769c8a78cd8",
            ),
        ];
        for (variables, digest) in cases {
            let marker = ReviewName::new(&Variables::new(variables)).unwrap().marker;
            assert_eq!(marker, format!("<!-- review by plangate: {digest} -->"), "{variables:?}");
        }
    }

    #[test]
    fn a_matrix_is_an_object() {
        for matrix in ["[1]", "prod", "{"] {
            assert!(leg(&Variables::new(&[("PLANGATE_MATRIX", matrix)])).is_err(), "{matrix}");
        }
    }
}
