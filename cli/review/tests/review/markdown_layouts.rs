//! The layouts of `--markdown`, and their limits.

use serde_json::Value;

use crate::project::{Project, log_group, open_ssh, plan, row};

/// The words outside diffs and folds, without the headlines of critical and high findings.
fn visible_words(markdown: &str) -> usize {
    let (mut folds, mut is_code) = (0, false);
    let visible = markdown.lines().filter(|line| {
        let was_hidden = folds > 0 || is_code;
        folds = folds + usize::from(line.starts_with("<details")) - usize::from(line.starts_with("</details"));
        is_code ^= line.starts_with("```");
        !was_hidden && !is_code && !line.starts_with(['🔴', '🟠'])
    });
    visible.flat_map(str::split_whitespace).filter(|word| word.contains(char::is_alphanumeric)).count()
}

#[test]
fn each_layout_is_within_its_limit() {
    let topic = || row("terraform_data.topic", "create", &Value::Null, &serde_json::json!({ "input": "refunds" }));
    let many = || (0..40).map(|number| log_group(&format!("g{number}")));
    let cases = [
        ("no_findings", vec![vec![topic()]], 45),
        ("findings", vec![vec![topic(), log_group("a"), open_ssh("aws_security_group.debug")]], 150),
        ("large", vec![many().chain([open_ssh("aws_security_group.debug")]).collect()], 150),
        ("several_plans", vec![vec![log_group("a")], vec![log_group("a"), open_ssh("aws_security_group.debug")]], 150),
    ];

    for (name, plans, max_words) in cases {
        let project = Project::new();
        for (number, rows) in plans.into_iter().enumerate() {
            project.write(&format!("shop{number}/plan.json"), plan(rows).to_string());
        }
        let markdown = project.review(". --markdown").out;
        assert!(visible_words(&markdown) <= max_words, "{markdown}");
        insta::assert_snapshot!(name, markdown);
    }
}

#[test]
fn no_real_plan_has_more_than_150_words_besides_its_severe_headlines() {
    for path in plangate_test_inputs::files::real_plans() {
        let project = Project::new();
        project.write("plan.json", std::fs::read_to_string(&path).unwrap());
        let markdown = project.review("plan.json --markdown").out;
        assert!(visible_words(&markdown) <= 150, "{}: {markdown}", path.display());
    }
}
