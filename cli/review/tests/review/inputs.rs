use plangate_test_inputs::encodings::{encodings, gzip};
use serde_json::json;

use crate::project::{Project, SECRET, log_group, open_ssh, plan};

const PLAN_FILE: &[u8] = b"PK\x03\x04\x14\0tfplan";

#[test]
fn every_way_to_pass_a_plan_gives_the_same_result() {
    let plan = plan([open_ssh("aws_security_group.a")]);
    let project = Project::with_plan(&plan);
    let result = |arguments| {
        let mut found = project.json(arguments)["plans"][0].take();
        // An id belongs to the plan's name, which differs here.
        assert!(found["findings"][0]["id"].take().is_string());
        ["findings", "projection"].map(|field| found[field].take())
    };
    let expected = result("plan.json");
    assert_eq!(expected[0][0]["severity"], "critical");

    for arguments in ["", "-", "."] {
        assert_eq!(result(arguments), expected, "{arguments}");
    }
    let wrapped = ("wrapped", format!("{plan}\n::debug::stdout: {SECRET}\n").into_bytes());
    for (name, bytes) in encodings(&plan.to_string()).into_iter().chain([wrapped]) {
        for content in [gzip(&bytes), bytes] {
            project.write("plan.json", content);
            assert_eq!(result("plan.json"), expected, "{name}");
            assert_eq!(result("-"), expected, "{name} on standard input");
        }
    }
}

