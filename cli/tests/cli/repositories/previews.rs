//! A preview is of the files and values that the merge will have, or says why not.

use std::collections::BTreeMap;
use std::path::Path;

use serde_json::{Value, json};

use super::{
    Job, SETTINGS, WORKSPACES, answer, call, document, id_of, plan, planning, proposed, pull_request, repo, shop, widen,
};
use crate::gate::{Gate, Said, ok, write};
use crate::purposes::Repository;

const ADDRESS: &str = "https://github.com/acme/infra/pull/7";
const BACKEND: &str = "terraform {\n  backend \"s3\" {}\n}\n";

/// What a job has planned and reported.
pub(super) struct Preview {
    said: Said,
    /// The digest of each planned workspace.
    pub(super) bundles: BTreeMap<String, Value>,
    report: Value,
}

impl Preview {
    fn of(repository: &Repository, arguments: &[&str], job: &[(&str, &str)]) -> Self {
        let gate = planning(Some(true));
        let said = plan(&gate, repository, &[&["--no-wait"], arguments].concat(), job);
        let name =
            |id: &Value| WORKSPACES.into_iter().find(|(name, _)| json!(id_of(name)) == *id).unwrap().0.to_owned();
        let runs = gate.seen_at("POST", "/v1/runs").into_iter().map(|request| request.json());
        let bundles = runs.map(|run| (name(&run["workspace"]), run["bundle"].clone())).collect();
        let report = gate.seen_at("PUT", "/v1/pull-requests").pop().map_or(Value::Null, |request| request.json());
        Self { said, bundles, report }
    }

    /// The preview of the checked-out branch.
    pub(super) fn of_branch(repository: &Repository) -> Self {
        Self::of(repository, &["--target", "main", "--pull-request", ADDRESS], &[])
    }

    /// Merges the branch `wider`, and plans that.
    pub(super) fn after_merge(repository: &Repository) -> Self {
        repository.git(&["checkout", "-q", "main"]);
        repository.git(&["merge", "-q", "--no-ff", "-m", "Merge", "wider"]);
        Self::of(repository, &["--since", "HEAD^"], &[])
    }

    pub(super) fn caveats(&self) -> &Value {
        &self.report["caveats"]
    }

    pub(super) fn planned(&self) -> Vec<&str> {
        self.bundles.keys().map(String::as_str).collect()
    }
}

/// Checks out the branch `wider` with a change.
pub(super) fn branch(repository: &Repository, change: impl Fn(&Path)) {
    repository.git(&["checkout", "-q", "-b", "wider"]);
    change(repository.folder.path());
    repository.commit("Change");
}

/// Lets the target branch move on, and returns its new commit.
pub(super) fn overtake(repository: &Repository, change: impl Fn(&Path)) -> String {
    let own = repository.git(&["rev-parse", "HEAD"]);
    repository.git(&["checkout", "-q", "main"]);
    change(repository.folder.path());
    let tip = repository.commit("Overtake");
    repository.git(&["update-ref", "refs/remotes/origin/main", "main"]);
    repository.git(&["checkout", "-q", &own]);
    tip
}

fn fast(top: &Path) {
    write(top, "environments/staging/fast.tf", "resource \"terraform_data\" \"fast\" {}\n");
}

#[test]
fn a_branch_that_is_behind_is_planned_as_its_merge_and_stays_as_it_is() {
    let changes: [fn(&Path); 3] = [
        fast,
        |top| write(top, "plangate.yaml", &SETTINGS.replace("size: 3", "size: 5")),
        |top| {
            std::fs::rename(top.join("modules/queue"), top.join("modules/line")).unwrap();
            write(top, "environments/staging/main.tf", &call("line"));
            write(top, "environments/production/main.tf", &(call("line") + "variable \"size\" {}\n"));
        },
    ];
    for change in changes {
        let repository = shop();
        branch(&repository, widen);
        let tip = overtake(&repository, change);
        let state = || {
            [&["status", "--porcelain"][..], &["count-objects"], &["rev-parse", "HEAD"]].map(|ask| repository.git(ask))
        };
        let before = state();

        let preview = Preview::of_branch(&repository);
        assert_eq!(state(), before);
        assert_eq!(preview.planned(), ["production", "shop-staging"], "{:?}", preview.said);
        assert_eq!((&preview.report["base"], preview.caveats()), (&json!(tip), &Value::Null));
        assert_eq!(preview.bundles, Preview::after_merge(&repository).bundles);
    }
}

