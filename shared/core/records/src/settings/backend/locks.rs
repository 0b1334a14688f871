//! How the locks of a workspace relate to those that the team's own runs take. They must overlap, and need not be equal, so that a
//! team can change its locks while pull requests are open.

use plangate_base::display::inert;
use plangate_plan::setup::BackendLocks;

use super::KeptBackend;

const LOCK_FILE: &str = "lock file";

fn table_in_words(table: &str) -> String {
    format!("lock table {}", inert(table.rsplit('/').next().unwrap_or(table)))
}

fn in_words(has_file: bool, table: Option<&str>) -> Option<String> {
    let locks = has_file.then(|| LOCK_FILE.to_owned()).into_iter().chain(table.map(table_in_words));
    locks.reduce(|first, second| format!("{first} and {second}"))
}

impl KeptBackend {
    /// The locks that the team's runs took when this setting was written.
    pub fn recorded_locks(&self) -> BackendLocks {
        let (use_lockfile, dynamodb_table) = (self.use_lockfile, self.dynamodb_table.clone());
        BackendLocks { use_lockfile, dynamodb_table, ..BackendLocks::default() }
    }

    fn shares_file(&self, team: &BackendLocks) -> bool {
        self.takes_lock_file() && (team.use_lockfile || (team.lockfile_unknown && self.use_lockfile))
    }

    fn shared_table(&self, team: &BackendLocks) -> Option<&str> {
        let named = team.dynamodb_table.as_deref();
        let is_named = |arn: &&str| team.table_unknown || named == Some(*arn) || named == arn.rsplit('/').next();
        self.dynamodb_table.as_deref().filter(is_named)
    }

    /// Whether an apply may run beside a team that takes these locks: both take one of them, or the team has confirmed that it takes
    /// none. That confirmation does not hold for a team with a lock table.
    pub fn locks_overlap(&self, team: &BackendLocks) -> bool {
        self.shares_file(team) || self.shared_table(team).is_some() || (self.no_lock && team.dynamodb_table.is_none())
    }

    /// The backend that the engine gets. A table that the team has left is left too, because its checksum of the state goes stale.
    #[must_use]
    pub fn for_team(&self, team: Option<&BackendLocks>) -> Self {
        let has_left = team.is_some_and(|team| self.shares_file(team) && self.shared_table(team).is_none());
        if has_left { Self { dynamodb_table: None, ..self.clone() } } else { self.clone() }
    }

    /// Says how the locks differ, unless they overlap and applies take all of the team's.
    pub fn lock_difference(&self, team: &BackendLocks) -> Option<String> {
        let lacks_file = team.use_lockfile && !self.takes_lock_file();
        let lacks_table = team.dynamodb_table.is_some() && self.shared_table(team).is_none();
        if self.locks_overlap(team) && !lacks_file && !lacks_table {
            return None;
        }

        let theirs = in_words(team.use_lockfile, team.dynamodb_table.as_deref());
        let theirs = theirs.map_or("no lock".to_owned(), |locks| format!("the {locks}"));
        let ours = in_words(self.takes_lock_file(), self.dynamodb_table.as_deref()).unwrap_or_default();
        Some(format!("the backend takes {theirs}, and the workspace the {ours}"))
    }

    /// The location, and the locks that keep the team's runs out, for approvers. A state keeps its key anyway.
    pub(crate) fn summary(&self, team: Option<&BackendLocks>) -> String {
        let team = team.cloned().unwrap_or_else(|| self.recorded_locks());
        let shared = in_words(self.shares_file(&team), self.shared_table(&team));
        format!("s3://{}/{}, {}", self.bucket, self.key, shared.as_deref().unwrap_or("no lock that your own runs take"))
    }

    /// Whether a plan that was made with this setting can be applied under `present`. The plan file has the former locks.
    pub fn fits(&self, present: &Self, team: Option<&BackendLocks>) -> bool {
        let without_locks =
            |one: &Self| Self { use_lockfile: false, dynamodb_table: None, no_lock: false, ..one.clone() };
        // The roles can use only the present table, and an apply without it would leave its checksum stale.
        let has_table = (self.dynamodb_table.is_none() || self.dynamodb_table == present.dynamodb_table)
            && self.for_team(team).dynamodb_table == present.for_team(team).dynamodb_table;
        let overlaps = team.is_none_or(|team| self.locks_overlap(team) && present.locks_overlap(team));

        self == present || (without_locks(self) == without_locks(present) && has_table && overlaps)
    }

