//! Which of a step's commands a person is offered.

use plangate_base::ids::Person;
use plangate_records::pull_request::command::Verb;
use plangate_records::settings::grant::Action;

use super::commands::{NextStep, StepKind};
use super::step::Step;

/// Somebody who reads steps. All get the same steps, but only the commands that they are allowed to run.
#[derive(Debug, Clone)]
pub struct StepReader<'a> {
    person: Option<&'a Person>,
    rights: Vec<Action>,
}

impl<'a> StepReader<'a> {
    /// `may` has the reader's permissions in the workspace.
    pub fn new(person: Option<&'a Person>, may: impl Fn(Action) -> bool) -> Self {
        let needed = [Action::Propose, Action::Approve, Action::Administer];
        Self { person, rights: needed.into_iter().filter(|action| may(*action)).collect() }
    }

    /// A channel or a page, where people with all permissions can be among the readers.
    pub fn anybody() -> Self {
        Self::new(None, |_| true)
    }

    /// The commands of `steps` for this reader. Those of a later step follow those of an earlier one.
    pub fn commands(&self, steps: &[Step]) -> Vec<NextStep> {
        let mut all: Vec<NextStep> = Vec::new();
        for step in steps {
            let mut own: Vec<NextStep> = step.commands.iter().filter_map(|one| self.view(step, one)).collect();
            own.retain(|one| !all.contains(one));
            if let Some(first) = own.first_mut() {
                first.follows |= !all.is_empty();
            }
            all.extend(own);
        }
        all
    }

    fn view(&self, step: &Step, command: &NextStep) -> Option<NextStep> {
        let may = |action| self.rights.contains(&action);
        let is_offered = match command.action {
            StepKind::Renew => may(Action::Propose) || may(Action::Approve),
            StepKind::Comment if command.verb() == Some(Verb::Renew) => may(Action::Propose) || may(Action::Approve),
            // It names the people who have to propose it.
            StepKind::RollBack if command.by.is_some() => true,
            StepKind::Repeat | StepKind::RollBack | StepKind::UndoDrift | StepKind::AcceptDrift => may(Action::Propose),
            StepKind::Comment | StepKind::Unlock => may(Action::Propose),
            StepKind::Unfreeze => may(Action::Administer),
            _ => true,
        };
        let is_for_reader = self.person.is_some_and(|person| match command.action {
            StepKind::Cancel => {
                may(Action::Approve)
                    || may(Action::Administer)
                    || (step.people.contains(person) && may(Action::Propose))
            }
            StepKind::RollBack => false,
            _ => !step.excluded.contains(person),
        });
        let by = if is_for_reader { None } else { command.by.clone() };
        is_offered.then(|| NextStep { by, ..command.clone() })
    }
}
