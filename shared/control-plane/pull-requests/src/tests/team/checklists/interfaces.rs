//! What each interface shows for a pull request.

use std::collections::BTreeMap;

use plangate_api::{Checklist, Role, RunView, StepCode};
use plangate_base::purpose::PullRequestId;
use plangate_base::types::Kind;
use plangate_control::ports::objects::Objects;
use plangate_control::pull_requests::checklists::{self, Checklists};
use plangate_control::runs::judgements;
use plangate_records::run::Run;
use plangate_records::run::lifecycle::Status;
use plangate_slack::{ApprovalRoute, ListedRun, PullRequestRuns, Subject, Surroundings};
use serde_json::Value;

use crate::tests::team::gate::Team;
use crate::tests::team::repository::Pull;
use crate::tests::world::{APP, BILLING, DAN, NETWORK, id, workspace};

impl Team {
    /// The run that stands for each workspace on the card and on the console's page.
    pub(in crate::tests::team) async fn views(&self, number: u64) -> Vec<RunView> {
        let pull_request = PullRequestId { number, ..id() };
        let stored = Checklists::load(&self.world.store, &pull_request).await.unwrap();
        let mut runs = self.world.runs();
        runs.retain(|run| run.pull_request_id().as_ref() == Some(&pull_request));
        let has_failed_here = |run: &Run| run.status == Status::Failed && stored.runs().any(|(id, _)| *id == run.id);
        runs.retain(|run| run.kept_run().is_none() && (!run.is_only_claimed() || has_failed_here(run)));
        runs.sort_by_key(|run| run.kind == Kind::Applicable || run.status == Status::Failed);

        let newest = BTreeMap::from_iter(runs.into_iter().map(|run| (run.workspace.clone(), run)));
        let view = |run: Run| RunView { checklist: stored.of_workspace(&run).cloned(), ..run.into() };
        newest.into_values().map(view).collect()
    }

    /// That of the console's page for the pull request.
    pub(in crate::tests::team) async fn checklist(&self, number: u64) -> Checklist {
        let views = self.views(number).await;
        let each = Vec::from_iter(views.iter().map(RunView::to_checklist));
        Checklist::combine(views.iter().map(|view| name(&view.run)).zip(&each))
    }

    pub(in crate::tests::team) async fn open_steps(&self, number: u64) -> Vec<StepCode> {
        self.checklist(number).await.open().map(|step| step.code).collect()
    }

    /// The card in Slack as text, with the buttons in brackets.
    pub(in crate::tests::team) async fn card(&self, number: u64) -> String {
        let views = self.views(number).await;
        self.card_about(number, &views).await
    }

    /// The card in a channel that has only these runs.
    pub(super) async fn card_about(&self, number: u64, views: &[RunView]) -> String {
        let stored = Checklists::load(&self.world.store, &PullRequestId { number, ..id() }).await.unwrap();
        let mut details = Vec::new();
        for RunView { run, checklist, .. } in views {
            let surroundings = Surroundings {
                judgement: judgements::find(&self.world.objects, run).await,
                route: ApprovalRoute::ReviewLink,
                has_failure_links: true,
                checklist: checklist.clone(),
                unshown: stored.unshown(views.iter().map(|view| &view.run)),
                unfinished: stored.unfinished(run).to_vec(),
                ..Surroundings::default()
            };
            let key = run.projection.as_ref().map_or("", |projection| &projection.object.key);
            details.push((surroundings, self.world.objects.get(key, None, u64::MAX).await.unwrap()));
        }
        let runs = &Vec::from_iter(views.iter().zip(&details).map(|(RunView { run, .. }, (surroundings, object))| {
            let projection = object.as_ref().map(|object| object.bytes.as_slice());
            let subject = Subject { run, workspace: name(run), projection, limits: None, next: &[] };
            ListedRun { subject, surroundings, is_held: false }
        }));
        let card = PullRequestRuns { number: Some(number), channel: "C1", console: None, runs }.to_message();
        card.message.blocks.iter().map(|block| block_text(block).trim_end().to_owned() + "\n").collect()
    }

