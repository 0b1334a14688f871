//! Puts a broken reference into words. Its names come from the redacted plan.

use plangate_catalog::name::Collision;
use plangate_catalog::reference::Needed;
use plangate_findings::{BrokenReference, ReferenceProblem, Severity, Text, text};

use super::named::{self, NameReader, Target};
use crate::description::{Description, OBJECT};
use crate::objects::collision;
use crate::sentence::say;
use crate::subject::Resource;

/// `None` if the redacted plan does not have the object.
pub(crate) fn describe(broken: &BrokenReference, resource: &Resource<'_>) -> Option<Description> {
    let high = |text| Description::graded(text, []).with_severity(Severity::High);
    match broken.problem {
        ReferenceProblem::Taken => {
            let [_, after] = named::sides(resource, |_| true);
            let text = match collision(&resource.kind, &after) {
                Collision::Overwrites => {
                    say!("taken-over", "{OBJECT} exists|exist already~, and will be overwritten", OBJECT)
                }
                Collision::Fails => say!("taken", "{OBJECT} exists|exist already~, so the apply will fail", OBJECT),
                Collision::Either => {
                    say!("maybe-taken", "{OBJECT} exists|exist already~, so the apply may fail", OBJECT)
                }
            };
            Some(high(text).with_remedy(say!("import-or-rename", "Write an `import` block, or choose another name")))
        }
        ReferenceProblem::InUse => {
            let text = say!("in-use", "{OBJECT} is|are still in use~, so the deletion will fail", OBJECT);
            let detail = say!("other-user", "AWS lists a user that this plan does not change");
            Some(Description { details: vec![detail], ..high(text) })
        }
        _ => of_use(broken, resource),
    }
}

fn of_use(broken: &BrokenReference, resource: &Resource<'_>) -> Option<Description> {
    let uses = NameReader::default().uses(resource);
    let one = uses.iter().find(|one| one.attribute == broken.attribute && one.target.digest() == broken.object)?;
    let (object, cause) = (in_words(&one.target), Text::name(&broken.cause));

    let text = match broken.problem {
        ReferenceProblem::Missing if one.target.kind.is_offered => {
            say!("not-offered", "{object} is not offered~ in this region", object)
        }
        ReferenceProblem::Missing => say!("missing", "{object} does not exist", object),
        ReferenceProblem::Unusable => {
            let state = one.target.kind.facts.values().find_map(|fact| fact.unusable.get(&broken.cause))?;
            say!("unusable", "{object} is {state}", object, state)
        }
        ReferenceProblem::Elsewhere => say!("elsewhere", "{object} is in another region~, {cause}", object, cause),
        ReferenceProblem::Unfit => {
            let (fact, _) = one.target.kind.facts.get_key_value(&broken.cause)?;
            say!(
                "unfit",
                "{object} has another {fact}~ than {partner}",
                object,
                fact,
                partner = in_words(one.partner.as_ref()?)
            )
        }
        ReferenceProblem::Unordered => say!("unordered", "{object} may be needed before it is created", object),
        ReferenceProblem::Taken | ReferenceProblem::InUse => return None,
    };

    let attribute = Text::name(&broken.attribute);
    let (detail, severity) = match (broken.problem, one.needed) {
        (ReferenceProblem::Unordered, _) => (
            say!("by-text", "{attribute} names it in plain text, so the apply does not wait for it", attribute),
            Severity::High,
        ),
        (_, Needed::ToApply) => {
            (say!("to-apply", "AWS checks {attribute}, so the apply will fail", attribute), Severity::High)
        }
        _ => (say!("to-run", "The apply can succeed, but {attribute} will not work", attribute), Severity::Medium),
    };
    let is_unordered = broken.problem == ReferenceProblem::Unordered;
    let remedy =
        is_unordered.then(|| say!("refer", "Make it depend on {cause}, through a reference or `depends_on`", cause));
    Some(Description { details: vec![detail], remedy, ..Description::graded(text, []).with_severity(severity) })
}

fn in_words(target: &Target) -> Text {
    let (noun, name) = (&target.kind.noun, Text::name(&target.id.name));
    match target.owner() {
        Some(owner) => text!("{noun} {name} of {owner}", noun, name, owner = Text::name(owner)),
        None => text!("{noun} {name}", noun, name),
    }
}
