//! In place of `hashicorp/aws`: the resource types and attributes of `examples/function`. Its resources live in the state alone.
//! Like the real one, it reads the package of a function in the apply, and only if the function is new or its code changes.

use std::collections::{BTreeMap, HashMap};
use std::io::Cursor;

use async_trait::async_trait;
use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use sha2::{Digest as _, Sha256};
use tf_provider::schema::{Attribute, AttributeConstraint, AttributeType, Block, Description, NestedBlock, Schema};
use tf_provider::value::{ValueAny, ValueEmpty};
use tf_provider::{AttributePath, Diagnostics, DynamicDataSource, DynamicResource, Provider, Resource};

type State = BTreeMap<String, ValueAny>;

/// The provider.
pub(crate) struct Aws;

#[async_trait]
impl Provider for Aws {
    type Config<'a> = State;
    type MetaState<'a> = ValueEmpty;

    fn schema(&self, _: &mut Diagnostics) -> Option<Schema> {
        let attributes = HashMap::from([("region".to_owned(), text(AttributeConstraint::Optional))]);
        Some(Schema { version: 0, block: Block { attributes, ..Block::default() } })
    }

    fn get_resources(&self, _: &mut Diagnostics) -> Option<HashMap<String, Box<dyn DynamicResource>>> {
        let boxed = |kind: &'static Kind| (kind.name.to_owned(), Box::new(Object(kind)) as Box<dyn DynamicResource>);
        Some(KINDS.iter().map(boxed).collect())
    }

    fn get_data_sources(&self, _: &mut Diagnostics) -> Option<HashMap<String, Box<dyn DynamicDataSource>>> {
        Some(HashMap::new())
    }
}

/// A resource type.
struct Kind {
    /// Without the prefix `aws_`.
    name: &'static str,
    /// The first one names the object. Another value in one of them is another object.
    identifying: &'static [&'static str],
    texts: &'static [&'static str],
    numbers: &'static [&'static str],
    /// What AWS gives the object.
    computed: &'static [&'static str],
    /// A block with a map `variables`.
    block: Option<&'static str>,
}

const KINDS: [Kind; 4] = [
    Kind {
        name: "iam_role",
        identifying: &["name"],
        texts: &["assume_role_policy"],
        numbers: &[],
        computed: &["arn", "id"],
        block: None,
    },
    Kind {
        name: "iam_role_policy_attachment",
        identifying: &["role", "policy_arn"],
        texts: &[],
        numbers: &[],
        computed: &["id"],
        block: None,
    },
    Kind {
        name: "cloudwatch_log_group",
        identifying: &["name"],
        texts: &[],
        numbers: &["retention_in_days"],
        computed: &["arn", "id"],
        block: None,
    },
    Kind {
        name: "lambda_function",
        identifying: &["function_name"],
        texts: &["role", "runtime", "handler", "filename", "source_code_hash"],
        numbers: &["timeout"],
        computed: &["arn", "id", CODE],
        block: Some("environment"),
    },
];

/// The digest of the code that a function has.
const CODE: &str = "code_sha256";

