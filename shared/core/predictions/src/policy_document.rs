//! Makes the policy of an `aws_iam_policy_document` from its arguments, as the AWS provider does. Only the order in lists of names and the
//! white space differ. Arguments with which the provider fails, or drops or rewrites something, give no policy.

use std::collections::{BTreeMap, BTreeSet};

use plangate_plan::value::Value;
use serde_json::{Map, Value as Json, json};

/// The type of the data source.
pub const KIND: &str = "aws_iam_policy_document";
/// The longest policy, in bytes. AWS stores none of half this size.
const MAX_BYTES: usize = 64 * 1024;
const WITH_VARIABLES: &str = "2012-10-17";
const WITHOUT_VARIABLES: &str = "2008-10-17";

const ARGUMENTS: [&str; 5] =
    ["override_policy_documents", "policy_id", "source_policy_documents", "statement", "version"];
const STATEMENT_ARGUMENTS: [&str; 9] = [
    "actions",
    "condition",
    "effect",
    "not_actions",
    "not_principals",
    "not_resources",
    "principals",
    "resources",
    "sid",
];

/// The policy as JSON. `arguments` is an object with the arguments of the data source, and without its results.
pub fn render(arguments: &Value<'_>) -> Option<String> {
    check_fields(arguments, &ARGUMENTS)?;
    let mut merged = Document::default();
    let mut source_ids = BTreeSet::new();
    for text in texts(arguments.get("source_policy_documents"))? {
        let source = Document::parse(text)?;
        if !source.statement_ids().all(|id| source_ids.insert(id.to_owned())) {
            return None;
        }
        merged.merge(source);
    }
    merged.merge(Document::of_arguments(arguments)?);
    for text in texts(arguments.get("override_policy_documents"))? {
        merged.merge(Document::parse(text)?);
    }
    let mut policy = json!({ "Version": merged.version });
    let fields = policy.as_object_mut()?;
    if !merged.id.is_empty() {
        fields.insert("Id".to_owned(), merged.id.into());
    }
    if !merged.statements.is_empty() {
        fields.insert("Statement".to_owned(), merged.statements.into());
    }
    Some(policy.to_string()).filter(|text| text.len() <= MAX_BYTES)
}

type Statement = Map<String, Json>;

#[derive(Default)]
struct Document {
    version: String,
    id: String,
    statements: Vec<Statement>,
}

impl Document {
    /// The statements of the data source itself.
    fn of_arguments(arguments: &Value<'_>) -> Option<Self> {
        let version = word(arguments.get("version"), &[WITH_VARIABLES, WITHOUT_VARIABLES])?;
        let blocks = blocks(arguments.get("statement"), &STATEMENT_ARGUMENTS)?;
        let statements = blocks.iter().map(|block| statement_of_block(block, version)).collect::<Option<_>>()?;
        let own = Self { version: version.to_owned(), id: text(arguments.get("policy_id"))?.to_owned(), statements };
        let mut ids = BTreeSet::new();
        let has_distinct_ids = own.statement_ids().all(|id| ids.insert(id));
        if has_distinct_ids { Some(own) } else { None }
    }

    /// A source or override document. The provider ignores the case of keys and drops unknown ones, so only exact keys are read.
    fn parse(source: &str) -> Option<Self> {
        if source.len() > MAX_BYTES {
            return None;
        }
        let document = Value::of_document(source)?;
        check_keys(&document, &["Id", "Statement", "Version"])?;
        let statements = match document.get("Statement") {
            Value::Null => &[],
            Value::Array(items) => &items[..],
            one => std::slice::from_ref(one),
        };
        Some(Self {
            version: text(document.get("Version"))?.to_owned(),
            id: text(document.get("Id"))?.to_owned(),
            statements: statements.iter().map(statement_of_json).collect::<Option<_>>()?,
        })
    }

    fn statement_ids(&self) -> impl Iterator<Item = &str> {
        self.statements.iter().filter_map(|statement| statement.get("Sid")?.as_str())
    }

