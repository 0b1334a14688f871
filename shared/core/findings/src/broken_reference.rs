//! The detail of a finding about an object that a resource names, takes the name of, or deletes.

use plangate_base::coded_enum;

coded_enum! {
    /// What is wrong with the object.
    pub enum ReferenceProblem {
        /// It does not exist.
        Missing = "missing",
        /// Its state lets nothing use it.
        Unusable = "unusable",
        /// It is in another region than the resource.
        Elsewhere = "elsewhere",
        /// It disagrees with another object of the resource, such as an image with an instance type.
        Unfit = "unfit",
        /// The same plan creates it, and the resource does not wait for that.
        Unordered = "unordered",
        /// It exists, and the resource is created with its name.
        Taken = "taken",
        /// It is deleted, and something else uses it.
        InUse = "in-use",
    }
}

/// It has no name. A sentence finds that in the redacted plan, by its digest.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct BrokenReference {
    pub attribute: String,
    /// The start of the digest of the object's kind and name.
    pub object: String,
    pub problem: ReferenceProblem,
    /// A state from the catalog, a region, the name of a fact, or the displayed address of the resource that creates the object.
    pub cause: String,
}

impl BrokenReference {
    pub(crate) fn to_text(&self) -> String {
        let Self { attribute, object, problem, cause } = self;
        format!("{attribute} names {object} {problem} {cause}").trim_end().to_owned()
    }

    pub(crate) fn from_text(text: &str) -> Option<Self> {
        let (attribute, rest) = text.split_once(" names ")?;
        let mut words = rest.splitn(3, ' ');
        let object = words.next()?.to_owned();
        let problem = ReferenceProblem::of_code(words.next()?)?;
        let cause = words.next().unwrap_or_default().to_owned();
        Some(Self { attribute: attribute.to_owned(), object, problem, cause }).filter(|one| one.to_text() == text)
    }
}