#[test]
fn a_repeated_job_on_github_merges_what_the_target_has_got_since() {
    let repository = shop();
    let job = pull_request(&repository, widen);
    let tip = overtake(&repository, fast);
    let preview = Preview::of(&repository, &[], &job.variables());
    assert_eq!(preview.report["base"], json!(tip), "{:?}", preview.said);
    assert_eq!(preview.bundles, Preview::after_merge(&repository).bundles);
}

#[test]
fn uncommitted_files_are_part_of_the_merge() {
    let repository = shop();
    branch(&repository, widen);
    overtake(&repository, fast);
    write(repository.folder.path(), "environments/staging/main.tf", &(call("queue") + "# not committed\n"));
    let gate = planning(None);
    let said = plan(&gate, &repository, &["--target", "main", "--no-wait"], &[]);
    let runs = gate.seen_at("POST", "/v1/runs").into_iter().map(|request| request.json());
    let uncommitted = runs.filter(|run| run["purpose"]["uncommitted"] == true).map(|run| run["workspace"].clone());
    assert_eq!(Vec::from_iter(uncommitted), [json!(id_of("shop-staging"))], "{said:?}");
}

#[test]
fn without_a_merge_the_first_line_says_so() {
    let conflict: fn(&Path) = |top| write(top, "modules/queue/main.tf", "# another change\n");
    let filtered: fn(&Path) = |top| {
        write(top, ".gitattributes", "*.zip filter=lfs\n");
        write(top, "environments/staging/handler.zip", "a pointer");
    };
    for (change, caveat) in [
        (conflict, json!({"cause": "conflict", "names": ["modules/queue/main.tf"]})),
        (filtered, json!({"cause": "not-merged"})),
    ] {
        let repository = shop();
        branch(&repository, widen);
        overtake(&repository, change);
        let preview = Preview::of_branch(&repository);
        assert_eq!(preview.planned(), ["production", "shop-staging"], "{:?}", preview.said);
        assert_eq!((preview.caveats(), &preview.report["base"]), (&json!([caveat]), &Value::Null));
        assert!(preview.said.out.starts_with("Warning: This branch "), "{:?}", preview.said);

        let said = plan(&planning(None), &repository, &["--json", "--target", "main", "--pull-request", ADDRESS], &[]);
        assert!(said.json()["comment"].as_str().unwrap().contains("-->\n**Warning:** This branch "), "{said:?}");
    }
}

#[test]
fn a_submodule_is_planned_with_the_merge_unless_the_target_moves_it() {
    let (repository, library) = (shop(), Repository::empty());
    write(library.folder.path(), "main.tf", "");
    library.commit("Begin");
    repository.git(&["submodule", "add", "-q", library.folder.path().to_str().unwrap(), "modules/library"]);
    write(repository.folder.path(), "environments/staging/library.tf", &call("library"));
    repository.commit("Use the library");
    branch(&repository, widen);
    overtake(&repository, fast);
    let preview = Preview::of_branch(&repository);
    assert_eq!(preview.caveats(), &Value::Null, "{:?}", preview.said);

    let inside = repository.folder.path().join("modules/library");
    overtake(&repository, |_| drop(repository.git_in(&inside, &["commit", "-q", "--allow-empty", "-m", "Move"])));
    repository.git_in(&inside, &["checkout", "-q", "HEAD^"]);
    assert_eq!(Preview::of_branch(&repository).caveats(), &json!([{"cause": "not-merged"}]));
    assert_eq!(preview.bundles, Preview::after_merge(&repository).bundles);
}

