//! Finds the workspaces that a change touches only through a file that a remote module reads.

use plangate_bundle::{Dialect, Fetcher, Limits};
use plangate_records::settings::workspace::EngineName;

use super::change::Changeset;
use super::repository_workspace::RepositoryWorkspace;
use crate::api::parallel::in_parallel;
use crate::format::inert;
use crate::output::console::Console;
use crate::proposals::engine::local_engine;

/// Downloads the remote modules of the unaffected workspaces, and marks those that read a changed file.
pub(super) fn mark_readers(console: &Console, change: &Changeset, workspaces: &mut [RepositoryWorkspace]) {
    let causes = in_parallel(workspaces, |workspace| {
        (!workspace.is_affected && workspace.id.is_ok()).then(|| why_affected(workspace, change)).flatten()
    });
    for (workspace, cause) in workspaces.iter_mut().zip(causes) {
        if let Some(cause) = cause {
            console.note(&inert(&format!("{}: {cause}", workspace.name())));
            workspace.is_affected = true;
        }
    }
}

fn why_affected(workspace: &RepositoryWorkspace, change: &Changeset) -> Option<String> {
    let name = workspace.document.as_ref().and_then(|document| document.spec.pointer("/engine/name"));
    let name: Option<EngineName> = name.and_then(|name| serde_json::from_value(name.clone()).ok());

    workspace.remote_callers.iter().find_map(|caller| {
        let usage = local_engine(name).and_then(|program| {
            let fetcher = Fetcher { program: &program, on_terminal: None };
            caller.read(fetcher, name.map(Dialect::from), &Limits::default()).ok()
        });
        // Nothing is proven, and a bundle that fails here fails again with its cause.
        let Some(usage) = usage else {
            return Some("its remote modules cannot be downloaded, and may read a changed file".to_owned());
        };
        let path = change.paths.iter().find(|path| usage.includes(path))?;
        Some(format!("a remote module reads `{path}`"))
    })
}
