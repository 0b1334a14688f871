//! Which names may stand in a bundle, which are left out when it is built, and which are refused.

use crate::{BundleError, Limits};

/// Where captured modules stand, in the folder and in the bundle.
pub(crate) const MODULES: &str = ".terraform/modules";

/// A link in a bundle to the folder that the engine plans. Without it, the engine plans the top.
pub(crate) const PLANNED: &str = ".terraform/planned";

/// The notes for the runner in the bundle of a Terragrunt unit. Older runners refuse any file there, so none plans a unit without it.
pub(crate) const UNIT_NOTES: &str = ".terraform/terragrunt.json";

/// The endings of the engines' own tests.
const TESTS: [&str; 4] = [".tftest.hcl", ".tftest.json", ".tofutest.hcl", ".tofutest.json"];

/// The endings of a packed or saved copy.
const COPIES: [&str; 8] = [".gz", ".tgz", ".zip", ".zst", ".xz", ".bz2", ".bak", ".backup"];

/// The configuration of a Terragrunt unit.
pub const UNIT_FILE: &str = "terragrunt.hcl";

/// The files that make a folder a unit or a stack of Terragrunt.
pub const TERRAGRUNT_FILES: [&str; 3] = [UNIT_FILE, "terragrunt.hcl.json", STACK_FILE];
/// The file that makes a folder a Terragrunt stack.
pub const STACK_FILE: &str = "terragrunt.stack.hcl";
/// Where `terragrunt stack generate` writes the units of a stack.
pub const STACK_FOLDER: &str = ".terragrunt-stack";

/// Whether a folder has the data of a tool, and nothing that people wrote.
pub fn is_tool_data(name: &str) -> bool {
    matches!(name, ".git" | ".terraform" | ".terragrunt-cache")
}

pub(crate) fn is_value_file(path: &str) -> bool {
    path.trim_end_matches(".json").ends_with(".tfvars")
}