    /// The same with the lock of `former` too, if it would otherwise shut out the configurations that still take that one.
    #[must_use]
    pub fn overlapping(self, former: &Self) -> Self {
        let is_same_state = self.location() == former.location();
        if !is_same_state || self.no_lock || former.no_lock || self.locks_overlap(&former.recorded_locks()) {
            return self;
        }
        let use_lockfile = self.use_lockfile || former.use_lockfile;
        let dynamodb_table = self.dynamodb_table.clone().or_else(|| former.dynamodb_table.clone());
        Self { use_lockfile, dynamodb_table, ..self }
    }
}

#[cfg(test)]
mod tests {
    use serde_json::json;

    use super::*;

    const TABLE: &str = "arn:aws:dynamodb:eu-central-1:111122223333:table/locks";

    fn workspace(locks: &str) -> KeptBackend {
        let backend = json!({
            "bucket": "states", "key": "shop", "region": "eu-central-1", "use_lockfile": locks.contains("file"),
            "dynamodb_table": locks.contains("table").then_some(TABLE), "no_lock": locks == "none",
        });
        serde_json::from_value(backend).unwrap()
    }

    fn team(locks: &str) -> BackendLocks {
        let tables = [("table", "locks"), ("arn", TABLE), ("other", "other-locks")];
        BackendLocks {
            use_lockfile: locks.contains("file"),
            dynamodb_table: tables.iter().find(|(word, _)| locks.contains(word)).map(|(_, name)| (*name).to_owned()),
            lockfile_unknown: false,
            table_unknown: locks.contains("computed"),
        }
    }

    #[test]
    fn an_apply_needs_one_common_lock_or_the_confirmation_that_there_is_none() {
        for (ours, theirs, overlaps, differs) in [
            ("table", "table", true, false),
            ("table", "arn", true, false),
            ("table", "computed", true, false),
            ("table", "table file", true, true),
            ("table", "file", false, true),
            ("table", "other", false, true),
            ("table", "none", false, true),
            ("file", "table", false, true),
            ("file", "computed", false, true),
            ("file", "other file", true, true),
            ("table file", "table", true, false),
            ("table file", "file", true, false),
            ("none", "none", true, false),
            ("none", "file", true, false),
            ("none", "table", false, true),
        ] {
            let (backend, locks) = (workspace(ours), team(theirs));
            let found = (backend.locks_overlap(&locks), backend.lock_difference(&locks).is_some());
            assert_eq!(found, (overlaps, differs), "{ours} and {theirs}");
        }
    }

    #[test]
    fn approvers_are_shown_only_the_locks_that_both_sides_take() {
        for (ours, theirs, shown) in [
            ("none", None, false),
            ("none", Some("none"), false),
            ("table file", Some("table"), false),
            ("none", Some("file"), true),
            ("file", None, true),
        ] {
            let summary = workspace(ours).summary(theirs.map(team).as_ref());
            assert_eq!(summary.contains(LOCK_FILE), shown, "{ours}: {summary}");
        }
    }

    #[test]
    fn a_plan_outlives_a_change_of_the_locks_only_if_it_can_still_take_a_common_one() {
        for (planned, present, theirs, fits) in [
            ("table", "table file", "table", true),
            ("file", "table file", "file", true),
            ("none", "file", "file", true),
            ("none", "file", "none", false),
            ("table", "table file", "file", false),
            ("table", "file", "table", false),
            ("table file", "file", "file", false),
            ("file", "table file", "table file", false),
        ] {
            let found = workspace(planned).fits(&workspace(present), Some(&team(theirs)));
            assert_eq!(found, fits, "from {planned} to {present} with {theirs}");
        }
        let moved = KeptBackend { key: "other".to_owned(), ..workspace("file") };
        assert!(!workspace("file").fits(&moved, None));
    }

    #[test]
    fn a_swapped_lock_is_kept_beside_the_new_one_for_one_step() {
        for (former, new, expected) in [
            ("table", "file", "table file"),
            ("file", "table", "table file"),
            ("table file", "file", "file"),
            ("table", "none", "none"),
            ("none", "table", "table"),
        ] {
            assert_eq!(workspace(new).overlapping(&workspace(former)), workspace(expected), "from {former} to {new}");
        }
    }
}
