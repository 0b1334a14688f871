use plangate_plan::document::PlanDocument;
use plangate_redacted_plan::RedactedPlan;
use plangate_secrets::RedactionPolicy;
use serde_json::json;

use super::*;

const SECRET: &str = "Vq7Zk2Lw9Xp4Rt8B";
const NO_FAILURE: &str = "failed     no resource change failed; see the error\n";

fn progress(rows: &[(&str, &str)], log: &[&str]) -> String {
    read(rows, log, ApplyProgress::text)
}

/// Reads the log of a plan with these addresses and actions, such as `delete create`.
fn read<T>(rows: &[(&str, &str)], log: &[&str], result: impl Fn(&ApplyProgress, &RedactedPlanView<'_>) -> T) -> T {
    let rows = rows.iter().map(|(address, actions)| {
        let actions = Vec::from_iter(actions.split(' '));
        json!({"address": address, "type": "a", "change": {"actions": actions, "before": {}, "after": {}}})
    });
    let outputs = json!({"key": {"actions": ["create"], "after": SECRET, "after_sensitive": true}});
    let document =
        json!({"format_version": "1.2", "resource_changes": Vec::from_iter(rows), "output_changes": outputs});
    let document = document.to_string();
    let document = PlanDocument::parse_untrusted(document.as_bytes()).unwrap();
    let projection = RedactedPlan::from_plan(&document, &RedactionPolicy::default());
    let mut progress = ApplyProgress::default();
    progress.read(&Vec::from_iter(log.iter().map(ToString::to_string)));
    result(&progress, &RedactedPlanView::parse(projection.bytes()).unwrap())
}

#[test]
fn neither_a_key_nor_an_id_is_taken_for_an_event() {
    for address in [r#"a.b["z: Creating..."]"#, r#"a.b["x]: Creation complete after 0s"]"#, r#"a.b["\": \\"]"#] {
        let log = format!("{address}: Creating...\n{address}: Creation complete after 2s [id=y: Creating...]");
        let outcome =
            read(&[(address, "create")], &[&log], |progress, planned| progress.resources(planned, true)[0].outcome);
        assert_eq!(outcome, Outcome::Done, "{address}");
    }
}

#[test]
fn a_running_apply_has_changes_in_progress_with_their_seconds() {
    let rows = [("a.both", "delete create"), ("a.done", "create"), ("a.later", "update"), ("a.slow", "update")];
    let log = [
        "a.both: Destroying... [id=1]\na.both: Still destroying... [id=1, 10s elapsed]",
        "a.both: Destruction complete after 12s\na.both: Creating...\na.both: Still creating... [00m20s elapsed]",
        "a.done: Creating...\na.done: Creation complete after 1h2m3s [id=7s]",
        "a.slow: Modifying... [id=x]\na.slow: Still modifying... [id=9s elapsed], 1m10s elapsed]",
        "a.printed: Creation complete after 99999999999s",
    ];
    let states = |has_ended| {
        read(&rows, &log, |progress, planned| {
            Vec::from_iter(progress.resources(planned, has_ended).iter().map(|one| (one.outcome, one.seconds)))
        })
    };
    let (done, later) = ((Outcome::Done, Some(3723)), (Outcome::NotBegun, None));
    assert_eq!(states(false), [(Outcome::InProgress, Some(32)), done, later, (Outcome::InProgress, Some(70))]);
    assert_eq!(states(true), [(Outcome::Failed, Some(32)), done, later, (Outcome::Failed, Some(70))]);
}

#[test]
fn reads_early_errors_and_half_replacements_are_told_as_they_are() {
    let rows = [
        ("data.a.read", "read"),
        ("data.a.bad", "read"),
        ("a.early", "update"),
        ("a.half", "delete create"),
        ("a.twice", "create delete"),
        ("a.forgotten", "forget"),
    ];
    let log = [
        "data.a.read: Reading...\ndata.a.read: Read complete after 0s [id=x: y]\ndata.a.bad: Reading...",
        "a.half: Destroying... [id=1]\na.half: Destruction complete after 0s",
        "a.twice: Creating...\na.twice: Creation complete after 0s",
        "Warning: Old\n\n  with data.a.read,\nError: Bad\n\n  with a.early,\n",
    ];
    assert_eq!(
        progress(&rows, &log),
        "done       data.a.read\nfailed     a.early, data.a.bad\nnot begun  nothing\ndestroyed, but not created \
         again: a.half\ncreated, but the old object was not destroyed: a.twice\n"
    );
}

#[test]
fn an_interrupted_apply_is_summed_up() {
    let rows = [("a.one", "create"), ("a.two[\"x: y\"]", "delete create"), ("a.three", "create")];
    let begun = "a.one: Creating...\na.one: Creation complete after 0s [id=1]\n\
                 a.two[\"x: y\"]: Destroying... [id=2]\na.two[\"x: y\"]: Destruction complete after 0s\n\
                 a.two[\"x: y\"]: Creating...";
    let text = progress(&rows, &[begun, "Error: Bad"]);
    assert_eq!(text, "done       a.one\nfailed     a.two[\"x: y\"]\nnot begun  a.three\n");
    let text = progress(&rows, &[begun, "a.two[\"x: y\"]: Creation complete after 0s\nError: Postcondition failed"]);
    assert_eq!(text, format!("done       a.one, a.two[\"x: y\"]\n{NO_FAILURE}not begun  a.three\n"));
}

#[test]
fn what_a_provisioner_prints_is_no_progress() {
    let log = [
        "a.bad: Creating...\na.bad: (local-exec): a.later: Creation complete after 1s",
        "Error: local-exec provisioner error\n  with a.bad,\nOutput:\na.later: Creation complete after 1s",
    ];
    let text = progress(&[("a.bad", "create"), ("a.later", "create")], &log);
    assert_eq!(text, "done       nothing\nfailed     a.bad\nnot begun  a.later\n");
}

#[test]
fn instances_with_hidden_keys_are_done_together_or_unclear() {
    let hidden = format!("a.k[\"{SECRET}\"]");
    let rows = [(hidden.as_str(), "create"), ("a.k[\"plain\"]", "create")];
    let one = "a.k[\"(secret)\"]: Creating...\na.k[\"(secret)\"]: Creation complete after 0s";
    let other = "a.k[\"plain\"]: Creating...\na.k[\"plain\"]: Creation complete after 0s";
    let both = "a.k[\"(sensitive 1)\"], a.k[\"plain\"]";
    assert_eq!(progress(&rows, &[one, other]), format!("done       {both}\n{NO_FAILURE}not begun  nothing\n"));
    assert_eq!(progress(&rows, &[]), format!("done       nothing\n{NO_FAILURE}not begun  {both}\n"));
    assert!(
        progress(&rows, &[one])
            .ends_with(&format!("not begun  nothing\nsome of these were applied; the next plan shows which: {both}\n"))
    );
}

#[test]
fn a_data_source_is_done_in_the_words_of_either_output_format() {
    for log in [
        "data.a.b: Refreshing...\ndata.a.b: Refresh complete after 0s",
        "data.a.b: Reading...\ndata.a.b: Read complete after 0s",
    ] {
        assert!(progress(&[("data.a.b", "read")], &[log]).starts_with("done       data.a.b\n"), "{log}");
    }
}