#[test]
fn a_wrong_file_says_what_to_run_and_is_not_quoted() {
    for (content, advice) in [
        (format!("password = {SECRET}\nPlan: 1 to add, 0 to change"), "tofu plan -out"),
        (json!({ "@level": "info", "@message": SECRET }).to_string(), "tofu plan -out"),
        (json!({ "version": 4, "lineage": SECRET }).to_string(), "tofu plan -out"),
        (json!({ "encrypted_data": SECRET }).to_string(), "tofu show -json input |"),
        (format!(r#"{{"format_version":"1.2","resource_changes":["{SECRET}"#), "show -json"),
        (String::new(), "show -json"),
    ] {
        let project = Project::new();
        project.write("input", content);
        let printed = project.review("input");

        assert!(printed.code == 1 && printed.out.is_empty() && printed.err.contains(advice), "{printed:?}");
        assert_eq!(project.json("input")["error"]["reason"], "file-invalid");
    }
}

#[test]
fn a_directory_skips_other_json_but_not_a_damaged_plan() {
    let project = Project::new();
    project.write("out/policy.json", r#"{"Statement": []}"#);
    project.write("out/.terraform/modules/plan.json", "");
    let printed = project.review("out");
    assert!(printed.code == 1 && printed.err.contains("has no plan"), "{printed:?}");

    project.write("out/a/tfplan.json", plan([log_group("a")]).to_string());
    project.write("out/b/c/tfplan.json", plan([log_group("b")]).to_string());
    let printed = project.review("out out/a");
    assert!(printed.code == 0 && printed.out.contains("\n\na: 1 to add\nb/c: 1 to add\n"), "{printed:?}");

    project.write("out/cut.json", r#"{"format_ver"#);
    let printed = project.review("out --markdown");
    assert!(
        printed.code == 1 && printed.out.contains("incomplete") && printed.out.contains("out/cut.json"),
        "{printed:?}"
    );
}

/// The shell is the engine, and runs the file `show`. A script that was just written could not be started while other tests fork.
fn with_engine(name: &str, script: &str) -> Project {
    let project = Project::new();
    project.write("tfplan", PLAN_FILE);
    project.write("show", script);
    std::os::unix::fs::symlink("/bin/sh", project.write("bin/keep", "").with_file_name(name)).unwrap();
    project
}

#[test]
fn a_plan_file_is_read_past_a_wrapper_and_counts_once_beside_its_json() {
    let plan = plan([log_group("a")]);
    let project = with_engine("terraform-bin", &format!("echo '{plan}'"));
    project.write("bin/terraform", "");
    project.write("plan.json", plan.to_string());

    let review = project.json("tfplan plan.json");
    assert_eq!((review["plans"].as_array().unwrap().len(), &review["errors"]), (1, &json!([])));
}

#[test]
fn an_engine_that_fails_or_is_missing_is_named_and_not_quoted() {
    for (name, advice) in [("tofu", "to see why"), ("other", "PLANGATE_ENGINE")] {
        let printed = with_engine(name, &format!("echo {SECRET}; echo {SECRET} >&2; exit 1")).review("tfplan");
        assert!(printed.code == 1 && printed.err.contains(advice), "{printed:?}");
    }
}

#[test]
fn a_directory_includes_linked_directories_and_plans_with_other_names() {
    let project = Project::new();
    project.write("elsewhere/saved", plan([open_ssh("aws_security_group.a")]).to_string());
    let harmless = project.write("out/a.json", plan([log_group("a")]).to_string());
    std::os::unix::fs::symlink("../elsewhere", harmless.with_file_name("production")).unwrap();
    assert_eq!(project.review("out --fail-on high").code, 3);

    project.write("out/plan.out", r#"{"meta":{},"encrypted_data":"aaaa"}"#);
    let printed = project.review("out");
    assert!(printed.code == 1 && printed.err.contains("is encrypted"), "{printed:?}");
}

fn names(project: &Project, arguments: &str) -> serde_json::Value {
    project.json(arguments)["plans"].as_array().unwrap().iter().map(|plan| plan["name"].clone()).collect()
}

#[test]
fn every_plan_of_a_file_is_reviewed_and_a_damaged_one_makes_the_review_incomplete() {
    let (grave, harmless) = (plan([open_ssh("aws_security_group.a")]), plan([log_group("a")]));
    let project = Project::new();
    for text in [
        format!("{grave}{harmless}"),
        format!("{grave:#}\n{harmless:#}\n"),
        format!("INFO {SECRET}\n{grave}\nINFO [app] {harmless}\nRun Summary\n"),
        format!(
            "[command]tofu show\n{grave}\n::debug::stdout: {grave}%0A\n{harmless}\n::debug::stdout: {harmless}%0A\n"
        ),
    ] {
        project.write("plan.json", &text);
        assert_eq!(names(&project, "plan.json"), json!(["plan.json #1", "plan.json #2"]), "{text}");
        assert_eq!(["-", "."].map(|input| project.review(&format!("{input} --fail-on critical")).code), [3, 3]);
    }

    std::fs::rename(project.write("plan.json", json!([harmless, grave]).to_string()), project.write("all.json", ""))
        .unwrap();
    assert_eq!(project.review(". --fail-on critical").code, 3);

    let utf16 = Vec::from_iter(format!("{grave}\n").encode_utf16().flat_map(u16::to_le_bytes));
    let utf8 = format!("{:<200}", harmless.to_string()).into_bytes();
    let marked = [b"\xff\xfe".as_slice(), &utf16].concat();
    for parts in [[&utf8, &utf16], [&utf16, &utf8], [&utf8, &marked], [&marked, &utf8]] {
        project.write("plan.json", parts.map(Vec::as_slice).concat());
        assert_eq!(project.review("-").code, 1);
    }

    let whole = grave.to_string();
    for length in 10..whole.len() {
        project.write("plan.json", format!("{}\n{harmless}\n", &whole[..length]));
        assert_eq!(project.review("-").code, 1, "{length}");
    }
}

#[test]
fn plans_in_the_cache_of_terragrunt_are_found_and_named_after_their_units() {
    let project = Project::new();
    for unit in ["app", "net"] {
        let cache = format!("live/{unit}/.terragrunt-cache/Xq1/Zr2/part");
        project.write(&format!("{cache}/terragrunt.hcl"), "");
        project.write(&format!("{cache}/tfplan.json"), plan([log_group(unit)]).to_string());
        project.write(&format!("{cache}/examples/plan.json"), "an example of the module");
        project.write(&format!("{cache}/policy.json"), "{ a template");
    }

    assert_eq!(project.review("live").code, 0);
    assert_eq!(names(&project, "live"), json!(["app", "net"]));
    assert_eq!(names(&project, "live/net"), json!(["live/net"]));
}
