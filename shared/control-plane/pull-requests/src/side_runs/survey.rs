//! Finds the readers of what a pull request has applied, and reads how each workspace with a side run stands.

use std::collections::{BTreeMap, BTreeSet, btree_map::Entry};

use plangate_base::ids::WorkspaceId;
use plangate_base::ordering::Graph;
use plangate_control::Error;
use plangate_control::documents::existing_workspace;
use plangate_control::runs::claims::has_begun;
use plangate_control::table::rows::{LockRow, RunRow};
use plangate_control::workspaces::apply_history::ApplyHistory;
use plangate_control::workspaces::workspace_overview::last_proposed;
use plangate_control::workspaces::{branch_files, dependency_order, readers, standing, unread_outputs};
use plangate_records::pull_request::command::PREFIX;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::lock::LockState;

use super::keeper::SideKeeper;
use crate::side::Side;
use crate::situation::is_open_apply;

/// How long after an apply its readers are looked for, in seconds. An upgrade must not start runs for old pull requests.
const MAX_APPLY_AGE_SECONDS: u32 = 7 * 24 * 3600;

impl SideKeeper<'_, '_> {
    /// Reads the workspaces of the record, and the readers of applies that have ended since the last reconciliation.
    pub(super) async fn survey(&mut self) -> Result<(), Error> {
        for workspace in self.record.side_runs.keys().cloned().collect::<Vec<_>>() {
            self.load(&workspace).await?;
        }
        let new_readers = self.find_readers().await?;

        let sides = &self.situation.survey.sides;
        let open = sides.iter().filter(|(_, side)| side.entry.is_open()).map(|(id, _)| id.clone());
        let wanted = BTreeSet::from_iter(open.chain(new_readers.iter().cloned()));
        Box::pin(self.read(&Vec::from_iter(wanted), &new_readers)).await
    }

    /// Reads the workspaces that a command names.
    pub(crate) async fn survey_named(&mut self, named: &[WorkspaceId]) -> Result<(), Error> {
        for workspace in named {
            self.load(workspace).await?;
        }
        Box::pin(self.read(named, &BTreeSet::new())).await
    }

    /// Reads the settings and the run of a workspace, once. A deleted workspace is forgotten.
    async fn load(&mut self, workspace: &WorkspaceId) -> Result<(), Error> {
        let store = self.context.store;
        if self.situation.survey.sides.contains_key(workspace) {
            return Ok(());
        }
        let spec = match self.situation.workspaces.get(workspace) {
            Some(spec) => Some(spec.clone()),
            None => match existing_workspace(store, workspace).await {
                // The document of another team must not stop this pull request.
                Err(error) if error.is_unreadable() => None,
                found => found?,
            },
        };
        let Some(spec) = spec else {
            self.record.side_runs.remove(workspace);
            return Ok(());
        };

        let mut entry = self.record.side_runs.get(workspace).cloned().unwrap_or_default();
        if let Some(id) = &entry.run {
            let mut run = RunRow::load(store, id).await?.run;
            while let Some(renewal) = run.renewed_as.clone() {
                run = RunRow::load(store, &renewal).await?.run;
            }
            if run.status == Status::Applying && has_begun(self.context.objects, &run).await? {
                self.situation.survey.claimed.insert(run.id.clone());
            }
            entry.is_running |= !run.status.is_terminal();
            entry.run = Some(run.id.clone());
            self.situation.refresh(run);
        }
        if entry.run.is_none()
            && let Some(id) = &entry.overtaken
        {
            self.situation.refresh(RunRow::load(store, id).await?.run);
        }
        let side = Side {
            entry,
            apply_command: format!("{PREFIX} apply {}", spec.name),
            spec,
            files: None,
            standing: None,
            has_failed_side_run: false,
            unread: Vec::new(),
            successor: None,
            other_apply: None,
            awaited: BTreeMap::new(),
        };
        self.situation.survey.sides.insert(workspace.clone(), side);
        Ok(())
    }

