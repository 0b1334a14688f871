"""A slice of the campaign with a fixed seed, and others with seeds that are drawn; `make chaos` plays as much as is wanted."""

import pytest

from .schedule import BATCH, draw_schedule, written

SEED, WORKSPACES, DRAWN = 20261130, 4, 8


def test_a_schedule_is_a_function_of_its_seed():
    assert written(draw_schedule(7, 30, 3)) == written(draw_schedule(7, 30, 3))
    assert written(draw_schedule(7, 30, 3)) != written(draw_schedule(8, 30, 3))


def test_a_batch_is_the_same_whatever_is_played_before_it():
    assert draw_schedule(7, 5 * BATCH, 3).batches[3] == draw_schedule(7, 9 * BATCH, 3).batches[3]


def test_people_do_the_same_without_faults():
    with_faults, without = draw_schedule(7, BATCH, 3).batches[0], draw_schedule(7, BATCH, 3, faults=False).batches[0]
    assert any(proposal.strikes for proposal in with_faults.proposals) and not any(proposal.strikes for proposal in without.proposals)
    assert [proposal.acts for proposal in with_faults.proposals] == [proposal.acts for proposal in without.proposals]
    assert with_faults.asides == without.asides


def play(campaign, seed, runs):
    """Plays a campaign; gives its report."""
    print(f"again: python -m tests.chaos --seed {seed} --runs {runs} --workspaces {WORKSPACES}")
    played = campaign(WORKSPACES)
    for batch in draw_schedule(seed, runs, WORKSPACES).batches:
        played.play(batch)
        played.close()
    return played.report


def test_a_slice_of_the_campaign_leaves_nothing_lost_nothing_twice_nothing_unapproved(campaign):
    report = play(campaign, SEED, BATCH)
    assert report.runs == BATCH, report
    assert report.outcomes["applicable applied"] > 0, report


@pytest.mark.deep
@pytest.mark.parametrize("number", range(DRAWN))
def test_campaigns_of_drawn_seeds_leave_nothing_lost_nothing_twice_nothing_unapproved(campaign, deep_seed, number):
    report = play(campaign, deep_seed + number, 2 * BATCH)
    assert sum(report.outcomes.values()) == report.runs > 0, report
