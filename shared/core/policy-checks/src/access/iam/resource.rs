//! Resources of a statement: ARNs with wildcards, compared part by part.

use crate::access::iam::glob::Glob;
use crate::access::iam::name_set::NamePattern;
use crate::access::step_budget::StepBudget;

/// The number of parts of an ARN. Only the last part may contain colons.
const ARN_PARTS: usize = 6;

/// A pattern in `Resource`, or in the value of an ARN condition.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Resource {
    whole: Glob,
    /// The parts, if the pattern is an ARN.
    parts: Option<Vec<Glob>>,
}

impl Resource {
    /// Parses `text`. Missing parts at the end of an ARN become `*`, as in AWS.
    pub(super) fn new(text: &str, variables: bool) -> Self {
        let whole = Glob::pattern(text, variables);
        let parts = whole.split_parts(ARN_PARTS);
        if parts.first() != Some(&Glob::literal("arn", variables)) {
            return Self { whole, parts: None };
        }
        let completed = format!("{text}{}", ":*".repeat(ARN_PARTS.saturating_sub(parts.len())));
        let whole = Glob::pattern(&completed, variables);
        let parts = whole.split_parts(ARN_PARTS);
        Self { whole, parts: Some(parts) }
    }

    /// Whether it can match more than one resource.
    pub(super) fn has_wildcard(&self) -> bool {
        self.whole.has_wildcard()
    }

    /// Parses the value of an ARN condition. `None` if a part is missing, because it is not documented what AWS then
    /// matches.
    pub(super) fn arn(text: &str, variables: bool) -> Option<Self> {
        let whole = Glob::pattern(text, variables);
        let parts = whole.split_parts(ARN_PARTS);
        let is_arn = parts.len() == ARN_PARTS && parts.first() == Some(&Glob::literal("arn", variables));
        is_arn.then_some(Self { whole, parts: Some(parts) })
    }
}

impl NamePattern for Resource {
    fn is_everything(&self) -> bool {
        self.whole.is_everything()
    }

    fn has_variable(&self) -> bool {
        self.whole.has_variable()
    }

    /// Compares ARNs part by part. The result is then correct whether or not a `*` can match a colon.
    fn covers(&self, other: &Self, budget: &StepBudget) -> bool {
        if self.is_everything() {
            return true;
        }
        match (&self.parts, &other.parts) {
            (Some(wide), Some(narrow)) => {
                // Most ARNs differ only in their last part.
                let mut parts = wide.iter().zip(narrow).rev();
                wide.len() == narrow.len() && parts.all(|(wide, narrow)| wide.covers(narrow, budget))
            }
            (None, None) => self.whole.covers(&other.whole, budget),
            _ => false,
        }
    }

    fn overlaps(&self, other: &Self, budget: &StepBudget) -> bool {
        self.whole.overlaps(&other.whole, budget)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn covers(wide: &str, narrow: &str) -> bool {
        Resource::new(wide, true).covers(&Resource::new(narrow, true), &StepBudget::new())
    }

    #[test]
    fn arns_are_compared_part_by_part_and_case_sensitively() {
        assert!(covers("*", "arn:aws:s3:::bucket/*"));
        assert!(covers("arn:aws:s3:::bucket/*", "arn:aws:s3:::bucket/a/b"));
        assert!(covers("arn:aws:sqs:*:111122223333:*", "arn:aws:sqs:eu-west-1:111122223333:queue"));
        assert!(covers("arn:aws:sqs", "arn:aws:sqs:eu-west-1:111122223333:queue"), "completed as AWS does");
        assert!(covers("arn:aws:s3:::home/${aws:username}/*", "arn:aws:s3:::home/${aws:username}/x"));
        assert!(!covers("arn:aws:sqs:eu-west-1:111122223333:queue", "arn:aws:sqs"), "completed as AWS does");
        assert!(!covers("arn:aws:s3:::bucket/*", "arn:aws:s3:::bucket*"));
        assert!(!covers("arn:aws:s3:::Bucket", "arn:aws:s3:::bucket"));
        assert!(!covers("arn:aws:*:queue", "arn:aws:sqs:eu-west-1:111122223333:queue"), "a star within one part");
        assert!(!covers("arn:aws:s3:::bucket", "*"));
    }
}
