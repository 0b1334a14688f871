//! The names of the files that `terragrunt stack generate` writes next to a unit or a nested stack.

/// The file that holds the `values` of a `unit` or `stack` block.
pub(crate) const VALUES_FILE: &str = "terragrunt.values.hcl";
/// The file that Terragrunt merges over the unit in the same directory.
pub(crate) const AUTOINCLUDE_FILE: &str = "terragrunt.autoinclude.hcl";
/// The file that changes the blocks of a nested stack. plangate does not evaluate it.
pub(crate) const STACK_AUTOINCLUDE_FILE: &str = "terragrunt.autoinclude.stack.hcl";
