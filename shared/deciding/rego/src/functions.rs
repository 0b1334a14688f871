//! The built-in functions that rules can call: the engine's, and a few common ones that it lacks or gets wrong.

mod glob;

use std::collections::BTreeSet;
use std::net::IpAddr;

use anyhow::{Result, anyhow};
use ipnet::IpNet;
use percent_encoding::percent_decode_str;
use plangate_base::digest::Digest;
use regorus::unstable::BUILTINS;
use regorus::{Engine, Value};

type Function = fn(&[Value]) -> Result<Value>;

/// Each with its number of arguments.
const EXTENSIONS: [(&str, u8, Function); 8] = [
    ("crypto.sha256", 1, sha256),
    ("glob.match", 3, glob_match),
    ("glob.quote_meta", 1, glob_quote),
    ("net.cidr_contains", 2, cidr_contains),
    ("net.cidr_expand", 1, cidr_expand),
    ("net.cidr_intersects", 2, cidr_intersects),
    ("net.cidr_is_valid", 1, |arguments| Ok(block(arguments, 0).is_ok().into())),
    ("urlquery.decode", 1, url_decode),
];

pub(crate) fn is_available(name: &str) -> bool {
    name == "print" || BUILTINS.contains_key(name) || EXTENSIONS.iter().any(|(own, ..)| *own == name)
}

pub(crate) fn add_to(engine: &mut Engine) -> Result<()> {
    EXTENSIONS.into_iter().try_for_each(|(name, count, function)| {
        engine.add_extension(name.to_owned(), count, Box::new(move |arguments: Vec<Value>| function(&arguments)))
    })
}

fn text(arguments: &[Value], index: usize) -> Result<&str> {
    match arguments.get(index) {
        Some(Value::String(text)) => Ok(text),
        _ => Err(anyhow!("argument {} must be a string", index + 1)),
    }
}

fn sha256(arguments: &[Value]) -> Result<Value> {
    Ok(Digest::of(text(arguments, 0)?.as_bytes()).hex().into())
}

/// The engine drops each `&`.
fn url_decode(arguments: &[Value]) -> Result<Value> {
    Ok(percent_decode_str(&text(arguments, 0)?.replace('+', " ")).decode_utf8_lossy().into_owned().into())
}

fn block(arguments: &[Value], index: usize) -> Result<IpNet> {
    let text = text(arguments, index)?;
    text.parse().map_err(|_| anyhow!("{text:?} is not a CIDR block"))
}

fn cidr_contains(arguments: &[Value]) -> Result<Value> {
    let inner = text(arguments, 1)?.parse::<IpAddr>().map(IpNet::from).or_else(|_| block(arguments, 1))?;
    Ok(block(arguments, 0)?.contains(&inner).into())
}

fn cidr_expand(arguments: &[Value]) -> Result<Value> {
    let block = block(arguments, 0)?;
    let addresses = block.hosts().chain([block.network(), block.broadcast()]);
    Ok(BTreeSet::from_iter(addresses.map(|address| Value::from(address.to_string()))).into())
}

fn cidr_intersects(arguments: &[Value]) -> Result<Value> {
    let (one, other) = (block(arguments, 0)?, block(arguments, 1)?);
    Ok((one.contains(&other) || other.contains(&one)).into())
}

fn glob_match(arguments: &[Value]) -> Result<Value> {
    let delimiters = match arguments.get(1) {
        Some(Value::Null) => Some(String::new()),
        Some(Value::Array(items)) if items.is_empty() => Some(".".to_owned()),
        Some(Value::Array(items)) => items.iter().map(|item| item.as_string().ok()?.parse::<char>().ok()).collect(),
        _ => None,
    };
    let delimiters = delimiters.ok_or_else(|| anyhow!("argument 2 must be null or a list of single characters"))?;
    let is_match = glob::is_match(text(arguments, 0)?, &delimiters, text(arguments, 2)?);
    is_match.map(Value::from).ok_or_else(|| anyhow!("argument 1 must be a valid glob"))
}

/// The engine escapes only `*`.
fn glob_quote(arguments: &[Value]) -> Result<Value> {
    let escape = |character: char| r"*?\[]{}".contains(character).then_some('\\').into_iter().chain([character]);
    Ok(String::from_iter(text(arguments, 0)?.chars().flat_map(escape)).into())
}
