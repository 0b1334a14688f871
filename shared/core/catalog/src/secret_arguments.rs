//! The arguments that providers mark as sensitive or write-only. `make test-catalog` compares the list with their schemas.

use std::collections::BTreeMap;
use std::sync::LazyLock;

static TEXT: &str = include_str!("../secret_arguments.txt");

/// Their paths, such as `user.password`. The `kind` of a data source begins with `data.`, and that of an ephemeral resource with
/// `ephemeral.`.
pub fn secret_arguments(kind: &str) -> impl Iterator<Item = &'static str> + use<> {
    static BY_TYPE: LazyLock<BTreeMap<&str, &str>> =
        LazyLock::new(|| TEXT.lines().filter_map(|line| line.split_once(' ')).collect());
    BY_TYPE.get(kind).into_iter().flat_map(|paths| paths.split(' '))
}
