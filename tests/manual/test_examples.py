"""A story fails if its output changes, but not because of the values that differ in each play."""

import datetime

import pytest

from tests.manual import examples
from tests.manual.steady import Steady


def play(run, commit, identity, statuses, age):
    deadline = datetime.datetime.now(datetime.UTC) + datetime.timedelta(minutes=59)
    return (f"run-{run} from commit {commit}, account 111122223333, id {identity}\n"
            + "".join(f"04:27:16  {status}\n" for status in statuses)
            + f"until {deadline:%Y-%m-%d %H:%M:%S} UTC\nRUN           {'AGE'.ljust(len(age))}  BY\n{run[:12]}  {age}  alice\n")


def test_two_plays_give_the_same_text():
    one = Steady("story")(play("01maxee550m74kf2zgqr989z75", "9f9f224f", "e0c164f6-f5dc-d645-e29c-544dcb27a7f1", ["planning", "applied"], "3 s"))
    other = Steady("story")(play("01n0xf7at8pq9pmvs9k3fzcqdh", "12345678", "a94057db-a4b3-12fa-365a-010746736b0d", ["applied"], "12 s"))
    assert one == other and "account 111122223333" in one and "  applied\n" in one and one.count(one[4:16]) == 2


def test_the_id_of_the_api_is_no_digest_whether_or_not_it_has_a_letter():
    assert len({Steady("story")(f"http://{api}.execute-api.localhost:4000 commit 9f9f224f") for api in ("a523359e", "15233590")}) == 1


def test_runs_of_the_same_second_stay_apart():
    assert len(set(Steady("story")("run-01maxee550m74kf2zgqr989z75 run-01maxee550m7aaaaaaaaaaaaaa").split())) == 2


@pytest.mark.parametrize("now", [{"plan": "2 to add"}, {}, {"plan": "1 to add", "apply": "applied"}])
def test_a_changed_missing_or_new_example_fails(tmp_path, monkeypatch, now):
    def story(texts):
        with examples.Examples("story") as shown:
            for name, text in texts.items():
                shown.block(name, "text", text)

    monkeypatch.setattr(examples, "ROOT", tmp_path)
    monkeypatch.setenv("PLANGATE_RECORD", "1")
    story({"plan": "1 to add"})
    monkeypatch.delenv("PLANGATE_RECORD")
    story({"plan": "1 to add"})
    with pytest.raises(AssertionError, match="make examples"):
        story(now)
