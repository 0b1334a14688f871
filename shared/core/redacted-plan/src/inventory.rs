//! What a workspace tells about its resources besides their addresses: the id and the ARN of each, and the identifiers that they use.

mod references;

use std::collections::BTreeSet;

use plangate_base::digest::Digest;
use plangate_base::outputs::PublishedResource;
use plangate_plan::actions::Actions;
use plangate_plan::address::is_managed;
use plangate_plan::document::RowChange;
use plangate_plan::mask::Mask;
use plangate_plan::path;
use plangate_plan::state::{State, StateObject};
use plangate_plan::value::Value;
use plangate_secrets::{SecretSearch, is_generated};

use crate::changes::{Attribute, Shown};
use crate::excerpts::Excerpts;
use crate::identifiers::{add_used, of_object};
use crate::inventory::references::ReferenceIndex;
use crate::publication::redact_address;
use crate::users::{MAX_NAMED_USERS, Names};

/// An id or an ARN of AWS has at most this length.
const MAX_ID_BYTES: usize = 2048;

/// The published form of a state's resources.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct Inventory {
    /// The managed resources.
    pub resources: Vec<PublishedResource>,
    /// The identifiers of objects that the state uses and does not manage.
    pub uses: BTreeSet<Digest>,
}

/// A data source uses the objects that it finds. Its other attributes are what they use, or the outputs of a whole state.
fn names_found_object(attribute: &str) -> bool {
    matches!(attribute, "id" | "ids" | "arn" | "arns")
}

impl Excerpts<'_, '_> {
    /// The inventory of the `state` after the apply of the plan. `secrets` are the certain secrets of that state, and `may_be_secret`
    /// knows those that are only suspected. `account` is the one in which the plan acts.
    pub fn inventory(
        &self,
        state: &State<'_>,
        secrets: &SecretSearch,
        may_be_secret: &dyn Fn(&str) -> bool,
        account: &str,
    ) -> Inventory {
        let has_secret = |value: &Value<'_>| secrets.is_in_value(value) || has_text(value, may_be_secret);
        let instances = || state.objects.iter().filter(|object| object.output_name().is_none() && !object.is_deposed);
        let (mut inventory, mut names, mut managed) = (Inventory::default(), Names::default(), Vec::new());

        for object in instances() {
            let attributes = self.visible_attributes(object, &has_secret);
            add_used(&attributes, |one| one.before.as_ref(), account, &mut inventory.uses);
            if object.is_managed
                && let Some(address) = redact_address(&object.address, secrets)
            {
                names.add(managed.len(), &object.kind, &attributes);
                inventory.resources.push(PublishedResource {
                    address,
                    id: text(&attributes, "id"),
                    arn: text(&attributes, "arn"),
                    identifiers: of_object(&object.kind, &attributes, account),
                    ..PublishedResource::default()
                });
                managed.push((object.address.as_str(), attributes));
            }
        }
        for own in inventory.resources.iter().flat_map(|resource| &resource.identifiers) {
            inventory.uses.remove(own);
        }

        let search = names.into_search();
        let references = ReferenceIndex::new(self.plan, managed.iter().map(|(address, _)| *address));
        for (position, (address, attributes)) in managed.iter().enumerate() {
            let Some(user) = inventory.resources.get(position).map(|user| user.address.clone()) else { continue };
            let mut all_used = references.used_by(address);
            all_used.extend(search.iter().flat_map(|search| search.used_in(attributes, |one| one.before.as_ref())));
            for used in all_used.into_iter().filter(|used| *used != position) {
                match inventory.resources.get_mut(used) {
                    Some(used) if used.used_by.len() < MAX_NAMED_USERS => used.used_by.push(user.clone()),
                    Some(used) => *used.more_users.get_or_insert(0) += 1,
                    None => {}
                }
            }
        }
        inventory
    }

    /// Predicts [`Inventory::uses`] from the plan alone, for a workspace that another tool applies.
    pub fn planned_uses(&self, account: &str) -> BTreeSet<Digest> {
        let (mut uses, mut own) = (BTreeSet::new(), Vec::new());
        let rows = self.plan.planned().rows.iter().filter(|row| is_managed(&row.address));
        for row in rows.filter(|row| !matches!(row.actions, Actions::Delete | Actions::Forget)) {
            let attributes = self.row(row, |_| true).attributes;
            add_used(&attributes, |one| one.after.as_ref(), account, &mut uses);
            own.extend(of_object(&row.kind, &attributes, account));
        }
        for read in self.plan.sources().stored.iter().filter(|object| !is_managed(&object.address)) {
            let attributes = self.attributes(&read.kind, &read.change(names_found_object), names_found_object);
            add_used(&attributes, |one| one.before.as_ref(), account, &mut uses);
        }
        for identifier in &own {
            uses.remove(identifier);
        }
        uses
    }

    /// The values of an object that no mark, no rule of the policy and no search hides, as the first side of a change.
    fn visible_attributes<'s>(
        &self,
        object: &StateObject<'s>,
        has_secret: &dyn Fn(&Value<'_>) -> bool,
    ) -> Vec<Attribute<Value<'s>>> {
        let values = object.attributes();
        let marked = Vec::from_iter(object.sensitive_values(&values).map(|(path, _)| path));
        let is_marked = |name: &str| {
            // A path with an unusual first key cannot be told from any other.
            let mut tops = marked.iter().map(|one| path::top(one));
            tops.any(|top| top.is_empty() || top == name)
        };
        // The id of a file is the checksum of its content, and lets anybody test a guess.
        let is_checksum = |name: &str, value: &Value<'_>| {
            let is_hex = |id: &str| id.len() >= 32 && id.bytes().all(|byte| byte.is_ascii_hexdigit());
            name == "id" && object.has_marks() && value.text().is_some_and(is_hex)
        };
        let is_wanted = |name: &str| {
            (object.is_managed || names_found_object(name)) && !is_marked(name) && !is_generated(&object.kind, name)
        };

        let fields = values.fields().iter().filter(|(name, value)| is_wanted(name) && !is_checksum(name, value));
        let change = RowChange {
            actions: &Actions::Delete,
            before: Some(Value::Object(fields.cloned().collect())),
            after: None,
            before_sensitive: &Mask::Clear,
            after_sensitive: &Mask::Clear,
            after_unknown: &Mask::Clear,
        };
        let mut attributes = self.attributes(&object.kind, &change, |_| true);
        attributes.retain(|one| matches!(&one.before, Some(Shown::Known(value)) if !has_secret(value)));
        attributes
    }
}

fn has_text(value: &Value<'_>, test: &dyn Fn(&str) -> bool) -> bool {
    value.text().is_some_and(test) || value.children().any(|(_, child)| has_text(child, test))
}

fn text(attributes: &[Attribute<Value<'_>>], name: &str) -> Option<String> {
    let Some(Shown::Known(value)) = &attributes.iter().find(|one| one.path == name)?.before else { return None };
    value.text().filter(|text| (1..=MAX_ID_BYTES).contains(&text.len())).map(str::to_owned)
}

#[cfg(test)]
mod tests;
