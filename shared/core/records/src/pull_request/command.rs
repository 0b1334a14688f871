//! Commands in comments: `/plangate apply production`. They are read as people type them.

use std::collections::BTreeSet;

use plangate_base::coded_enum;
use plangate_base::digest::Digest;
use plangate_base::display::{capital, inert, list_some};
use plangate_base::ids::WorkspaceId;
use plangate_base::purpose::Message;
use plangate_base::suggestion::nearest;
use plangate_base::types::PlanOptions;

/// What each command begins with.
pub const PREFIX: &str = "/plangate";

/// What stands for the reason in the commands that a comment offers.
pub const REASON_PLACEHOLDER: &str = "REASON";

/// The longest command, in characters. The reason of a rejection needs the most.
const LONGEST: usize = 2_000;

/// How many names an answer lists.
const LISTED: usize = 10;

/// Characters that editors and phones use as quotes: the opening one, and the closing one.
const QUOTES: [(char, char); 9] =
    [('`', '`'), ('"', '"'), ('\'', '\''), ('“', '”'), ('„', '“'), ('”', '”'), ('‘', '’'), ('’', '’'), ('«', '»')];

coded_enum! {
    /// What a command does.
    pub enum Verb {
        /// Makes a new plan.
        Plan = "plan",
        /// Proposes an applicable run.
        Apply = "apply",
        /// Renews expired runs.
        Renew = "renew",
        /// Cancels open applicable runs.
        Cancel = "cancel",
        /// Proposes to make a commit without changes the current configuration.
        Accept = "accept",
        /// Ends the reservation of workspaces for this pull request, or proposes to remove a state lock.
        Unlock = "unlock",
        /// Approves a run.
        Approve = "approve",
        /// Rejects a run.
        Reject = "reject",
        /// Lists the commands.
        Help = "help",
    }
}

/// Words that people know from other programs, with what they mean here.
const OTHER_WORDS: [(&str, Verb); 4] =
    [("discard", Verb::Cancel), ("stop", Verb::Cancel), ("deploy", Verb::Apply), ("preview", Verb::Plan)];

/// Commands of the engine that other tools take in comments, with what to do instead.
const ENGINE_COMMANDS: [(&str, &str); 4] = [
    ("destroy", "To destroy all resources of a workspace, comment `/plangate apply WORKSPACE --destroy`."),
    ("import", "To import a resource, add an `import` block to this pull request."),
    (
        "state",
        "For `state rm`, add a `removed` block with `destroy = false` to this pull request. For `state mv`, add a `moved` block.",
    ),
    ("taint", "To replace a resource, comment `/plangate apply WORKSPACE --replace ADDRESS`."),
];

/// The options with which other tools choose what to plan.
const SELECTORS: [&str; 6] = ["d", "dir", "p", "project", "w", "workspace"];

/// A workspace that a command can name, by its name or its id.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub struct Named<'a> {
    /// The id.
    pub id: &'a WorkspaceId,
    /// The name.
    pub name: &'a str,
}

/// A command.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Command {
    /// What it does.
    pub verb: Verb,
    /// What `--urgent` asks for.
    pub urgency: Option<Urgency>,
    /// The options of the plan, such as `--replace`.
    pub options: PlanOptions,
    /// Everything after the verb, up to the options.
    rest: String,
}

/// The options of `/plangate apply production --urgent the shop is down --cancel-waiting`.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Urgency {
    /// Why the apply is urgent.
    pub reason: Message,
    /// Whether it cancels a holder of the lock that only waits.
    pub cancels_waiting: bool,
}

/// What an option begins with. Phones turn two hyphens into a dash.
const DASHES: [char; 3] = ['-', '–', '—'];

fn is_option(word: &str, name: &str) -> bool {
    let plain = word.trim_start_matches(DASHES);
    plain.len() < word.len() && plain.eq_ignore_ascii_case(name)
}

/// Whether `word` is the `--` that other tools need before the options of the engine.
fn is_separator(word: &str, after: &str) -> bool {
    word.trim_start_matches(DASHES).is_empty() && after.starts_with(DASHES)
}

