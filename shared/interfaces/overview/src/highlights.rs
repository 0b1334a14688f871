//! The most common changes in a folded diff, for its title: `100 × memory 512 → 1024`.

use std::cmp::Reverse;

use plangate_base::display::list_some;
use plangate_base::hashing::HashSet;
use plangate_plan::path::top;

use crate::compare::{UNKNOWN, VARIOUS};
use crate::group::split;
use crate::hidden::PARTLY;
use crate::model::{Content, Effect, Group, Line, Mark, Overview};

/// The most characters of the values of a change. Of a longer one, only the path is named.
const VALUES: usize = 50;
/// The same for an image, which is what a release is about. Its tag can be the id of a commit.
const IMAGES: usize = 140;

/// A changed value of the resource with this address.
type Changed<'a> = (&'a str, &'a Line);

impl Overview {
    fn with_effect(&self, effect: Effect) -> impl Iterator<Item = &Group> {
        self.groups.iter().filter(move |group| group.effect == effect)
    }

    /// Names what the configuration changes in the resources with these effects, on one line.
    pub(super) fn main_changes(&self, effects: &[Effect]) -> Option<String> {
        let mut kinds = self.kinds_of_change(effects);
        let is_set = |kind: &Vec<Changed<'_>>| kind.iter().any(|(_, line)| !line.is_side_effect());
        if kinds.iter().any(is_set) {
            kinds.retain(is_set);
        }
        Some(list_some(kinds.iter().filter_map(|kind| in_words(kind)), 2)).filter(|text| !text.is_empty())
    }

    /// Returns equal changes together, the most common first.
    fn kinds_of_change(&self, effects: &[Effect]) -> Vec<Vec<Changed<'_>>> {
        let mut changed = Vec::<Changed<'_>>::new();
        for group in effects.iter().flat_map(|effect| self.with_effect(*effect)) {
            for member in &group.members {
                let lines = group.lines.iter().chain(&member.lines).filter(|line| line.mark != Mark::None);
                let lines = lines.filter(|line| !matches!(&line.content, Content::Value(text) if text == PARTLY));
                let is_cause = |line: &Line| group.causes.iter().any(|cause| top(cause) == top(&line.path));
                let (following, set): (Vec<&Line>, Vec<&Line>) =
                    lines.partition(|line| line.is_side_effect() && !is_cause(line));
                let mut lines = if set.is_empty() { following } else { set };
                lines.sort_by_key(|line| !is_image(line));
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
        let mut seen = HashSet::default();
        let mut repeats =
            |kind: &[Changed<'_>]| kind.first().is_some_and(|(address, _)| !seen.insert(address.to_string()));
        let mut kinds: Vec<_> = kinds.into_iter().map(|kind| (repeats(&kind), kind)).collect();
        kinds.sort_by_key(|(repeats, kind)| (Reverse(kind.len()), *repeats));

        kinds.into_iter().map(|(_, kind)| kind).collect()
    }
}

fn is_image(line: &Line) -> bool {
    matches!(line.path.rsplit('.').next(), Some("image" | "image_uri"))
}

/// Two images in quotes, without what is before their last `/` if that is the same: `"…/shop:1"`, `"…/shop:2"`.
fn without_registry(before: &str, after: &str) -> [String; 2] {
    match (before.rsplit_once('/'), after.rsplit_once('/')) {
        (Some((registry, old)), Some((same, new))) if registry == same && registry.starts_with('"') => {
            [format!("\"…/{old}"), format!("\"…/{new}")]
        }
        _ => [before.to_owned(), after.to_owned()],
    }
}

/// Changes at one path.
fn in_words(changes: &[Changed<'_>]) -> Option<String> {
    let ((address, line), others) = changes.split_first()?;
    let is_one_resource = others.iter().all(|(other, _)| other == address);
    let subject = if is_one_resource { format!("{address}:") } else { format!("{} ×", changes.len()) };
    let room = if is_image(line) { IMAGES } else { VALUES };
    let is_short = |values: &[&String]| values.iter().map(|value| value.chars().count()).sum::<usize>() <= room;
    let values = match &line.content {
        _ if !others.is_empty()
            && changes.iter().all(|(_, line)| matches!(&line.content, Content::Change(_, new) if new == UNKNOWN)) =>
        {
            format!(" {UNKNOWN}")
        }
        _ if is_one_resource && !others.is_empty() => return Some(format!("{subject} {}", line.path)),
        _ if others.iter().any(|(_, other)| other != line) => {
            return Some(format!("{subject} {} (values differ)", line.path));
        }
        _ if line.remark.is_some() => String::new(),
        Content::Change(before, after) if before == VARIOUS && is_short(&[after]) => format!(" → {after}"),
        Content::Change(before, after) => {
            let [before, after] =
                if is_image(line) { without_registry(before, after) } else { [before.clone(), after.clone()] };
            if is_short(&[&before, &after]) { format!(" {before} → {after}") } else { String::new() }
        }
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
