//! IAM policies, read strictly: if any part is not understood, the whole policy is [`Unclear`].

use std::cell::RefCell;
use std::rc::Rc;

use plangate_base::hashing::HashMap;
use plangate_plan::json::Reader;
use plangate_plan::value::Value;

use crate::access::iam::condition::Condition;
use crate::access::iam::glob::Glob;
use crate::access::iam::name_set::{NameSet, Unclear, strings};
use crate::access::iam::principal::Principal;
use crate::access::iam::resource::Resource;

/// The longest policy that is read, in bytes. AWS stores no policy of half this size.
const MAX_BYTES: usize = 64 * 1024;
/// After this many bytes of new texts, the cache drops the policies that no check holds.
const MAX_IDLE_BYTES: usize = 256 * 1024;

/// The version of the policy language that supports variables.
const WITH_VARIABLES: &str = "2012-10-17";
/// The version before it, which is also the default.
const WITHOUT_VARIABLES: &str = "2008-10-17";

thread_local! {
    /// All checks and passes share it: a parsed policy is far larger than its text, and a thousand roles can have the same one.
    static PARSED: RefCell<ParsedPolicies> = RefCell::default();
}

#[derive(Default)]
struct ParsedPolicies {
    by_text: HashMap<Box<str>, Result<IamPolicy, Unclear>>,
    new_bytes: usize,
}

/// Whether a statement allows or denies.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(in crate::access) enum Effect {
    Allow,
    Deny,
}

impl Effect {
    pub(super) fn of(statement: &Statement) -> Self {
        if statement.allow { Self::Allow } else { Self::Deny }
    }
}

/// One statement.
#[derive(Debug, Clone, PartialEq, Eq)]
pub(super) struct Statement {
    pub(super) allow: bool,
    pub(super) principals: NameSet<Principal>,
    pub(super) actions: NameSet<Glob>,
    pub(super) resources: NameSet<Resource>,
    pub(super) conditions: Vec<Condition>,
    /// The actions as they are written.
    pub(super) action_names: Vec<String>,
    /// The resources as they are written.
    pub(super) resource_names: Vec<String>,
    /// About how many bytes it has.
    pub(super) size: usize,
}

/// The statements of one policy, or of several policies that apply together.
#[derive(Debug, Clone, Default, PartialEq, Eq)]
pub(crate) struct IamPolicy {
    statements: Vec<Rc<Statement>>,
}

impl IamPolicy {
    /// A policy that permits nothing and denies nothing.
    pub(in crate::access) const fn empty() -> Self {
        Self { statements: Vec::new() }
    }

    /// The policy in an attribute, which may be unset.
    pub(crate) fn of_attribute(value: &Value<'_>) -> Option<Self> {
        if value.is_empty() { Some(Self::empty()) } else { Self::parse(value.text()?).ok() }
    }

    pub(super) fn statements(&self) -> impl Iterator<Item = &Statement> {
        self.statements.iter().map(Rc::as_ref)
    }

    /// The statements that allow, or those that deny.
    pub(super) fn with_effect(&self, effect: Effect) -> Vec<&Statement> {
        self.statements().filter(|statement| Effect::of(statement) == effect).collect()
    }

    /// The same as a policy.
    pub(in crate::access) fn only(&self, effect: Effect) -> Self {
        Self {
            statements: self.statements.iter().filter(|statement| Effect::of(statement) == effect).cloned().collect(),
        }
    }

    /// Parses the text of a policy, unless that has been done before.
    pub(in crate::access) fn parse(text: &str) -> Result<Self, Unclear> {
        if text.len() > MAX_BYTES {
            return Err(Unclear);
        }
        PARSED.with_borrow_mut(|parsed| {
            if let Some(known) = parsed.by_text.get(text) {
                return known.clone();
            }
            parsed.new_bytes += text.len();
            if parsed.new_bytes > MAX_IDLE_BYTES {
                parsed.by_text.retain(|_, policy| policy.as_ref().is_ok_and(Self::is_shared));
                parsed.new_bytes = 0;
            }
            let policy = Self::read(text);
            parsed.by_text.insert(text.into(), policy.clone());
            policy
        })
    }

    fn is_shared(&self) -> bool {
        self.statements.iter().any(|statement| Rc::strong_count(statement) > 1)
    }

    fn read(text: &str) -> Result<Self, Unclear> {
        let mut reader = Reader::new(text.as_bytes()).map_err(|_| Unclear)?;
        let value = Value::read(&mut reader).map_err(|_| Unclear)?;
        reader.end().map_err(|_| Unclear)?;

        check_fields(&value, &["Version", "Id", "Statement"])?;
        let variables = match value.field("Version").map(Value::text) {
            Some(Some(WITH_VARIABLES)) => true,
            None | Some(Some(WITHOUT_VARIABLES)) => false,
            Some(_) => return Err(Unclear),
        };
        let read = |value| Statement::read(value, variables).map(Rc::new);
        let statements = match value.field("Statement") {
            Some(Value::Array(items)) => items.iter().map(read).collect::<Result<_, _>>()?,
            Some(item @ Value::Object(_)) => vec![read(item)?],
            _ => return Err(Unclear),
        };
        Ok(Self { statements })
    }

