"""Assigns each Python test file to one group, and defines the safety tier. `.ci/run` calls this before `.venv` exists.

    python3 -m tests.groups                  the names of the groups
    python3 -m tests.groups local GROUP...   pytest's arguments for the tests that need only the local sandbox
    python3 -m tests.groups real GROUP...    the same for those that need real providers, or other programs of local/tools.py
    python3 -m tests.groups rust GROUP...    cargo's filters for the slow Rust tests of these groups
"""

import pathlib
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[1]

# A group has the directory tests/e2e/GROUP, and the files that start with these prefixes. The longest prefix wins.
GROUPS: dict[str, list[str]] = {
    "safety": [f"infra/tests/test_{name}.py" for name in (
        "agent", "console_role", "credentials", "estate", "isolation", "least_privilege", "moving", "must_not", "other_readings", "permissions",
        "reach", "source_identity", "witness_copy")],
    "api": ["tests/api/", "tests/test_openapi.py", "tests/test_releases.py", "tests/test_schemas.py"],
    "approvals": [],
    "audit": [],
    "configuration": [],
    "console": ["tests/page/"],
    "docs": ["tests/manual/", "tests/test_cited_pages.py", "tests/test_manual.py"],
    "engines": ["tests/real/"],
    "installer": ["deploy/tests/", "infra/tests/"],
    "policies": ["tests/corpus/", "tests/lookups/", "tests/permissions/", "tests/real/test_foresight.py", "tests/real/test_policy_documents.py",
                 "tests/real/test_preflight.py", "tests/real/test_conftest_rules.py", "tests/real/test_catalog.py",
                 "tests/real/test_expected_", "tests/real/test_breakage_in_runs.py", "tests/real/test_unsent_attributes.py"],
    "pull-requests": ["tests/manual/test_pull_request_guide.py", "tests/test_action.py", "tests/test_propose.py"],
    "recovery": ["tests/chaos/"],
    "repositories": ["tests/test_backend_spellings.py", "tests/test_file_encodings.py", "tests/test_private_modules.py",
                     "tests/real/test_moving_in_with_keys.py"],
    "review": ["tests/review/", "tests/real/test_review_"],
    "runs": ["infra/tests/test_run.py", "infra/tests/test_state_machine.py"],
    "sandbox": ["local/tests/", "tests/manual/test_sandbox_shell.py"],
    "terragrunt": ["tests/manual/test_terragrunt_guide.py"],
    "tooling": ["tests/test_"],
}
# These need a build of their own, which the make target of that name provides.
TARGETS = {"test-arm": ["deploy/tests/test_arm.py"], "test-docs": ["local/website/tests/"], "test-upgrade": ["tests/upgrade/"],
           "test-release": ["deploy/tests/test_built_release.py", "deploy/tests/test_containers.py"]}

# Tests that share fixtures with their feature's file, and are also part of the safety tier.
ALSO_SAFETY = [
    # Tampering with an approval.
    "tests/e2e/approvals/test_slack.py::test_the_proposer_does_not_approve_in_slack_either_and_is_told_who_may",
    "tests/e2e/approvals/test_slack.py::test_what_slack_has_not_signed_lately_over_these_bytes_is_not_even_read",
    "tests/e2e/pull-requests/test_pull_requests.py::test_a_request_that_github_has_not_signed_is_refused",
    "tests/e2e/runs/test_partial_plans.py::test_a_signed_partial_run_is_applied_and_repeated_with_its_addresses",
    "tests/e2e/runs/test_story.py::test_a_rejected_run_is_never_applied",
    "tests/e2e/runs/test_story.py::test_each_grant_is_its_own",
    "tests/e2e/runs/test_story.py::test_the_proposer_cannot_approve_and_other_sessions_of_the_same_person_neither",
    # Tampering with a plan or a work order.
    "tests/e2e/pull-requests/test_job_roles.py::test_the_job_of_a_pull_request_gets_none_of_its_files_applied",
    "tests/e2e/recovery/test_key_rotation.py::test_an_order_by_a_key_that_was_retired_is_refused_and_its_run_ends",
    "tests/e2e/repositories/test_outputs.py::test_outputs_that_the_control_plane_has_forged_are_neither_planned_nor_applied",
    "tests/e2e/repositories/test_private_registry.py::test_a_provider_is_downloaded_once_and_an_apply_needs_no_registry",
    "tests/e2e/runs/test_contests.py::test_a_redrive_of_an_ended_execution_finds_the_end_wherever_it_goes_on",
    "tests/e2e/runs/test_refusals.py::test_a_provider_swapped_between_plan_and_apply_is_not_started",
    "tests/e2e/runs/test_refusals.py::test_the_upload_takes_the_bytes_that_were_named_and_no_others",
    # Planted secrets. Every other end-to-end test plants one too, and is followed by the search.
    "local/tests/test_stores.py",
    "tests/e2e/runs/test_refusals.py::test_a_plan_that_errors_can_be_read_about_and_tells_no_secret",
    "tests/e2e/runs/test_refusals.py::test_a_secret_that_a_script_prints_bit_by_bit_is_not_in_the_log",
    "tests/e2e/runs/test_refusals.py::test_a_value_that_only_the_engine_knows_as_sensitive_is_in_no_log",
    # The story with the real AWS provider.
    "tests/real/test_secrets_story.py",
]

