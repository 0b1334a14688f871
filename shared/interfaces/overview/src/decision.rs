//! What a person needs to know for a decision, besides the single changes.

use plangate_base::display::{and_more, count, inert, list_some};
use plangate_base::outputs::ReaderEffect;
use plangate_base::purpose::{Message, Purpose};
use plangate_base::time::Timestamp;
use plangate_findings::{Detail, FindingCode};
use plangate_plan::provider_target::Setting;
use plangate_plan::setup::RepositoryFiles;
use plangate_policy::apply_hours::HoursStatus;
use plangate_policy_checks::providers;
use plangate_records::automated_review::ReviewRecord;
use plangate_records::protocol::approvers::ApproversSummary;
use plangate_records::run::approval_rights::ApprovalRights;
use plangate_records::run::lifecycle::Status;
use plangate_records::run::on_merge::Outdated;
use plangate_records::run::provenance::PullRequestSource;
use plangate_records::run::rollback::UNREVIEWED;
use plangate_records::run::{CancelRecord, Run};
use plangate_redacted_plan::PlanDifference;

use crate::configuration_notes;
use crate::coverage::NOT_COMPARED;
use crate::fact::{Fact, FactKind, Weight};
use crate::findings::to_facts;
use crate::group::split;
use crate::judgement::Judgement;
use crate::model::Overview;
use crate::notes::HOLDER_UNKNOWN;
use crate::{apply_warnings, default_region, on_merge, plan_facts, readers, relies_on, unchecked};

/// How many of the people who can sign are named, and how many accounts.
const NAMED: usize = 10;

/// What the workspace of a run waits for at the moment. The record of the run does not have it.
#[derive(Debug, Clone, Copy, Default, PartialEq, Eq)]
pub struct Waiting {
    /// The hours of applies, if the policy limits them.
    pub hours: Option<HoursStatus>,
    /// The number of queued runs, if it is known.
    pub queued: Option<u64>,
    /// Whether a freeze is known to stand.
    pub frozen: bool,
}

/// The facts of a decision about `run`, in the order in which people need them: what changes, what is lost or dangerous,
/// where, who and why, and what a decision means.
pub fn facts(run: &Run, overview: Option<&Overview>, judgement: &Judgement, waiting: Waiting) -> Vec<Fact> {
    let urgent = |reason: &Message| Fact::new("urgent", inert(reason.subject()), Weight::Danger);
    let mut facts = judgement.what_changes.to_facts();
    facts.extend(missing_state(run));
    facts.extend(run.guardrails.iter().flat_map(|outcome| &outcome.forbid).map(Fact::from));
    facts.extend(partial(run));
    facts.extend(run.urgent().map(urgent));
    facts.extend(dangers(run, judgement));
    facts.extend(judgement.cost.as_ref().and_then(|estimate| crate::cost::to_fact(&[("", estimate)])));
    facts.extend(apply_warnings::facts(run));
    facts.extend(configuration_notes::facts(run));
    facts.extend(run.guardrails.iter().flat_map(|outcome| Fact::from_rule_warnings(&outcome.rule_warnings)));
    if let Some(cancel) = &run.cancel
        && run.outdated().is_none()
    {
        facts.push(canceled(run, cancel));
    }
    facts.extend(interruption(run));
    facts.extend(provenance(run, overview));
    facts.extend(on_merge::facts(run));
    facts.extend(overview.and_then(plan_facts::redactions));
    facts.extend(relies_on::to_fact(&judgement.relies_on));
    facts.extend(accounts(run).into_iter().map(|fact| fact.with_kind(FactKind::Account)));
    facts.extend(default_region::to_fact(run));
    facts.extend(layers(run));
    facts.extend(new_versions(run));
    facts.extend(
        run.engine_warnings
            .as_ref()
            .map(|all| Fact::new("warnings", inert(&all.to_string()), Weight::Notice).with_kind(FactKind::Background)),
    );
    if run.repository_files == Some(RepositoryFiles::Omitted) {
        facts.push(Fact::new("files", RepositoryFiles::OMITTED.to_owned(), Weight::Notice));
    }
    if run.is_beside() {
        facts.push(Fact::new(
            "mode",
            "side-by-side: plangate only plans. Another tool applies this workspace".to_owned(),
            Weight::Plain,
        ));
    }
    facts.extend(people(run));
    facts.extend(consequences(run, waiting));
    facts
}