/// What happens to a name.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub(crate) enum Disposition {
    /// It is part of the bundle.
    Keep,
    /// A build passes over it; an archive that has it is refused.
    LeaveOut(&'static str),
    /// A build passes over it; an archive may have it, because 0.1 or 0.2 put it there.
    Needless,
    /// It is refused on both sides.
    Refuse(&'static str),
}

/// The fate of a path of the folder. `path` has been through [`check_path`].
pub(crate) fn fate(path: &str) -> Disposition {
    let (path, captured) = match path.strip_prefix(MODULES) {
        Some("") => return Disposition::Keep,
        Some(rest) if rest.starts_with('/') => (rest.trim_start_matches('/'), true),
        _ => (path, false),
    };
    // The folder on the way to the captured modules, and only our own files in it.
    if !captured && (path == ".terraform" || path == PLANNED || path == UNIT_NOTES) {
        return Disposition::Keep;
    }
    let mut fate = Disposition::Keep;
    for name in path.split('/') {
        fate = match name {
            ".terraform" => Disposition::LeaveOut("it is OpenTofu's or Terraform's working data"),
            ".git" => Disposition::LeaveOut("it is git's own data"),
            ".terraform.tfstate.lock.info" => Disposition::LeaveOut("it is the lock of a local state"),
            _ if name.starts_with("terraform.tfstate")
                || name.ends_with(".tfstate")
                || name.ends_with(".tfstate.backup") =>
            {
                Disposition::LeaveOut("it is a state file, which can contain secrets")
            }
            _ if (name.contains(".tfstate.") || name.contains(".tfplan."))
                && COPIES.iter().any(|ending| name.ends_with(ending)) =>
            {
                Disposition::Needless
            }
            // `init` would require the modules of their `run` blocks.
            _ if !captured && TESTS.iter().any(|ending| name.ends_with(ending)) => Disposition::Needless,
            _ if name.ends_with(".tfplan") => Disposition::LeaveOut("it is a plan file, which can contain secrets"),
            "terraform.d" if captured => Disposition::LeaveOut("plugins in it would be run"),
            "terraform.d" => Disposition::Refuse("OpenTofu/Terraform would run plugins from it"),
            // In somebody else's package these are of no use, and no reason to refuse it.
            ".terraformrc" | "terraform.rc" | ".tofurc" | "tofu.rc" if captured => {
                Disposition::LeaveOut("it configures the OpenTofu/Terraform CLI and may contain credentials")
            }
            ".terraformrc" | "terraform.rc" | ".tofurc" | "tofu.rc" => {
                Disposition::Refuse("it configures the OpenTofu/Terraform CLI and may contain credentials")
            }
            _ => continue,
        };
        break;
    }
    fate
}

/// Checks one relative path as it stands in an archive or is found in a folder: UTF-8, no control characters, `/`
/// between non-empty components, none of them `.` or `..`, none too long.
pub(crate) fn check_path(raw: &[u8], limits: &Limits) -> Result<String, BundleError> {
    if raw.len() > limits.path_bytes {
        return Err(BundleError::PathTooLong { path: printable(raw), limit: limits.path_bytes });
    }
    let Ok(path) = std::str::from_utf8(raw) else {
        return Err(BundleError::NameInvalid { path: printable(raw) });
    };
    if path.starts_with('/') || path.split('/').any(|name| name == "..") {
        return Err(BundleError::PathEscapes { path: printable(raw) });
    }
    if path.chars().any(char::is_control) || path.split('/').any(|name| name.is_empty() || name == ".") {
        return Err(BundleError::NameInvalid { path: printable(raw) });
    }
    if path.split('/').any(|name| name.len() > COMPONENT_BYTES) {
        return Err(BundleError::PathTooLong { path: printable(raw), limit: COMPONENT_BYTES });
    }
    Ok(path.to_owned())
}

/// What file systems take for one name.
const COMPONENT_BYTES: usize = 255;

/// A name that may be hostile, made harmless for one line of text.
pub(crate) fn printable(raw: &[u8]) -> String {
    const SHOWN: usize = 120;
    let head = raw.get(..SHOWN).unwrap_or(raw);
    let mut text = String::from_utf8_lossy(head).escape_debug().to_string();
    if head.len() < raw.len() {
        text.push('…');
    }
    text
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_belongs_to_the_engine_is_left_out_and_what_would_steer_it_is_refused() {
        for kept in [
            "main.tf",
            ".terraform.lock.hcl",
            "mod/main.tf",
            ".terraform/modules/vpc/main.tf",
            "terraform.tfvars",
            "a.tf.json",
            "_override.tf.json",
            ".terraform/modules/vpc/tests/a.tftest.hcl",
        ] {
            assert_eq!(fate(kept), Disposition::Keep, "{kept}");
        }
        for left_out in [
            ".terraform/providers/x",
            ".terraform/modulesx",
            "mod/.terraform/modules/vpc/main.tf",
            ".terraform/modules/vpc/.terraform/modules/x",
            ".terraform/modules/vpc/.git/config",
            ".terraform/modules/vpc/terraform.d/plugins/x",
            ".terraform/modules/vpc/examples/.terraformrc",
            "terraform.tfstate",
            "terraform.tfstate.backup",
            "terraform.tfstate.d/x/terraform.tfstate",
            "errored.tfstate",
            "old/prod.tfstate",
            ".git/config",
            ".git",
            "plan.tfplan",
            ".terraform.tfstate.lock.info",
        ] {
            assert!(matches!(fate(left_out), Disposition::LeaveOut(_)), "{left_out}");
        }
        for test in ["main.tftest.hcl", "tests/a.tofutest.json", "old.tfstate.gz"] {
            assert_eq!(fate(test), Disposition::Needless, "{test}");
        }
        for refused in ["terraform.d/plugins/x", "mod/terraform.d", ".terraformrc", "terraform.rc"] {
            assert!(matches!(fate(refused), Disposition::Refuse(_)), "{refused}");
        }
    }

    #[test]
    fn only_plain_relative_paths_pass() {
        let limits = Limits { path_bytes: 300, ..Limits::default() };
        let long = "x".repeat(256);
        let longer = "y/".repeat(150) + "z";
        for (raw, reason) in [
            ("/etc/passwd", "bundle-path-escapes"),
            ("../x", "bundle-path-escapes"),
            ("a/../../x", "bundle-path-escapes"),
            ("a/..", "bundle-path-escapes"),
            ("", "bundle-name-invalid"),
            ("a//b", "bundle-name-invalid"),
            ("./a", "bundle-name-invalid"),
            ("a/", "bundle-name-invalid"),
            ("a\0b", "bundle-name-invalid"),
            ("a\nb", "bundle-name-invalid"),
            ("a\u{85}b", "bundle-name-invalid"),
            (long.as_str(), "bundle-path-too-long"),
            (longer.as_str(), "bundle-path-too-long"),
        ] {
            assert_eq!(check_path(raw.as_bytes(), &limits).unwrap_err().reason(), reason, "{raw:?}");
        }
        assert_eq!(check_path(b"a\xff", &limits).unwrap_err().reason(), "bundle-name-invalid");
        assert_eq!(check_path("mód/main.tf".as_bytes(), &limits).unwrap(), "mód/main.tf");
    }
}
