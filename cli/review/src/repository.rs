//! Asks git what the repository has of a plan's values. Plan JSON does not tell where a variable got its value.

use std::path::Path;

use plangate_bundle::Git;
use plangate_plan::document::PlanDocument;
use plangate_secrets::outside_words;

/// The files in which a repository sets variables.
const VARIABLE_FILES: [&str; 4] = [":/*.tfvars", ":/*.tfvars.json", ":/*.hcl", ":(top,exclude)*.lock.hcl"];

/// Notes in `plan` which words of its variables stand in tracked files, and which commits are checked out at `root`.
pub(crate) fn add_origins(plan: &mut PlanDocument<'_>, root: &Path) {
    let mut words = if plan.is_bare() { outside_words(plan) } else { return };
    if words.is_empty() {
        return;
    }

    // The index, because a pipeline can have written a secret into a tracked file. The words must not become arguments.
    let git = Git::new(root);
    let grep = [&["grep", "--cached", "-h", "-I", "--no-color", "-e", "", "--"][..], &VARIABLE_FILES].concat();
    let tracked = git.text(&grep).unwrap_or_default();
    words.retain(|word| tracked.contains(word));

    // For a pull request, GitHub checks out a merge, whose parent is the commit that people know.
    let commit = git.text(&["cat-file", "commit", "HEAD"]).unwrap_or_default();
    let parents = commit.lines().take_while(|line| !line.is_empty()).filter_map(|line| line.strip_prefix("parent "));

    let origins = plan.text_origins_mut();
    origins.committed = words;
    origins.commits.extend(parents.map(str::to_owned).chain(git.text(&["rev-parse", "HEAD"])));
}