    /// Adds the statements of another policy that applies together with this one.
    pub(crate) fn and(mut self, other: Self) -> Self {
        self.statements.extend(other.statements);
        self
    }

    /// A policy that allows `principal` to perform `action` if all `conditions` hold. A condition is a key, its required
    /// value, and whether the value is an ARN with wildcards.
    pub(in crate::access) fn grant(
        principal: &str,
        action: &str,
        conditions: &[(&str, &str, bool)],
    ) -> Result<Self, Unclear> {
        let is_service = principal.contains('.') && !principal.contains(':');
        let principal = match principal {
            "*" => Principal::everybody(),
            name if is_service => Principal::service(name),
            name => Principal::aws(name),
        };
        let equals = |(key, text, arn): &(&str, &str, bool)| Condition::equals(key, text, *arn);
        let conditions = conditions.iter().map(equals).collect::<Result<_, _>>()?;
        let actions = NameSet::In(vec![Glob::pattern(&action.to_ascii_lowercase(), false)]);
        let principals = NameSet::In(vec![principal]);
        let statement = Statement {
            allow: true,
            principals,
            actions,
            resources: NameSet::Unnamed,
            conditions,
            action_names: vec![action.to_owned()],
            resource_names: Vec::new(),
            size: action.len(),
        };
        Ok(Self { statements: vec![Rc::new(statement)] })
    }
}

impl FromIterator<Statement> for IamPolicy {
    fn from_iter<I: IntoIterator<Item = Statement>>(statements: I) -> Self {
        Self { statements: statements.into_iter().map(Rc::new).collect() }
    }
}

impl Statement {
    pub(super) fn named(&self) -> &[Principal] {
        if let NameSet::In(principals) = &self.principals { principals } else { &[] }
    }

    fn read(value: &Value<'_>, variables: bool) -> Result<Self, Unclear> {
        const ELEMENTS: [&str; 9] = [
            "Sid",
            "Effect",
            "Principal",
            "NotPrincipal",
            "Action",
            "NotAction",
            "Resource",
            "NotResource",
            "Condition",
        ];
        check_fields(value, &ELEMENTS)?;
        let allow = match value.field("Effect").and_then(Value::text) {
            Some("Allow") => true,
            Some("Deny") => false,
            _ => return Err(Unclear),
        };
        let principals = NameSet::read(value, ["Principal", "NotPrincipal"], Principal::list)?;
        // Actions are not case-sensitive, and AWS does not expand variables in them.
        let action = |text: &str| Glob::pattern(&text.to_ascii_lowercase(), false);
        let actions = NameSet::read(value, ["Action", "NotAction"], |list| patterns(list, action))?;
        if actions == NameSet::Unnamed {
            return Err(Unclear);
        }
        let resource = |text: &str| Resource::new(text, variables);
        Ok(Self {
            allow,
            action_names: strings(value.field("Action").unwrap_or(value.get("NotAction")))?
                .into_iter()
                .map(str::to_owned)
                .collect(),
            resource_names: value
                .field("Resource")
                .unwrap_or(value.get("NotResource"))
                .texts()
                .map(str::to_owned)
                .collect(),
            size: value.texts().map(str::len).sum(),
            principals,
            actions,
            resources: NameSet::read(value, ["Resource", "NotResource"], |list| patterns(list, resource))?,
            conditions: Condition::read_all(value.field("Condition"), variables)?,
        })
    }
}

/// Checks that `value` is an object without other fields than `names`.
fn check_fields(value: &Value<'_>, names: &[&str]) -> Result<(), Unclear> {
    let Value::Object(fields) = value else { return Err(Unclear) };
    if fields.iter().all(|(key, _)| names.contains(&key.as_ref())) { Ok(()) } else { Err(Unclear) }
}

fn patterns<T>(value: &Value<'_>, pattern: impl Fn(&str) -> T) -> Result<Vec<T>, Unclear> {
    Ok(strings(value)?.into_iter().map(pattern).collect())
}

#[cfg(test)]
mod tests {
    use super::*;

    fn parse(number: usize) -> IamPolicy {
        let statement = format!(r#"{{"Effect":"Allow","Action":"s3:*","Resource":"{number:01000}"}}"#);
        IamPolicy::parse(&format!(r#"{{"Statement":{statement}}}"#)).unwrap()
    }

    #[test]
    fn a_policy_in_use_is_parsed_once_and_others_are_dropped() {
        let held = parse(0);
        let idle = Rc::downgrade(&parse(1).statements[0]);
        assert!(Rc::ptr_eq(&idle.upgrade().unwrap(), &parse(1).statements[0]));

        (2..1000).for_each(|number| drop(parse(number)));
        assert!(Rc::ptr_eq(&held.statements[0], &parse(0).statements[0]));
        assert!(idle.upgrade().is_none());
    }
}
