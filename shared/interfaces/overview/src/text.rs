//! The overview as text, in the style of the engine's own plan output.

use plangate_base::parallel;

use std::collections::BTreeSet;
use std::fmt::Write as _;

use crate::members::{addresses, some_addresses};
use crate::model::{Content, Effect, Group, Line, Mark, Member, Overview, Row};

/// The columns of addresses and rows of a group.
const WIDTH: usize = 100;
/// A longer text begins with the number of changes, too. In lines.
const LONG: usize = 40;
/// What a brief text shows of a long value: characters, rows, and rows of addresses.
const BRIEF: (usize, usize, usize) = (400, 30, 12);

/// How the marks `+`, `-` and `~` look.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub enum Marks {
    /// As they are.
    #[default]
    Plain,
    /// In ANSI colours, for terminals.
    Colour,
    /// At the beginning of the line, where code blocks of the language `diff` have them.
    Diff,
}

/// How the text looks, and what it contains.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct TextStyle<'a> {
    /// How the marks look.
    pub marks: Marks,
    /// Whether very long values and lists are cut. Each cut names what is missing. Never set it before a decision.
    pub brief: bool,
    /// Whether a value follows its path at once. On a phone, a column of values would be off the screen.
    pub narrow: bool,
    /// Only resources with these effects, and nothing else of the plan. Empty: everything.
    pub only: &'a [Effect],
}

impl Overview {
    /// Like [`Self::text`], without the number of changes.
    pub fn diff(&self, style: &TextStyle<'_>) -> String {
        let mut writer = Writer { out: String::new(), style, unchecked: &self.unchecked };
        writer.everything(self);
        writer.out.trim_end().to_owned()
    }

    /// The overview as text. The last line is the number of changes.
    pub fn text(&self, style: &TextStyle<'_>) -> String {
        let mut writer = Writer { out: String::new(), style, unchecked: &self.unchecked };
        if style.only.is_empty() {
            writer.everything(self);
        } else {
            self.groups.iter().filter(|group| style.only.contains(&group.effect)).for_each(|one| writer.group(one));
        }
        let body = writer.out;
        let summary = &self.summary;
        let first = if body.lines().nth(LONG).is_some() { format!("{summary}\n\n") } else { String::new() };
        format!("{first}{body}{summary}\n")
    }
}

impl Line {
    /// The value, or its change, on one line. `None` if it takes several.
    pub fn short(&self) -> Option<String> {
        match &self.content {
            Content::Value(value) => Some(value.clone()),
            Content::Change(before, after) => Some([before, " -> ", after].concat()),
            Content::Rows(_) => None,
        }
    }
}

impl Group {
    /// What happens to the group, without the marks: `aws_instance.web will be created`.
    pub fn title(&self) -> String {
        match self.members.as_slice() {
            [member] => {
                let kind = if member.address.contains(&format!("{}.", self.kind)) {
                    String::new()
                } else {
                    format!(" ({})", self.kind)
                };
                let phrase = match (&member.origin, self.effect) {
                    (Some(origin), Effect::Relocate) => origin.clone(),
                    (Some(origin), _) => format!("{origin}, and {}", self.phrase),
                    (None, _) => self.phrase.clone(),
                };
                format!("{}{kind} {phrase}", member.address)
            }
            members if self.effect == Effect::Relocate => {
                format!("{} {} will only be moved or imported", members.len(), self.kind)
            }
            members => format!("{} {} {}", members.len(), self.kind, self.phrase),
        }
    }
}

struct Writer<'s> {
    out: String,
    style: &'s TextStyle<'s>,
    unchecked: &'s BTreeSet<String>,
}

