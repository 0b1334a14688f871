//! What a job for a pull request may pass on, and configurations that git does not have.

use std::path::Path;

use serde_json::json;

use super::{SETTINGS, plan, planning, proposed, pull_request, repo, shop};
use crate::gate::write;

#[test]
fn a_pull_request_cannot_make_a_variable_of_the_job_public() {
    let repository = shop();
    let top = repository.folder.path();
    write(top, "plangate.yaml", &format!("{SETTINGS}public_env: [STAGE, OLD]\n"));
    repository.commit("Declare the stage");
    let job = pull_request(&repository, |top| {
        write(
            top,
            "plangate.yaml",
            &format!("{SETTINGS}public_env: [STAGE]\nterragrunt: {{public_env: [DEPLOY_KEY]}}\n"),
        );
    });
    let list = |folder, job| repo(None, &repository, folder, &["env", "--json", "environments/not/there"], job);
    let variables = job.variables();
    let said = list(top, &variables);
    assert_eq!(said.json(), json!({"public_env": ["STAGE"]}));
    assert!(
        said.err.contains("`DEPLOY_KEY` is not passed to the plan until `public_env` on the target branch lists it")
    );
    assert_eq!(list(top, &[]).json(), json!({"public_env": ["DEPLOY_KEY", "STAGE"]}));

    repository.git(&["branch", "merged"]);
    let places = tempfile::tempdir().unwrap();
    let origin = format!("file://{}", top.display());
    repository.git_in(places.path(), &["clone", "-q", "--depth", "1", "--branch", "merged", &origin, "shallow"]);
    let shallow = places.path().join("shallow");
    let said = list(&shallow, &variables);
    assert!(said.json() == json!({"public_env": []}) && said.err.contains("set `fetch-depth: 2`"), "{said:?}");
}

#[test]
fn a_job_without_the_script_keeps_its_variables_from_a_pull_request_too() {
    for is_merged_first in [false, true] {
        let repository = shop();
        let list = |top: &Path| write(top, "plangate.yaml", &format!("{SETTINGS}public_env: [TF_VAR_key]\n"));
        if is_merged_first {
            list(repository.folder.path());
            repository.commit("Declare the key");
        }
        let job = pull_request(&repository, |top| {
            list(top);
            write(top, "environments/test/key.tf", "variable \"key\" {}\n");
        });
        let gate = planning(Some(true));
        let variables = [&job.variables()[..], &[("TF_VAR_key", "of the job")]].concat();
        let said = plan(&gate, &repository, &["--no-wait"], &variables);
        assert_eq!(proposed(&gate).iter().any(|name| name == "shop-test"), is_merged_first, "{said:?}");
        assert_eq!(said.err.contains("on the target branch lists it"), !is_merged_first, "{said:?}");
    }
}

#[test]
fn a_workspace_with_a_module_that_git_ignores_is_planned_for_every_change() {
    let repository = shop();
    let top = repository.folder.path();
    write(top, ".gitignore", "vendor/\n");
    write(top, "Makefile", "VERSION = 1\n");
    write(top, "vendor/cache/main.tf", "resource \"terraform_data\" \"cache\" {}\n");
    write(top, "environments/test/cache.tf", "module \"cache\" { source = \"../../vendor/cache\" }\n");
    repository.commit("Fetch a module");
    let job = pull_request(&repository, |top| write(top, "Makefile", "VERSION = 2\n"));
    let gate = planning(Some(true));
    let said = plan(&gate, &repository, &["--no-wait"], &job.variables());
    assert_eq!(proposed(&gate), ["shop-test"], "{said:?}");
}

#[test]
fn check_counts_the_environment_of_each_workspace() {
    let repository = shop();
    let top = repository.folder.path();
    write(top, "app/main.tf", "variable \"size\" {}\nvariable \"tag\" {}\nvariable \"zone\" {}\n");
    write(
        top,
        "plangate.yaml",
        "public_env: [TF_VAR_tag]\nfolders:\n  app: {workspace: app, env: {TF_VAR_size: \"3\"}}\n",
    );
    let said = repo(None, &repository, top, &["check", "--json"], &[]);
    let report: serde_json::Value = serde_json::from_str(&said.out).unwrap();
    assert_eq!(report["roots"][0]["obstacles"][0]["variables"], json!(["zone"]), "{said:?}");
}

#[test]
fn check_takes_the_units_of_a_stack_for_root_modules_and_not_their_sources() {
    let repository = shop();
    let top = repository.folder.path();
    let unit = "terraform { source = \"${get_repo_root()}/modules/queue\" }\n";
    write(top, "live/terragrunt.stack.hcl", "unit \"a\" {\n  source = \"../units/queue\"\n  path = \"a\"\n}\n");
    write(top, "units/queue/terragrunt.hcl", unit);
    write(top, "live/.terragrunt-stack/a/terragrunt.hcl", unit);
    let said = repo(None, &repository, top, &["check", "--json"], &[]).json();
    assert_eq!(said["libraries"], json!(["live", "units/queue"]), "{said}");
    assert_eq!(said["unassigned"], json!(["live/.terragrunt-stack/a"]), "{said}");
}