#[test]
fn a_pull_request_previews_its_own_values() {
    for values in ["variables: {size: 0}", "var_files: [../../small.tfvars]"] {
        let repository = shop();
        branch(&repository, |top| {
            write(top, "small.tfvars", "size = 1\n");
            write(top, "plangate.yaml", &SETTINGS.replace("variables: {size: 3}", values));
        });
        let preview = Preview::of_branch(&repository);
        assert_eq!((preview.planned(), preview.caveats()), (vec!["production"], &Value::Null), "{:?}", preview.said);
        assert_eq!(preview.bundles, Preview::after_merge(&repository).bundles);
    }
}

#[test]
fn settings_that_could_expose_the_job_are_ignored_by_name() {
    let with = |more: &str| SETTINGS.replace("{size: 3}", &format!("{{size: 3}}, {more}"));
    let digest = |settings: &str| {
        let repository = shop();
        branch(&repository, |top| {
            write(top, ".gitignore", "job.json\n");
            write(top, "job.json", "{\"size\": 7}");
            std::os::unix::fs::symlink("job.json", top.join("link.json")).unwrap();
            write(top, "environments/production/more.tf", "");
            write(top, "plangate.yaml", settings);
        });
        let mut preview = Preview::of_branch(&repository);
        (preview.bundles.remove("production"), preview.caveats().clone())
    };
    let (unchanged, _) = digest(SETTINGS);
    assert!(unchanged.is_some());
    for (settings, name) in [
        (with("var_files: [../../job.json]"), "var_files: ../../job.json"),
        (with("var_files: [../../link.json]"), "var_files: ../../link.json"),
        (with("var_files: [../../.git/config]"), "var_files: ../../.git/config"),
        (with("env: {TF_VAR_size: '9'}"), "env: TF_VAR_size"),
        (format!("{SETTINGS}public_env: [DEPLOY]\n"), "public_env: DEPLOY"),
        (format!("{SETTINGS}terragrunt: {{public_inputs: [key]}}\n"), "public_inputs: key"),
        (format!("{SETTINGS}terragrunt: {{public_files: [/proc]}}\n"), "public_files: /proc"),
    ] {
        assert_eq!(digest(&settings), (unchanged.clone(), json!([{"cause": "withheld-settings", "names": [name]}])));
    }

    let outside = tempfile::Builder::new().suffix(".tfvars").tempfile().unwrap();
    let name = outside.path().file_name().unwrap().to_str().unwrap();
    for path in [outside.path().display().to_string(), format!("../../../{name}")] {
        assert_eq!(digest(&with(&format!("var_files: ['{path}']"))).0, None, "{path}");
    }
}

#[test]
fn a_pull_request_cannot_choose_its_workspace_and_says_so() {
    let repository = shop();
    branch(&repository, |top| {
        write(top, "search/main.tf", BACKEND);
        write(top, "environments/test/more.tf", "");
        write(top, "plangate.yaml", &format!("{SETTINGS}  search: shop-test\n  environments/test: []\n"));
    });
    let preview = Preview::of_branch(&repository);
    assert_eq!(preview.caveats(), &json!([{"cause": "reassigned", "names": ["environments/test", "search"]}]));
    let folders = preview.report["workspaces"].as_array().unwrap().iter().map(|one| &one["folder"]);
    assert!(preview.planned() == ["shop-test"] && folders.into_iter().all(|folder| folder != "search"));
}

#[test]
fn a_directory_that_only_loses_its_workspace_is_named() {
    let repository = shop();
    branch(&repository, |top| write(top, "plangate.yaml", &format!("{SETTINGS}  environments/test: []\n")));
    let preview = Preview::of_branch(&repository);
    assert_eq!(preview.caveats(), &json!([{"cause": "reassigned", "names": ["environments/test"]}]));
}

