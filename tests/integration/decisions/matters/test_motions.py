"""What a motion says in words, and the order of the questions, never grant another amount (ADR 52)."""

from __future__ import annotations

from tests.integration.decisions.matters.sitting import KR, PROPOSAL, REJECTION, grant


def edit(sitting, motion, **fields):
    sitting.submit(f"yrkande/{motion.removeprefix('motion')}", **fields)


def test_an_amendment_whose_fields_say_the_proposal_stops_the_lock_until_they_are_changed(application, sitting):
    amendment = sitting.move("amendment", "beloppet sänks till 400 000 kr", ruling_verdict="adopt")
    sitting.vote(PROPOSAL, amendment, "jjnnn")
    sitting.save(do="confirm")
    sitting.assert_lock_refuses("motion_changes_nothing")

    edit(sitting, amendment, **grant(100_000))
    sitting.assert_lock_refuses("unconfirmed", "bekrafta")
    sitting.save(do="confirm")
    sitting.attest()

    assert application.granted_ore == 400_000 * KR


def test_a_proviso_in_an_approval_is_asked_about_and_can_be_made_an_amendment(application, sitting):
    approval = sitting.move("approval", "beloppet dock sätts till högst 400 000 kr")
    sitting.submit("proposition", finding=f"{PROPOSAL}-{REJECTION}")
    sitting.assert_lock_refuses("unconfirmed", "bekrafta")
    assert "”beloppet dock sätts till högst 400 000 kr”" in sitting.office.get(sitting.opened).words

    edit(sitting, approval, kind="amendment", text="", **grant(100_000))
    sitting.submit("proposition", finding=f"{approval}-{PROPOSAL}")
    sitting.attest()

    assert application.granted_ore == 400_000 * KR


def test_the_answer_about_a_motions_words_lapses_when_they_change(sitting):
    approval = sitting.move("approval", "insatsen är angelägen")
    sitting.save(do="confirm")
    assert sitting.list_problems() == []

    edit(sitting, approval, text="beloppet dock halveras")

    sitting.assert_lock_refuses("unconfirmed")


def test_the_words_of_a_motion_that_lost_are_not_asked_about(application, sitting):
    sitting.vote(PROPOSAL, sitting.move("amendment", "beloppet halveras", ruling_verdict="adopt"), "jjjnn")

    sitting.attest()

    assert application.granted_ore == 600_000 * KR
