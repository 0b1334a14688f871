//! Recognizes files with keys, tokens or passwords.

use std::path::Path;

use crate::content::names::is_value_file;

/// A file of keys is smaller than this.
const KEY_FILE_BYTES: u64 = 64 * 1024;

/// Whether a file has a name that is usual for keys, tokens or passwords. The engine itself reads configuration and value files.
pub(crate) fn looks_like_credentials(path: &str) -> bool {
    const FOLDERS: [&str; 6] = [".aws", ".ssh", ".kube", ".gnupg", ".docker", "secrets"];
    const BEGINNINGS: [&str; 5] = [".env", "id_rsa", "id_dsa", "id_ecdsa", "id_ed25519"];
    const PARTS: [&str; 4] = ["kubeconfig", "vault_pass", "credentials", "secrets."];
    const ENDINGS: [&str; 16] = [
        ".env",
        ".pem",
        ".key",
        ".p8",
        ".p12",
        ".pfx",
        ".ppk",
        ".jks",
        ".keystore",
        "netrc",
        ".npmrc",
        ".pypirc",
        ".pgpass",
        "token",
        "key.json",
        "accesskeys.csv",
    ];
    const CODE: [&str; 8] = [".tf", ".tf.json", ".tofu", ".tofu.json", ".lock.hcl", ".py", ".js", ".pub"];
    let path = path.to_lowercase();
    let (folder, name) = path.rsplit_once('/').unwrap_or(("", &path));
    let name = [".bak", ".old", "~"].iter().fold(name, |name, ending| name.trim_end_matches(ending));
    let fits = folder.split('/').any(|name| FOLDERS.contains(&name))
        || BEGINNINGS.iter().any(|beginning| name.starts_with(beginning))
        || PARTS.iter().any(|part| name.contains(part))
        || name.ends_with(".json") && name.replace(['-', '_'], "").contains("serviceaccount")
        || ENDINGS.iter().any(|ending| name.ends_with(ending));
    // Python packages bring the public list of certificate authorities.
    fits && name != "cacert.pem" && !is_value_file(name) && !CODE.iter().any(|ending| name.ends_with(ending))
}

/// Whether a file is a private key, a service account of Google or a kubeconfig, whatever its name.
pub(crate) fn is_key_file(disk: &Path) -> bool {
    let is_small = disk.metadata().is_ok_and(|found| found.is_file() && found.len() < KEY_FILE_BYTES);
    let Some(Ok(text)) = is_small.then(|| std::fs::read_to_string(disk)) else { return false };
    let has_line = |beginning: &str| text.lines().any(|line| line.starts_with(beginning));
    // Source code and manuals quote keys too, so the whole file has to have the form.
    text.starts_with("-----BEGIN ") && text.contains(" PRIVATE KEY")
        || text.starts_with('{') && text.contains("\"service_account\"") && text.contains("\"private_key\"")
        || text.starts_with("apiVersion:") && has_line("clusters:") && has_line("users:")
        || text.starts_with('[') && has_line("aws_secret_access_key")
        || has_line("AGE-SECRET-KEY-1")
}
