//! The files of the shop's root modules. A commit has edits, and the last edit of a name gives its value.

use std::collections::BTreeMap;

use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::CommitId;

use crate::tests::team::repository::{Repository, Resources};
use crate::tests::world::{NETWORK, workspace};

/// By the names of the resources. In files, `@NAME` is an output of `network`, and a name that begins with `#` is only a comment.
pub(in crate::tests::team) type Values = BTreeMap<String, String>;

/// A workspace, the name of a resource, and its value. An empty value removes the resource.
pub(in crate::tests::team) type Line<'a> = (u8, &'a str, &'a str);

/// The resources of `network` that are outputs too.
const OUTPUTS: [&str; 3] = ["subnets", "zones", "gateway"];

#[derive(Debug, Clone)]
pub(in crate::tests::team) struct Edit {
    pub(in crate::tests::team) workspace: WorkspaceId,
    pub(in crate::tests::team) name: String,
    pub(in crate::tests::team) value: String,
}

pub(super) fn outputs_in(values: &Values) -> Values {
    let outputs = values.iter().filter(|(name, _)| OUTPUTS.contains(&name.as_str()));
    outputs.map(|(name, value)| (name.clone(), value.clone())).collect()
}

/// The values that `files` describe, or `None` if they use an output that is missing.
pub(super) fn evaluate(files: &Values, outputs: &Values) -> Option<Values> {
    let value = |text: &String| text.strip_prefix('@').map_or(Some(text), |name| outputs.get(name)).cloned();
    let resources = files.iter().filter(|(name, _)| !name.starts_with('#'));
    resources.map(|(name, text)| Some((name.clone(), value(text)?))).collect()
}

impl Repository {
    /// Gives each line an identity, which commits then have as they have a resource.
    pub(in crate::tests::team) fn edit(&mut self, by: u64, lines: &[Line<'_>]) -> Resources {
        let mut new = Resources::new();
        for (place, name, value) in lines {
            new.insert((by, self.edits.len()));
            self.edits.push(Edit { workspace: workspace(*place), name: (*name).into(), value: (*value).into() });
        }
        new
    }

    pub(super) fn begins_with(&mut self, by: u64, lines: &[Line<'_>]) {
        let edits = self.edit(by, lines);
        self.main = vec![self.commit(&[], edits)];
    }

    /// Pushes a commit with these lines, and all commits of the main branch.
    pub(in crate::tests::team) fn push_lines(&mut self, number: u64, by: u64, lines: &[Line<'_>]) {
        let edits = self.edit(by, lines);
        self.push_resources(number, by, edits);
    }

    /// The last edit of each name in a workspace.
    pub(in crate::tests::team) fn last_edits(
        &self,
        all: &Resources,
        place: &WorkspaceId,
    ) -> BTreeMap<String, (u64, usize)> {
        let mut edits = Vec::from_iter(all.iter().filter(|one| self.edits[one.1].workspace == *place));
        edits.sort_by_key(|one| one.1);
        edits.into_iter().map(|one| (self.edits[one.1].name.clone(), *one)).collect()
    }

    pub(in crate::tests::team) fn files(&self, all: &Resources, place: &WorkspaceId) -> Values {
        let edits = self.last_edits(all, place).into_iter();
        let values = edits.map(|(name, one)| (name, self.edits[one.1].value.clone()));
        values.filter(|(_, value)| !value.is_empty()).collect()
    }

    pub(in crate::tests::team) fn values_in_main(&self, place: &WorkspaceId) -> Values {
        let all = self.resources(&self.tip());
        evaluate(&self.files(&all, place), &outputs_in(&self.files(&all, &workspace(NETWORK)))).unwrap()
    }

    /// The bundle that a job uploads, if its commits affect the workspace. The job of a pull request merges the main branch first.
    pub(in crate::tests::team) fn bundle(
        &self,
        place: &WorkspaceId,
        commits: &[&CommitId],
        number: Option<u64>,
    ) -> Option<String> {
        let mut all = self.resources(commits.last().unwrap());
        let changed = match number {
            Some(number) => {
                all.extend(self.resources(&self.tip()));
                self.pulls[&number].own.clone()
            }
            None => &all - &self.resources(&self.parents[commits[0]][0]),
        };
        let is_affected = changed.iter().any(|one| self.edits[one.1].workspace == *place);
        is_affected.then(|| serde_json::to_string(&self.files(&all, place)).unwrap())
    }
}
