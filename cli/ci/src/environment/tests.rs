use super::*;

const ROLE: &str = "arn:aws:iam::111122223333:role/propose";

/// Each token of a job, and the copies that GitLab and a workflow make of them.
const PLANTED: [(&str, &str); 10] = [
    ("PLANGATE_COMMENT_TOKEN", "planted-comment\n"),
    ("PLANGATE_ID_TOKEN", "planted-identity"),
    ("PLANGATE_RELEASE_TOKEN", "planted-release"),
    ("GITHUB_TOKEN", "planted-github"),
    ("ACTIONS_ID_TOKEN_REQUEST_TOKEN", "planted-request"),
    ("ACTIONS_RUNTIME_TOKEN", "planted-runtime"),
    ("CI_JOB_TOKEN", "planted-job"),
    ("CI_REGISTRY_PASSWORD", "planted-job"),
    ("CI_REPOSITORY_URL", "https://gitlab-ci-token:planted-job@gitlab.example/shop.git"),
    ("GH_TOKEN", "planted-comment"),
];

fn job(variables: &[(&str, &str)]) -> Variables {
    Variables::new(&[&[("PLANGATE_ROLE", ROLE), ("PATH", "/bin")], variables].concat())
}

/// The environment of a proposal, and the job's warnings.
fn proposal(variables: &[(&str, &str)], public: &[&str]) -> (Environment, String) {
    let public: Vec<String> = public.iter().map(|&name| name.to_owned()).collect();
    let job = job(variables);
    let mut warnings = String::new();
    let environment = ProposalEnvironment::new(&job, Path::new("/identity")).unwrap();
    (environment.complete(&public, |warning| warnings += warning), warnings)
}

fn names_with(environment: &Environment, part: &str) -> Vec<String> {
    environment
        .iter()
        .filter(|(_, value)| value.to_string_lossy().contains(part))
        .map(|(name, _)| name.clone())
        .collect()
}

fn has_all(environment: &Environment, variables: &[(&str, &str)]) -> bool {
    variables.iter().all(|&(name, value)| environment.get(name).is_some_and(|given| given == value))
}

#[test]
fn a_review_gets_every_variable_but_the_tokens_and_their_copies() {
    let needed = [("TF_ENCRYPTION", "key"), ("AWS_SESSION_TOKEN", "of-the-plan"), ("EMPTY", "")];
    let environment = for_review(&job(&[&PLANTED[..], &needed].concat()));
    assert!(has_all(&environment, &needed));
    assert_eq!(names_with(&environment, "planted"), [""; 0]);
}

#[test]
fn a_short_token_takes_only_its_own_variable_from_a_review() {
    let environment = for_review(&job(&[("CI_JOB_TOKEN", "bin")]));
    assert_eq!(names_with(&environment, "bin"), ["PATH"]);
}

#[test]
fn a_proposal_gets_what_private_modules_need_and_no_other_secret() {
    let needed = [
        ("TF_TOKEN_registry_example", "t"),
        ("TF_CLI_CONFIG_FILE", "/rc"),
        ("GIT_SSH_COMMAND", "ssh -i key"),
        ("SSH_AUTH_SOCK", "/agent"),
        ("https_proxy", "http://proxy.example"),
        ("NO_PROXY", "gate.example"),
    ];
    let secrets = [("TF_VAR_password", "planted"), ("AWS_SESSION_TOKEN", "planted")];
    let (environment, _) = proposal(&[&PLANTED[..], &needed, &secrets].concat(), &[]);
    assert!(has_all(&environment, &needed));
    assert_eq!(names_with(&environment, "planted"), [""; 0]);
}

#[test]
fn a_repository_cannot_declare_a_token_or_its_copy_public() {
    let (environment, warnings) = proposal(&PLANTED, &PLANTED.map(|(name, _)| name));
    assert_eq!(names_with(&environment, "planted"), [""; 0]);
    assert!(PLANTED.iter().all(|(name, _)| warnings.contains(name)) && !warnings.contains("planted"));
}

#[test]
fn a_proposal_gets_public_variables_and_the_names_of_all_others() {
    let passed =
        [("STAGE", "production"), ("EMPTY", ""), ("TF_CLI_ARGS_plan", "-var a=1"), ("PLANGATE_TERRAGRUNT", "/tg")];
    let others = [
        ("TF_VAR_replicas", "3"),
        ("TG_SOURCE", "../x"),
        ("AWS_ROLE_ARN", "other"),
        ("TF_CLI_ARGS", ""),
        ("TG_LOG", ""),
    ];
    let (environment, _) = proposal(&[&passed[..], &others].concat(), &["STAGE", "EMPTY", "UNSET", "AWS_ROLE_ARN"]);
    assert!(has_all(&environment, &passed) && !environment.contains_key("UNSET"));
    assert_eq!(environment["AWS_ROLE_ARN"], ROLE);
    assert_eq!(environment["PLANGATE_WITHHELD_ENV"], "PLANGATE_ROLE TF_VAR_replicas TG_SOURCE");
}

#[test]
fn variables_for_modules_are_passed_only_under_their_prefix() {
    let variables = [
        ("PLANGATE_MODULE_ENV", "CI_JOB_TOKEN, GH_TOKEN GIT_TOKEN\nUNSET"),
        ("CI_JOB_TOKEN", "planted-job"),
        ("GH_TOKEN", "planted-first"),
        ("GIT_TOKEN", "planted-second"),
        ("CLONE_URL", "https://x:planted-first@github.example"),
    ];
    let (environment, warnings) = proposal(&variables, &["GH_TOKEN", "CLONE_URL"]);
    let prefixed = ["CI_JOB_TOKEN", "GH_TOKEN", "GIT_TOKEN"].map(|name| format!("PLANGATE_MODULE_ENV_{name}"));
    assert_eq!(names_with(&environment, "planted"), prefixed);
    assert!(warnings.contains("UNSET"));

    let job = job(&variables);
    let before_public_names = ProposalEnvironment::new(&job, Path::new("/identity")).unwrap().needed;
    assert_eq!(names_with(&before_public_names, "planted"), [""; 0]);
}

#[test]
fn module_env_takes_only_names_of_credentials_and_repeats_no_value() {
    for listed in ["GH_TOKEN=planted", "1planted", "PATH", "HOME", "https_proxy", "ÄPFEL"] {
        let error = module_names(&job(&[("PLANGATE_MODULE_ENV", listed)])).unwrap_err();
        assert!(!error.to_string().contains("planted"));
    }
}

#[test]
fn the_session_has_a_name_that_sts_takes() {
    assert_eq!(session_name(&job(&[])), "plangate-pipeline");
    assert_eq!(session_name(&job(&[("GITHUB_RUN_ID", ""), ("CI_PIPELINE_ID", "7 /ä")])), "plangate-7---");
    assert_eq!(session_name(&job(&[("GITHUB_RUN_ID", &"7".repeat(99))])).len(), 64);
}