/// Takes the options of the plan out of what follows the verb. They also count behind the reason of `--urgent`, because otherwise
/// everything would be applied.
fn plan_options(mut text: &str) -> Result<(String, PlanOptions), String> {
    let mut options = PlanOptions::default();
    let mut others = Vec::new();
    while !text.is_empty() {
        let (name, operand) = text.split_once([' ', '=']).unwrap_or((text, ""));
        let (word, after) = text.split_once(' ').unwrap_or((text, ""));
        if is_option(name, "target") {
            text = take_address(operand, &mut options.target);
        } else if is_option(name, "exclude") {
            text = take_address(operand, &mut options.exclude);
        } else if is_option(name, "replace") {
            text = take_address(operand, &mut options.replace);
        } else {
            // As whole words, so that `--destroy=false` is no request.
            if is_option(word, "destroy") {
                options.destroy = true;
            } else if is_option(word, "refresh-only") {
                options.refresh_only = true;
            } else if !is_separator(word, after) {
                others.push(word);
            }
            text = after;
        }
    }
    options.check().map_err(|error| format!("{}.", capital(error)))?;
    Ok((others.join(" "), options))
}

/// Adds the address at the beginning of `text` to `addresses`, and returns what follows it. A key can have spaces: `a.b["x y"]`.
fn take_address<'t>(text: &'t str, addresses: &mut Vec<String>) -> &'t str {
    let (mut is_in_key, mut is_escaped) = (false, false);
    let ends = |c: char| {
        match c {
            _ if is_escaped => is_escaped = false,
            '\\' => is_escaped = true,
            '"' => is_in_key = !is_in_key,
            _ => {}
        }
        c == ' ' && !is_in_key
    };
    let (address, after) = quoted(text).or_else(|| text.split_once(ends)).unwrap_or((text, ""));
    addresses.push(address.to_owned());
    after
}

/// Splits what follows `apply` into the names and the options.
fn urgency(rest: &str) -> Result<(String, Option<Urgency>), String> {
    let rest = rest.replacen("urgent=", "urgent ", 1);
    let (cancels, words): (Vec<&str>, Vec<&str>) = rest.split(' ').partition(|word| is_option(word, "cancel-waiting"));
    let usage = || format!("An urgent apply needs a reason: `{PREFIX} apply WORKSPACE --urgent REASON`.");
    let mut parts = words.splitn(2, |word| is_option(word, "urgent")).map(|words| words.join(" "));
    let (names, reason) = (parts.next().unwrap_or_default(), parts.next());
    let Some(reason) = reason else { return if cancels.is_empty() { Ok((names, None)) } else { Err(usage()) } };
    let unquoted = quoted(&reason).filter(|(_, after)| after.is_empty()).map_or(reason.as_str(), |(inside, _)| inside);
    let reason = unquoted.parse().map_err(|_| usage())?;
    Ok((names, Some(Urgency { reason, cancels_waiting: !cancels.is_empty() })))
}

/// The line of a comment that is a command, if its first line is one. It is safe to display.
pub fn command_line(comment: &str) -> Option<String> {
    let is_space = |c: char| c.is_whitespace() || matches!(c, '\u{feff}' | '\u{200b}');
    let line = comment.trim_start_matches(is_space).lines().next()?.trim_end_matches(is_space);
    // People copy commands from texts, where they stand in backticks.
    let line = line.strip_prefix('`').and_then(|line| line.strip_suffix('`')).unwrap_or(line).trim();
    let (prefix, rest) = line.split_at_checked(PREFIX.len())?;
    let is_command = prefix.eq_ignore_ascii_case(PREFIX) && rest.chars().next().is_none_or(char::is_whitespace);
    // A long space or a tab is a space.
    is_command.then(|| inert(&line.split_whitespace().collect::<Vec<_>>().join(" ")).chars().take(LONGEST).collect())
}

