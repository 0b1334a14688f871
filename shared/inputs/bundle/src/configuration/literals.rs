//! The texts that a configuration gives to a variable. They are known before the engine runs.

use plangate_hcl::Expression;

/// The texts in the value of a variable, at any depth. Constants only: a default and a variable file have nothing else.
#[derive(Clone, Default, PartialEq, Eq)]
pub(crate) struct Literals(Vec<String>);

/// Shows no text: it may be a secret.
impl std::fmt::Debug for Literals {
    fn fmt(&self, f: &mut std::fmt::Formatter<'_>) -> std::fmt::Result {
        f.debug_tuple("Literals").field(&self.0.len()).finish()
    }
}

impl Literals {
    pub(crate) fn from_value(value: &Expression) -> Self {
        let mut found = Self::default();
        found.add(value);
        found
    }

    pub(crate) fn texts(&self) -> impl Iterator<Item = &str> {
        self.0.iter().map(String::as_str)
    }

    fn add(&mut self, value: &Expression) {
        match value {
            Expression::String(text) => self.0.push(text.clone()),
            Expression::Template(parts) => self.0.push(parts.iter().filter_map(Expression::as_str).collect()),
            Expression::Array(items) => items.iter().for_each(|item| self.add(item)),
            Expression::Object(fields) => fields.iter().for_each(|(_, field)| self.add(field)),
            _ => {}
        }
    }
}