#[test]
fn a_new_root_module_without_a_workspace_is_named() {
    let repository = shop();
    write(repository.folder.path(), "legacy/main.tf", BACKEND);
    write(repository.folder.path(), "draft/main.tf", "");
    repository.commit("Keep some directories outside of plangate");
    branch(&repository, |top| {
        for root in ["search/main.tf", "draft/backend.tf", "unmanaged/main.tf"] {
            write(top, root, BACKEND);
        }
        write(top, "unit/terragrunt.hcl", "");
        write(top, "legacy/more.tf", "");
        write(top, "library/main.tf", "resource \"terraform_data\" \"a\" {}\n");
        write(top, "search/called.tf", "module \"a\" { source = \"../called\" }\n");
        write(top, "called/main.tf", "provider \"aws\" {}\n");
        write(top, "plangate.yaml", &format!("{SETTINGS}  unmanaged: []\n"));
    });
    for preview in [Preview::of_branch(&repository), Preview::after_merge(&repository)] {
        assert_eq!(preview.caveats(), &json!([{"cause": "no-workspace", "names": ["draft", "search", "unit"]}]));
        let added = preview.report["root_modules"]["added"].as_array().unwrap();
        let named = added.iter().map(|root| (root["workspace"].as_str().unwrap(), root["lacks_entry"] == true));
        assert_eq!(Vec::from_iter(named), [("draft", true), ("search", true), ("unit", true)]);
        assert_eq!(preview.said.code, 0, "{:?}", preview.said);
    }
}

#[test]
fn a_new_root_module_reports_only_where_its_state_will_be() {
    let backend = |kind: &str, settings: &str| format!("terraform {{\n  backend \"{kind}\" {{\n{settings}\n}}\n}}\n");
    let located = "bucket = \"states\"\nregion = \"eu-west-1\"\nuse_lockfile = true\naccess_key = \"hunter2\"";
    let repository = shop();
    branch(&repository, |top| {
        write(top, "environments/it's new/main.tf", "");
        write(top, "google/main.tf", &backend("gcs", "bucket = \"states\""));
        write(top, "partial/main.tf", &backend("s3", located));
        write(top, "search/main.tf", &backend("s3", located));
        let entries =
            "  google: google\n  partial: partial\n  search: {workspace: finder, backend_config: [key=a b]}\n";
        write(top, "plangate.yaml", &format!("{SETTINGS}{entries}"));
    });

    let preview = Preview::of_branch(&repository);
    let added = preview.report["root_modules"]["added"].as_array().unwrap();
    assert_eq!(added[0], json!({"folder": "environments/it's new", "workspace": "shop-it's new"}));
    assert!(added[1]["problem"].is_string() && added[2]["problem"].is_string(), "{added:?}");
    let settings = json!({"bucket": "states", "key": "a b", "region": "eu-west-1", "use_lockfile": "true"});
    assert_eq!(added[3], json!({"folder": "search", "workspace": "finder", "backend": settings}));
    assert!(
        preview.planned().is_empty() && preview.said.out.contains("--new-root directory=search"),
        "{:?}",
        preview.said
    );
}

#[test]
fn a_removed_root_module_is_reported_also_if_its_entry_goes_with_it() {
    let repository = shop();
    branch(&repository, |top| {
        std::fs::remove_dir_all(top.join("environments/production")).unwrap();
        write(top, "plangate.yaml", "folders:\n  environments/test: shop-test\n");
    });
    for (preview, is_merged) in [(Preview::of_branch(&repository), false), (Preview::after_merge(&repository), true)] {
        let roots = &preview.report["root_modules"];
        let removed = json!([{"folder": "environments/production", "workspace": "production", "state": "stays"}]);
        assert_eq!((&roots["removed"], roots["before_merge"].is_string()), (&removed, is_merged), "{:?}", preview.said);
    }
}