    /// A statement of `later` replaces the one with the same `Sid`. The others are appended.
    fn merge(&mut self, later: Self) {
        if !later.id.is_empty() {
            self.id = later.id;
        }
        if later.version > self.version {
            self.version = later.version;
        }
        for statement in later.statements {
            let same =
                statement.get("Sid").and_then(|id| self.statements.iter_mut().find(|one| one.get("Sid") == Some(id)));
            match same {
                Some(earlier) => *earlier = statement,
                None => self.statements.push(statement),
            }
        }
    }
}

fn statement_of_block(block: &Value<'_>, version: &str) -> Option<Statement> {
    // `&{aws:username}` is the provider's way to write a variable of the policy language.
    let with_variables = |value: &Value<'_>| -> Option<Vec<String>> {
        let texts = texts(value)?;
        if version == WITHOUT_VARIABLES && texts.iter().any(|text| text.contains("&{")) {
            return None;
        }
        Some(texts.iter().map(|text| text.replace("&{", "${")).collect())
    };
    let mut statement = Statement::new();
    statement.insert("Effect".to_owned(), word(block.get("effect"), &["Allow", "Deny"])?.into());
    insert_text(&mut statement, "Sid", text(block.get("sid"))?);
    for (argument, key) in [("actions", "Action"), ("not_actions", "NotAction")] {
        insert_list(&mut statement, key, texts(block.get(argument))?.into_iter().map(str::to_owned).collect());
    }
    for (argument, key) in [("resources", "Resource"), ("not_resources", "NotResource")] {
        insert_list(&mut statement, key, with_variables(block.get(argument))?);
    }
    for (argument, key) in [("principals", "Principal"), ("not_principals", "NotPrincipal")] {
        let mut principals: BTreeMap<&str, Vec<String>> = BTreeMap::new();
        for principal in blocks(block.get(argument), &["identifiers", "type"])? {
            let identifiers = with_variables(principal.get("identifiers")).filter(|all| !all.is_empty())?;
            principals.entry(principal.get("type").text()?).or_default().extend(identifiers);
        }
        insert_principals(&mut statement, key, principals)?;
    }
    let mut conditions: BTreeMap<&str, BTreeMap<&str, Vec<String>>> = BTreeMap::new();
    for condition in blocks(block.get("condition"), &["test", "values", "variable"])? {
        let values = with_variables(condition.get("values")).filter(|all| !all.is_empty())?;
        let keys = conditions.entry(condition.get("test").text()?).or_default();
        keys.entry(condition.get("variable").text()?).or_default().extend(values);
    }
    insert_conditions(&mut statement, conditions);
    Some(statement)
}

fn statement_of_json(source: &Value<'_>) -> Option<Statement> {
    const NAMES: [&str; 4] = ["Action", "NotAction", "NotResource", "Resource"];
    check_keys(source, &[&NAMES[..], &["Condition", "Effect", "NotPrincipal", "Principal", "Sid"]].concat())?;
    let mut statement = Statement::new();
    for key in ["Effect", "Sid"] {
        insert_text(&mut statement, key, text(source.get(key))?);
    }
    for key in NAMES {
        if let Some(names) = source.field(key) {
            insert_list(&mut statement, key, one_or_more(names)?);
        }
    }
    for key in ["Principal", "NotPrincipal"] {
        let principals = match source.field(key) {
            None => continue,
            Some(Value::String(name)) if name == "*" => BTreeMap::from([("*", vec!["*".to_owned()])]),
            Some(Value::Object(kinds)) if !kinds.is_empty() => {
                kinds.iter().map(|(kind, names)| Some((kind.as_ref(), one_or_more(names)?))).collect::<Option<_>>()?
            }
            Some(_) => return None,
        };
        insert_principals(&mut statement, key, principals)?;
    }
    let mut conditions: BTreeMap<&str, BTreeMap<&str, Vec<String>>> = BTreeMap::new();
    if let Some(operators) = source.field("Condition") {
        let Value::Object(operators) = operators else { return None };
        for (operator, keys) in operators {
            let Value::Object(keys) = keys else { return None };
            // The provider drops a condition with a number, and older versions drop one with a boolean.
            for (key, values) in keys {
                conditions.entry(operator).or_default().insert(key, one_or_more(values)?);
            }
        }
    }
    insert_conditions(&mut statement, conditions);
    Some(statement)
}

