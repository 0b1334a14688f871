//! Compares a configuration with the catalog's table of what plans need, and of what they freeze into the plan file.

use std::collections::BTreeMap;

use plangate_catalog::data_reads::DataKind;
use plangate_catalog::plan_needs;
use plangate_catalog::plan_needs::{FrozenKind, FrozenValue, PlanNeed};
use plangate_hcl::{Block, Body, ConfigFile, Expression, ModuleConfig};
use plangate_plan::address::type_of_address;

use crate::analysis::reads::{ActiveBlock, Analysis};
use crate::building::obstacles::{Obstacle, caller_grants, provider_of};
use crate::configuration::flows::FlowGraph;
use crate::content::names::printable;

const CREDENTIALS: &str = "if this provider needs credentials, set them in the workspace's `environment` \
    (docs/guides/provider-variables.md)";
const PRIVATE_REGISTRY: &str = "if this registry needs a token, add it to the workspace's `providers.credentials` \
    (docs/guides/providers.md#use-private-registries-and-mirrors)";

/// The needs of all blocks that are not switched off. `further` are the files that Terragrunt adds to the root module.
pub(super) fn find(analysis: Option<&Analysis>, further: &[(String, Body)]) -> Vec<Obstacle> {
    let mut blocks = analysis.map(Analysis::active_blocks).unwrap_or_default();
    for (file, body) in further {
        blocks.extend(body.blocks.iter().map(|block| ActiveBlock { prefix: String::new(), file, block }));
    }

    let own = analysis.and_then(|analysis| analysis.modules.first()).into_iter().flat_map(|root| root.config.files());
    let added = further.iter().map(|(file, body)| ConfigFile::from_body(file, body.clone()));
    let root = ModuleConfig::new(own.cloned().chain(added));
    let mut graph = analysis.map(Analysis::to_flow_graph).unwrap_or_default();
    graph.modules.insert(String::new(), &root);

    let mut found = Vec::new();
    let mut data_sources = BTreeMap::new();
    for ActiveBlock { prefix, file, block } in &blocks {
        found.extend(of_block(&graph, prefix, file, block));
        if block.kind == "data" {
            data_sources.insert(format!("{prefix}data.{}", block.labels.join(".")), format!("{file}:{}", block.line));
        }
    }
    found.extend(caller_grants::find(&graph, &blocks));

    // The code of its own is for a source that is a mistake wherever it leads, also into a module that was not read.
    for (address, place) in &data_sources {
        let kind = type_of_address(address).unwrap_or_default();
        found.extend(
            plan_needs().frozen_by(kind).find(|entry| entry.code.is_some()).map(|entry| frozen(entry, kind, place)),
        );
    }
    for input in graph.provider_inputs() {
        let kind = type_of_address(&input.source).unwrap_or_default();
        let entry = plan_needs().frozen_value(kind, &input.argument);
        found.extend(entry.zip(data_sources.get(&input.source)).map(|(entry, place)| frozen(entry, kind, place)));
    }
    found
}

fn of_block(graph: &FlowGraph<'_>, prefix: &str, file: &str, block: &Block) -> Vec<Obstacle> {
    let place = |line| format!("{file}:{line}");
    let key_of = |need: &PlanNeed, block: &Block| graph.constant(prefix, block.body.value(need.on.as_deref()?)?);
    if block.kind == "terraform" {
        let mut found = private_registries(file, block);
        for provider in block.body.blocks_of("encryption").flat_map(|inner| inner.body.blocks_of("key_provider")) {
            let label = provider.label().unwrap_or_default();
            let needs = plan_needs().of_block(&provider.kind, label).filter(|need| !need.blocks.is_empty());
            found.extend(needs.map(|need| to_obstacle(need, label, key_of(need, provider), &place(provider.line))));
        }
        return found;
    }
    let (Some(provider), Some(label)) = (provider_of(block), block.label()) else { return Vec::new() };

    let mut found = Vec::new();
    let mut needs_credentials = !plan_needs().self_sufficient.iter().any(|name| name == provider);
    // A remote state has a note of its own, because `reads` usually maps it.
    for need in plan_needs().of_block(&block.kind, label).filter(|need| need.reads != Some(DataKind::State)) {
        let subject = if need.types.is_empty() { provider } else { label };
        let line = if need.with.is_empty() { Some(block.line) } else { line_of_any(&block.body, &need.with) };
        // Modules pass on a variable that is mostly unset.
        let key = key_of(need, block);
        if key.as_deref() != Some("") {
            found.extend(line.map(|line| to_obstacle(need, subject, key, &place(line))));
        }
        needs_credentials &= !need.replaces_credentials;
    }
    if needs_credentials {
        found.push(Obstacle::note("provider-credentials", &place(block.line), format!("`{provider}`: {CREDENTIALS}")));
    }
    found
}

fn to_obstacle(need: &'static PlanNeed, subject: &str, key: Option<String>, place: &str) -> Obstacle {
    let new = if need.edit { Obstacle::edit } else { Obstacle::note };
    let key = key.map(|key| printable(key.as_bytes()));
    new(&need.code, place, format!("`{subject}`: {}", need.advice_on(key.as_deref())))
        .with_setting(need.setting.as_deref())
}

fn frozen(entry: &'static FrozenValue, kind: &str, place: &str) -> Obstacle {
    let (code, is_certain, effect) = match entry.kind {
        FrozenKind::Identity => {
            ("frozen-credential", true, "this is the plan role's credential, and the apply would use it too")
        }
        FrozenKind::Credential | FrozenKind::Harmless => (
            "frozen-credential",
            false,
            "the apply would use the plan's credential, and so can do only what every plan can",
        ),
        FrozenKind::Tunnel => ("tunnel", true, "this tunnel ends with the plan, so the apply would find none"),
        FrozenKind::PossibleTunnel => {
            ("tunnel", false, "if this opens a tunnel, that ends with the plan, and the apply finds none")
        }
    };
    let message = format!("`data.{kind}`: {effect}: {} (docs/guides/clusters.md#tokens-and-tunnels)", entry.instead);
    let new = if is_certain { Obstacle::edit } else { Obstacle::note };
    new(entry.code.as_deref().unwrap_or(code), place, message)
}

fn private_registries(file: &str, block: &Block) -> Vec<Obstacle> {
    let required = block.body.blocks_of("required_providers").flat_map(|inner| &inner.body.attributes);
    let private = required.filter_map(|provider| {
        let source = provider.value.field("source")?.as_str()?.to_ascii_lowercase();
        let [host, _, _] = *Vec::from_iter(source.split('/')) else { return None };
        let is_public = plan_needs().public_registries.iter().any(|public| public == host);
        let note = Obstacle::note(
            "private-registry",
            &format!("{file}:{}", provider.line),
            format!("`{host}`: {PRIVATE_REGISTRY}"),
        );
        (!is_public).then(|| note.with_setting(Some("providers.credentials")))
    });
    private.collect()
}

/// The line of an argument or a field with one of these names, unless it is unset.
fn line_of_any(body: &Body, names: &[String]) -> Option<usize> {
    let is_set = |value: &Expression| *value != Expression::Null && value.as_str() != Some("");
    let own = body.attributes.iter().find(|one| {
        names.iter().any(|name| (one.key == *name && is_set(&one.value)) || one.value.field(name).is_some_and(is_set))
    });
    own.map(|one| one.line).or_else(|| body.blocks.iter().find_map(|block| line_of_any(&block.body, names)))
}
