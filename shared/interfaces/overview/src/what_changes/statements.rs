//! The statements of a policy in few words: "adds `s3:PutObject` on `uploads`". What follows from them is left to the findings.

use plangate_base::display::and_more;
use plangate_findings::code;
use plangate_plan::value::Value;
use plangate_policy_checks::action_rank;
use plangate_policy_checks::index::Directory;

use super::edit::Edit;
use super::values::{elements, short, visible};

/// One edit for each of these `actions` of a `statement`. `None` if these words would not be true of it.
pub(super) fn edits<'v>(
    verb: &'static str,
    statement: &Value<'_>,
    actions: impl IntoIterator<Item = &'v Value<'v>>,
    directory: &Directory,
) -> Option<Vec<Edit>> {
    if let Some((key, _)) = statement.fields().iter().find(|(key, _)| key.starts_with("Not")) {
        let description = format!("{} with {}", code(visible(statement.get("Effect"))?), code(key));
        return Some(vec![Edit::Part { verb, noun: "policy rule".to_owned(), description: Some(description) }]);
    }
    let start = match statement.get("Effect").text()? {
        "Allow" => verb.to_owned(),
        "Deny" => format!("{verb} a denial of"),
        _ => return None,
    };

    let mut actions: Vec<&str> = actions.into_iter().map(visible).collect::<Option<_>>()?;
    actions.sort_by_key(|action| action_rank(action));
    let end = scope(statement, directory);
    Some(
        actions
            .into_iter()
            .map(|action| Edit::Item { start: start.clone(), item: in_words(action), end: end.clone() })
            .collect(),
    )
}

fn in_words(action: &str) -> String {
    if action == "*" { "every action".to_owned() } else { code(action) }
}

/// The same for all statements in the text of a policy.
pub(super) fn of_policy(verb: &'static str, policy: &Value<'_>, directory: &Directory) -> Option<Vec<Edit>> {
    let policy = Value::of_document(policy.text()?)?;
    let all =
        elements(policy.get("Statement")).iter().map(|one| edits(verb, one, elements(one.get("Action")), directory));
    all.collect::<Option<Vec<_>>>().map(|all| all.concat()).filter(|all| !all.is_empty())
}

/// On what a statement is, and for whom.
fn scope(statement: &Value<'_>, directory: &Directory) -> String {
    let some = |word, all: &Value<'_>| {
        let all = all.leaves();
        let widest = all.iter().min_by_key(|one| one.text() != Some("*"))?;
        if word == "for" && widest.text() == Some("*") {
            return Some(" for anyone".to_owned());
        }
        Some(format!(" {word} {}", and_more(&short(widest, directory)?, all.len() - 1)))
    };
    let (callers, resources) = (statement.field("Principal"), statement.get("Resource"));
    // The policy of a resource is about that resource, unless it names a part of a bucket.
    let names_part = !resources.has_unseen()
        && resources.texts().all(|arn| arn.contains(":s3:::") && arn.trim_end_matches("/*").contains('/'));

    let mut words =
        if callers.is_none() || names_part { some("on", resources).unwrap_or_default() } else { String::new() };
    words.extend(callers.and_then(|all| some("for", all)));
    words + if statement.get("Condition").is_empty() { "" } else { " with conditions" }
}
