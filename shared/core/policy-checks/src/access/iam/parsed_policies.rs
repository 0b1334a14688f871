//! Parses each text of a policy once. A parsed policy is far larger than its text, and a thousand roles can share it.

use std::cell::RefCell;
use std::collections::HashMap;
use std::rc::Rc;

use plangate_plan::value::Value;

use crate::access::iam::policy::IamPolicy;

#[derive(Default)]
pub(crate) struct ParsedPolicies(RefCell<HashMap<String, Option<Rc<IamPolicy>>>>);

impl ParsedPolicies {
    /// Like [`IamPolicy::of_attribute`].
    pub(crate) fn parse(&self, value: &Value<'_>) -> Option<Rc<IamPolicy>> {
        let parse = || IamPolicy::of_attribute(value).map(Rc::new);
        let Some(text) = value.text() else { return parse() };
        if let Some(known) = self.0.borrow().get(text) {
            return known.clone();
        }
        self.0.borrow_mut().entry(text.to_owned()).or_insert_with(parse).clone()
    }
}
