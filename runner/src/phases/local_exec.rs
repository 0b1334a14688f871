//! Programs that `local-exec` provisioners and the `exec` blocks of providers start. An apply in an image without such a program would fail half-way, so the plan
//! phase checks that it is there.

use std::path::Path;

use plangate_bundle::{LocalExec, ProviderCommand};
use plangate_plan::address::{block_of_address, type_of_address};

use crate::engine::PATH;
use crate::error::{Result, RunnerError};
use crate::phases::plan_document;
use crate::phases::plan_document::ResourceChanges;

const REMEDY: &str = "use the tools image, or add the program to the image's `programs` (docs/guides/programs.md)";

/// Checks that the image has the programs that the apply of the plan in `document` would start.
///
/// # Errors
/// `plan-errored`, with the resource and the program, or `plan-unparseable`.
pub(crate) fn check<'a>(provisioners: impl IntoIterator<Item = &'a LocalExec>, document: &[u8]) -> Result<()> {
    check_in(Path::new("/"), provisioners, document)
}

fn check_in<'a>(root: &Path, provisioners: impl IntoIterator<Item = &'a LocalExec>, document: &[u8]) -> Result<()> {
    let missing = |provisioner: &&LocalExec| provisioner.program.as_ref().is_some_and(|name| !is_there(root, name));
    let missing: Vec<&LocalExec> = provisioners.into_iter().filter(missing).collect();
    if missing.is_empty() {
        return Ok(());
    }
    let plan: ResourceChanges = plan_document::read(document)?;
    for resource in &plan.resource_changes {
        let address = block_of_address(&resource.address);
        let runs = |provisioner: &&&LocalExec| {
            provisioner.address == address && resource.plans(if provisioner.on_destroy { "delete" } else { "create" })
        };
        if let Some(provisioner) = missing.iter().find(runs) {
            let detail = format!(
                "`local-exec` in {} starts `{}`, which the runner's image does not have: {REMEDY}",
                resource.address,
                provisioner.program.as_deref().unwrap_or_default()
            );
            return Err(RunnerError::refused(detail));
        }
    }
    Ok(())
}

/// Checks the `exec` command of each provider with a planned change. A provider may need no credentials before the apply.
pub(crate) fn check_providers<'a>(
    commands: impl IntoIterator<Item = &'a ProviderCommand>,
    document: &[u8],
) -> Result<()> {
    for ProviderCommand { provider, program } in
        commands.into_iter().filter(|one| !is_there(Path::new("/"), &one.program))
    {
        let plan: ResourceChanges = plan_document::read(document)?;
        let changed =
            plan.resource_changes.iter().filter(|resource| !resource.plans("no-op") && !resource.plans("forget"));
        let mut types = changed.filter_map(|resource| type_of_address(&resource.address));

        if types.any(|kind| kind.split('_').next() == Some(provider)) {
            let detail = format!(
                "`exec` of provider `{provider}` starts `{program}`, which the runner's image does not have: {REMEDY}"
            );
            return Err(RunnerError::refused(detail));
        }
    }
    Ok(())
}

/// Whether the engine would find the program. A path in the configuration's folder is not checked.
fn is_there(root: &Path, program: &str) -> bool {
    match program.strip_prefix('/') {
        Some(path) => root.join(path).exists(),
        None if program.contains('/') => true,
        None => PATH.split(':').any(|folder| root.join(folder.trim_start_matches('/')).join(program).exists()),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_missing_exec_command_fails_a_plan_that_uses_its_provider() {
        let fails = |program: &str, kind: &str, action: &str| {
            let plan = serde_json::json!({"resource_changes": [{"address": format!("{kind}.a"), "change": {"actions": [action]}}]});
            let command = ProviderCommand { provider: "kubernetes".to_owned(), program: program.to_owned() };
            check_providers([&command], plan.to_string().as_bytes()).is_err()
        };
        assert!(fails("no-such-program", "kubernetes_namespace", "create"));
        assert!(!fails("sh", "kubernetes_namespace", "create"));
        assert!(!fails("no-such-program", "kubernetes_namespace", "no-op"));
        assert!(!fails("no-such-program", "aws_vpc", "create"));
    }

    #[test]
    fn a_plan_fails_if_its_apply_would_miss_a_program() {
        let root = tempfile::tempdir().unwrap();
        let provisioner = |on_destroy, program: &str| LocalExec {
            address: "module.m.null_resource.a".to_owned(),
            on_destroy,
            program: Some(program.to_owned()),
        };
        let document = |actions: &str| {
            format!(
                r#"{{"resource_changes":[{{"address":"module.m[0].null_resource.a","change":{{"actions":{actions}}}}}]}}"#
            )
        };
        let refused = |on_destroy, program: &str, actions: &str| {
            check_in(root.path(), [&provisioner(on_destroy, program)], document(actions).as_bytes()).is_err()
        };
        assert!(refused(false, "/bin/sh", r#"["create"]"#));
        assert!(refused(false, "python3", r#"["delete","create"]"#));
        assert!(refused(true, "/bin/sh", r#"["delete"]"#));
        assert!(!refused(true, "/bin/sh", r#"["create"]"#));
        assert!(!refused(false, "/bin/sh", r#"["update"]"#));
        assert!(!refused(false, "./own", r#"["create"]"#));
        std::fs::create_dir(root.path().join("bin")).unwrap();
        std::fs::write(root.path().join("bin/sh"), "").unwrap();
        assert!(!refused(false, "/bin/sh", r#"["create"]"#));
        assert!(!refused(false, "sh", r#"["create"]"#));
    }
}
