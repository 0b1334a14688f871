//! Action sets: what the engine plans to do with a resource or an output.

use crate::json::{JsonKind, ReadResult, Reader};

/// The action set of one entry of a plan. A set that is not in this list is kept verbatim in [`Actions::Unknown`]. It is
/// shown unchanged and never eligible for automatic approval.
#[derive(Debug, Clone, PartialEq, Eq)]
pub enum Actions {
    /// The object does not change. It may still be moved or imported.
    NoOp,
    /// A new object is created.
    Create,
    /// A data source is read during the apply.
    Read,
    /// The object is changed in place.
    Update,
    /// The object is destroyed.
    Delete,
    /// The object is destroyed, then created again.
    DeleteThenCreate,
    /// A new object is created, then the old one is destroyed.
    CreateThenDelete,
    /// The object leaves the state and continues to exist.
    Forget,
    /// The object leaves the state and continues to exist, then a new one is created.
    ForgetThenCreate,
    /// A new object is created, then the old one leaves the state and continues to exist.
    CreateThenForget,
    /// An ephemeral object is opened during the apply.
    Open,
    /// Any other set, verbatim.
    Unknown(Vec<String>),
}

/// The counter of a projection that an entry increases.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Counted {
    /// `counts.create`.
    Create,
    /// `counts.update`.
    Update,
    /// `counts.delete`.
    Delete,
    /// `counts.replace`.
    Replace,
}

impl Actions {
    /// Reads an action set: a list of strings.
    pub fn read(reader: &mut Reader<'_>) -> ReadResult<Self> {
        let mut names = Vec::new();
        reader.array(|r, _| {
            if r.kind()? != JsonKind::String {
                return Err(r.error("an action that is not a string"));
            }
            names.push(r.string()?);
            Ok(())
        })?;
        Ok(Self::of(&names))
    }

    /// The action set with these names, in this order.
    pub fn of<S: AsRef<str>>(names: &[S]) -> Self {
        let names: Vec<&str> = names.iter().map(AsRef::as_ref).collect();
        match names.as_slice() {
            ["no-op"] => Self::NoOp,
            ["create"] => Self::Create,
            ["read"] => Self::Read,
            ["update"] => Self::Update,
            ["delete"] => Self::Delete,
            ["delete", "create"] => Self::DeleteThenCreate,
            ["create", "delete"] => Self::CreateThenDelete,
            ["forget"] => Self::Forget,
            ["forget", "create"] => Self::ForgetThenCreate,
            ["create", "forget"] => Self::CreateThenForget,
            ["open"] => Self::Open,
            _ => Self::Unknown(names.into_iter().map(str::to_owned).collect()),
        }
    }

    /// The names as they are in the plan, in the same order.
    pub fn names(&self) -> Vec<&str> {
        match self {
            Self::NoOp => vec!["no-op"],
            Self::Create => vec!["create"],
            Self::Read => vec!["read"],
            Self::Update => vec!["update"],
            Self::Delete => vec!["delete"],
            Self::DeleteThenCreate => vec!["delete", "create"],
            Self::CreateThenDelete => vec!["create", "delete"],
            Self::Forget => vec!["forget"],
            Self::ForgetThenCreate => vec!["forget", "create"],
            Self::CreateThenForget => vec!["create", "forget"],
            Self::Open => vec!["open"],
            Self::Unknown(names) => names.iter().map(String::as_str).collect(),
        }
    }

    /// Whether this is `["no-op"]`.
    pub fn is_no_op(&self) -> bool {
        *self == Self::NoOp
    }

    /// Whether the apply creates an object, alone or in a replacement.
    pub fn creates(&self) -> bool {
        *self == Self::Create || self.replaces()
    }

    /// Whether the apply only reads: a data source, as that of a `check` block in each plan, or an ephemeral object.
    pub fn only_reads(&self) -> bool {
        matches!(self, Self::Read | Self::Open)
    }

    /// The counter that this set increases. A replacement is one change (V6). Reads, forgets and unknown sets are not
    /// counted.
    pub fn counted(&self) -> Option<Counted> {
        match self {
            Self::Create => Some(Counted::Create),
            Self::Update => Some(Counted::Update),
            Self::Delete => Some(Counted::Delete),
            Self::DeleteThenCreate | Self::CreateThenDelete => Some(Counted::Replace),
            _ => None,
        }
    }

    /// Whether an object is destroyed, alone or as part of a replacement.
    pub fn destroys(&self) -> bool {
        matches!(self, Self::Delete | Self::DeleteThenCreate | Self::CreateThenDelete)
    }

    /// Whether a new object replaces the old one.
    pub fn replaces(&self) -> bool {
        matches!(
            self,
            Self::DeleteThenCreate | Self::CreateThenDelete | Self::ForgetThenCreate | Self::CreateThenForget
        )
    }

    /// Whether an object leaves the state without being destroyed.
    pub fn forgets(&self) -> bool {
        matches!(self, Self::Forget | Self::ForgetThenCreate | Self::CreateThenForget)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_set_reads_back_as_itself() {
        let sets: [&[&str]; 14] = [
            &["no-op"],
            &["create"],
            &["read"],
            &["update"],
            &["delete"],
            &["delete", "create"],
            &["create", "delete"],
            &["forget"],
            &["forget", "create"],
            &["create", "forget"],
            &["open"],
            &["defer"],
            &["create", "no-op"],
            &[],
        ];
        for names in sets {
            assert_eq!(Actions::of(names).names(), names);
        }
        assert_eq!(Actions::of(&["Create"]), Actions::Unknown(vec!["Create".to_owned()]));
    }
}