/// That a plan has found no state, where another tool may have one. Nothing else about such a plan can be trusted.
fn missing_state(run: &Run) -> Option<Fact> {
    let spec = &run.pinned.as_ref()?.spec;
    run.plan.as_ref().filter(|plan| plan.state.digest().is_none() && run.is_preview())?;

    match (&spec.beside, &spec.old_state) {
        (Some(beside), _) => {
            let text = format!(
                "`{}` does not exist, so this plan creates everything. Unless the root module was never applied, correct the \
                 location with `plangate repo init DIRECTORY`",
                inert(&beside.url())
            );
            Some(Fact::new("no state", text, Weight::Danger).with_kind(FactKind::Unreviewable))
        }
        (None, Some(_)) => {
            let text = "This plan creates everything. If the infrastructure exists, an administrator must first copy its state with \
                `plangate repo adopt --verify`";
            Some(Fact::new("no state", text, Weight::Notice).with_kind(FactKind::Limitation))
        }
        (None, None) => None,
    }
}

/// What is lost, and what the rules have found.
fn dangers(run: &Run, judgement: &Judgement) -> Vec<Fact> {
    let mut facts = to_facts(judgement.effects.iter().map(|finding| (finding.clone(), String::new())).collect());
    facts.extend(Judgement::omitted_facts(judgement.omitted));
    facts.sort_by_key(|fact| !fact.is_severe());
    let severe = facts.iter().take_while(|fact| fact.is_severe()).count();
    let can_plan_again = !matches!(run.status, Status::Applying | Status::Applied);
    facts.splice(severe..severe, judgement.warnings.unreviewable(can_plan_again));
    facts.extend(unchecked::to_fact([judgement.unchecked.as_slice()].into_iter(), judgement.more_unchecked));
    // A stored judgement has counted the findings before they were cut.
    let more = if judgement.projection.is_some() { 0 } else { run.unrecorded_findings() };
    facts.extend(
        (more > 0).then(|| Fact::new("findings", format!("{more} more findings are not shown"), Weight::Notice)),
    );
    facts.extend(why_without_findings(run).map(|why| Fact::new("findings", why, Weight::Plain)));

    if run.status == Status::Approved
        && let Some(wait) = run.state_lock_wait()
    {
        let text = format!("for {}. The apply waits until", inert(&wait.lock.holder()));
        facts.push(Fact { at: Some(wait.until), ..Fact::new("state locked", text, Weight::Notice) });
    } else if let Some(lock) = run.held_state_lock() {
        let effect = if run.kept_backend().is_some() { "wait for it" } else { "fail" };
        let text = format!("for {}. An apply would {effect}", inert(&lock.holder()));
        facts.push(Fact::new("state locked", text, Weight::Danger));
    }
    if let Some(lock) = run.state_lock_to_remove() {
        let text = format!("{}, of {} since {}", inert(&lock.id), inert(&lock.operation), inert(&lock.created));
        facts.push(Fact::new("state lock", text, Weight::Danger));
        if run.status == Status::AwaitingApproval {
            facts.push(Fact::new("its holder", HOLDER_UNKNOWN, Weight::Danger));
        }
    }
    if let Some(change) = run.external_change() {
        let text = format!("changed outside plangate since {} recorded it", change.before.run);
        facts.push(Fact::new("state", text, Weight::Notice));
    }
    facts.extend(run.outside_write_notice().map(|notice| Fact::new("state", notice, Weight::Danger)));
    if let Some(readers) = &run.readers {
        let weight = if readers.effect == ReaderEffect::Removed { Weight::Danger } else { Weight::Notice };
        facts.push(Fact::new("read by", readers::in_words(readers), weight).with_kind(FactKind::Readers));
    }
    facts.extend(judgement.warnings.instance_refresh());
    facts
}

/// Who has canceled a run. As with a rejection, only those who may read the run get the words of a person.
fn canceled(run: &Run, cancel: &CancelRecord) -> Fact {
    let text = match (cancel.by.person(), &cancel.reason) {
        (None, Some(reason)) => format!("plangate has ended the run ({})", inert(reason.trim_end_matches('.'))),
        (None, None) => "plangate has ended the run".to_owned(),
        (Some(person), _) => format!("by {person}"),
    };
    let label = match run.rejected_by() {
        Some(_) => "rejected",
        None if run.was_replaced() => "replaced",
        None => "canceled",
    };
    Fact::new(label, text, Weight::Notice)
}

