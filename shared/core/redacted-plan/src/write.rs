//! Writes the parts of a projection in canonical form: fields are sorted by the bytes of their keys. Format 1 has only
//! the fields that are always written.

use std::borrow::Borrow;

use plangate_base::types::Counts;
use plangate_plan::actions::Actions;
use plangate_plan::canonical::{self, write_list, write_string, write_value};
use plangate_plan::document::Reference;
use plangate_plan::value::Value;
use plangate_secrets::change::outline::SUFFIX;

use crate::changes::{
    ActionInvocation, Attribute, DeferredChange, Origin, OutputChange, PlanWide, Proof, ResourceChange, Shown, Users,
    VariableValue,
};
use crate::{origins, users};

pub(super) const RESOURCES_START: &[u8] = br#","resources":["#;

/// Starts the document, up to the outputs.
pub(super) fn open<'v, V: Borrow<Value<'v>>>(out: &mut Vec<u8>, format: u32, counts: Counts, plan: &PlanWide<'_, V>) {
    let Counts { create, update, delete, replace } = counts;
    let counts = format!(r#"{{"counts":{{"create":{create},"delete":{delete},"replace":{replace},"update":{update}}}"#);
    out.extend_from_slice(counts.as_bytes());
    if !plan.deferred.is_empty() {
        out.extend_from_slice(br#","deferred":["#);
        write_list(out, &plan.deferred, deferred);
        out.push(b']');
    }

    if !plan.drift.is_empty() {
        out.extend_from_slice(br#","drift":["#);
        write_list(out, &plan.drift, resource);
        out.push(b']');
    }
    if plan.errored {
        out.extend_from_slice(br#","errored":true"#);
    }

    out.extend_from_slice(format!(r#","format":{format}"#).as_bytes());
    if plan.incomplete {
        out.extend_from_slice(br#","incomplete":true"#);
    }
    if !plan.invocations.is_empty() {
        out.extend_from_slice(br#","invocations":["#);
        write_list(out, &plan.invocations, invocation);
        out.push(b']');
    }

    if let Ok(options) = canonical::to_bytes(&plan.options)
        && !plan.options.is_default()
    {
        out.extend_from_slice(br#","options":"#);
        out.extend_from_slice(&options);
    }
}

/// Writes the outputs. The caller sorts them by name.
pub(super) fn outputs<'a, 'v, V: Borrow<Value<'v>>>(
    out: &mut Vec<u8>,
    outputs: impl Iterator<Item = OutputChange<'a, V>>,
) {
    out.extend_from_slice(br#","outputs":["#);
    write_list(out, outputs, |out, one| {
        output(out, &one.name, &one.actions, one.before.as_ref(), &one.after);
        // An outline has the shape of an output, so every reader of format 2 shows it.
        if let Some(outline) = &one.outline {
            let after = Shown::Known(outline.after.as_ref().unwrap_or(&Value::Null));
            out.push(b',');
            output(
                out,
                &[&one.name, SUFFIX].concat(),
                &one.actions,
                outline.before.as_ref().map(Shown::Known).as_ref(),
                &after,
            );
        }
    });
    out.push(b']');
}

fn output<'v, V: Borrow<Value<'v>>>(
    out: &mut Vec<u8>,
    name: &str,
    planned: &Actions,
    before: Option<&Shown<V>>,
    after: &Shown<V>,
) {
    out.extend_from_slice(br#"{"actions":"#);
    actions(out, planned);
    out.push(b',');
    sides(out, before, Some(after));
    text(out, "name", Some(name));
    out.push(b'}');
}

/// Writes the resources in document order. `write` writes one of them.
pub(super) fn resources<T>(out: &mut Vec<u8>, resources: impl Iterator<Item = T>, write: impl FnMut(&mut Vec<u8>, T)) {
    out.extend_from_slice(RESOURCES_START);
    write_list(out, resources, write);
    out.push(b']');
}

/// Ends the document.
pub(super) fn close<'v, V: Borrow<Value<'v>>>(out: &mut Vec<u8>, plan: &PlanWide<'_, V>) {
    if !plan.variables.is_empty() {
        out.extend_from_slice(br#","variables":["#);
        write_list(out, &plan.variables, variable);
        out.push(b']');
    }
    out.push(b'}');
}

/// Writes one resource.
pub(super) fn resource<'v, V: Borrow<Value<'v>>>(out: &mut Vec<u8>, resource: &ResourceChange<'_, V>) {
    resource_with(out, resource, |out, all| attributes_and_users(out, all, resource.details.users.as_ref()));
}

/// Writes one resource for the rules of a reviewer. It has no outlines there, and an origin is a field of its attribute.
pub(super) fn resource_for_rules<'v, V: Borrow<Value<'v>>>(out: &mut Vec<u8>, resource: &ResourceChange<'_, V>) {
    let is_new = resource.actions.creates();
    resource_with(out, resource, |out, attributes| attributes_for_rules(out, attributes, is_new));
}

fn resource_with<'v, V: Borrow<Value<'v>>>(
    out: &mut Vec<u8>,
    resource: &ResourceChange<'_, V>,
    attributes: impl Fn(&mut Vec<u8>, &[Attribute<V>]),
) {
    out.extend_from_slice(br#"{"actions":"#);
    actions(out, &resource.actions);
    out.extend_from_slice(br#","address":"#);
    write_string(out, &resource.address);
    out.extend_from_slice(br#","attributes":"#);
    attributes(out, &resource.attributes);
    let details = &resource.details;
    text(out, "deposed", details.deposed.as_deref());
    if let Some(import) = &details.import {
        out.extend_from_slice(br#","import":"#);
        shown(out, import);
    }

    text(out, "previous_address", details.previous_address.as_deref());
    text(out, "reason", details.reason.as_deref());
    if !details.replaced_by.is_empty() {
        out.extend_from_slice(br#","replaced_by":["#);
        write_list(out, &details.replaced_by, |out, path| write_string(out, path));
        out.push(b']');
    }

    text(out, "type", Some(&resource.kind));
    out.push(b'}');
}

/// Writes a field that is not the first one of its object, if it has a value.
fn text(out: &mut Vec<u8>, name: &str, value: Option<&str>) {
    if let Some(value) = value {
        out.push(b',');
        write_string(out, name);
        out.push(b':');
        write_string(out, value);
    }
}

fn attributes<'v, V: Borrow<Value<'v>>>(out: &mut Vec<u8>, attributes: &[Attribute<V>]) {
    attributes_and_users(out, attributes, None);
}

fn attributes_and_users<'v, V: Borrow<Value<'v>>>(
    out: &mut Vec<u8>,
    attributes: &[Attribute<V>],
    users: Option<&Users>,
) {
    out.push(b'{');

    // The users have the shape of an attribute too. In byte order, their key follows only the empty path.
    let (whole, parts) = attributes.split_at(attributes.partition_point(|attribute| attribute.path.is_empty()));
    entries(out, whole);
    if let Some(users) = users {
        if !whole.is_empty() {
            out.push(b',');
        }
        let total = users.total.to_string();
        entry(out, users::KEY, Some(&Shown::Known(users::to_entry(users, &total))), None);
    }

    if !parts.is_empty() && (users.is_some() || !whole.is_empty()) {
        out.push(b',');
    }
    entries(out, parts);
    out.push(b'}');
}

fn entries<'v, V: Borrow<Value<'v>>>(out: &mut Vec<u8>, attributes: &[Attribute<V>]) {
    write_list(out, attributes, |out, attribute| {
        entry(out, &attribute.path, attribute.before.as_ref(), attribute.after.as_ref());
        // An outline has the shape of an attribute, so every reader of format 2 shows it. Its key is the next in byte order.
        if let Some(outline) = &attribute.outline {
            let [before, after] = [&outline.before, &outline.after].map(|side| side.as_ref().map(Shown::Known));
            out.push(b',');
            entry(out, &[&attribute.path, SUFFIX].concat(), before.as_ref(), after.as_ref());
        }
        // An origin has that shape too. No attribute has both.
        if let Some(origin) = &attribute.origin {
            let (key, value) = origins::to_entry(&attribute.path, origin);
            out.push(b',');
            entry(out, &key, None, Some(&Shown::Known(value)));
        }
    });
}

fn attributes_for_rules<'v, V: Borrow<Value<'v>>>(out: &mut Vec<u8>, attributes: &[Attribute<V>], is_new: bool) {
    out.push(b'{');
    write_list(out, attributes, |out, attribute| {
        write_string(out, &attribute.path);
        out.extend_from_slice(b":{");
        sides(out, attribute.before.as_ref(), attribute.after.as_ref());
        match &attribute.origin {
            Some(origin) if !origin.referred.all().is_empty() => origin_for_rules(out, origin),
            None if is_new && matches!(attribute.after, Some(Shown::Unknown)) => {
                out.extend_from_slice(br#","unset":true"#)
            }
            _ => {}
        }
        out.push(b'}');
    });
    out.push(b'}');
}

fn origin_for_rules(out: &mut Vec<u8>, origin: &Origin) {
    let reference = |out: &mut Vec<u8>, reference: &Reference| {
        out.extend_from_slice(br#"{"address":"#);
        write_string(out, &reference.address);
        match origin.proof {
            Proof::Alone => out.extend_from_slice(br#","alone":true"#),
            Proof::Missing | Proof::NotSought | Proof::Expected => out.extend_from_slice(br#","alone":false"#),
        }
        text(out, "attribute", Some(&reference.attribute));
        out.push(b'}');
    };

    match origin.referred.all() {
        [] => {}
        [only] => {
            out.extend_from_slice(br#","reference":"#);
            reference(out, only);
        }
        several => {
            out.extend_from_slice(br#","references":["#);
            write_list(out, several, reference);
            out.push(b']');
        }
    }
}

fn entry<'v, V: Borrow<Value<'v>>>(out: &mut Vec<u8>, key: &str, before: Option<&Shown<V>>, after: Option<&Shown<V>>) {
    write_string(out, key);
    out.extend_from_slice(b":{");
    sides(out, before, after);
    out.push(b'}');
}

fn sides<'v, V: Borrow<Value<'v>>>(out: &mut Vec<u8>, before: Option<&Shown<V>>, after: Option<&Shown<V>>) {
    if let Some(after) = after {
        out.extend_from_slice(br#""after":"#);
        shown(out, after);
        out.extend(before.map(|_| b','));
    }
    if let Some(before) = before {
        out.extend_from_slice(br#""before":"#);
        shown(out, before);
    }
}

fn deferred(out: &mut Vec<u8>, change: &DeferredChange<'_>) {
    out.push(b'{');
    if let Some(planned) = &change.actions {
        out.extend_from_slice(br#""actions":"#);
        actions(out, planned);
        out.push(b',');
    }
    out.extend_from_slice(br#""address":"#);
    write_string(out, &change.address);
    text(out, "reason", change.reason.as_deref());
    out.push(b'}');
}

fn invocation<'v, V: Borrow<Value<'v>>>(out: &mut Vec<u8>, invocation: &ActionInvocation<'_, V>) {
    out.extend_from_slice(br#"{"address":"#);
    write_string(out, &invocation.address);
    out.extend_from_slice(br#","config":"#);
    attributes(out, &invocation.config);
    text(out, "event", invocation.event.as_deref());
    text(out, "resource", invocation.resource.as_deref());
    out.push(b'}');
}

fn variable<'v, V: Borrow<Value<'v>>>(out: &mut Vec<u8>, variable: &VariableValue<'_, V>) {
    out.extend_from_slice(br#"{"name":"#);
    write_string(out, &variable.name);
    text(out, "source", Some(variable.source.as_str()));
    out.extend_from_slice(br#","value":"#);
    shown(out, &variable.value);
    out.push(b'}');
}

fn shown<'v, V: Borrow<Value<'v>>>(out: &mut Vec<u8>, value: &Shown<V>) {
    match value {
        Shown::Known(value) => {
            out.extend_from_slice(br#"{"known":"#);
            write_value(out, value.borrow());
            out.push(b'}');
        }
        Shown::Unknown => out.extend_from_slice(br#"{"unknown":true}"#),
        Shown::Sensitive => out.extend_from_slice(br#"{"sensitive":true}"#),
    }
}

/// Writes an action set.
pub(super) fn actions(out: &mut Vec<u8>, actions: &Actions) {
    out.push(b'[');
    write_list(out, actions.names(), write_string);
    out.push(b']');
}
