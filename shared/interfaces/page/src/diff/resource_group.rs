//! One resource of a diff, or several that change alike.

use askama::Template;
use askama::filters::HtmlSafe;
use plangate_base::display::list_some;
use plangate_overview::{Content, Effect, Group, Line, Member, Verdict};

use super::lines::{LineValue, Lines};
use crate::inline::Pill;
use crate::resource_links::{LinkTarget, ResourceLinks};

/// A group with no more lines is never folded.
const MAX_SMALL_LINES: usize = 5;
const MAX_UNFOLDED_MEMBERS: usize = 8;
const MAX_NAMED_PATHS: usize = 4;

#[derive(Template)]
#[template(path = "resource_group.html")]
pub(super) struct ResourceGroup<'a> {
    pub(super) group: &'a Group,
    pub(super) links: &'a ResourceLinks,
    pub(super) is_in_long_diff: bool,
}

impl HtmlSafe for ResourceGroup<'_> {}

impl ResourceGroup<'_> {
    fn only(&self) -> Option<&Member> {
        if let [only] = self.group.members.as_slice() { Some(only) } else { None }
    }

    fn identity(&self) -> &[Line] {
        self.only().map_or(&[], |member| &member.identity)
    }

    fn target(&self, member: &Member) -> Option<LinkTarget> {
        self.links.get(&member.address)
    }

    fn pill(&self) -> Option<Pill> {
        self.group
            .members
            .iter()
            .filter_map(|member| self.target(member))
            .map(|target| target.pill)
            .reduce(Pill::graver)
    }

    /// The class and the words for the verdict on these members, if they share it.
    fn mark(&self, members: &[Member]) -> Option<(&'static str, &'static str)> {
        let mut verdicts = members.iter().map(|member| self.links.verdict(&member.address));
        let first = verdicts.next()??;
        verdicts.all(|other| other == Some(first)).then_some(match first {
            Verdict::Finding => ("severity high", "Finding"),
            Verdict::NotChecked => ("unchecked", "Not checked"),
            Verdict::Routine => ("routine", "Routine"),
        })
    }

    fn own_mark(&self, member: &Member) -> Option<(&'static str, &'static str)> {
        self.mark(std::slice::from_ref(member))
    }

    fn is_folded(&self) -> bool {
        self.is_in_long_diff && line_count(self.group) > MAX_SMALL_LINES && self.pill().is_none()
    }

    fn names_type(&self, member: &Member) -> bool {
        member.address.contains(&format!("{}.", self.group.kind))
    }

    fn is_phrase_in_heading(&self) -> bool {
        matches!(self.group.phrase.as_str(), "will be destroyed" | "will be updated in place" | "will be created")
            || matches!(self.group.effect, Effect::Relocate | Effect::Revise)
    }

    fn changed_paths(&self) -> String {
        let lines = &self.group.lines;
        list_some(lines.iter().map(|line| line.path.as_str()), MAX_NAMED_PATHS)
    }

    /// The listed members, and the folded ones. Only a long list of mere addresses is folded.
    fn split_members(&self) -> (&[Member], &[Member]) {
        let members = self.group.members.as_slice();
        let are_alike = members.iter().all(|member| !member.is_special());
        members
            .split_at_checked(MAX_UNFOLDED_MEMBERS)
            .filter(|(_, rest)| are_alike && rest.len() > 1)
            .unwrap_or((members, &[]))
    }
}

pub(super) fn line_count(group: &Group) -> usize {
    let rows = |line: &Line| match &line.content {
        Content::Rows(rows) => rows.len(),
        _ => 1,
    };
    let of_member = |member: &Member| 1 + member.identity.iter().chain(&member.lines).map(rows).sum::<usize>();
    group.lines.iter().map(rows).sum::<usize>()
        + group.members.iter().take(MAX_UNFOLDED_MEMBERS).map(of_member).sum::<usize>()
}