/// The request to interrupt the apply.
fn interruption(run: &Run) -> Option<Fact> {
    let by = run.interruption()?.by.name();
    let effect = if run.status == Status::Applied { ", too late to stop anything" } else { "" };
    Some(Fact::new("interruption", format!("requested by {by}{effect}"), Weight::Notice))
}

/// What the run repeats, and whether it is what people have reviewed.
fn provenance(run: &Run, overview: Option<&Overview>) -> Vec<Fact> {
    let mut facts = Vec::new();
    if let Some(first) = run.repeats() {
        let (end, weight) = match (&first.rejected_by, first.status) {
            (Some(by), Status::Rejected) => (format!("rejected by {by}"), Weight::Danger),
            (Some(by), status) => (format!("{status}, and rejected by {by} before"), Weight::Danger),
            // It has to repeat a plan without changes.
            (None, status) if run.makes_current() => (status.to_string(), Weight::Plain),
            (None, status) => (status.to_string(), Weight::Notice),
        };
        let aim = if run.undoes_drift() { "; this run undoes drift" } else { "" };
        facts.push(Fact::new("repeats", format!("{}: {end}{aim}", first.run), weight));
        if let Some(cause) = first.outdated {
            facts.push(on_merge::fact("planned again", format!("because {}", cause.clause()), Weight::Notice));
        }
    }
    facts.extend(run.branch_notice().map(|notice| Fact::new("rollback", inert(&notice), Weight::Danger)));
    facts.extend(run.returns_to_unreviewed().then(|| Fact::new("unreviewed", UNREVIEWED, Weight::Notice)));
    if let Some(renewal) = run.renewal() {
        let (comparison, weight) = match &renewal.difference {
            None if run.projection.is_none() => (String::new(), Weight::Plain),
            None => (", without a plan to compare this one with".to_owned(), Weight::Notice),
            Some(difference) if difference.total == 0 => {
                let (text, weight) = no_difference("the same plan as before", overview);
                (format!(", with {text}"), weight)
            }
            Some(difference) => (format!(", and the plan has changed: it {}", named(difference)), Weight::Danger),
        };
        facts.extend(
            renewal.was_urgent.as_ref().map(|why| Fact::new("was urgent", inert(why.subject()), Weight::Notice)),
        );
        facts.push(Fact::new("renewed", format!("by {}{comparison}", renewal.by), weight));
    }
    if run.on_merge.is_some() {
        return facts;
    }

    let has_pull_requests = run.pinned.as_ref().is_some_and(|pinned| pinned.spec.pull_requests.is_some());
    if let Some((source, cause)) = run.pull_request().and_then(|source| Some((source, source.outdated?))) {
        facts.push(planned_again(source, cause, overview));
    } else if let Some(source) = run.pull_request().filter(|source| source.is_side_run) {
        let text = format!("the newest of {}. No review counts for this run", inert(&source.branch));
        facts.push(Fact::new("files", text, Weight::Plain));
    } else if let Some(source) = run.pull_request()
        && run.projection.is_some()
    {
        let place = format!("#{} into {}", source.id.number, inert(&source.branch));
        let (text, weight) = match &source.difference {
            None => (format!("{place} has no plan from its pipeline to compare this plan with"), Weight::Notice),
            Some(difference) if difference.total == 0 => {
                no_difference(&format!("the same plan as in {place}"), overview)
            }
            Some(difference) => {
                let reviewed = source.reviewed.as_ref().map(|run| format!("; compare {run}")).unwrap_or_default();
                let place = format!("#{} (target branch: {})", source.id.number, inert(&source.branch));
                (
                    format!("this plan differs from the one in {place}. It {}{reviewed}", named(difference)),
                    Weight::Danger,
                )
            }
        };
        facts.push(Fact::new(if weight == Weight::Danger { "not reviewed" } else { "reviewed" }, text, weight));
        facts.extend(run.review.as_ref().and_then(pull_request_review));
    } else if has_pull_requests && !run.is_preview() && !run.is_from_forge() && !confirms_migration(run) {
        facts.push(Fact::new(
            "unreviewed",
            "this run bypasses pull requests, with their reviews and checks",
            Weight::Notice,
        ));
    }
    facts
}

