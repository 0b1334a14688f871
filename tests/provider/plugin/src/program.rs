//! `sample_program`: a data source that starts a program while the engine plans, as `external` does.

use std::collections::HashMap;
use std::process::Command;

use async_trait::async_trait;
use serde::{Deserialize, Serialize};
use tf_provider::schema::{Attribute, AttributeConstraint, AttributeType, Block, Description, Schema};
use tf_provider::value::{Value, ValueEmpty, ValueString};
use tf_provider::{DataSource, Diagnostics};

/// The data source.
#[derive(Debug)]
pub(crate) struct Program;

/// Its attributes.
#[derive(Debug, Clone, Serialize, Deserialize)]
pub(crate) struct State<'a> {
    #[serde(borrow)]
    command: ValueString<'a>,
    #[serde(borrow)]
    result: ValueString<'a>,
}

#[async_trait]
impl DataSource for Program {
    type State<'a> = State<'a>;
    type ProviderMetaState<'a> = ValueEmpty;

    fn schema(&self, _: &mut Diagnostics) -> Option<Schema> {
        let text = |constraint, about: &str| Attribute {
            attr_type: AttributeType::String,
            constraint,
            description: Description::plain(about),
            ..Attribute::default()
        };
        let attributes = HashMap::from([
            ("command".to_owned(), text(AttributeConstraint::Required, "A command for the shell.")),
            ("result".to_owned(), text(AttributeConstraint::Computed, "What it has printed.")),
        ]);
        let description = Description::plain("A program that runs when the data source is read.");
        Some(Schema { version: 1, block: Block { attributes, description, ..Block::default() } })
    }

    async fn read<'a>(&self, diags: &mut Diagnostics, config: State<'a>, _: ValueEmpty) -> Option<State<'a>> {
        let Value::Value(command) = &config.command else { return Some(config) };
        let problem = match Command::new("/bin/sh").args(["-ec", command.as_ref()]).output() {
            Ok(output) if output.status.success() => {
                let result = String::from_utf8_lossy(&output.stdout).into_owned();
                return Some(State { result: Value::Value(result.into()), ..config });
            }
            Ok(output) => String::from_utf8_lossy(&output.stderr).into_owned(),
            Err(error) => error.to_string(),
        };
        diags.root_error("the program has failed", problem);
        None
    }
}