fn insert_text(statement: &mut Statement, key: &str, text: &str) {
    if !text.is_empty() {
        statement.insert(key.to_owned(), text.into());
    }
}

fn insert_list(statement: &mut Statement, key: &str, names: Vec<String>) {
    if !names.is_empty() {
        statement.insert(key.to_owned(), list(names));
    }
}

/// The type `*` is only understood alone, with the identifier `*`.
fn insert_principals(statement: &mut Statement, key: &str, principals: BTreeMap<&str, Vec<String>>) -> Option<()> {
    let value = match principals.get("*") {
        _ if principals.is_empty() => return Some(()),
        Some(names) if principals.len() == 1 && *names == ["*"] => "*".into(),
        Some(_) => return None,
        None => Json::from_iter(principals.into_iter().map(|(kind, names)| (kind, list(names)))),
    };
    statement.insert(key.to_owned(), value);
    Some(())
}

fn insert_conditions(statement: &mut Statement, conditions: BTreeMap<&str, BTreeMap<&str, Vec<String>>>) {
    if !conditions.is_empty() {
        let keys = |keys: BTreeMap<&str, _>| Json::from_iter(keys.into_iter().map(|(key, values)| (key, list(values))));
        let operators = conditions.into_iter().map(|(operator, of_operator)| (operator, keys(of_operator)));
        statement.insert("Condition".to_owned(), Json::from_iter(operators));
    }
}

/// A list of one is written without brackets.
fn list(names: Vec<String>) -> Json {
    if let [only] = names.as_slice() { only.as_str().into() } else { names.into() }
}

/// A text, which is empty if it is not set.
fn text<'v>(value: &'v Value<'_>) -> Option<&'v str> {
    if *value == Value::Null { Some("") } else { value.text() }
}

/// One of `words`. The first is the default.
fn word(value: &Value<'_>, words: &[&'static str]) -> Option<&'static str> {
    words.iter().copied().find(|word| *value == Value::Null || value.text() == Some(word))
}

/// A list of texts that are not empty. The provider's library turns an empty one into null.
fn texts<'v>(value: &'v Value<'_>) -> Option<Vec<&'v str>> {
    match value {
        Value::Null => Some(Vec::new()),
        Value::Array(items) => items.iter().map(|item| item.text().filter(|text| !text.is_empty())).collect(),
        _ => None,
    }
}

fn one_or_more(value: &Value<'_>) -> Option<Vec<String>> {
    let names = value.text().map_or_else(|| texts(value), |text| Some(vec![text]))?;
    let is_plain = !names.is_empty() && !names.contains(&"");
    if is_plain { Some(names.into_iter().map(str::to_owned).collect()) } else { None }
}

fn blocks<'v, 'd>(value: &'v Value<'d>, arguments: &[&str]) -> Option<&'v [Value<'d>]> {
    let are_understood = value.elements().iter().all(|block| check_fields(block, arguments).is_some());
    if matches!(value, Value::Null | Value::Array(_)) && are_understood { Some(value.elements()) } else { None }
}

/// Checks that a block sets no other argument than `known`. A newer provider may have more.
fn check_fields(block: &Value<'_>, known: &[&str]) -> Option<()> {
    let Value::Object(fields) = block else { return None };
    fields.iter().all(|(name, value)| known.contains(&name.as_ref()) || value.is_empty()).then_some(())
}

/// Checks that an object of a policy has no other key than `known`.
fn check_keys(object: &Value<'_>, known: &[&str]) -> Option<()> {
    let Value::Object(fields) = object else { return None };
    fields.iter().all(|(name, _)| known.contains(&name.as_ref())).then_some(())
}
