"""The schedules of the backfill, with the inputs that the template gives them."""

import json


def test_the_hourly_backfill_looks_back_a_little_and_the_daily_one_by_default(world, workspace):
    def compared(given):
        answer = world.stack.client("lambda").invoke(FunctionName=function, Payload=json.dumps(given).encode())
        assert "FunctionError" not in answer
        counts = json.load(answer["Payload"])
        return counts["present"] + counts["written"]

    events, function = world.stack.client("events"), world.outputs["ArchiveFunctionArn"]
    inputs = {rule["ScheduleExpression"]: json.loads(target["Input"]) for rule in events.list_rules()["Rules"]
              for target in events.list_targets_by_rule(Rule=rule["Name"])["Targets"] if target["Arn"] == function}
    assert inputs == {"rate(1 hour)": {"hours": 2}, "rate(1 day)": {}}

    workspace().applied()
    assert compared({"hours": 0}) < compared(inputs["rate(1 hour)"]) <= compared(inputs["rate(1 day)"])