impl Writer<'_> {
    fn everything(&mut self, overview: &Overview) {
        for note in &overview.notes {
            let _ = writeln!(self.out, "{note}\n");
        }
        if !overview.invocations.is_empty() {
            let what = if overview.invocations.len() == 1 { "an action" } else { "actions" };
            let _ = writeln!(self.out, "This plan also runs {what} of a provider:");
            for invocation in &overview.invocations {
                let _ = writeln!(self.out, "  > {}", invocation.title);
                self.lines(&invocation.lines, 5);
            }
            self.out.push('\n');
        }
        let halves = parallel::map_halves(&overview.groups, |groups| {
            let mut writer = Writer { out: String::new(), style: self.style, unchecked: self.unchecked };
            groups.iter().for_each(|group| writer.group(group));
            vec![writer.out]
        });
        self.out.extend(halves);
        self.section("Changes to outputs", &overview.outputs, 3);
        if !overview.drift.is_empty() {
            self.out.push_str("Changed outside of the configuration:\n");
            for group in &overview.drift {
                let addresses = addresses(&group.members).join(", ");
                let doubt = group.reason.as_ref().map(|reason| format!(" ({reason})")).unwrap_or_default();
                let _ = writeln!(self.out, "  {addresses}{doubt}");
                self.lines(&group.lines, 7);
            }
            self.out.push('\n');
        }
        if !overview.redactions.is_empty() {
            let _ = writeln!(self.out, "{}:\n  {}\n", overview.redactions_heading(), overview.redactions.join("\n  "));
        }
        if !overview.deferred.is_empty() {
            let _ = writeln!(self.out, "Left to a later run:");
            for change in &overview.deferred {
                let _ = writeln!(self.out, "  {change}");
            }
            self.out.push('\n');
        }
        self.section("Variables", &overview.variables, 3);
        if !overview.moved_blocks.is_empty() {
            let _ = writeln!(self.out, "To keep the objects that are both destroyed and taken over, add:\n");
            let _ = writeln!(self.out, "{}", overview.moved_blocks.join("\n"));
        }
    }

    fn section(&mut self, heading: &str, lines: &[Line], width: usize) {
        if !lines.is_empty() {
            let _ = writeln!(self.out, "{heading}:");
            self.lines(lines, width);
            self.out.push('\n');
        }
    }

    fn group(&mut self, group: &Group) {
        let mark = self.coloured(group.mark, 3);
        let _ = writeln!(self.out, "{mark} {}{}", group.title(), self.verdict(group));
        if let Some(reason) = &group.reason {
            let _ = writeln!(self.out, "    {reason}");
        }
        match group.members.as_slice() {
            [member] => self.lines(member.identity.iter().chain(&group.lines), 7),
            _ => self.lines(&group.lines, 7),
        }
        if let Some(folded) = group.folded.text() {
            for line in comment_lines(&self.shortened(&folded)) {
                let _ = writeln!(self.out, "        # {line}");
            }
        }
        if group.unchanged > 0 {
            let plural = if group.unchanged == 1 { "" } else { "s" };
            let _ =
                writeln!(self.out, "        # ({} unchanged or unset attribute{plural} not shown)", group.unchanged);
        }
        if group.members.len() > 1 {
            self.members(group);
        }
        self.out.push('\n');
    }

    fn verdict(&self, group: &Group) -> String {
        let addresses = group.members.iter().map(|member| &member.address);
        let unchecked: Vec<String> = addresses.filter(|address| self.unchecked.contains(*address)).cloned().collect();
        match unchecked.len() {
            0 => String::new(),
            all if all == group.members.len() => "  # not checked".to_owned(),
            _ => format!("  # not checked: {}", some_addresses(&unchecked)),
        }
    }

    /// The members of a group: their addresses, each with the lines of its own.
    fn members(&mut self, group: &Group) {
        if group.members.iter().any(Member::is_special) {
            return group.members.iter().for_each(|member| self.member(member, group.effect));
        }
        let rows: Vec<String> = addresses(&group.members).iter().flat_map(|text| wrapped(text)).collect();
        let shown = if self.style.brief { rows.len().min(BRIEF.2) } else { rows.len() };
        for row in rows.iter().take(shown) {
            let row = self.shortened(row);
            let _ = writeln!(self.out, "    {row}");
        }
        if shown < rows.len() {
            let _ = writeln!(self.out, "    … {} more lines (--full shows them)", rows.len() - shown);
        }
    }

    /// A member takes one row, unless that would lose a mark or the lines of a text.
    fn member(&mut self, member: &Member, effect: Effect) {
        let origin = member.origin.as_ref().map_or(String::new(), |origin| format!(" {origin}"));
        let in_row = |line: &Line| {
            if line.mark != Mark::Change && line.mark != effect.usual_mark() {
                return None;
            }
            let value = line.short()?;
            let remark = line.remark.as_ref().map_or(String::new(), |remark| format!(" ({remark})"));
            Some(format!("{} = {}{remark}", line.path, self.shortened(&value)))
        };
        if let Some(own) = member.own_lines().map(in_row).collect::<Option<Vec<_>>>() {
            let colon = if own.is_empty() { "" } else { ": " };
            let _ = writeln!(self.out, "    {}{origin}{colon}{}", member.address, own.join(", "));
        } else {
            let _ = writeln!(self.out, "    {}{origin}:", member.address);
            self.lines(Vec::from_iter(member.own_lines()), 7);
        }
    }

    fn lines<'l>(&mut self, lines: impl IntoIterator<Item = &'l Line> + Clone, width: usize) {
        let longest = lines.clone().into_iter().map(|line| line.path.chars().count()).max().unwrap_or_default();
        for line in lines {
            // Limit the column, so that one very long path does not move all values off the screen.
            let column = if self.style.narrow { 0 } else { longest.min(40) };
            let fill = column.saturating_sub(line.path.chars().count());
            let mark = self.coloured(&line.mark.text(), width);
            let value = line.short().map(|value| if self.style.brief { self.shortened(&value) } else { value });
            self.out.extend([&mark, " ", &line.path]);
            self.out.extend(std::iter::repeat_n(' ', fill + 1).chain(['=']));
            self.out.extend(value.iter().flat_map(|value| [" ", value]));
            self.out.extend(line.remark.iter().flat_map(|remark| [" (", remark, ")"]).chain(["\n"]));
            if let Content::Rows(rows) = &line.content {
                self.rows(rows, width + 4);
            }
        }
    }

    fn rows(&mut self, rows: &[Row], width: usize) {
        let shown = if self.style.brief && rows.len() > BRIEF.1 { BRIEF.1 } else { rows.len() };
        for row in rows.iter().take(shown) {
            let (mark, text) = match row {
                Row::Text(mark, text) => (mark.text(), self.shortened(text)),
                Row::Equal(1) => (String::new(), "… 1 equal line".to_owned()),
                Row::Equal(count) => (String::new(), format!("… {count} equal lines")),
            };
            let mark = self.coloured(&mark, width);
            let _ = writeln!(self.out, "{}", format!("{mark} {text}").trim_end());
        }
        if shown < rows.len() {
            let missing = rows.len() - shown;
            let _ = writeln!(self.out, "{:width$} … {missing} more lines (--full shows them)", "");
        }
    }

    /// A text on one line. A brief one ends after some characters.
    fn shortened(&self, text: &str) -> String {
        match self.style.brief.then(|| text.char_indices().nth(BRIEF.0)).flatten() {
            Some((end, _)) => {
                let beginning = text.get(..end).unwrap_or_default();
                format!("{beginning}… ({} characters, --full shows them)", text.chars().count())
            }
            None => text.to_owned(),
        }
    }

    /// `mark`, right-aligned in `width` columns, in its colour.
    fn coloured(&self, mark: &str, width: usize) -> String {
        let fill = width.saturating_sub(mark.len());
        match self.style.marks {
            Marks::Plain => return std::iter::repeat_n(' ', fill).chain(mark.chars()).collect(),
            Marks::Diff => return format!("{}{:fill$}", mark.replace('~', "!"), ""),
            Marks::Colour => {}
        }
        let mut out = " ".repeat(fill);
        for sign in mark.chars() {
            let colour = match sign {
                '+' => "\u{1b}[32m",
                '-' => "\u{1b}[31m",
                '~' => "\u{1b}[33m",
                '<' | '=' | '>' => "\u{1b}[36m",
                _ => "\u{1b}[0m",
            };
            let _ = write!(out, "{colour}{sign}\u{1b}[0m");
        }
        out
    }
}

