//! The change: a section for each effect, and one for each of the other parts of a plan.

use plangate_overview::{Effect, Group, Invocation, Line, Mark, Member, Overview};

use crate::lines;
use crate::markup::Html;

/// A page with more lines begins with its large groups folded.
const LONG_PAGE: usize = 400;
/// The most lines of a group that is never folded.
const SMALL: usize = 4;
/// The most resources of a group that are listed without folding.
const MEMBERS: usize = 8;
/// How many changed paths a folded group names.
const PATHS: usize = 4;

/// A part of the change with a heading.
struct Section<'a> {
    id: &'static str,
    heading: String,
    content: Content<'a>,
}

enum Content<'a> {
    Groups(Vec<&'a Group>),
    Invocations(&'a [Invocation]),
    Lines(&'a [Line]),
    Texts(&'a [String]),
}

/// Writes the change, with what is necessary to search in it.
pub(crate) fn write(html: &mut Html, overview: &Overview) {
    write_controls(html, overview);
    write_sections(html.raw("<main"), overview, true);
    html.raw("</main>\n");
}

/// Writes the controls of the search. The script shows them.
pub(crate) fn write_controls(html: &mut Html, overview: &Overview) {
    let sections = sections(overview);
    html.raw("<form role=search hidden>\n<input type=search aria-label=\"Search in addresses and values\" placeholder=\"Search addresses and values\" autocomplete=off spellcheck=false>\n");
    if sections.len() > 1 {
        html.raw("<fieldset><legend>Show only</legend>");
        for section in &sections {
            html.raw("<label><input type=checkbox value=").raw(section.id).raw(">").text(&section.heading);
            html.raw("</label>");
        }
        html.raw("</fieldset>\n");
    }
    html.raw("<button type=button>Unfold all</button>\n<output></output>\n</form>\n");
}

/// Ends the tag that has just been opened, and writes the sections. They have ids if the page has no other change.
pub(crate) fn write_sections(html: &mut Html, overview: &Overview, has_ids: bool) {
    let is_long = overview.groups.iter().map(size).sum::<usize>() > LONG_PAGE;
    // The style lets browsers draw the visible part of a long page first.
    html.raw(if is_long { " class=long>\n" } else { ">\n" });
    for section in &sections(overview) {
        html.raw("<section");
        if has_ids {
            html.raw(" id=").raw(section.id);
        }
        html.raw(" class=").raw(section.id).raw(">\n<h2>").text(&section.heading).raw("</h2>\n");
        match &section.content {
            Content::Groups(groups) => groups.iter().for_each(|one| group(html, one, is_long)),
            Content::Invocations(invocations) => invocations.iter().for_each(|one| invocation(html, one)),
            Content::Lines(entries) => single_lines(html, entries),
            Content::Texts(texts) => list(html, texts),
        }
        html.raw("</section>\n");
    }
}

fn sections(overview: &Overview) -> Vec<Section<'_>> {
    let mut sections = Vec::new();
    let mut add = |id, count: usize, heading: String, content| {
        if count > 0 {
            sections.push(Section { id, heading, content });
        }
    };
    let counted = |count: usize, noun: &str| format!("{count} {noun}{}", if count == 1 { "" } else { "s" });
    let count = overview.invocations.len();
    add("run", count, counted(count, "provider action"), Content::Invocations(&overview.invocations));
    for effect in Effect::ALL {
        let groups: Vec<&Group> = overview.groups.iter().filter(|group| group.effect == effect).collect();
        let count = overview.resources(effect).count();
        add(effect.word(), count, format!("{} ({count})", effect.title()), Content::Groups(groups));
    }
    let count = overview.outputs.len();
    add("outputs", count, counted(count, "output"), Content::Lines(&overview.outputs));
    let count = overview.drift.len();
    let drift = Content::Groups(overview.drift.iter().collect());
    add("outside", count, format!("{count} changed outside of the configuration"), drift);
    add("redacted", overview.redactions.len(), overview.redactions_heading(), Content::Texts(&overview.redactions));
    let count = overview.deferred.len();
    add("later", count, format!("{count} left to a later run"), Content::Texts(&overview.deferred));
    let count = overview.variables.len();
    add("variables", count, counted(count, "variable"), Content::Lines(&overview.variables));
    sections
}

/// Whether the heading of the section has the same meaning as the phrase.
fn is_in_heading(group: &Group) -> bool {
    matches!(group.phrase.as_str(), "will be destroyed" | "will be updated in place" | "will be created")
        || matches!(group.effect, Effect::Relocate | Effect::Revise)
}

/// The number of lines that a group takes.
fn size(group: &Group) -> usize {
    let rows = |line: &Line| match &line.content {
        plangate_overview::Content::Rows(rows) => rows.len(),
        _ => 1,
    };
    let of_member = |member: &Member| 1 + member.identity.iter().chain(&member.lines).map(rows).sum::<usize>();
    group.lines.iter().map(rows).sum::<usize>() + group.members.iter().take(MEMBERS).map(of_member).sum::<usize>()
}

fn group(html: &mut Html, group: &Group, is_long: bool) {
    let plain = group.effect.usual_mark();
    let is_folded = is_long && size(group) > SMALL + 1;
    html.raw(if is_folded { "<details><summary>" } else { "<details open><summary>" });
    match group.members.as_slice() {
        [member] => {
            html.raw("<b>").text(&member.address).raw("</b>");
            if !member.address.contains(&format!("{}.", group.kind)) {
                html.raw(" (").text(&group.kind).raw(")");
            }
            if let Some(origin) = &member.origin {
                html.raw(" ").text(origin);
            }
        }
        members => {
            html.raw("<b>").text(&members.len().to_string()).raw(" × ").text(&group.kind).raw("</b>");
        }
    }
    if !is_in_heading(group) {
        html.raw(" ").text(&group.phrase);
    }
    if let Some(reason) = &group.reason {
        html.raw(", ").text(reason);
    }
    if is_folded {
        glimpse(html, &group.lines);
    }
    html.raw("</summary>");
    match group.members.as_slice() {
        [member] => {
            about(html, &member.identity, group.unchanged);
            lines::write_group(html, group);
            folded(html, group);
        }
        several => {
            about(html, &[], group.unchanged);
            lines::write_group(html, group);
            folded(html, group);
            members(html, several, plain);
        }
    }
    html.raw("</details>\n");
}

/// What identifies the object, and the number of attributes that are not shown.
fn about(html: &mut Html, identity: &[Line], unchanged: usize) {
    if identity.is_empty() && unchanged == 0 {
        return;
    }
    html.raw("<p>");
    for (place, line) in identity.iter().enumerate() {
        html.raw(if place > 0 { ", " } else { "" }).text(&line.path).raw(" ");
        lines::write_value(html, line, line.mark);
    }
    if unchanged > 0 {
        html.raw(if identity.is_empty() { "" } else { " · " });
        html.text(&unchanged.to_string()).raw(" unchanged or unset");
    }
}

/// The paths without a value to read.
fn folded(html: &mut Html, group: &Group) {
    if let Some(text) = group.folded.text() {
        html.raw("<p class=folded>").text(&text).raw("</p>");
    }
}

/// The paths that change, behind the address of a folded group.
fn glimpse(html: &mut Html, lines: &[Line]) {
    let shown = lines.iter().take(PATHS).map(|line| line.path.as_str()).collect::<Vec<_>>().join(", ");
    html.raw(" <small>").text(&shown);
    if lines.len() > PATHS {
        html.raw(", …");
    }
    html.raw("</small>");
}

/// The resources of a group. Only a long list of mere addresses is folded.
fn members(html: &mut Html, members: &[Member], plain: Mark) {
    let are_alike = members.iter().all(|member| !member.is_special());
    let (first, rest) =
        members.split_at_checked(MEMBERS).filter(|(_, rest)| are_alike && rest.len() > 1).unwrap_or((members, &[]));
    let list = |html: &mut Html, members: &[Member]| {
        html.raw("<ul>");
        members.iter().for_each(|one| member(html, one, plain));
        html.raw("</ul>");
    };
    list(html, first);
    if !rest.is_empty() {
        html.raw("<details><summary>").text(&rest.len().to_string()).raw(" more</summary>");
        list(html, rest);
        html.raw("</details>");
    }
}

fn member(html: &mut Html, member: &Member, plain: Mark) {
    html.raw("<li><b>").text(&member.address).raw("</b>");
    if let Some(origin) = &member.origin {
        html.raw(" ").text(origin);
    }
    lines::write(html, member.own_lines(), plain);
}

fn invocation(html: &mut Html, invocation: &Invocation) {
    html.raw("<details open><summary><b>").text(&invocation.title).raw("</b></summary>");
    lines::write(html, invocation.lines.iter(), Mark::None);
    html.raw("</details>\n");
}

/// Lines that the script finds one by one.
fn single_lines(html: &mut Html, entries: &[Line]) {
    html.raw("<dl>");
    for line in entries {
        html.raw("<div><dt>").text(&line.path).raw("<dd>");
        lines::write_value(html, line, Mark::None);
        html.raw("</div>\n");
    }
    html.raw("</dl>\n");
}

fn list(html: &mut Html, texts: &[String]) {
    html.raw("<ul>");
    for text in texts {
        html.raw("<li>").text(text);
    }
    html.raw("</ul>\n");
}