/// Why a merge has not applied the plan of its pull request, and how the new plan differs. That is why the approver is asked again.
fn planned_again(source: &PullRequestSource, cause: Outdated, overview: Option<&Overview>) -> Fact {
    let (comparison, weight) = match &source.difference {
        None => (String::new(), Weight::Notice),
        Some(difference) if difference.total == 0 => {
            let same =
                ". An approval holds only for its own plan. This one has only changes that the earlier plan had too";
            (no_difference(same, overview).0, Weight::Notice)
        }
        Some(difference) => {
            let reviewed = source.reviewed.as_ref().map(|run| format!("; compare {run}")).unwrap_or_default();
            (format!(". Unlike the earlier plan, it {}{reviewed}", named(difference)), Weight::Danger)
        }
    };
    on_merge::fact("planned again", format!("because {}{comparison}", cause.clause()), weight)
}

/// Whether this is the run without changes of `repo adopt --verify`, for which no pull request can stand in.
fn confirms_migration(run: &Run) -> bool {
    run.makes_current() && run.findings().iter().any(|record| record.detail() == Some(Detail::UnknownStateOrigin))
}

/// Whether the review of the pull request has stood for an approval, where a workspace accepts that.
fn pull_request_review(review: &ReviewRecord) -> Option<Fact> {
    let (text, weight) = match (&review.reviewed_plan, review.doubt) {
        (_, Some(doubt)) => (format!("does not count as the approval ({doubt}).{}", doubt.meaning()), Weight::Notice),
        (Some(plan), None) if review.cause.is_none() => {
            (format!("by {} in the pull request counts as the approval", plan.reviewers()), Weight::Plain)
        }
        _ => return None,
    };
    Some(Fact::new("review", text, weight))
}

/// Adds to the `result` of a comparison without a difference what it could not compare. Equal redacted plans have
/// the same gaps, so those of this run are enough.
fn no_difference(result: &str, overview: Option<&Overview>) -> (String, Weight) {
    let gaps = overview.map_or_else(|| Some(NOT_COMPARED.to_owned()), Overview::not_compared);
    let limit = gaps.map(|gaps| format!(", but {gaps}")).unwrap_or_default();
    let needs_attention =
        overview.is_some_and(|plan| !plan.unknown.unreviewable.is_empty() || !plan.unreadable.is_empty());

    (format!("{result}{limit}"), if needs_attention { Weight::Notice } else { Weight::Plain })
}

/// That the plan is partial. The addresses are in the notes of the overview, because only a projection hides instance keys.
fn partial(run: &Run) -> Option<Fact> {
    let text = match (run.options.target.len(), run.options.exclude.len()) {
        (0, 0) => return None,
        (1, _) => "the plan targets 1 address".to_owned(),
        (_, 1) => "the plan excludes 1 address".to_owned(),
        (0, count) => format!("the plan excludes {count} addresses"),
        (count, _) => format!("the plan targets {count} addresses"),
    };
    Some(
        Fact::new("partial", format!("{text}, so only a part of the configuration is applied"), Weight::Danger)
            .with_kind(FactKind::Partial),
    )
}

fn named(difference: &PlanDifference) -> String {
    let more = difference.total.saturating_sub(difference.named.len() as u64);
    and_more(&inert(&difference.named.join(", ")), more)
}

/// Who wants the change and why, and who approves it.
fn people(run: &Run) -> Vec<Fact> {
    let weight = if run.proposer.unknown_person { Weight::Notice } else { Weight::Plain };
    let (label, names) = run.attribution();
    let mut facts = vec![Fact::new(label, names, weight).with_kind(FactKind::Proposer)];
    if let Some(purpose) = &run.purpose {
        facts.extend(
            purpose
                .message
                .as_ref()
                .map(|message| Fact::new("why", inert(message.subject()), Weight::Plain).with_kind(FactKind::Purpose)),
        );
        facts.extend(
            source(purpose, run.proposer.person.as_str())
                .map(|text| Fact::new("from", text, Weight::Plain).with_kind(FactKind::Source)),
        );
        if let Some(request) = &purpose.pull_request
            && !run.restores_earlier_files()
        {
            facts.push(Fact {
                is_link: true,
                ..Fact::new("pull request", inert(request.as_str()), Weight::Plain).with_kind(FactKind::Source)
            });
        }
    }
    if let Some(missing) = run.missing_approvals().filter(|missing| !missing.is_empty()) {
        let label = if run.agreed().next().is_some() { "still needs" } else { "must approve" };
        facts.push(Fact::new(label, run.missing_in_words(&missing), Weight::Notice));
    }
    facts.extend(merges(run));
    if run.status == Status::AwaitingApproval
        && let Some(approvers) = run.approvers()
    {
        facts.push(Fact::new("can sign", signers(approvers), Weight::Plain));
    }
    let agreed = Vec::from_iter(run.approvals().map(|approval| on_merge::approver(run, approval)));
    facts.extend(
        (!agreed.is_empty())
            .then(|| Fact::new("approved by", agreed.join(", "), Weight::Plain).with_kind(FactKind::Agreed)),
    );
    facts
}

