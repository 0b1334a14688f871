//! The part of `configuration` that the guardrails need: blocks that run programs, and the providers. Apart from roles and
//! regions, the reader keeps no constants and expressions, because they may contain secrets.

use std::borrow::Cow;

use crate::address::block_of_address;
use crate::document::facts::GuardFacts;
use crate::document::flows::ProviderInput;
use crate::document::providers::is_aws_provider;
use crate::json::{JsonKind, ReadResult, Reader};

/// The deepest level of nested modules that is read. Deeper modules are recorded as not understood.
const MAX_MODULES: usize = 64;
const SECTION: &str = "configuration";

impl<'a> GuardFacts<'a> {
    /// Reads `configuration`. `variables` gets the text that declares those of the root module.
    pub(crate) fn read_configuration(&mut self, reader: &mut Reader<'a>, variables: &mut &'a str) -> ReadResult<()> {
        self.fields(reader, |facts, r, key| match key {
            "provider_config" => facts.fields(r, |facts, r, key| facts.read_provider(key, r)),
            "root_module" => facts.fields(r, |facts, r, key| match key {
                "variables" => r.source_of(Reader::skip).map(|text| *variables = text),
                _ => facts.read_module_field(r, key, "", 0),
            }),
            _ => r.skip(),
        })
    }

    /// Reads the fields of an object. Null is an empty object, and any other value is recorded as not understood.
    fn fields<F>(&mut self, reader: &mut Reader<'a>, mut read_field: F) -> ReadResult<()>
    where
        F: FnMut(&mut Self, &mut Reader<'a>, &str) -> ReadResult<()>,
    {
        match reader.kind()? {
            JsonKind::Object => reader.object(|r, key| read_field(self, r, &key)),
            JsonKind::Null => reader.null(),
            _ => self.skip_not_understood(SECTION, reader),
        }
    }

    fn read_provider(&mut self, key: &str, reader: &mut Reader<'a>) -> ReadResult<()> {
        let mut name = None;
        let mut full = None;
        let mut expressions = None;
        self.fields(reader, |facts, r, key| match key {
            "name" => {
                name = facts.string(SECTION, r)?;
                Ok(())
            }
            "expressions" => {
                expressions = Some(r.source_of(Reader::skip)?);
                Ok(())
            }
            "full_name" => {
                full = facts.string(SECTION, r)?;
                Ok(())
            }
            _ => r.skip(),
        })?;
        let address = full.or(name);
        if address.as_deref().is_some_and(is_aws_provider) {
            self.aws.add(key, expressions);
        }
        // Hardly any provider has a data source, so most are not parsed.
        if let Some(expressions) = expressions.filter(|text| text.contains("\"data.")) {
            self.add_inputs(key, "", &serde_json::from_str(expressions).unwrap_or_default());
        }
        self.provider_names.extend(address.clone().map(|address| (key.to_owned(), address)));
        self.providers.extend(address);
        Ok(())
    }

    /// Adds the data sources in the `expressions` of a provider. `argument` is the name above them.
    fn add_inputs(&mut self, provider: &str, argument: &str, expressions: &serde_json::Value) {
        for block in expressions.as_array().into_iter().flatten() {
            self.add_inputs(provider, argument, block);
        }
        for (name, inner) in expressions.as_object().into_iter().flatten() {
            match name.as_str() {
                "constant_value" => {}
                "references" => {
                    let prefix = provider.rsplit_once(':').map(|(module, _)| format!("{module}.")).unwrap_or_default();
                    let references = inner.as_array().into_iter().flatten().filter_map(serde_json::Value::as_str);
                    let blocks = references.map(block_of_address);
                    let sources = blocks.filter(|block| block.starts_with("data.") && block.split('.').count() == 3);
                    self.direct_provider_inputs.extend(sources.map(|source| ProviderInput {
                        provider: provider.to_owned(),
                        argument: argument.to_owned(),
                        source: format!("{prefix}{source}"),
                    }));
                }
                _ => self.add_inputs(provider, name, inner),
            }
        }
    }

    fn read_module(&mut self, reader: &mut Reader<'a>, prefix: &str, depth: usize) -> ReadResult<()> {
        if depth > MAX_MODULES {
            return self.skip_not_understood(SECTION, reader);
        }
        self.fields(reader, |facts, r, key| facts.read_module_field(r, key, prefix, depth))
    }

    fn read_module_field(&mut self, reader: &mut Reader<'a>, key: &str, prefix: &str, depth: usize) -> ReadResult<()> {
        match key {
            "resources" => self.list(SECTION, reader, |facts, r| facts.read_block(r, prefix)),
            "module_calls" => self.fields(reader, |facts, r, name| {
                let below = format!("{prefix}module.{name}.");
                facts.fields(r, |facts, r, key| match key {
                    "module" => facts.read_module(r, &below, depth + 1),
                    "count_expression" | "for_each_expression" => {
                        facts.repeated_blocks.insert(format!("{prefix}module.{name}"));
                        r.skip()
                    }
                    _ => r.skip(),
                })
            }),
            _ => reader.skip(),
        }
    }

    fn read_block(&mut self, reader: &mut Reader<'a>, prefix: &str) -> ReadResult<()> {
        let mut address = None;
        let mut mode = None;
        let mut kind = None;
        let mut provider = None;
        let mut is_repeated = false;
        let mut provisioners: Vec<Option<Cow<'a, str>>> = Vec::new();
        reader.object(|r, key| match key.as_ref() {
            "address" => {
                address = self.string(SECTION, r)?;
                Ok(())
            }
            "mode" => {
                mode = self.string(SECTION, r)?;
                Ok(())
            }
            "type" => {
                kind = self.string(SECTION, r)?;
                Ok(())
            }
            "provider_config_key" => {
                provider = self.string(SECTION, r)?;
                Ok(())
            }
            "count_expression" | "for_each_expression" => {
                is_repeated = true;
                r.skip()
            }
            "provisioners" => self.list(SECTION, r, |facts, r| {
                let mut provisioner = None;
                facts.fields(r, |facts, r, key| match key {
                    "type" => {
                        provisioner = facts.string(SECTION, r)?;
                        Ok(())
                    }
                    _ => r.skip(),
                })?;
                provisioners.push(provisioner);
                Ok(())
            }),
            _ => r.skip(),
        })?;
        let address = || format!("{prefix}{}", address.as_deref().unwrap_or_default());
        if is_repeated && (!provisioners.is_empty() || mode.as_deref() == Some("data")) {
            self.repeated_blocks.insert(address());
        }
        for provisioner in provisioners {
            self.provisioners.push((address(), provisioner.unwrap_or(Cow::Borrowed("unknown"))));
        }
        match (mode.as_deref(), kind) {
            (Some("managed"), Some(kind)) => {
                let keys = if kind.starts_with("aws_") { &mut self.aws.of_blocks } else { &mut self.provider_keys };
                keys.extend(provider.map(|provider| (address(), provider.into_owned())));
            }
            (Some("data" | "ephemeral"), Some(kind)) => {
                self.sources.entry(kind).or_default().push(address());
            }
            _ => self.set_not_understood(SECTION),
        }
        Ok(())
    }
}