/// Objects of one resource type.
struct Object(&'static Kind);

impl Object {
    /// Gives the attributes that are unknown their values.
    fn complete(&self, diags: &mut Diagnostics, mut planned: State) -> Option<(State, ValueEmpty)> {
        let Kind { name: kind, identifying, computed, .. } = self.0;
        let name =
            identifying.first().and_then(|name| planned.get(*name)).and_then(as_text).unwrap_or_default().to_owned();
        for attribute in *computed {
            if planned.get(*attribute) != Some(&ValueAny::Unknown) {
                continue;
            }
            let value = match *attribute {
                CODE => {
                    let package = planned.get("filename").and_then(as_text).unwrap_or_default();
                    match readable(package) {
                        Ok(package) => digest(&package),
                        Err(error) => {
                            diags.root_error(format!("reading the package ({package})"), error.to_string());
                            return None;
                        }
                    }
                }
                "arn" => format!("arn:aws:{kind}:eu-central-1:123456789012:{name}"),
                _ => name.clone(),
            };
            planned.insert((*attribute).to_owned(), ValueAny::String(value));
        }
        Some((planned, ValueEmpty::default()))
    }
}

#[async_trait]
impl Resource for Object {
    type State<'a> = State;
    type PrivateState<'a> = ValueEmpty;
    type ProviderMetaState<'a> = ValueEmpty;

    fn schema(&self, _: &mut Diagnostics) -> Option<Schema> {
        use AttributeConstraint::{Computed, Optional, Required};
        let Kind { identifying, texts, numbers, computed, block, .. } = self.0;
        let number = || Attribute { attr_type: AttributeType::Number, ..text(Optional) };
        let attributes = (identifying.iter().map(|name| (*name, text(Required))))
            .chain(texts.iter().map(|name| (*name, text(Optional))))
            .chain(numbers.iter().map(|name| (*name, number())))
            .chain(computed.iter().map(|name| (*name, text(Computed))));
        let variables = Attribute { attr_type: AttributeType::Map(Box::new(AttributeType::String)), ..text(Optional) };
        let inner = Block { attributes: HashMap::from([("variables".to_owned(), variables)]), ..Block::default() };
        let block = Block {
            attributes: attributes.map(|(name, attribute)| (name.to_owned(), attribute)).collect(),
            blocks: block.iter().map(|name| ((*name).to_owned(), NestedBlock::Optional(inner.clone()))).collect(),
            ..Block::default()
        };
        Some(Schema { version: 0, block })
    }

    async fn read<'a>(
        &self,
        _: &mut Diagnostics,
        state: State,
        private: ValueEmpty,
        _: ValueEmpty,
    ) -> Option<(State, ValueEmpty)> {
        Some((state, private))
    }

    async fn plan_create<'a>(
        &self,
        _: &mut Diagnostics,
        mut proposed: State,
        _: State,
        _: ValueEmpty,
    ) -> Option<(State, ValueEmpty)> {
        proposed.extend(self.0.computed.iter().map(|name| ((*name).to_owned(), ValueAny::Unknown)));
        Some((proposed, ValueEmpty::default()))
    }

    async fn plan_update<'a>(
        &self,
        _: &mut Diagnostics,
        prior: State,
        mut proposed: State,
        _: State,
        private: ValueEmpty,
        _: ValueEmpty,
    ) -> Option<(State, ValueEmpty, Vec<AttributePath>)> {
        let changes = |name: &&&str| prior.get(**name) != proposed.get(**name);
        let replaced: Vec<AttributePath> =
            self.0.identifying.iter().filter(changes).map(|name| AttributePath::new(*name)).collect();
        let new_code = ["filename", "source_code_hash"].iter().any(|name| changes(&name));
        let unknown = self.0.computed.iter().filter(|name| !replaced.is_empty() || (new_code && **name == CODE));
        let unknown: Vec<_> = unknown.map(|name| ((*name).to_owned(), ValueAny::Unknown)).collect();
        proposed.extend(unknown);
        Some((proposed, private, replaced))
    }

    async fn plan_destroy<'a>(
        &self,
        _: &mut Diagnostics,
        _: State,
        private: ValueEmpty,
        _: ValueEmpty,
    ) -> Option<ValueEmpty> {
        Some(private)
    }

    async fn create<'a>(
        &self,
        diags: &mut Diagnostics,
        planned: State,
        _: State,
        _: ValueEmpty,
        _: ValueEmpty,
    ) -> Option<(State, ValueEmpty)> {
        self.complete(diags, planned)
    }

    async fn update<'a>(
        &self,
        diags: &mut Diagnostics,
        _: State,
        planned: State,
        _: State,
        _: ValueEmpty,
        _: ValueEmpty,
    ) -> Option<(State, ValueEmpty)> {
        self.complete(diags, planned)
    }

    async fn destroy<'a>(&self, _: &mut Diagnostics, _: State, _: ValueEmpty, _: ValueEmpty) -> Option<()> {
        Some(())
    }

    /// The id is the name. Other arguments stay empty, because no object exists outside a state.
    async fn import<'a>(&self, diags: &mut Diagnostics, id: String) -> Option<(State, ValueEmpty)> {
        let Kind { identifying, texts, numbers, computed, block, .. } = self.0;
        let arguments = identifying.iter().chain(*texts).chain(*numbers).chain(block);
        let mut state: State = arguments.map(|name| ((*name).to_owned(), ValueAny::Null)).collect();
        state.extend(computed.iter().map(|name| ((*name).to_owned(), ValueAny::Unknown)));
        state.insert((*identifying.first()?).to_owned(), ValueAny::String(id));
        self.complete(diags, state)
    }
}

/// Reads a package. Lambda cannot run code that only its owner may read.
fn readable(path: &str) -> std::io::Result<Vec<u8>> {
    let package = std::fs::read(path)?;
    let mut zip = zip::ZipArchive::new(Cursor::new(&package))?;
    for index in 0..zip.len() {
        let mode = zip.by_index(index)?.unix_mode().unwrap_or_default();
        if mode & 0o444 != 0o444 {
            return Err(std::io::Error::other(format!("a file in it has the mode {mode:o}")));
        }
    }
    Ok(package)
}

fn as_text(value: &ValueAny) -> Option<&str> {
    match value {
        ValueAny::String(text) => Some(text),
        _ => None,
    }
}

/// A text attribute.
pub(crate) fn text(constraint: AttributeConstraint) -> Attribute {
    let description = Description::plain("As in the real provider.");
    Attribute { attr_type: AttributeType::String, constraint, description, ..Attribute::default() }
}

/// The SHA-256 of a package, as AWS and `hashicorp/archive` write it.
pub(crate) fn digest(package: &[u8]) -> String {
    STANDARD.encode(Sha256::digest(package))
}