/// Whose approval does not count for which merge.
fn merges(run: &Run) -> Option<Fact> {
    let texts = run.merges().iter().filter(|merge| !merge.people.is_empty()).map(|merge| {
        let people = Vec::from_iter(merge.people.iter().map(|person| person.as_str())).join(" and ");
        format!("{} needs approval from someone other than {people}", inert(&merge.name))
    });
    let text = Vec::from_iter(texts).join("; ");
    let matters = run.status == Status::AwaitingApproval && ApprovalRights::recorded(run).excludes_proposers();
    (matters && !text.is_empty()).then(|| Fact::new("merges", text, Weight::Plain))
}

/// What waits for the decision, how long is left, and what a yes does.
fn consequences(run: &Run, waiting: Waiting) -> Vec<Fact> {
    // Before its merge, a run has no lock and is not about to be applied.
    let waiting = if run.awaits_merge() { Waiting { frozen: waiting.frozen, ..Waiting::default() } } else { waiting };
    let hours = |(text, at): (&str, Timestamp)| Fact { at: Some(at), ..Fact::new("apply hours", text, Weight::Notice) };
    let expires_at = match (run.status, &run.plan, waiting.hours) {
        (Status::AwaitingApproval, Some(plan), _) => plan.expires_at,
        (Status::Approved, _, Some(HoursStatus::Closed { until })) => {
            return vec![hours(("is not applied before", until))];
        }
        _ => return Vec::new(),
    };
    let lock = waiting.queued.filter(|queued| *queued > 0).map(|queued| {
        let text = format!("{} queued behind this one", count(queued, "run"));
        Fact::new("queue", text, Weight::Notice).with_kind(FactKind::Lock)
    });
    let frozen = waiting.frozen.then(|| {
        Fact::new("approval", "is refused while the workspace is frozen", Weight::Danger).with_kind(FactKind::Approval)
    });
    let expires = match run.plan.as_ref().and_then(|plan| plan.expires_with.as_ref()) {
        Some(source) => Fact::new("expires", format!("with the token of {},", inert(source)), Weight::Notice),
        None => Fact::new("expires", "", Weight::Plain),
    };
    let expires = Fact { kind: FactKind::Expiry, at: Some(expires_at), ..expires };
    [lock, Some(expires), frozen]
        .into_iter()
        .flatten()
        .chain(waiting.hours.and_then(|now| now.sentence(expires_at)).map(hours))
        .collect()
}

impl Waiting {
    /// When `run` is applied after a yes: `immediately`.
    pub fn time_of_apply(self, run: &Run) -> &'static str {
        match (run.missing_approvals(), self.hours) {
            _ if run.awaits_merge() => "at the merge",
            (Some(_), _) => "once it has all approvals",
            (None, Some(HoursStatus::Closed { .. })) => "within the apply hours",
            (None, _) => "immediately",
        }
    }
}

/// The people who can sign approvals.
fn signers(approvers: &ApproversSummary) -> String {
    format!("{}, each with an SSH key", list_some(approvers.people().iter().map(ToString::to_string), NAMED))
}

/// The commit that the configuration comes from, without what the proposer and the pull request say already.
fn source(purpose: &Purpose, proposer: &str) -> Option<String> {
    let mut parts = Vec::new();
    parts.extend(purpose.commit.as_ref().map(|commit| format!("commit {}", commit.short())));
    let author = purpose.author.as_ref().filter(|author| author.as_str() != proposer);
    parts.extend(author.map(|author| format!("by {}", inert(author.as_str()))));
    // Behind the author, because they are the proposer's.
    parts.extend((purpose.commit.is_some() && purpose.uncommitted).then(|| "with uncommitted changes".to_owned()));
    parts.extend(purpose.branch.as_ref().map(|branch| format!("on {}", inert(branch.as_str()))));
    let request = purpose.pull_request.as_ref().map_or("", |request| request.as_str());
    let repository = purpose.repository.as_ref().filter(|name| !request.contains(&format!("://{}/", name.as_str())));
    parts.extend(repository.map(|name| format!("of {}", inert(name.as_str()))));
    (!parts.is_empty()).then(|| parts.join(" "))
}