    /// The readers of those applies of the pull request that are not passed on yet. A side run has readers in turn.
    async fn find_readers(&mut self) -> Result<BTreeSet<WorkspaceId>, Error> {
        let situation = &*self.situation;
        let own =
            situation.newest.keys().filter_map(|id| Some((situation.newest_run(id)?, situation.workspaces.get(id)?)));
        let sides = situation.survey.sides.iter().filter_map(|(id, side)| Some((situation.side_run(id)?, &side.spec)));
        let is_new = |run: &Run| {
            run.was_fully_applied()
                && run.readers.is_some()
                && run.ended_at.is_some_and(|at| at.seconds_until(situation.now) < MAX_APPLY_AGE_SECONDS)
                && !self.record.passed_on.contains(&run.id)
        };

        let (mut found, mut applies) = (BTreeSet::new(), Vec::new());
        for (run, spec) in own.chain(sides).filter(|(run, _)| is_new(run)) {
            found.extend(readers::of(self.context.store, &run.workspace, spec).await?.into_iter().map(|one| one.id));
            applies.push(run.id.clone());
        }
        // The record is also saved after an error, so it needs the readers as soon as it has the apply.
        for reader in &found {
            self.record.side_runs.entry(reader.clone()).or_default().is_behind = true;
        }
        self.record.passed_on.extend(applies);
        for reader in &found {
            self.load(reader).await?;
        }
        Ok(found)
    }

    async fn read(&mut self, workspaces: &[WorkspaceId], new_readers: &BTreeSet<WorkspaceId>) -> Result<(), Error> {
        if workspaces.is_empty() {
            return Ok(());
        }
        let mut standings = Box::pin(standing::find_all(self.context.store, workspaces, |_| true)).await?;
        for workspace in workspaces {
            let Some(mut side) = self.situation.survey.sides.get(workspace).cloned() else { continue };
            side.standing = standings.remove(workspace);
            side.entry.is_behind |= new_readers.contains(workspace);
            Box::pin(self.read_one(workspace, &mut side)).await?;
            self.situation.survey.sides.insert(workspace.clone(), side);
        }
        Box::pin(self.read_order(workspaces)).await?;
        self.save();
        Ok(())
    }

    async fn read_one(&mut self, workspace: &WorkspaceId, side: &mut Side) -> Result<(), Error> {
        let (store, id) = (self.context.store, &self.record.id);
        let is_own = |run: &Run| run.pull_request().is_some_and(|source| source.id.is_same(id));
        side.files = Box::pin(branch_files::find(store, workspace)).await?;
        side.unread = unread_outputs::find(store, workspace).await?;
        let newest = side.unread.iter().rfind(|run| run.was_fully_applied() && run.pull_request().is_some());
        side.successor = newest.filter(|run| !is_own(run)).and_then(Run::pull_request_id);

        let history = ApplyHistory::load(store, workspace).await?;
        if let Some(latest) = history.latest().filter(|latest| history.current.as_ref() != Some(latest)) {
            let latest = RunRow::load(store, latest).await?.run;
            let has_newest_files = side.bundle().is_some_and(|files| files.bundle == latest.bundle.digest);
            side.has_failed_side_run = latest.is_side_run() && has_newest_files;
        }

        let holder = match LockRow::load(store, workspace).await?.lock.lock {
            LockState::Held { run } => Some(run),
            _ => None,
        };
        side.other_apply = None;
        for open in BTreeSet::from_iter(holder.into_iter().chain(last_proposed(store, workspace).await?)) {
            let run = RunRow::load(store, &open).await?.run;
            if !is_open_apply(&run) || side.entry.run.as_ref() == Some(&open) {
                continue;
            }
            // A crash has come between its proposal and the record.
            if run.is_side_run() && is_own(&run) {
                side.entry.run = Some(open);
                self.situation.refresh(run);
            } else {
                side.other_apply.get_or_insert(run);
            }
        }

        let takes_applies = side.takes_side_applies();
        let entry = &mut side.entry;
        let lacks_outputs = side.unread.iter().any(is_own);
        let has_caught_up = entry.is_behind && !lacks_outputs;
        entry.is_reader |= lacks_outputs;
        entry.is_behind = lacks_outputs && takes_applies;

        let run = entry.run.as_ref().and_then(|run| self.situation.runs.get(run));
        entry.is_running = run.is_some_and(|run| !run.status.is_terminal());
        // Another run has done what this one has not.
        if has_caught_up
            && run.is_some_and(|run| run.status.is_terminal() && (run.is_preview() || !run.has_succeeded()))
        {
            entry.overtaken = entry.run.take();
        }
        if entry.run.is_none() && !lacks_outputs && self.situation.reported(workspace).is_some() {
            entry.is_reader &= !self.situation.is_affected(workspace);
        }
        Ok(())
    }