# Slow Rust tests that guard one feature, as modules or names. `make test` runs all others.
SLOW_RUST_TESTS = {
    "configuration": ["the_file_of_the_most_people_can_be_read_and_one_more_is_refused"],
    "engines": ["pinned_providers::", "recorded_schemas::", "newer_engines::", "a_resource_is_replaced_and_then_everything_is_destroyed"],
    "policies": ["deposed_objects_lower_no_severity_and_lift_no_forbid_entry_in_the_corpus"],
    "pull-requests": ["no_day_of_a_team_does_harm", "the_simulation_notices_each_protection_that_is_taken_out",
                      "no_single_interference_does_harm_while_production_lags", "no_single_interference_does_harm_while_production_keeps_up",
                      "no_pair_of_interferences_does_harm_while_production_lags", "no_pair_of_interferences_does_harm_while_production_keeps_up",
                      "a_crash_during_the_merge_loses_nothing_and_proposes_nothing_twice", "a_crash_during_a_replacement_leaves_one_waiting_run",
                      "a_crash_at_any_call_leaves_one_run_in_the_reader",
                      "no_day_with_plans_that_merges_apply_does_harm", "no_bad_day_with_plans_that_merges_apply_does_harm",
                      "no_day_with_decisions_in_single_workspaces_has_a_false_claim",
                      "the_days_notice_an_apply_of_smuggled_files", "a_team_of_two_is_not_stuck_where_the_merge_applies_the_plan",
                      "no_single_event_harms_a_plan_that_a_review_approves", "no_single_event_harms_a_plan_that_is_approved_before_its_merge",
                      "no_single_event_harms_a_plan_that_its_merge_auto_approves", "no_pair_of_events_harms_a_plan_that_its_merge_applies",
                      "the_witness_notices_each_protection_that_is_taken_out", "a_team_that_only_follows_next_gets_each_change_applied_or_drops_it",
                      "after_each_pair_of_troubles_next_leads_back_to_main", "the_bad_days_notice_each_protection_that_is_taken_out",
                      "with_a_new_plan_after_each_merge_only_the_two_without_changes_take_one_decision",
                      "a_pull_request_for_200_workspaces_that_are_far_behind_stays_within_its_requests",
                      "five_hundred_quiet_pull_requests_take_few_requests_and_a_lost_webhook_is_noticed"],
    "review": ["every_plan_of_a_file_is_reviewed_and_a_damaged_one_makes_the_review_incomplete"],
    "runs": ["all_of_150_findings_are_counted_beyond_each_larger_limit", "a_comment_or_message_that_cannot_hold_all_findings_counts_the_missing_ones"],
    "repositories": ["same_plan::", "with_a_third_change_no_order_of_steps_loses_a_state_either"],
}

NEEDS_REAL_TOOLS = (
    "tests/e2e/engines/test_both_engines.py", "tests/e2e/engines/test_helm.py", "tests/e2e/engines/test_providers.py",
    "tests/e2e/engines/test_oldest_engines.py", "tests/e2e/engines/test_servers.py",
    "tests/e2e/engines/test_target_account_module.py", "tests/e2e/engines/test_terraform.py", "tests/e2e/terragrunt/",
    "tests/e2e/pull-requests/test_real_provider.py", "tests/manual/test_terragrunt_guide.py", "tests/real/",
    "tests/e2e/pull-requests/test_gitlab_jobs.py", "tests/e2e/api/test_generated_client.py", "deploy/tests/test_connect_repository.py",
    "deploy/tests/test_pipelines_judged.py", "tests/e2e/pull-requests/test_job_tokens.py")


def find_test_files() -> list[str]:
    """Lists the files that pytest takes for tests, including uncommitted ones."""
    command = ["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", ":(glob)**/test_*.py", ":(glob)**/*_test.py"]
    listed = subprocess.check_output(command, cwd=ROOT, text=True).split("\0")
    return sorted({file for file in listed if (ROOT / file).is_file()})


def find_group(file: str) -> str | None:
    """Returns the group or make target that runs a test file."""
    owners = {f"tests/e2e/{name}/": name for name in GROUPS}
    owners |= {prefix: name for name, prefixes in (GROUPS | TARGETS).items() for prefix in prefixes}
    return owners.get(max(filter(file.startswith, owners), key=len, default=""))


def select(groups: list[str], real: bool) -> list[str]:
    """Returns pytest's arguments for these groups, with no test twice."""
    files = [file for file in find_test_files() if find_group(file) in groups]
    further = [test for test in ALSO_SAFETY if "safety" in groups and test.partition("::")[0] not in files]
    return sorted(test for test in files + further if test.startswith(NEEDS_REAL_TOOLS) == real)


def main(arguments: list[str]) -> None:
    match arguments:
        case []:
            print(*GROUPS)
        case ["local" | "real" as kind, *groups] if groups and set(groups) <= {*GROUPS, "all"}:
            print(*select(list(GROUPS) if "all" in groups else groups, real=kind == "real"))
        case ["rust", *groups] if groups and set(groups) <= {*GROUPS, "all"}:
            print(*(test for group, tests in SLOW_RUST_TESTS.items() if {group, "all"} & set(groups) for test in tests))
        case _:
            sys.exit(f"{__doc__}\nerror: GROUP must be `all`, or one of: {', '.join(GROUPS)}")


if __name__ == "__main__":
    main(sys.argv[1:])
