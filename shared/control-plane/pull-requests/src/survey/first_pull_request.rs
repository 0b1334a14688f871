//! The pull request that adds `plangate.yaml`. Its job plans nothing, because only the file of the target branch counts.

use plangate_api::ReportedResult;
use plangate_git_hosts::CallError;
use plangate_records::pull_request::requirements::Stage;

use super::{Surveyor, unless_refused};
use crate::situation::Situation;

const SETTINGS_FILES: [&str; 2] = ["plangate.yaml", "plangate.yml"];

impl Surveyor<'_> {
    /// That job reports its workspaces as unaffected and without directories. Other reports cost no request.
    pub(super) async fn adds_settings(&self, situation: &Situation) -> Result<bool, CallError> {
        let is_bare = situation.report.as_ref().is_some_and(|report| {
            report.workspaces.iter().all(|one| one.folder.is_empty() && one.result == ReportedResult::Unaffected {})
        });
        Ok(is_bare
            && situation.stage() == Stage::Open
            && unless_refused(self.has_settings(situation.facts.base_branch()).await)? == Some(false)
            && unless_refused(self.has_settings(situation.facts.head.as_str()).await)? == Some(true))
    }

    async fn has_settings(&self, revision: &str) -> Result<bool, CallError> {
        for name in SETTINGS_FILES {
            if self.forge.file(name, revision).await?.is_some() {
                return Ok(true);
            }
        }
        Ok(false)
    }
}