impl Mark {
    fn text(self) -> String {
        if self == Self::None { String::new() } else { self.sign().to_string() }
    }
}

impl Member {
    /// Whether more than its address tells it from the other members.
    pub fn is_special(&self) -> bool {
        self.origin.is_some() || self.own_lines().next().is_some()
    }

    /// The lines that the other members do not have. Attributes that stay as they are do not count.
    pub fn own_lines(&self) -> impl Iterator<Item = &Line> {
        self.identity.iter().filter(|line| line.mark != Mark::None).chain(&self.lines)
    }
}

/// A list of keys in rows that end after a comma.
fn wrapped(text: &str) -> Vec<String> {
    let mut rows: Vec<String> = Vec::new();
    let mut row = String::new();
    for part in text.split_inclusive(", ") {
        if !row.is_empty() && row.len() + part.len() > WIDTH {
            rows.push(std::mem::replace(&mut row, "  ".to_owned()));
        }
        row.push_str(part);
    }
    rows.push(row);
    rows.iter().map(|row| row.trim_end().to_owned()).collect()
}

/// Breaks a list of attributes after its commas, because a diff in a comment scrolls and does not wrap.
fn comment_lines(list: &str) -> Vec<String> {
    const MAX_CHARS: usize = 110;
    let mut lines = Vec::<String>::new();
    for item in list.split_inclusive(", ") {
        match lines.last_mut() {
            Some(line) if line.len() + item.len() <= MAX_CHARS => line.push_str(item),
            Some(_) => lines.push(format!("  {item}")),
            None => lines.push(item.to_owned()),
        }
    }
    lines.iter().map(|line| line.trim_end().to_owned()).collect()
}