impl Command {
    /// Parses a line from [`command_line`].
    ///
    /// # Errors
    /// The text for its author, if there is no such command.
    pub fn parse(line: &str) -> Result<Self, String> {
        let mut words = line.splitn(3, ' ').skip(1);
        let word = words.next().unwrap_or(Verb::Help.code());
        let rest = words.next().unwrap_or_default().to_owned();
        let plain = word.trim_matches(|c: char| !c.is_alphanumeric()).to_lowercase();
        if let Some(verb) = Verb::of_code(&plain) {
            let plans = matches!(verb, Verb::Plan | Verb::Apply);
            let (rest, options) = if plans { plan_options(&rest)? } else { (rest, PlanOptions::default()) };
            if !options.is_default() && line.chars().count() >= LONGEST {
                // The line may have been cut, and `a.bc` would be `a.b`.
                return Err(format!("A command with options must have fewer than {LONGEST} characters."));
            }
            let (rest, urgency) = if verb == Verb::Apply { urgency(&rest)? } else { (rest, None) };
            // Whoever writes of destroying something in a reason does not ask for that.
            if urgency.is_some() && (options.destroy || options.refresh_only) {
                return Err("`--urgent` cannot be combined with `--destroy` or `--refresh-only`.".to_owned());
            }
            return Ok(Self { verb, urgency, options, rest });
        }
        if let Some((_, instead)) = ENGINE_COMMANDS.iter().find(|(command, _)| *command == plain) {
            return Err(format!("There is no command {}. {instead}", code(word)));
        }
        let other = OTHER_WORDS.iter().find(|(other, _)| *other == plain).map(|(_, verb)| verb.code());
        let hint = match other.or_else(|| nearest(&plain, Verb::ALL.iter().map(|verb| verb.code()))) {
            Some(verb) => format!("Did you mean `{PREFIX} {verb}`?"),
            None => format!("`{PREFIX} help` lists the commands."),
        };
        Err(format!("There is no command {}. {hint}", code(word)))
    }

    /// The workspaces that the command names, each once. Without names the list is empty, and means all affected ones.
    ///
    /// # Errors
    /// The text for its author, if a name is unknown or not clear.
    pub fn workspaces<'a>(&self, known: &[Named<'a>]) -> Result<Vec<Named<'a>>, String> {
        let (mut found, mut seen) = (Vec::new(), BTreeSet::new());
        let mut rest = self.rest.as_str();
        while !rest.is_empty() {
            let (workspace, after) = first_name(rest, known)?;
            if seen.insert(workspace.id) {
                found.push(workspace);
            }
            rest = after;
        }
        Ok(found)
    }

    /// The workspace and the digest of an approval.
    ///
    /// # Errors
    /// The text for its author, if one of them is missing or wrong.
    pub fn approval<'a>(&self, known: &[Named<'a>]) -> Result<(Named<'a>, Digest), String> {
        let usage = "To approve, give the workspace and the digest of the plan you reviewed. plangate's comment \
                     shows the whole command.";
        if self.rest.is_empty() {
            return Err(usage.to_owned());
        }
        let (workspace, rest) = first_name(&self.rest, known)?;
        Ok((workspace, rest.split(' ').next().and_then(parse_digest).ok_or(usage)?))
    }

    /// Whether the command names this digest.
    pub fn has_digest(&self, digest: &Digest) -> bool {
        self.rest.split(' ').filter_map(parse_digest).any(|named| named == *digest)
    }

    /// What follows the digest of an approval. The placeholder of the comment, pasted unchanged, is no reason.
    pub fn approval_reason(&self) -> Option<String> {
        let words: Vec<&str> = self.rest.split(' ').skip_while(|word| parse_digest(word).is_none()).skip(1).collect();
        let reason = words.join(" ");
        let bare = reason.trim_matches(|c: char| !c.is_alphanumeric());
        (!bare.is_empty() && bare != REASON_PLACEHOLDER).then_some(reason)
    }

    /// The workspace and the reason of a rejection.
    ///
    /// # Errors
    /// The text for its author, if one of them is missing or wrong.
    pub fn rejection<'a>(&self, known: &[Named<'a>]) -> Result<(Named<'a>, String), String> {
        let usage = "To reject, give the workspace and a reason.";
        if self.rest.is_empty() {
            return Err(usage.to_owned());
        }
        let (workspace, reason) = first_name(&self.rest, known)?;
        if reason.is_empty() { Err(usage.to_owned()) } else { Ok((workspace, reason.to_owned())) }
    }
}

