//! The setting `plan_reads`: the exceptions to the plan role's denial of the account's data.

use plangate_base::arn::Arn;
use plangate_plan::data_reads::{includes, is_pattern_character};

use crate::settings::{SpecError, require};

/// The most entries. With [`MAX_CHARACTERS`], they fit into one managed IAM policy beside the workspace's own states.
pub const MAX_ENTRIES: usize = 60;
/// The most characters of all entries together.
pub const MAX_CHARACTERS: usize = 2400;
/// The maximum length of one entry.
pub(super) const MAX_ENTRY_CHARACTERS: usize = 512;
/// The form of an entry, for the schema.
pub(super) const ENTRY_PATTERN: &str = r"^(\*|arn:[a-z-]+:[a-z0-9-]+:([!#%-+.-9;-\[\]-~-]*:){2}[!#%-+.-\[\]-~-]+)$";

const FIELD: &str = "plan_reads";

/// Checks the entries.
pub fn validate(entries: &[String]) -> Result<(), SpecError> {
    let expected = "must list ARNs such as `arn:aws:s3:::BUCKET/PREFIX/*`, of at most 512 characters. Write `?` for a space, `,`, `$`, \
        `\"`, `\\` or a character outside ASCII";
    require(FIELD, entries.iter().all(|entry| is_entry(entry)), expected)?;

    let characters: usize = entries.iter().map(String::len).sum();
    let expected = format!(
        "has {} entries with {characters} characters, but an IAM policy has room for {MAX_ENTRIES} with {MAX_CHARACTERS}: combine \
         entries with `*`",
        entries.len()
    );
    require(FIELD, entries.len() <= MAX_ENTRIES && characters <= MAX_CHARACTERS, expected)
}

fn is_entry(entry: &str) -> bool {
    let Some(Arn { partition, service, resource, .. }) = Arn::parse(entry) else { return entry == "*" };

    let is_partition = !partition.is_empty() && partition.bytes().all(|byte| byte.is_ascii_lowercase() || byte == b'-');
    // IAM refuses a wildcard in the service.
    let is_service =
        !service.is_empty() && service.bytes().all(|byte| matches!(byte, b'a'..=b'z' | b'0'..=b'9' | b'-'));
    is_partition
        && is_service
        && !resource.is_empty()
        && entry.len() <= MAX_ENTRY_CHARACTERS
        && entry.chars().all(is_pattern_character)
}

/// The entries of `after` that allow more than `before`.
pub fn added<'a>(before: &[String], after: &'a [String]) -> Vec<&'a str> {
    let is_new = |entry: &&str| !before.iter().any(|former| includes(former, entry));
    after.iter().map(String::as_str).filter(is_new).collect()
}

#[cfg(test)]
mod tests {
    use super::*;

    fn owned(entries: &[&str]) -> Vec<String> {
        entries.iter().map(|entry| (*entry).to_owned()).collect()
    }

    #[test]
    fn an_entry_is_an_arn_that_stays_one_entry_in_a_policy() {
        for good in ["*", "arn:aws:s3:::b/env:/a?b/*", "arn:aws-cn:logs:*:111122223333:log-group:/app:*"] {
            assert_eq!(validate(&owned(&[good])), Ok(()), "{good}");
        }
        for bad in [
            "",
            "s3://b/k",
            "arn:aws:s3:::",
            "arn:aws:*:::b",
            "arn:aws:s3:::b/a,*",
            "arn:aws:s3:::b/${x}",
            " arn:aws:s3:::b/a",
        ] {
            assert_eq!(validate(&owned(&[bad])).unwrap_err().field, FIELD, "{bad}");
        }
    }

    #[test]
    fn a_list_beyond_the_room_of_a_policy_is_refused() {
        let list = |count: usize, length: usize| vec![format!("{:k<length$}", "arn:aws:s3:::b/"); count];
        assert!(validate(&list(60, 40)).is_ok());
        assert!(validate(&list(61, 20)).is_err());
        assert!(validate(&list(49, 49)).is_err());
    }

    #[test]
    fn only_what_no_former_entry_includes_is_added() {
        let before = owned(&["arn:aws:s3:::b/site/*", "arn:aws:s3:::c/one"]);
        let after = owned(&["arn:aws:s3:::b/site/a/*", "arn:aws:s3:::b/*", "arn:aws:s3:::c/on?", "arn:aws:s3:::c/one"]);
        assert_eq!(added(&before, &after), ["arn:aws:s3:::b/*", "arn:aws:s3:::c/on?"]);
    }
}
