"""Runs in flight, and what an update would take from under them.

An execution keeps the definition that it began with: it calls the functions that stand there, and starts the revision of the runner that stands there.
"""

import dataclasses
import json


@dataclasses.dataclass
class InFlight:
    """The executions that have not ended, by the definition that they began with."""

    definitions: dict

    @classmethod
    def find(cls, states, machines):
        """Asks Step Functions for the executions of these machines, and for the definition of each."""
        definitions = {}
        for machine in machines:
            for page in states.get_paginator("list_executions").paginate(stateMachineArn=machine, statusFilter="RUNNING"):
                for execution in page["executions"]:
                    told = states.describe_state_machine_for_execution(executionArn=execution["executionArn"])
                    definitions.setdefault(told["definition"], []).append(execution["name"])
        return cls(definitions)

    @property
    def runs(self):
        """The runs, sorted."""
        return sorted(run for runs in self.definitions.values() for run in runs)

    def task_definitions(self):
        """The revisions of the runner that they start."""
        return {state["Arguments"]["TaskDefinition"] for text in self.definitions for state in _states(text) if "TaskDefinition" in state.get("Arguments", {})}

    def functions(self):
        """The ARNs of the functions that they call."""
        return {state["Arguments"]["FunctionName"] for text in self.definitions for state in _states(text) if "FunctionName" in state.get("Arguments", {})}

    def loses(self, change_set):
        """The functions that they call and that a change set takes away."""
        called = {arn.split(":")[6] for arn in self.functions()}
        return [f"{change['LogicalResourceId']} would be {'removed' if change['Action'] == 'Remove' else 'replaced'}"
                for change in change_set.lost() if change["ResourceType"] == "AWS::Lambda::Function" and change.get("PhysicalResourceId") in called]


def _states(definition):
    return json.loads(definition)["States"].values()