fn parse_digest(word: &str) -> Option<Digest> {
    let word = word.trim_matches(|c: char| !c.is_alphanumeric()).to_lowercase();
    format!("sha256:{}", word.strip_prefix("sha256:").unwrap_or(&word)).parse().ok()
}

/// The workspace at the beginning of `text`, and what follows it. Names can contain spaces: the longest one that fits counts.
fn first_name<'a, 't>(text: &'t str, known: &[Named<'a>]) -> Result<(Named<'a>, &'t str), String> {
    // The name in the command of a button has no quotes of its own.
    if let Some(exact) = known.iter().find(|one| same_space(one.name) == text) {
        return Ok((*exact, ""));
    }
    let (name, after) = match quoted(text) {
        Some((name, after)) => return Ok((find(name, known)?.ok_or_else(|| unknown(name, known))?, after)),
        None => text.split_once(' ').unwrap_or((text, "")),
    };
    let ends = text.match_indices(' ').map(|(end, _)| end).chain([text.len()]);
    for end in ends.collect::<Vec<_>>().into_iter().rev() {
        let (part, after) = text.split_at_checked(end).unwrap_or((text, ""));
        for part in [part, part.trim_end_matches([',', ';'])] {
            if let Some(workspace) = find(part, known)? {
                return Ok((workspace, after.trim_start()));
            }
        }
    }
    // An unknown name with spaces is more useful as a whole, if it resembles a known one.
    let whole = if after.is_empty() || nearest(text, known.iter().map(|one| one.name)).is_none() { name } else { text };
    Err(unknown(whole, known))
}

/// The text in quotes at the beginning of `text`, and what follows it.
fn quoted(text: &str) -> Option<(&str, &str)> {
    let first = text.chars().next()?;
    let inside = text.strip_prefix(first)?;
    let closing = QUOTES.iter().filter(|(open, _)| *open == first);
    let ends = closing.filter_map(|(_, close)| {
        inside.match_indices(*close).find(|(at, mark)| {
            // An apostrophe inside a name is no closing quote.
            inside.get(at + mark.len()..).is_some_and(|after| after.is_empty() || after.starts_with([' ', ',', ';']))
        })
    });
    let (end, mark) = ends.min()?;
    let after = inside.get(end + mark.len()..)?.trim_start_matches([',', ';']);
    Some((inside.get(..end)?.trim(), after.trim_start()))
}

/// A name as a line from [`command_line`] has it.
fn same_space(name: &str) -> String {
    inert(&name.split_whitespace().collect::<Vec<_>>().join(" "))
}

/// The workspace with this id or name. The letter case matters only if several names differ in nothing else.
fn find<'a>(name: &str, known: &[Named<'a>]) -> Result<Option<Named<'a>>, String> {
    if let Some(exact) = known.iter().find(|one| same_space(one.name) == name) {
        return Ok(Some(*exact));
    }
    let lower = name.to_lowercase();
    let is_meant = |one: &&Named<'_>| one.id.as_str() == lower || same_space(one.name).to_lowercase() == lower;
    let found: Vec<_> = known.iter().filter(is_meant).collect();
    match found.as_slice() {
        [] => Ok(None),
        [one] => Ok(Some(**one)),
        several => {
            let names: Vec<&str> = several.iter().map(|one| one.name).collect();
            Err(format!("{} matches several workspaces: {}. Use the exact name.", code(name), listed(&names)))
        }
    }
}

