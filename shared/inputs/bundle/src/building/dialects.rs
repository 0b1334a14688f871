//! The engines that a folder is written for.

use crate::configuration::config::{Dialect, is_tofu_file};
use crate::content::tree::Tree;

/// The engines that may be meant: with `.tofu` files OpenTofu, and Terraform too if it would find something.
pub(crate) fn dialects(tree: &Tree) -> Vec<Dialect> {
    let names: Vec<&str> = tree.layout.files_in(&tree.planned).collect();
    let terraform = !Dialect::Terraform.select(&names).is_empty();
    let tofu = tree.layout.iter().any(|(path, _)| is_tofu_file(path.rsplit('/').next().unwrap_or(path)));
    match (terraform, tofu) {
        (true, false) => vec![Dialect::Terraform],
        (true, true) => vec![Dialect::Terraform, Dialect::OpenTofu],
        (false, _) => vec![Dialect::OpenTofu],
    }
}
