//! Puts resources with the same change into one group.
//!
//! In a plan with 300 equal changes, the one that is different matters. So a group never hides one: its members have the
//! same lines, or differ only in lines that are shown for each of them, such as names. A value that most of the others
//! share, and this one does not, keeps a resource out of the group.

use std::hash::Hash;

use plangate_base::hashing::HashMap;

use crate::compare::UNKNOWN;
use crate::model::{Content, Group, Line};
use crate::resource::{Heading, Resource};

/// The fewest resources that form a group although they differ in some lines.
const SIMILAR: usize = 3;
/// The most lines in which they may differ.
const DIFFERENT: usize = 3;

/// The groups, sorted by effect and then by the first resource's place in the plan.
pub(super) fn group(resources: impl Iterator<Item = Resource>) -> Vec<Group> {
    let numbered = resources.enumerate().collect();
    let mut groups: Vec<(usize, Group)> = Vec::new();
    for alike in regroup(numbered, |all| number_keys(all.iter().map(|(_, one): &(usize, Resource)| &one.heading))) {
        let mut others = Vec::new();
        for same in regroup(alike, |all| number_keys(all.iter().map(|(_, one)| (&one.lines, one.unchanged)))) {
            if same.len() > 1 {
                groups.extend(merge(same, &[]));
            } else {
                others.extend(same);
            }
        }
        let shapes = |all: &[(usize, Resource)]| {
            number_keys(all.iter().map(|(_, one)| Vec::from_iter(one.lines.iter().map(|line| (line.mark, &line.path)))))
        };
        for similar in regroup(others, shapes) {
            groups.extend(of_similar(similar));
        }
    }
    groups.sort_by_key(|(place, group)| (group.effect, *place));
    groups.into_iter().map(|(_, group)| group).collect()
}

/// A group with one resource.
pub(super) fn alone(resource: Resource) -> Group {
    let Resource { heading, member, lines, unchanged } = resource;
    let Heading { effect, mark, kind, phrase, reason, causes, folded } = heading;
    Group { effect, mark, kind, phrase, reason, causes, members: vec![member], lines, folded, unchanged }
}

/// Splits `items` by a key. The parts and their items keep their order.
pub(super) fn split<T, K: Eq + Hash>(items: Vec<T>, key: impl Fn(&T) -> K) -> Vec<Vec<T>> {
    regroup(items, |items| number_keys(items.iter().map(key)))
}

/// Numbers the distinct keys in the order in which they first occur.
fn number_keys<K: Eq + Hash>(keys: impl Iterator<Item = K>) -> Vec<usize> {
    let mut numbers = HashMap::<_, _>::default();
    keys.map(|key| {
        let next = numbers.len();
        *numbers.entry(key).or_insert(next)
    })
    .collect()
}

/// Splits `items` by their `numbers`. Unlike the keys of [`split`], those behind the numbers can borrow from the items.
fn regroup<T>(items: Vec<T>, numbers: impl FnOnce(&[T]) -> Vec<usize>) -> Vec<Vec<T>> {
    let mut parts: Vec<Vec<T>> = Vec::new();
    for (place, item) in numbers(&items).into_iter().zip(items) {
        match parts.get_mut(place) {
            Some(part) => part.push(item),
            None => parts.push(vec![item]),
        }
    }
    parts
}

/// Groups resources whose lines have the same marks and paths, but not the same values.
fn of_similar(resources: Vec<(usize, Resource)>) -> Vec<(usize, Group)> {
    let count = resources.first().map_or(0, |(_, one)| one.lines.len());
    let folded = resources.first().map_or(0, |(_, one)| one.heading.folded.count());
    let mut members = resources;
    let mut outliers = Vec::new();
    let mut different = Vec::new();
    (0..count).for_each(|at| forget_values_that_end(&mut members, at));
    for at in 0..count {
        let Some(common) = most_common(&members, at) else { continue };
        if common.1 == members.len() {
            continue;
        }
        if common.1 * 2 > members.len() {
            let (same, others) = members.into_iter().partition(|(_, one)| one.lines.get(at) == Some(&common.0));
            members = same;
            outliers.extend::<Vec<_>>(others);
        } else {
            different.push(at);
        }
    }
    let is_useful = members.len() >= SIMILAR && different.len() <= DIFFERENT && different.len() * 2 <= count + folded;
    let mut groups: Vec<(usize, Group)> = Vec::new();
    if is_useful {
        groups.extend(merge(members, &different));
    } else {
        outliers.extend(members);
    }
    groups.extend(outliers.into_iter().map(|(place, one)| (place, alone(one))));
    groups
}

/// Leaves out the former values at a position if the provider sets all new ones. They differ in each resource and say nothing
/// about the change.
fn forget_values_that_end(resources: &mut [(usize, Resource)], at: usize) {
    let ends = |line: &Line| matches!(&line.content, Content::Change(_, after) if after == UNKNOWN);
    let is_same = || most_common(resources, at).is_none_or(|(_, count)| count == resources.len());
    if resources.len() < SIMILAR || !resources.iter().all(|(_, one)| one.lines.get(at).is_some_and(ends)) || is_same() {
        return;
    }
    for line in resources.iter_mut().filter_map(|(_, one)| one.lines.get_mut(at)) {
        line.content = Content::Change("(old value not shown)".to_owned(), UNKNOWN.to_owned());
    }
}

/// The most common line at a position, and how many resources have it.
fn most_common(resources: &[(usize, Resource)], at: usize) -> Option<(Line, usize)> {
    let mut counts: HashMap<&Line, usize> = HashMap::default();
    for line in resources.iter().filter_map(|(_, one)| one.lines.get(at)) {
        *counts.entry(line).or_default() += 1;
    }
    // Two lines cannot both be in more than half of the resources, so a tie never matters.
    counts.into_iter().max_by_key(|(_, count)| *count).map(|(line, count)| (line.clone(), count))
}

/// One group of `resources`. The lines at the positions `different` go to the members.
fn merge(resources: Vec<(usize, Resource)>, different: &[usize]) -> Option<(usize, Group)> {
    let mut resources = resources.into_iter();
    let take = |one: &mut Resource| {
        let lines = std::mem::take(&mut one.lines).into_iter().enumerate();
        let (own, common): (Vec<_>, Vec<_>) = lines.partition(|(at, _)| different.contains(at));
        let without_place = |lines: Vec<(usize, Line)>| lines.into_iter().map(|(_, line)| line).collect::<Vec<_>>();
        one.member.lines = without_place(own);
        without_place(common)
    };
    let (place, mut first) = resources.next()?;
    first.lines = take(&mut first);
    let mut group = alone(first);
    group.members.extend(resources.map(|(_, mut one)| {
        take(&mut one);
        one.member
    }));
    Some((place, group))
}