fn unknown(name: &str, known: &[Named<'_>]) -> String {
    let option = name.split_once('=').map_or(name, |(option, _)| option);
    if SELECTORS.iter().any(|selector| is_option(option, selector)) {
        return format!(
            "This command has no option {}. Write the workspace's name alone: `{PREFIX} plan WORKSPACE`.",
            code(option)
        );
    }
    if name.starts_with(DASHES) {
        return format!(
            "This command has no option {}. `plan` and `apply` take `--replace ADDRESS`, `--destroy`, `--refresh-only`, \
             `--target ADDRESS` and `--exclude ADDRESS`.",
            // The value of `-var` can be a secret.
            code(&name.split_once('=').map_or_else(|| name.to_owned(), |(option, _)| format!("{option}=…")))
        );
    }
    let names: Vec<&str> = known.iter().map(|one| one.name).collect();
    let hint = match nearest(name, names.iter().copied()) {
        Some(nearest) => format!("Did you mean {}?", code(nearest)),
        None if names.is_empty() => "No workspace is assigned to this repository.".to_owned(),
        None => format!("Its workspaces are {}.", listed(&names)),
    };
    format!("This repository has no workspace {}. {hint}", code(name))
}

/// The names for people: the first ones, and how many others there are.
pub fn listed(names: &[&str]) -> String {
    list_some(names.iter().map(|name| code(name)), LISTED)
}

/// A name in backticks. It cannot end them.
fn code(name: &str) -> String {
    format!("`{}`", inert(name).replace('`', "'"))
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use proptest::test_runner::RngSeed;

    use super::*;

    #[test]
    fn addresses_are_taken_from_anywhere_in_a_plan_or_an_apply() {
        for (line, names, target) in [
            ("/plangate plan shop --target a.b", "shop", ["a.b"].as_slice()),
            (
                r#"/plangate plan -target=a.b["x \" y"] —target `module.c` shop"#,
                "shop",
                &[r#"a.b["x \" y"]"#, "module.c"],
            ),
            (r#"/plangate apply --target='a.b["x"]'"#, "", &[r#"a.b["x"]"#]),
            ("/plangate apply shop --urgent it is down --target a.b", "shop", &["a.b"]),
            ("/plangate plan shop -- -target=a.b", "shop", &["a.b"]),
        ] {
            let command = Command::parse(line).unwrap();
            assert_eq!(
                (command.rest.as_str(), Vec::from_iter(command.options.parts())),
                (names, target.into()),
                "{line}"
            );
            assert!(command.options.exclude.is_empty());
        }
        assert_eq!(Command::parse("/plangate apply --exclude a.b").unwrap().options.exclude, ["a.b"]);
        let long = format!("/plangate apply --target a.{0} --target a.{0}", "b".repeat(1000));
        for (line, hint) in [
            ("/plangate apply --target", "must look like"),
            ("/plangate apply --target shop", "must look like"),
            ("/plangate apply --target --urgent it is down", "must look like"),
            ("/plangate plan --target a.b --exclude a.c", "not both"),
            (&command_line(&long).unwrap(), "fewer than 2000"),
        ] {
            assert!(Command::parse(line).unwrap_err().contains(hint), "{line}");
        }
    }

    #[test]
    fn a_plan_or_an_apply_can_replace_destroy_or_refresh() {
        let replace = |addresses: &[&str]| PlanOptions {
            replace: addresses.iter().map(ToString::to_string).collect(),
            ..PlanOptions::default()
        };
        for (line, options) in [
            ("/plangate plan shop --replace a.b", replace(&["a.b"])),
            (r#"/plangate apply -replace=a.b["x y"] shop —replace `c.d`"#, replace(&[r#"a.b["x y"]"#, "c.d"])),
            ("/plangate apply shop --DESTROY", PlanOptions { destroy: true, ..PlanOptions::default() }),
            ("/plangate plan -refresh-only shop", PlanOptions { refresh_only: true, ..PlanOptions::default() }),
        ] {
            let command = Command::parse(line).unwrap();
            assert_eq!((command.rest.as_str(), &command.options), ("shop", &options), "{line}");
        }
        for line in [
            "/plangate plan shop --replace",
            "/plangate plan shop --destroy --refresh-only",
            "/plangate apply shop --destroy --target a.b",
            "/plangate apply shop --urgent somebody ran tofu apply -destroy",
        ] {
            assert!(Command::parse(line).is_err(), "{line}");
        }
    }

    #[test]
    fn an_urgent_apply_has_names_before_its_reason() {
        for (line, names, cancels_waiting) in [
            ("/plangate apply --urgent it is down", "", false),
            ("/plangate apply shop —urgent “it is down”", "shop", false),
            ("/plangate apply shop dev --URGENT it is down --cancel-waiting", "shop dev", true),
            ("/plangate apply --cancel-waiting --urgent=\"it is down\"", "", true),
        ] {
            let command = Command::parse(line).unwrap();
            let urgency = Urgency { reason: "it is down".parse().unwrap(), cancels_waiting };
            assert_eq!((command.rest.as_str(), command.urgency), (names, Some(urgency)), "{line}");
        }
        for line in ["/plangate apply --urgent", "/plangate apply shop --cancel-waiting"] {
            assert!(Command::parse(line).unwrap_err().contains("needs a reason"), "{line}");
        }
        assert_eq!(Command::parse("/plangate apply urgent").unwrap().urgency, None);
    }

    const NAMES: [&str; 7] =
        ["production", "shop", "Shop production", "Team A, network", "dev", "Dev", "it's \"live\""];

    fn ids() -> Vec<WorkspaceId> {
        (0..).map(|number| WorkspaceId::new([number; 10])).take(NAMES.len()).collect()
    }

    fn known(ids: &[WorkspaceId]) -> Vec<Named<'_>> {
        ids.iter().zip(NAMES).map(|(id, name)| Named { id, name }).collect()
    }

    /// The verb and the names of a comment, or the answer to its author.
    fn read(comment: &str) -> Result<(Verb, Vec<String>), String> {
        let command = Command::parse(&command_line(comment).expect("a command"))?;
        let ids = ids();
        let found = command.workspaces(&known(&ids))?;
        Ok((command.verb, found.into_iter().map(|one| one.name.to_owned()).collect()))
    }

    fn names(comment: &str) -> Vec<String> {
        read(comment).unwrap().1
    }

    #[test]
    fn commands_of_other_tools_are_refused_with_what_to_write() {
        for (comment, instead) in [
            ("/plangate state rm a.b", "`removed` block"),
            ("/plangate import a.b id", "`import` block"),
            ("/plangate Destroy shop", "--destroy"),
            ("/plangate plan -p shop", "`-p`. Write the workspace's name alone"),
            ("/plangate apply --project=shop", "`--project`. Write the workspace's name alone"),
            ("/plangate apply -- -var=token=hunter2", "`-var=…`"),
            ("/plangate apply --", "no option `--`"),
        ] {
            assert!(read(comment).unwrap_err().contains(instead), "{comment}");
        }
    }

    #[test]
    fn commands_are_read_as_people_type_them() {
        for comment in [
            "/plangate apply production",
            "/Plangate APPLY Production\r\nplease",
            "\u{feff}\n\n  /plangate \t apply\u{a0}  production  \r\n",
            "`/plangate apply production`",
            "/plangate apply `production`",
            "/plangate apply “production”",
            "/plangate apply production, production",
            "/plangate apply 'PRODUCTION',",
        ] {
            assert_eq!(read(comment), Ok((Verb::Apply, vec!["production".to_owned()])), "{comment:?}");
        }
        assert_eq!(read("/plangate").unwrap().0, Verb::Help);
        assert_eq!(read("/plangate apply"), Ok((Verb::Apply, Vec::new())));
        for other in
            ["", "please /plangate apply", "> /plangate apply", "/plangates", "/plan", "first\n/plangate apply"]
        {
            assert_eq!(command_line(other), None, "{other:?}");
        }
    }

    #[test]
    fn names_can_have_spaces_and_the_longest_counts() {
        assert_eq!(names("/plangate plan shop production"), ["Shop production"]);
        assert_eq!(names("/plangate plan `shop` production"), ["shop", "production"]);
        assert_eq!(names("/plangate plan shop, production"), ["shop", "production"]);
        assert_eq!(names("/plangate plan team a, network production"), ["Team A, network", "production"]);
        assert_eq!(names("/plangate plan it's \"live\" shop"), ["it's \"live\"", "shop"]);
        assert_eq!(names(&format!("/plangate plan {}", ids()[3])), ["Team A, network"]);
        assert_eq!(names("/plangate plan Dev dev"), ["Dev", "dev"]);
        // The command of a button has the whole name, whatever is in it.
        assert_eq!(names(&format!("/plangate plan {}", NAMES[6])), [NAMES[6]]);
        let unclear = read("/plangate plan DEV").unwrap_err();
        assert_eq!(unclear, "`DEV` matches several workspaces: `dev`, `Dev`. Use the exact name.");
    }

    #[test]
    fn a_typo_gets_a_hint() {
        for (comment, hint) in [
            ("/plangate aply", "Did you mean `/plangate apply`?"),
            ("/plangate discard", "Did you mean `/plangate cancel`?"),
            ("/plangate xyz", "`/plangate help` lists the commands."),
            ("/plangate apply prodcution", "no workspace `prodcution`. Did you mean `production`?"),
            ("/plangate apply shop prodution", "no workspace `prodution`. Did you mean `production`?"),
            ("/plangate apply xyz", "Its workspaces are `production`, `shop`"),
            ("/plangate apply -w", "no option `-w`"),
            ("/plangate plan shop --refresh=false", "no option `--refresh=…`"),
            ("/plangate plan shop --destroy=false", "no option `--destroy=…`"),
            ("/plangate plan shop -var=password=hunter2", "no option `-var=…`"),
            ("/plangate plan shop --unlock 1234", "no option `--unlock`"),
            ("/plangate cancel shop --destroy", "no option `--destroy`"),
        ] {
            let answer = read(comment).unwrap_err();
            assert!(answer.contains(hint), "{comment}: {answer}");
        }
        assert!(!read("/plangate apply `@team` <b>").unwrap_err().contains("``"));
    }

    #[test]
    fn decisions_name_a_workspace_and_a_digest_or_a_reason() {
        let (ids, digest) = (ids(), Digest::of(b"projection"));
        let known = known(&ids);
        let command = |text: &str| Command::parse(&command_line(text).unwrap()).unwrap();
        for text in [digest.to_string(), format!("`{digest}`"), digest.hex().to_uppercase()] {
            for (end, reason) in
                [("", None), (" REASON", None), (" .", None), (" the table  is empty", Some("the table is empty"))]
            {
                let command = command(&format!("/plangate approve shop production {text}{end}"));
                let (workspace, approved) = command.approval(&known).unwrap();
                assert_eq!(
                    (workspace.name, approved, command.approval_reason().as_deref()),
                    ("Shop production", digest, reason)
                );
            }
        }
        let (workspace, reason) = command("/plangate reject `shop` don't do  that").rejection(&known).unwrap();
        assert_eq!((workspace.name, reason.as_str()), ("shop", "don't do that"));
        for text in ["/plangate approve", "/plangate approve shop", "/plangate approve shop sha256:12"] {
            assert!(command(text).approval(&known).unwrap_err().contains("digest"), "{text}");
        }
        for text in ["/plangate reject", "/plangate reject shop"] {
            assert!(command(text).rejection(&known).unwrap_err().contains("reason"), "{text}");
        }
    }

    fn config() -> ProptestConfig {
        let rng_seed = RngSeed::Fixed(0x706c_616e);
        ProptestConfig { cases: 300, rng_seed, failure_persistence: None, ..ProptestConfig::default() }
    }

    proptest! {
        #![proptest_config(config())]

        #[test]
        fn any_comment_has_a_result(comment in "(/plangate ?)?(apply|approve|reject)?[ -~\\t\\r\\n`“”’é\u{202e}]{0,60}") {
            let ids = ids();
            let known = known(&ids);
            if let Some(line) = command_line(&comment) {
                let is_plain = !line.contains(['\n', '\r', '\u{202e}']);
                prop_assert!(is_plain);
                if let Ok(command) = Command::parse(&line) {
                    let _ = (command.workspaces(&known), command.approval(&known), command.rejection(&known));
                }
            }
        }

        #[test]
        fn quoted_names_are_found_in_any_order_case_and_space(
            chosen in prop::collection::vec(0..4_usize, 0..6),
            space in "[ \\t]{1,3}",
            upper in any::<bool>(),
            quote in prop::sample::select(&['`', '"', '\''][..]),
        ) {
            let mut comment = format!("/plangate{space}cancel");
            for name in chosen.iter().map(|place| NAMES[*place]) {
                let name = if upper { name.to_uppercase() } else { name.to_owned() };
                comment += &format!("{space}{quote}{name}{quote}");
            }
            let mut expected: Vec<&str> = Vec::new();
            for name in chosen.iter().map(|place| NAMES[*place]) {
                if !expected.contains(&name) {
                    expected.push(name);
                }
            }
            prop_assert_eq!(names(&comment), expected);
        }
    }
}
