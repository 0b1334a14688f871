//! What changes besides the losses, in a few lines for the first screen: `100 × memory 512 → 1024`.

use std::cmp::Reverse;
use std::collections::HashSet;

use crate::compare::UNKNOWN;
use crate::group::split;
use crate::hidden::PARTLY;
use crate::model::{Content, Effect, Group, Line, Mark, Overview};

/// The most changes of values, and the most types of new resources, that are named.
const NAMED: usize = 3;
/// The most characters of the values of a change. Of a longer one, only the path is named.
const VALUES: usize = 50;

/// A changed value of the resource with this address.
type Changed<'a> = (&'a str, &'a Line);

impl Overview {
    fn with_effect(&self, effect: Effect) -> impl Iterator<Item = &Group> {
        self.groups.iter().filter(move |group| group.effect == effect)
    }

    /// The most common changes in place. The last text counts the others.
    pub(super) fn common_updates(&self) -> Vec<String> {
        let (mut changed, mut silent) = (Vec::<Changed<'_>>::new(), 0);
        for group in self.with_effect(Effect::Update) {
            for member in &group.members {
                let lines = group.lines.iter().chain(&member.lines).filter(|line| line.mark != Mark::None);
                let lines = lines.filter(|line| !matches!(&line.content, Content::Value(text) if text == PARTLY));
                // What the provider computes anew follows from the other changes.
                let (computed, set): (Vec<&Line>, Vec<&Line>) =
                    lines.partition(|line| matches!(&line.content, Content::Change(_, after) if after == UNKNOWN));
                let lines = if set.is_empty() { computed } else { set };
                silent += usize::from(lines.is_empty());
                changed.extend(lines.into_iter().map(|line| (member.address.as_str(), line)));
            }
        }
        let mut kinds: Vec<Vec<Changed<'_>>> = Vec::new();
        for at_path in split(changed, |&(_, line)| &line.path) {
            let all = at_path.len();
            let (common, rare): (Vec<_>, Vec<_>) =
                split(at_path, |&(_, line)| line).into_iter().partition(|same| same.len() > 1 && same.len() * 3 >= all);
            kinds.extend(common);
            kinds.extend((!rare.is_empty()).then(|| rare.concat()));
        }
        // One resource with many changes must not displace the others.
        let mut seen = HashSet::new();
        let repeats = |kind: &[Changed<'_>]| kind.first().is_some_and(|(address, _)| !seen.insert(address.to_string()));
        let mut kinds: Vec<_> = kinds.iter().zip(kinds.iter().map(Vec::as_slice).map(repeats)).collect();
        kinds.sort_by_key(|(kind, repeats)| (Reverse(kind.len()), *repeats));

        let mut texts: Vec<String> = kinds.iter().take(NAMED).filter_map(|(kind, _)| in_words(kind)).collect();
        let more = kinds.iter().skip(NAMED).map(|(kind, _)| kind.len()).sum::<usize>() + silent;
        match texts.last_mut() {
            _ if more == 0 => {}
            Some(last) => last.push_str(&format!(", and {more} more")),
            None => texts.push(format!("{more} × no value that can be shown")),
        }
        texts
    }

    /// The new resources: the most common types, and the address of a resource that is the only one of its type.
    pub(super) fn common_creations(&self) -> Option<String> {
        let created =
            self.with_effect(Effect::Create).flat_map(|group| group.members.iter().map(|one| (&group.kind, one)));
        let mut kinds = split(created.collect(), |&(kind, _)| kind);
        kinds.sort_by_key(|members| Reverse(members.len()));
        let named = kinds.iter().take(NAMED).filter_map(|members| match members.as_slice() {
            [(_, member)] => Some(member.address.clone()),
            several => several.first().map(|(kind, _)| format!("{} × {kind}", several.len())),
        });
        let more: usize = kinds.iter().skip(NAMED).map(Vec::len).sum();
        let texts: Vec<String> = named.chain((more > 0).then(|| format!("and {more} more"))).collect();
        (!texts.is_empty()).then(|| texts.join(", "))
    }
}

/// Changes at one path.
fn in_words(changes: &[Changed<'_>]) -> Option<String> {
    let ((address, line), others) = changes.split_first()?;
    let subject = if others.is_empty() { format!("{address}:") } else { format!("{} ×", changes.len()) };
    let is_short = |values: &[&String]| values.iter().map(|value| value.chars().count()).sum::<usize>() <= VALUES;
    let values = match &line.content {
        _ if others.iter().any(|(_, other)| other != line) => {
            return Some(format!("{subject} {} (values differ)", line.path));
        }
        _ if line.remark.is_some() => String::new(),
        Content::Change(before, after) if is_short(&[before, after]) => format!(" {before} → {after}"),
        Content::Value(value) if is_short(&[value]) => format!(" {value}"),
        _ => String::new(),
    };
    let verb = match line.mark {
        Mark::Add => " added",
        Mark::Remove => " removed",
        Mark::Change | Mark::None => "",
    };
    Some(format!("{subject} {}{values}{verb}", line.path))
}
