"""What `destroy` and `uninstall` do about states that have no other copy, before they delete anything."""

import dataclasses
from typing import Any

from . import DeployError, changes, errors, migrated_states, onboard, own_states
from .account import Account, say
from .journal import Journal
from .migrated_states import GUIDE, Holder
from .settings import Settings
from .state_download import reading_steps

OWN_GUIDE = "docs/operate/removal.md#remove-a-trial"


@dataclasses.dataclass
class States:
    """The states of an installation's workspaces, by their ids."""

    journal: Journal
    # The answers of the control plane. None if it has not responded.
    holders: dict[str, Holder] | None
    # Those without a certain other copy, each with the reason.
    at_risk: dict[str, str]
    safe: list[str]
    # The name of each workspace that has a stack, with the parameters and outputs of that.
    stacks: dict[str, tuple[str, dict[str, str]]]
    # Those at risk that began in plangate, so that they have no old location.
    own: list[str]

    @classmethod
    def read(cls, account: Account, settings: Settings, gate: dict[str, Any] | None, without_stack: tuple[str, ...] = ()) -> States:
        """Ends the command if a control plane responds that it holds an only copy."""
        found = onboard.stacks(account.client("cloudformation"), settings.stack)
        stacks = {tags[onboard.ID]: (tags.get(onboard.NAME, ""), changes.parameters(stack) | changes.outputs(stack))
                  for tags, stack in found if stack.get("Outputs") and stack["StackStatus"] != "DELETE_COMPLETE"}
        holders, caller = None, None
        if gate and gate.get("Outputs") and stacks:
            try:
                caller = migrated_states.caller_of(account, settings, gate)
                holders = migrated_states.ask(caller)
            except (DeployError, *errors.AWS) as error:
                say(f"warning: the control plane does not respond, so its workspaces may still manage resources: {errors.message(error)}")
        migrated_states.refuse_only_copies(holders or {})

        journal, identities = Journal(account, settings.stack), list(dict.fromkeys([*stacks, *without_stack]))
        at_risk = migrated_states.not_given_back(account, journal, gate, [each for each in identities if each not in (holders or {})])
        own = own_states.not_downloaded(account, journal, gate, None if holders is None else caller, [each for each in identities if each not in at_risk])
        at_risk |= own
        return cls(journal, holders, at_risk, [each for each in identities if each not in at_risk], stacks, list(own))

    def steps(self, identity: str) -> str:
        """The commands that download a state, if they are still known."""
        if identity in self.stacks:
            account = self.journal.account
            return reading_steps(account, self.stacks[identity][1], migrated_states.unsaved_key(account, self.journal.stack, identity))
        return str(self.journal.entries.get(migrated_states.ENTRY + identity, {}).get("steps", ""))

    def describe(self, identity: str) -> str:
        """Names a workspace that is at risk, and why."""
        name = f"`{self.stacks[identity][0]}` ({identity})" if identity in self.stacks else identity
        return f"{name}: {self.at_risk[identity]}"

    def tell_how_to_read(self) -> None:
        """For `destroy`, which keeps the states but deletes the roles that can read them."""
        for identity in self.at_risk:
            say(f"\nplangate may hold the only current copy of the state of {self.describe(identity)}.")
            say(f"`plangate repo leave` cannot give it back any more. Save these commands, which download it afterwards ({GUIDE}):\n")
            say(self.steps(identity))

    def give_up_own(self) -> None:
        """For a trial whose states are only samples."""
        self.safe += self.own
        self.at_risk, self.own = {each: why for each, why in self.at_risk.items() if each not in self.own}, []

    def require_all_safe(self) -> None:
        """For `uninstall`."""
        if not self.at_risk:
            return
        lines = ["nothing was deleted, because plangate may hold the only current copy of a state:", *(f"  {self.describe(each)}" for each in self.at_risk)]
        migrated = [each for each in self.at_risk if each not in self.own]
        if any(each in self.stacks for each in migrated):
            lines.append(f"{migrated_states.LEAVING}. If plangate is broken, `plangate-install destroy` keeps the states, and prints how to read them")
        elif migrated:
            lines.append(f"Download each state, and put it in its old location. If you keep it elsewhere, delete its bucket yourself ({GUIDE})")
        if self.own:
            lines += [f"`plangate propose DIRECTORY --workspace {self.holders[each].name} --destroy` destroys the resources of that workspace"
                      for each in self.own if self.holders and each in self.holders]
            how = "with the commands that `plangate-install destroy` prints" if any(each in self.stacks for each in self.own) else "as WORKSPACE-ID.tfstate"
            lines.append(f"To keep the resources, download each state {how}. Then run `uninstall` in the directory with those files ({OWN_GUIDE})")
        lines += [f"\n{steps}" for steps in (self.steps(each) for each in self.at_risk if each not in self.stacks) if steps]
        raise DeployError("\n".join(lines))

    def remember(self) -> None:
        """For a later `uninstall`, which finds no stack, and may have deleted the table before it was interrupted."""
        migrated_states.release(self.journal, self.safe)
        migrated_states.keep_reading_steps(self.journal, {each: self.steps(each) for each in self.at_risk})

    def protects(self, stack: str) -> bool:
        """Whether the resources that a stack retains belong to a state at risk."""
        return any(stack.endswith(identity) for identity in self.at_risk)