#[test]
fn a_directory_with_a_workspace_for_each_branch_is_planned_for_the_target() {
    let repository = Repository::empty();
    let top = repository.folder.path();
    write(
        top,
        "plangate.yaml",
        "folders:\n  app: [{workspace: shop-test}, {workspace: production}]\n  web: shop-staging\n",
    );
    write(top, "app/main.tf", "");
    write(top, "web/main.tf", "");
    repository.commit("Begin");
    for name in ["trunk", "production", "lower"] {
        repository.git(&["branch", name]);
    }
    branch(&repository, |top| ["app/more.tf", "web/more.tf"].into_iter().for_each(|path| write(top, path, "")));
    let head = repository.git(&["rev-parse", "HEAD"]);

    let gate = || {
        Gate::answering(|request, _| {
            if request.path() != "/v1/workspaces" {
                return answer(request, Some(true));
            }
            let mut documents = WORKSPACES.map(|(name, number)| document(number, name));
            documents[0]["spec"]["pull_requests"]["branch"] = json!("production");
            ok(&json!({ "documents": documents }))
        })
    };
    let all = &["production", "shop-staging", "shop-test"][..];
    for (target, default, planned) in [
        ("trunk", Some("trunk"), &all[1..]),
        ("production", Some("trunk"), &all[..2]),
        ("lower", Some("trunk"), all),
        ("main", None, &all[1..]),
        ("production", None, all),
    ] {
        let request =
            json!({"number": 42, "title": "More", "head": {"sha": head, "ref": "wider"}, "base": {"ref": target}});
        let event = json!({"pull_request": request, "repository": {"default_branch": default}});
        let (job, gate) = (Job::new(&event, &head, "refs/pull/42/merge"), gate());
        let said = plan(&gate, &repository, &["--no-wait"], &job.variables());
        assert_eq!(proposed(&gate), planned, "{target}: {said:?}");
    }
}

#[test]
fn a_change_of_the_backend_settings_affects_only_a_workspace_that_another_tool_applies() {
    let entry = |setting: &str| {
        format!("{SETTINGS}  environments/test: {{workspace: shop-test, backend_config: [{setting}]}}\n")
    };
    for (path, text) in [("test.tfbackend", "key = \"b\"\n".to_owned()), ("plangate.yaml", entry("key=b"))] {
        let repository = shop();
        write(repository.folder.path(), "plangate.yaml", &entry("../../test.tfbackend"));
        write(repository.folder.path(), "test.tfbackend", "key = \"a\"\n");
        repository.commit("Locate the state");
        branch(&repository, |top| write(top, path, &text));
        assert!(Preview::of_branch(&repository).planned().is_empty());

        let gate = Gate::answering(|request, _| {
            let mut own = document(3, "shop-test");
            own["spec"]["beside"] = json!({"bucket": "states", "key": "a", "region": "eu-central-1"});
            if request.path() == "/v1/workspaces" { ok(&json!({ "documents": [own] })) } else { answer(request, None) }
        });
        let said = plan(&gate, &repository, &["--no-wait", "--target", "main"], &[]);
        assert!(said.err.contains("the change touches 1 of"), "{path}: {said:?}");
    }
}

#[test]
fn a_job_passes_on_the_variables_that_the_target_has_listed_since() {
    let repository = shop();
    branch(&repository, widen);
    overtake(&repository, |top| write(top, "plangate.yaml", &format!("{SETTINGS}public_env: [STAGE]\n")));
    let head = repository.git(&["rev-parse", "HEAD"]);
    let job = Job::of_pull_request(&head, &head);
    let said = repo(None, &repository, repository.folder.path(), &["env", "--json", "."], &job.variables());
    assert_eq!(said.json(), json!({"public_env": ["STAGE"]}));
}
