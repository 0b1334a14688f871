//! How the runner made a plan. The runner adds this section to the engine's plan document.

use std::borrow::Cow;

use plangate_base::types::{PlanOptions, PlanVariable, VariableSource};
use serde::Serialize;

use crate::json::{ReadResult, Reader};
use crate::value::Value;

/// The section that the runner adds about the plan itself: a [`PlanOrigin`].
pub const ORIGIN_SECTION: &str = "plangate_plan";

/// The content of the section.
#[derive(Clone, PartialEq, Serialize)]
pub struct PlanOrigin {
    /// The options of the plan.
    #[serde(skip_serializing_if = "PlanOptions::is_default")]
    pub options: PlanOptions,
    /// The variables with a value, sorted by name.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub variables: Vec<PlanVariable>,
    /// The secrets in the document that can have no mark: copies from the providers' environment, and computed instance keys.
    #[serde(skip_serializing_if = "Vec::is_empty")]
    pub copies: Vec<String>,
}

/// The section as it is read: values stay as they are in the document.
#[derive(Clone, Default)]
pub struct ReadOrigin<'a> {
    /// Whether a runner before release 0.3 has stored the document. Those also recorded values that reach a provider.
    pub may_have_provider_inputs: bool,
    pub options: PlanOptions,
    pub variables: Vec<Variable<'a>>,
    pub copies: Option<Value<'a>>,
}

/// A variable that got a value.
#[derive(Clone)]
pub struct Variable<'a> {
    pub name: Cow<'a, str>,
    pub source: VariableSource,
    /// `None` if the value must not be shown.
    pub value: Option<Value<'a>>,
}

impl<'a> ReadOrigin<'a> {
    /// Reads the section.
    pub(super) fn read(reader: &mut Reader<'a>) -> ReadResult<Self> {
        let mut origin = Self::default();
        reader.object(|r, key| {
            match key.as_ref() {
                // Only in the stored documents of releases before 0.9.
                "projection" => {
                    let version: u32 =
                        r.number()?.parse().map_err(|_| r.error("a format version that is not a number"))?;
                    origin.may_have_provider_inputs = version < 3;
                }
                "options" => origin.options = r.typed("unknown plan options")?,
                "copies" => origin.copies = Some(Value::read(r)?),
                "variables" => r.array(|r, _| {
                    origin.variables.push(read_variable(r)?);
                    Ok(())
                })?,
                _ => return Err(r.error("an unknown field")),
            }
            Ok(())
        })?;
        Ok(origin)
    }
}

fn read_variable<'a>(reader: &mut Reader<'a>) -> ReadResult<Variable<'a>> {
    let (mut name, mut source, mut value) = (None, None, None);
    reader.object(|r, key| {
        match key.as_ref() {
            "name" => name = Some(r.string()?),
            "source" => source = Some(r.typed("an unknown source of a variable")?),
            "value" => value = Some(Value::read(r)?),
            _ => return Err(r.error("an unknown field")),
        }
        Ok(())
    })?;
    match (name, source) {
        (Some(name), Some(source)) => Ok(Variable { name, source, value }),
        _ => Err(reader.error("a variable without a name or a source")),
    }
}
