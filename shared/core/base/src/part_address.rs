//! The addresses of `--target` and `--exclude`: a module, a resource, or one instance of either.

/// The most characters of an address.
pub const LONGEST: usize = 1024;

/// What a projection shows in place of a hidden instance key begins with this.
const HIDDEN_KEY: &str = "[\"(sensitive ";

/// What answers of the API have in place of each instance key that is a text.
const OMITTED_KEY: &str = "[\"(omitted)\"]";

/// The grammar of [`check`] as a pattern for schemas. The engine decides which letters beyond ASCII a name may have.
pub fn pattern() -> String {
    let name = r"([A-Za-z_]|[^\u0000-\u009f])([A-Za-z0-9_-]|[^\u0000-\u009f])*";
    let key = r#"(\[([0-9]+|"([^"\\\u0000-\u001f\u007f-\u009f]|\\["\\nrt]|\\u[0-9a-fA-F]{4})*")\])?"#;
    format!(r"^(module\.{name}{key}\.)*((data|ephemeral)\.)?{name}\.{name}{key}$")
}

/// Checks an address such as `module.app["eu"].aws_instance.web[0]`.
///
/// # Errors
/// What is wrong, for the proposer. It does not repeat the address, because a key can be a secret.
pub fn check(address: &str) -> Result<(), &'static str> {
    let is_plain = address.chars().count() <= LONGEST && !address.chars().any(char::is_control);
    if !is_plain || !steps(address).is_some_and(|steps| is_module_or_resource(&steps)) {
        return Err(
            r#"an address to target or exclude must look like `aws_instance.web`, `aws_instance.web["a"]` or `module.app[0]`; in a shell, put single quotes around an address with a key"#,
        );
    }
    if address.contains(HIDDEN_KEY) || address.contains(OMITTED_KEY) {
        // The engine would find no such instance, and go on without a word.
        return Err("a redacted instance key cannot be targeted or excluded: omit the key to select all instances of \
                 the resource");
    }
    Ok(())
}

/// The address without its keys that are texts: `a.b["eu"]` becomes `a.b["(omitted)"]`. Only a plan shows which of them are secrets.
pub fn without_text_keys(address: &str) -> String {
    let mut shown = String::new();
    let mut rest = address;
    while let Some(at) = rest.find("[\"") {
        let (before, key) = rest.split_at(at);
        shown.push_str(before);
        shown.push_str(OMITTED_KEY);
        let after = key.strip_prefix('[').and_then(after_key);
        rest = after.and_then(|after| after.strip_prefix(']')).unwrap_or_default();
    }
    shown + rest
}

/// A name between the points of an address.
struct Step<'a> {
    name: &'a str,
    has_key: bool,
}

fn is_module_or_resource(steps: &[Step<'_>]) -> bool {
    match steps {
        // `module.app` has the form of a resource.
        [kind, _] => !kind.has_key,
        [mode, kind, _] => matches!(mode.name, "data" | "ephemeral") && !mode.has_key && !kind.has_key,
        [module, _, rest @ ..] => module.name == "module" && !module.has_key && is_module_or_resource(rest),
        _ => false,
    }
}

fn steps(address: &str) -> Option<Vec<Step<'_>>> {
    let is_letter = |c: char| c.is_ascii_alphabetic() || c == '_' || !c.is_ascii();
    let mut steps = Vec::new();
    let mut rest = address;
    loop {
        let end = rest.find(|c: char| !(is_letter(c) || c.is_ascii_digit() || c == '-')).unwrap_or(rest.len());
        let (name, tail) = rest.split_at(end);
        if !name.starts_with(is_letter) {
            return None;
        }
        let key = tail.strip_prefix('[');
        steps.push(Step { name, has_key: key.is_some() });
        rest = match key {
            Some(key) => after_key(key)?.strip_prefix(']')?,
            None => tail,
        };
        if rest.is_empty() {
            return Some(steps);
        }
        rest = rest.strip_prefix('.')?;
    }
}

/// What follows the number or the quoted text at the beginning of `text`.
fn after_key(text: &str) -> Option<&str> {
    let Some(quoted) = text.strip_prefix('"') else {
        let rest = text.trim_start_matches(|c: char| c.is_ascii_digit());
        return if rest.len() < text.len() { Some(rest) } else { None };
    };
    let mut chars = quoted.chars();
    loop {
        match chars.next()? {
            '"' => return Some(chars.as_str()),
            '\\' => match chars.next()? {
                '"' | '\\' | 'n' | 'r' | 't' => {}
                'u' if chars.by_ref().take(4).filter(char::is_ascii_hexdigit).count() == 4 => {}
                _ => return None,
            },
            _ => {}
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_names_a_module_a_resource_or_an_instance() {
        for good in [
            "aws_instance.web",
            "aws_instance.web-2[12]",
            "data.aws_ami.web",
            "module.app",
            r#"module.app["a.b] \" \u00e9"].module.db[0]"#,
            r#"module.app.data.a.größe["x -destroy"]"#,
        ] {
            assert_eq!(check(good), Ok(()), "{good}");
        }
        for bad in [
            "",
            "web",
            "-destroy.x",
            "a.b -destroy",
            "a.b,a.c",
            "a.b.c",
            "a[0].b",
            "a.*",
            "a.b[*]",
            "a.b[]",
            "a.b[x]",
            "a.b[0][1]",
            "a.b[\"x]",
            "a.b[\"x\ny\"]",
            r#"a.b["\u12"]"#,
            "a.b.",
            "module.app.web",
            &format!("a.{}", "b".repeat(LONGEST)),
        ] {
            assert!(check(bad).is_err_and(|error| error.contains("must look like")), "{bad}");
        }
        assert!(check(r#"a.b["(sensitive 1)"]"#).is_err_and(|error| error.contains("omit the key")));
    }

    #[test]
    fn no_key_of_an_accepted_address_reaches_readers() {
        let pieces = ["SECRET", "\"", "\\\"", "\\", "\"]", "[\"", "].a.b", ".", "é", "\\u00e9", "\\u0", " "];
        let (mut rng, mut accepted) = (fastrand::Rng::with_seed(1), 0);
        for _ in 0..5000 {
            let mut key = || String::from_iter((0..rng.usize(..4)).map(|_| pieces[rng.usize(..pieces.len())]));
            let address = format!("module.m[\"{}\"].a.b[\"{}\"]", key(), key());
            let shown = without_text_keys(&address);
            if check(&address).is_ok() {
                accepted += 1;
                assert!(!shown.contains("SECRET") && shown.ends_with(OMITTED_KEY), "{address}");
            }
        }
        assert!(accepted > 500, "{accepted}");
    }
}