    /// Panics unless the comment, the commit status, the card, the console, `show` and `status` name the same state and first step.
    pub(in crate::tests::team) async fn assert_same_everywhere(&self, number: u64, occasion: &str) {
        let checklist = self.checklist(number).await;
        let (comment, status) = {
            let mut repository = self.host.get();
            let Pull { facts, shown, .. } = repository.pull(number).clone();
            // Nothing depends on the status of a closed pull request, so it is not written.
            (shown, (facts.is_open || facts.merged_as.is_some()).then(|| repository.overall(number).summary.clone()))
        };
        let status = status.unwrap_or_else(|| checklist.state.in_words().to_owned());
        let card = self.card(number).await;
        let all = format!("{occasion}: {checklist:#?}\n{comment}\n{status}\n\n{card}");

        let state = checklist.state.in_words();
        let heading = comment.lines().find(|line| line.starts_with("### ")).unwrap();
        assert!([heading, &status, &card].iter().all(|text| words(text).contains(&words(state))), "{all}");

        let Some(first) = checklist.first_open().map(|step| words(&step.scoped_action())) else {
            return assert!([&comment, &status, &card].iter().all(|text| !text.contains("Next:")), "{all}");
        };
        let in_comment = comment.split_once("**Next:**").or(comment.split_once('⬜')).map(|(_, rest)| words(rest));
        let in_card = card.split_once("Next:").map(|(_, rest)| words(&rest.replacen(" here", " in Slack", 1)));
        // The card's own line says that a run is in progress.
        let is_progress = checklist.first_open().is_some_and(|step| step.role == Role::Nobody);
        let in_card = in_card.or(is_progress.then(|| first.clone()));
        assert!(
            [in_comment, in_card].iter().all(|text| text.as_ref().is_some_and(|text| text.starts_with(&first))),
            "{all}"
        );
        // A status is cut after 140 characters.
        let in_status = words(status.split_once("Next:").expect(&all).1);
        assert!(in_status.starts_with(&first) || first.starts_with(&in_status), "{all}");

        // `show` and the run's page, and `status` and the inbox, speak of one workspace.
        let problems = self.problems(DAN).await;
        for of_workspace in self.views(number).await {
            let mut alone = RunView::from(of_workspace.run.clone());
            checklists::add_to(&self.world.store, [&mut alone]).await.unwrap();
            let listed = problems.iter().filter(|problem| problem.run.as_ref() == Some(&alone.run.id));
            let shown = (!alone.run.status.is_terminal()).then(|| alone.to_checklist());
            for checklist in listed.filter_map(|problem| problem.checklist.clone()).chain(shown) {
                let wanted = of_workspace.to_checklist();
                assert_eq!((checklist.state, checklist.next()), (wanted.state, wanted.next()), "{all}");
            }
        }
    }
}

pub(super) fn name(run: &Run) -> &'static str {
    let names = [(1, "test"), (NETWORK, "network"), (APP, "app"), (BILLING, "billing")];
    names.into_iter().find(|(number, _)| workspace(*number) == run.workspace).map_or("production", |(_, name)| name)
}

/// Only letters and digits, so that no markup counts.
pub(super) fn words(text: &str) -> String {
    let without_urls: String = text
        .split("](")
        .enumerate()
        .map(|(index, part)| if index == 0 { part } else { part.split_once(')').unwrap().1 })
        .collect();
    without_urls.to_lowercase().chars().filter(char::is_ascii_alphanumeric).collect()
}

pub(super) fn block_text(value: &Value) -> String {
    let inner = || value["elements"].as_array().into_iter().flatten().map(block_text).collect::<String>();
    match (value["type"].as_str(), &value["text"]) {
        (Some("button"), label) => format!("[ {} ] ", block_text(label)),
        (Some("rich_text_section"), _) => inner().trim_end().to_owned() + "\n",
        (Some("rich_text_preformatted"), _) => format!("```\n{}\n```\n", inner().trim_end()),
        (Some("date"), _) => value["fallback"].as_str().unwrap().to_owned(),
        (_, Value::String(text)) => text.clone(),
        (_, text @ Value::Object(_)) => block_text(text),
        _ => inner(),
    }
}
