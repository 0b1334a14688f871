//! The parts of a resource's address, which a plan document lists separately.

use crate::canonical::write_string;
use crate::json::Reader;

/// The type in the address of a resource, of a provider's action or of a `removed` block, if it has one.
pub fn type_of_address(address: &str) -> Option<&str> {
    let parts = AddressParts::of(address)?;
    let kind = if matches!(parts.kind, "action" | "removed") { parts.name } else { parts.kind };
    Some(kind).filter(|kind| !kind.is_empty())
}

/// Whether an address is that of a managed resource.
pub fn is_managed(address: &str) -> bool {
    mode_of(address) == Some("managed")
}

/// Whether an address is that of a data source.
pub fn is_data_source(address: &str) -> bool {
    mode_of(address) == Some("data")
}

fn mode_of(address: &str) -> Option<&'static str> {
    let (mode, rest) = split_mode(split_module(address)?.1);
    rest.bytes().any(|byte| byte == b'.').then_some(mode)
}

/// The address of the block that declares a resource: its own without instance keys.
pub fn block_of_address(address: &str) -> String {
    if !address.contains('[') {
        return address.to_owned();
    }
    let mut block = String::with_capacity(address.len());
    for (position, (name, _)) in steps(address).enumerate() {
        if position > 0 {
            block.push('.');
        }
        block.push_str(name);
    }
    block
}

/// The names in an address, each with its instance key in brackets or an empty text.
pub fn steps_of_address(address: &str) -> Vec<(&str, &str)> {
    steps(address).collect()
}

fn steps(address: &str) -> impl Iterator<Item = (&str, &str)> {
    let steps = std::iter::successors(Some(split_step(address)), |(_, rest)| rest.strip_prefix('.').map(split_step));
    steps.map(|(step, _)| step.split_at(step.bytes().position(|byte| byte == b'[').unwrap_or(step.len())))
}

/// The parts of `module.m["a"].data.aws_ami.web[0]`.
#[derive(Debug, PartialEq, Eq)]
pub struct AddressParts<'a> {
    /// The address of the module, with its instance keys. `None` in the root module.
    pub module: Option<&'a str>,
    /// `managed`, `data` or `ephemeral`.
    pub mode: &'static str,
    /// The type.
    pub kind: &'a str,
    /// The name, without the type and the instance key.
    pub name: &'a str,
    /// The instance key.
    pub index: Option<InstanceKey<'a>>,
}

/// An instance key, as it is written between brackets.
#[derive(Debug, PartialEq, Eq)]
pub struct InstanceKey<'a>(&'a str);

impl InstanceKey<'_> {
    /// Writes the key as JSON. A key without a closing quote is written as it is.
    pub fn write(&self, out: &mut Vec<u8>) {
        if !self.0.is_empty() && self.0.len() < 10 && self.0.bytes().all(|byte| byte.is_ascii_digit()) {
            return out.extend_from_slice(self.0.as_bytes());
        }
        match Reader::of(self.0).string() {
            // The engine escapes the start of a template by doubling its first character.
            Ok(key) => write_string(out, &key.replace("$${", "${").replace("%%{", "%{")),
            Err(_) => write_string(out, self.0),
        }
    }
}

impl<'a> AddressParts<'a> {
    /// `None` if the text has no type and name.
    pub fn of(address: &'a str) -> Option<Self> {
        let (module, rest) = split_module(address)?;
        let (mode, rest) = split_mode(rest);
        let (kind, path) = rest.split_once('.')?;
        let (step, _) = split_step(path);
        let (name, key) = step.split_once('[').map_or((step, None), |(name, key)| (name, Some(key)));
        let index = key.map(|key| InstanceKey(key.strip_suffix(']').unwrap_or(key)));
        Some(Self { module, mode, kind, name, index })
    }
}

fn split_module(address: &str) -> Option<(Option<&str>, &str)> {
    let mut module = None;
    let mut rest = address;
    while let Some(path) = rest.strip_prefix("module.") {
        let (_, after) = split_step(path);
        rest = after.strip_prefix('.')?;
        module = address.get(..address.len() - after.len());
    }
    Some((module, rest))
}

fn split_mode(address: &str) -> (&'static str, &str) {
    let data = address.strip_prefix("data.").map(|rest| ("data", rest));
    data.or_else(|| Some(("ephemeral", address.strip_prefix("ephemeral.")?))).unwrap_or(("managed", address))
}

/// Splits a path before the first point that is not part of an instance key.
fn split_step(path: &str) -> (&str, &str) {
    let plain = path.bytes().position(|byte| matches!(byte, b'.' | b'"')).unwrap_or(path.len());
    let (mut quoted, mut escaped) = (false, false);
    for (at, byte) in path.bytes().enumerate().skip(plain) {
        match byte {
            _ if escaped => escaped = false,
            b'\\' if quoted => escaped = true,
            b'"' => quoted = !quoted,
            b'.' if !quoted => return path.split_at(at),
            _ => {}
        }
    }
    (path, "")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_address_has_a_module_a_mode_a_name_and_an_instance_key() {
        for (address, module, mode, name, index) in [
            ("aws_instance.web", None, "managed", "web", ""),
            ("aws_instance.web[12]", None, "managed", "web", "12"),
            ("data.aws_ami.web", None, "data", "web", ""),
            ("ephemeral.random_password.p", None, "ephemeral", "p", ""),
            (r#"module.m.aws_instance.web["a.b"]"#, Some("module.m"), "managed", "web", r#""a.b""#),
            (
                r#"module.m["x].\""].module.n[0].data.a.b["$${c}"]"#,
                Some(r#"module.m["x].\""].module.n[0]"#),
                "data",
                "b",
                r#""${c}""#,
            ),
            (r#"a.b["open"#, None, "managed", "b", r#""\"open""#),
        ] {
            let parts = AddressParts::of(address).unwrap();
            let mut key = Vec::new();
            parts.index.iter().for_each(|index| index.write(&mut key));
            let found = (parts.module, parts.mode, parts.name, std::str::from_utf8(&key).unwrap());
            assert_eq!(found, (module, mode, name, index), "{address}");
        }
        assert_eq!(AddressParts::of("web"), None);
        assert_eq!(AddressParts::of("module.m"), None);
    }
}
