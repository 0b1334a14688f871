//! The parts of a long log. Each one but the last ends with a line that names the digest of the next one, so the digest of the first
//! one, which the receipt contains, covers all of them.

use plangate_base::digest::Digest;

/// The most parts of a log.
pub const MAX_PARTS: usize = 16;

const CONTINUES: &str = "(the log continues in part ";

/// The last line of the part before part `number`. A copy that the control plane makes of a log in CloudWatch has no digests.
pub fn next_part_line(number: usize, digest: Option<&Digest>) -> String {
    let digest = digest.map(|digest| format!(", {digest}")).unwrap_or_default();
    format!("{CONTINUES}{number}{digest})\n")
}

/// Whether `line` is one that [`next_part_line`] wrote. The engine can write one too, so the next part can be missing.
pub fn names_next_part(line: &str) -> bool {
    line.starts_with(CONTINUES)
}
