//! The overview in a few lines, for where the whole change does not fit.

use crate::members::some;
use crate::model::{Effect, Group, Member, Overview};

/// The most characters of a change in a line.
const CHANGE: usize = 80;

/// The groups of one line.
struct Kin<'a> {
    effect: Effect,
    kind: &'a str,
    phrase: &'a str,
    groups: Vec<&'a Group>,
}

impl Overview {
    /// One line for all resources of a type to which the same happens, the most severe first: their addresses, or their
    /// common change. At most `most` lines; the last one names how many are left out.
    pub fn outline(&self, most: usize) -> Vec<String> {
        let mut kin: Vec<Kin<'_>> = Vec::new();
        for group in &self.groups {
            let known = kin.iter_mut().find(|one| {
                (one.effect, one.kind, one.phrase) == (group.effect, group.kind.as_str(), group.phrase.as_str())
            });
            match known {
                Some(one) => one.groups.push(group),
                None => kin.push(Kin {
                    effect: group.effect,
                    kind: &group.kind,
                    phrase: &group.phrase,
                    groups: vec![group],
                }),
            }
        }
        let mut lines: Vec<String> = kin.iter().map(Kin::line).collect();
        let others = [
            (self.invocations.len(), "action of a provider", "actions of a provider"),
            (self.outputs.len(), "change of an output", "changes of outputs"),
            (self.drift.len(), "change outside of the configuration", "changes outside of the configuration"),
        ];
        lines.extend(
            others
                .into_iter()
                .filter(|(count, ..)| *count > 0)
                .map(|(count, one, many)| format!("  {count} {}", if count == 1 { one } else { many })),
        );
        if lines.len() > most {
            let left_out = lines.split_off(most.saturating_sub(1)).len();
            lines.push(format!("  … {left_out} more lines like these"));
        }
        lines
    }
}

impl Kin<'_> {
    fn line(&self) -> String {
        let mark = self.groups.first().map_or("", |group| group.mark);
        if let [group] = self.groups.as_slice()
            && let ([line], 2..) = (group.lines.as_slice(), group.members.len())
            && group.members.iter().all(|member| member.lines.is_empty())
            && let Some(change) = line.short().filter(|change| change.chars().count() <= CHANGE)
        {
            return format!("{mark:>3} {}: {} = {change}", group.title(), line.path);
        }
        let members: Vec<Member> = self.groups.iter().flat_map(|group| group.members.iter().cloned()).collect();
        match self.groups.as_slice() {
            [group] if members.len() == 1 => format!("{mark:>3} {}", group.title()),
            _ if self.effect == Effect::Relocate => {
                format!("{mark:>3} {} {} will only be moved or imported: {}", members.len(), self.kind, some(&members))
            }
            _ => format!("{mark:>3} {} {} {}: {}", members.len(), self.kind, self.phrase, some(&members)),
        }
    }
}
