//! The fields that the input of custom rules can have. A rule that needs another field can never match.

/// The schema of a value in the input.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Shape {
    /// Anything: a simple value, or attributes of a resource.
    Any,
    /// An object with these fields. Some of them may be absent.
    Object(&'static [(&'static str, Shape)]),
    /// A list with such elements.
    List(&'static Shape),
    /// An object with such values. Its keys are not known.
    Map(&'static Shape),
}

const OUTPUT: Shape = Shape::Object(&[
    ("actions", Shape::Any),
    ("after", Shape::Any),
    ("after_sensitive", Shape::Any),
    ("after_unknown", Shape::Any),
]);

const CHANGE: Shape = Shape::Object(&[
    ("actions", Shape::Any),
    ("after", Shape::Any),
    ("after_sensitive", Shape::Any),
    ("after_unknown", Shape::Any),
    ("before", Shape::Any),
    ("before_sensitive", Shape::Any),
]);

const RESOURCE: Shape = Shape::Object(&[
    ("action_reason", Shape::Any),
    ("address", Shape::Any),
    ("change", CHANGE),
    ("index", Shape::Any),
    ("mode", Shape::Any),
    ("module_address", Shape::Any),
    ("name", Shape::Any),
    ("provider_name", Shape::Any),
    ("type", Shape::Any),
]);

/// A shown value: one of these fields.
const SHOWN: Shape = Shape::Object(&[("known", Shape::Any), ("sensitive", Shape::Any), ("unknown", Shape::Any)]);

const REFERENCE: Shape = Shape::Object(&[("address", Shape::Any), ("alone", Shape::Any), ("attribute", Shape::Any)]);

const ATTRIBUTE: Shape = Shape::Object(&[
    ("after", SHOWN),
    ("before", SHOWN),
    ("reference", REFERENCE),
    ("references", Shape::List(&REFERENCE)),
    ("unset", Shape::Any),
]);

const PROJECTED_RESOURCE: Shape = Shape::Object(&[
    ("actions", Shape::Any),
    ("address", Shape::Any),
    ("attributes", Shape::Map(&ATTRIBUTE)),
    ("deposed", Shape::Any),
    ("import", SHOWN),
    ("previous_address", Shape::Any),
    ("reason", Shape::Any),
    ("replaced_by", Shape::Any),
    ("type", Shape::Any),
]);

const PROJECTED_OUTPUT: Shape =
    Shape::Object(&[("actions", Shape::Any), ("after", SHOWN), ("before", SHOWN), ("name", Shape::Any)]);

/// The input of an automated reviewer's rules. A model gets the same data.
pub const REVIEW_INPUT: Shape = Shape::Object(&[
    ("account", Shape::Any),
    ("policy", Shape::Any),
    (
        "projection",
        Shape::Object(&[
            ("counts", Shape::Any),
            ("deferred", Shape::Any),
            ("drift", Shape::List(&PROJECTED_RESOURCE)),
            ("errored", Shape::Any),
            ("format", Shape::Any),
            ("incomplete", Shape::Any),
            ("invocations", Shape::Any),
            ("options", Shape::Any),
            ("outputs", Shape::List(&PROJECTED_OUTPUT)),
            ("resources", Shape::List(&PROJECTED_RESOURCE)),
            ("variables", Shape::Any),
        ]),
    ),
]);

/// The input of custom rules.
pub const RULE_INPUT: Shape = Shape::Object(&[
    ("format_version", Shape::Any),
    ("output_changes", Shape::Map(&OUTPUT)),
    ("resource_changes", Shape::List(&RESOURCE)),
]);