/// The workspaces that the run comes after, and those whose outputs it has read.
fn layers(run: &Run) -> Vec<Fact> {
    let mut facts = Vec::from_iter(
        (!run.after.is_empty())
            .then(|| Fact::new("after", inert(&run.earlier_names()).replace('`', ""), Weight::Plain)),
    );
    let mut reads: Vec<_> = run.reads().iter().collect();
    reads.sort_by_key(|read| !read.changed);
    if let Some(first) = reads.first() {
        let names = list_some(reads.iter().map(|read| inert(&read.to_string())), NAMED);
        let weight = if first.changed { Weight::Notice } else { Weight::Plain };
        facts.push(Fact::new("reads", format!("outputs of {names}"), weight));
    }
    facts
}

/// The provider versions that the last applied run did not have.
fn new_versions(run: &Run) -> Option<Fact> {
    let changes = run.provider_versions.iter().filter_map(|one| {
        let name = ["registry.opentofu.org/", "registry.terraform.io/"]
            .iter()
            .find_map(|usual| one.provider.strip_prefix(usual));
        Some(inert(&format!("{} {}", name.unwrap_or(&one.provider), one.change()?)))
    });
    let text = Vec::from_iter(changes).join("; ");
    (!text.is_empty()).then(|| Fact::new("providers", text, Weight::Notice).with_kind(FactKind::Background))
}

/// Where an apply acts: one fact for all providers with the same account, role and region, those with another role first.
fn accounts(run: &Run) -> Vec<Fact> {
    if run.providers.is_empty() {
        // Older rules did not look at providers, and older formats of records cannot store them.
        let by_older_rules = run
            .guardrails
            .as_ref()
            .is_some_and(|one| one.rule_set.version.parse().is_ok_and(|version: u32| version < providers::SINCE));
        let is_unjudged = run.findings().iter().any(|one| one.reason == FindingCode::GuardrailError.code());
        let is_open = by_older_rules
            || is_unjudged
            || providers::recorded(run.findings()).iter().any(|one| one.reason != FindingCode::ProviderVersionUnlocked);
        let doubt = if is_open { ", unless a provider assumes a role" } else { "" };
        return Vec::from_iter(run.account().map(|id| Fact::new("account", format!("{id}{doubt}"), Weight::Plain)));
    }
    let mut places = split(run.providers.iter().collect(), |&target| target.place());
    places.sort_by_key(|same| same.iter().all(|target| target.role == Setting::Workspace));
    let facts = places.iter().filter_map(|same| {
        let target = same.first()?;
        let names: Vec<String> = same.iter().map(|target| inert(&target.provider)).collect();
        let names = if places.len() > 1 { format!(" ({})", names.join(", ")) } else { String::new() };
        let weight = if target.role == Setting::Workspace { Weight::Plain } else { Weight::Notice };
        Some(Fact::new("account", format!("{target}{names}"), weight))
    });
    let more = places.len().saturating_sub(NAMED);
    let rest = Fact::new("account", format!("`plangate show --record` lists {more} more"), Weight::Notice);
    facts.take(NAMED).chain((more > 0).then_some(rest)).collect()
}

/// Why a person has to decide although the guardrails found nothing.
fn why_without_findings(run: &Run) -> Option<String> {
    run.guardrails.as_ref().filter(|outcome| outcome.eligible)?;
    if run.status != Status::AwaitingApproval {
        return None;
    }
    if run.proposer.has_unknown_author() {
        return Some(
            "none. plangate cannot tell who is behind this change, so it requires manual approval.".to_owned(),
        );
    }
    if run.approvers().is_some() {
        return Some("none. This workspace requires signed approvals.".to_owned());
    }
    let is_automatic = run.pinned.as_ref().is_some_and(|pinned| pinned.spec.automatic_approval);
    let asked = match run.review.as_ref().and_then(|review| review.cause) {
        Some(cause) => cause.meaning().trim(),
        None if !is_automatic => "Auto-approval is off in this workspace.",
        None if run.awaits_merge() => "Auto-approval is decided after the merge.",
        None if run.urgent().is_some() => "This run is urgent, so it requires manual approval.",
        None if run.is_known_rollback() => "This run is a rollback, so it requires manual approval.",
        None if run.undoes_drift() => "This run undoes drift, so it requires manual approval.",
        None => "No automated review was recorded, so this run requires manual approval.",
    };
    Some(format!("none. {asked}"))
}
