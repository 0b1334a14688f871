"""Plays docs/guides/getting-started.md."""

import shutil

from local.stack import ROOT
from tests.manual.examples import Examples
from tests.manual.pages import excerpt


def test_alice_proposes_bob_approves_and_an_auditor_verifies(laptop, tmp_path):
    shutil.copytree(ROOT / "examples/shop", tmp_path / "examples/shop")
    alice, bob, auditor = (laptop.terminal(tmp_path) for _ in range(3))
    alice.commit("Open the shop")
    with Examples("getting-started") as examples:
        examples.console("up", laptop.started)
        became = alice.become("alice")
        proposed = alice.run("plangate propose examples/shop --workspace shop --watch", expect=8)
        examples.console("propose", became, excerpt(proposed, r" +\+ (terraform_data.database|input.password)", "shop: ", "  (summary|redacted) ", "bob can"))
        became = bob.become("bob")
        approved = bob.run("plangate approve --watch", answers=[("[number]", "1"), ("[y/N]", "y")])
        examples.console("approve", became, excerpt(approved, "Which run", "Apply this", "approved ", "applied", "4 added"))
        examples.console("audit", auditor.become("auditor"), auditor.run("plangate audit verify"))
