//! Names the Terragrunt units whose `iam_role` can be in another account than their workspace.

use std::collections::BTreeMap;

use crate::migration::deployment::Deployment;
use crate::migration::local_workspace::{LocalWorkspace, listed};
use crate::migration::selection::Selection;

/// One note for each account, with its place. The settings do not say in which account plangate is installed.
pub(super) fn notes(
    workspaces: &[LocalWorkspace],
    deployment: &Deployment<'_>,
    selection: &Selection,
) -> Vec<(String, String)> {
    let mut by_account: BTreeMap<&str, Vec<&str>> = BTreeMap::new();
    for workspace in workspaces.iter().filter(|workspace| selection.covers(&workspace.folder)) {
        let Some(account) = workspace.role_account.as_deref() else { continue };
        if deployment.target_account(workspace.name()) != Some(account) {
            by_account.entry(account).or_default().push(workspace.name());
        }
    }

    let note = |(account, names)| {
        format!(
            "plangate does not assume Terragrunt's role in account {account}. Unless plangate is installed in that account, set `estate` \
             for {} (docs/operate/accounts.md)",
            listed(names)
        )
    };
    by_account.into_iter().map(|entry| ("iam_role".to_owned(), note(entry))).collect()
}
