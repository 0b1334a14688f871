//! The actions that reveal no data and change nothing, so that allowing them on all resources matters little.

use std::collections::HashMap;
use std::sync::LazyLock;

/// For each service, the rest of its line.
type Table = LazyLock<HashMap<&'static str, &'static str>>;

static ACCOUNT_WIDE: Table = LazyLock::new(|| parse(include_str!("account_wide_actions.txt")));
static METADATA: Table = LazyLock::new(|| parse(include_str!("metadata_actions.txt")));

fn parse(table: &'static str) -> HashMap<&'static str, &'static str> {
    table.lines().filter(|line| !line.starts_with('#')).filter_map(|line| line.split_once(' ')).collect()
}

/// Whether an action accepts only `*` as its resource, and is one that lists, describes, logs in or sends telemetry.
pub(super) fn is_account_wide(action: &str) -> bool {
    let Some((service, name)) = action.split_once(':') else { return false };
    ACCOUNT_WIDE.get(service.to_lowercase().as_str()).is_some_and(|entries| is_listed(entries, name))
}

/// Whether all that an action or a pattern of actions covers is harmless on all resources.
pub(super) fn reveals_only_metadata(action: &str) -> bool {
    let Some((service, name)) = action.split_once(':') else { return false };
    let line = METADATA.get(service.to_lowercase().as_str()).copied().unwrap_or_default();
    let (entries, exceptions) = line.split_once('!').unwrap_or((line, ""));

    let covers = |exception: &str| match name.split_once(['*', '?']) {
        Some((start, _)) => starts_with(exception, start),
        None => exception.eq_ignore_ascii_case(name),
    };
    (is_account_wide(action) || is_listed(entries, name)) && !exceptions.split_whitespace().any(covers)
}

fn is_listed(entries: &str, name: &str) -> bool {
    entries.split_ascii_whitespace().any(|entry| match entry.strip_suffix('*') {
        Some(prefix) => starts_with(name, prefix),
        None => entry.eq_ignore_ascii_case(name),
    })
}

fn starts_with(name: &str, prefix: &str) -> bool {
    name.get(..prefix.len()).is_some_and(|start| start.eq_ignore_ascii_case(prefix))
}