    /// Finds what each workspace waits for: those before it that lack outputs of the same change, or this pull request's own.
    async fn read_order(&mut self, workspaces: &[WorkspaceId]) -> Result<(), Error> {
        let graph = self.graph().await?;
        let mut unread = BTreeMap::new();
        for workspace in workspaces {
            let situation = &*self.situation;
            let Some(side) = situation.survey.sides.get(workspace).filter(|side| !side.unread.is_empty()) else {
                continue;
            };
            let is_of_same_change = |other: &Run| {
                side.unread.iter().any(|own| {
                    own.id == other.id
                        || own.pull_request().zip(other.pull_request()).is_some_and(|(a, b)| a.id.is_same(&b.id))
                })
            };

            let mut awaited = BTreeMap::new();
            // Workspaces that read each other must not wait for each other.
            for earlier in before(&graph, workspace).into_iter().filter(|one| !before(&graph, one).contains(workspace))
            {
                let spec =
                    situation.workspaces.get(earlier).or(situation.survey.sides.get(earlier).map(|one| &one.spec));
                let Some(spec) = spec.filter(|spec| spec.pull_requests.is_some() && spec.beside.is_none()) else {
                    continue;
                };
                let lacking: &Vec<Run> = match unread.entry(earlier.clone()) {
                    Entry::Occupied(known) => known.into_mut(),
                    Entry::Vacant(new) if spec.reads.is_empty() => new.insert(Vec::new()),
                    Entry::Vacant(new) => new.insert(unread_outputs::find(self.context.store, earlier).await?),
                };
                let lacks_own_change = situation.workspaces.contains_key(earlier) && !situation.is_settled(earlier);
                if lacking.iter().any(is_of_same_change) || (side.entry.is_behind && lacks_own_change) {
                    awaited.insert(earlier.clone(), spec.name.clone());
                }
            }
            if let Some(side) = self.situation.survey.sides.get_mut(workspace) {
                side.awaited = awaited;
            }
        }
        Ok(())
    }

    /// The order of the pull request, with that of the branch and of the readers in other repositories.
    async fn graph(&self) -> Result<Graph<WorkspaceId>, Error> {
        let mut graph = self.situation.graph();
        let mut repositories = BTreeSet::new();
        for (workspace, side) in &self.situation.survey.sides {
            let reads = side.spec.reads.iter().map(|read| &read.workspace);
            let after = side.files.iter().flat_map(|files| &files.after);
            graph.entry(workspace.clone()).or_default().extend(reads.chain(after).cloned());
            repositories.extend(side.spec.pull_requests.as_ref().map(|rules| &rules.repository));
        }
        for repository in repositories {
            for (workspace, after) in dependency_order::find(self.context.store, repository).await?.unwrap_or_default()
            {
                graph.entry(workspace).or_default().extend(after);
            }
        }
        Ok(graph)
    }
}

/// The workspaces that come before one, directly or not.
fn before<'a>(graph: &'a Graph<WorkspaceId>, workspace: &'a WorkspaceId) -> BTreeSet<&'a WorkspaceId> {
    let (mut found, mut next) = (BTreeSet::new(), vec![workspace]);
    while let Some(one) = next.pop() {
        next.extend(graph.get(one).into_iter().flatten().filter(|earlier| found.insert(*earlier)));
    }
    found
}
