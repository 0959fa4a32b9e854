"""What a motion says in words, and the order of the questions, never grant another amount (ADR 52)."""

import io

from docx import Document
from sqlalchemy import update

from app.documents.files import services as files
from app.funding.agreements import services as agreements
from app.funding.agreements.documents import get_agreement_context
from app.funding.applications.domain.states import ApplicationOutcome
from app.funding.casework.services import amendments
from app.meetings.minutes.domain.decision.decision_draft import RULING_KEY
from app.meetings.minutes.domain.room.chair_script import build_chair_prompt
from app.meetings.minutes.domain.voting.deliberation_context import build_deliberation_context
from app.meetings.minutes.domain.voting.motions import motion_sentences, to_genitive
from app.meetings.minutes.domain.voting.reservations import reservation_sentences
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.queries import find_current_version
from app.meetings.minutes.services.decision import outcomes
from app.meetings.minutes.services.voting.deliberation import remove_from_paragraph
from tests.factories import cycle
from tests.integration.decisions.matters.sitting import KR, PROPOSAL, REJECTION, TODAY, grant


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


CONDITION = "medlen för 2018 betalas ut först när styrelsen har godkänt en delrapport"


def press(sitting, *sides):
    """Press the chair's buttons, one question after the other."""
    for side in sides:
        token = build_chair_prompt(sitting.facts, sitting.place).question.token
        where = {"actor": cycle.office(sitting.world), "meeting": sitting.meeting, "paragraph_id": sitting.paragraph.id}
        outcomes.save_finding(sitting.session, side=side, question_token=token, **where)
    assert build_chair_prompt(sitting.facts, sitting.place) is None


def read_questions(sitting):
    context = build_deliberation_context(sitting.facts, sitting.paragraph)
    return [*context["propositionsordning"], *(ballot["resultat"] for ballot in context["omrostningar"])]


def test_the_proposal_does_not_return_when_the_amendment_that_beat_it_is_rejected(application, sitting):
    amendment = sitting.amend(100_000)
    sitting.vote(PROPOSAL, amendment, "jnnnn")
    sitting.vote(amendment, REJECTION, "jjnnn")
    sitting.assert_lock_refuses("ruling_missing", "ruling_verdict")

    sitting.save(ruling_verdict="reject", ruling_reasons="Ramen är förbrukad.")
    sitting.attest()

    assert (application.outcome, application.granted_ore) == (ApplicationOutcome.REJECTED, 0)


def test_the_reasons_of_a_fallen_grant_are_not_offered_for_the_rejection(application, sitting):
    sitting.save(**grant(100_000) | {"ruling_reasons": "Ett mindre belopp räcker."})
    assert sitting.read_form()["ruling_reasons"].strip() == "Ett mindre belopp räcker."

    sitting.vote(PROPOSAL, REJECTION, "jjnnn")

    assert sitting.read_form()["ruling_reasons"].strip() == ""


def test_the_proposal_returns_by_winning_a_new_question(application, sitting):
    amendment = sitting.amend(100_000)
    sitting.vote(PROPOSAL, amendment, "jnnnn")
    sitting.vote(amendment, REJECTION, "jjnnn")
    sitting.submit("proposition", finding=f"{PROPOSAL}-{REJECTION}")

    sitting.attest()

    assert application.granted_ore == 600_000 * KR


def test_the_main_question_names_the_amendment_that_stands_and_older_minutes_keep_their_words(
    db_session, world, application, sitting
):
    sitting.amend(100_000)
    sitting.move("rejection")
    press(sitting, "no", "yes")
    sitting.attest()

    assert application.granted_ore == 400_000 * KR
    name = f"{to_genitive(world.chair.person.name)} ändringsyrkande"
    assert read_questions(sitting)[-1].endswith(f"avslag på {name} och finner att styrelsen bifaller {name}.")
    signed = Document(io.BytesIO(files.read_content(find_current_version(db_session, sitting.meeting.id).file_version)))
    assert read_questions(sitting)[-1] in "".join(signed.element.itertext())

    db_session.execute(update(Paragraph).values(names_sides=False))  # as the upgrade leaves it
    assert read_questions(sitting)[-1].endswith("respektive avslag och finner att styrelsen bifaller förslaget.")


def test_avslag_that_lost_the_choice_of_counter_proposal_needs_no_further_question(application, sitting):
    amendment = sitting.amend(100_000)
    sitting.move("rejection")
    sitting.vote(amendment, REJECTION, "jjjnn")
    sitting.vote(PROPOSAL, amendment, "jjjnn")

    sitting.attest()

    assert application.granted_ore == 600_000 * KR


def assert_condition_is_in_effect(session, world, application, sitting):
    assert application.granted_ore == 600_000 * KR
    assert [text for text in sitting.paragraph.clauses if CONDITION in text] == [sitting.paragraph.ruling.clauses[-1]]
    agreement = agreements.begin_agreement(session, actor=cycle.office(world), application_id=application.id)
    assert str(get_agreement_context(session, application, agreement)["villkor"]).lower().count(CONDITION) == 1


def test_an_addition_that_is_a_condition_is_printed_once_and_reaches_the_agreement(
    db_session, world, application, sitting
):
    sitting.move("addition", CONDITION, is_condition="y")
    sitting.move("rejection")
    press(sitting, "yes", "yes")
    sitting.save()

    sitting.attest()

    assert_condition_is_in_effect(db_session, world, application, sitting)
    assert sitting.paragraph.draft.ruling == sitting.paragraph.proposed_ruling


def test_a_condition_that_was_typed_in_the_ruling_is_led_to_its_motion(db_session, world, application, sitting):
    addition = sitting.move("addition", CONDITION)
    sitting.move("rejection")
    press(sitting, "yes", "yes")
    assert "kryssa för ”Tillägget är ett villkor”" in sitting.office.get(sitting.opened).words
    sitting.save(ruling_conditions=CONDITION)
    sitting.save(do="confirm")
    sitting.assert_lock_refuses("condition_not_moved")

    edit(sitting, addition, is_condition="y")
    sitting.attest()

    assert_condition_is_in_effect(db_session, world, application, sitting)


def test_a_condition_follows_the_amendment_that_wins_and_goes_if_it_loses(sitting):
    amendment, addition = sitting.amend(100_000), sitting.move("addition", CONDITION, is_condition="y")
    sitting.vote(amendment, PROPOSAL, "jjjnn")
    sitting.submit("proposition", finding=f"{addition}-{REJECTION}")
    terms = sitting.paragraph.ruling.terms
    assert (terms["conditions"], terms["ore_2017_0"]) == (CONDITION, 100_000 * KR)

    sitting.vote(addition, REJECTION, "jjnnn")

    assert (sitting.paragraph.ruling.terms["conditions"], sitting.list_problems()) == ("", [])


def test_a_corrected_name_reaches_an_amendment_and_leaves_a_condition_as_it_was(
    db_session, world, application, sitting
):
    sitting.move("addition", CONDITION, is_condition="y")
    sitting.amend(100_000)
    condition = sitting.paragraph.deliberation.motions[0].ruling

    amendments.correct_name(db_session, actor=cycle.office(world), application_id=application.id, name="Nya vägar")

    addition, amendment = sitting.paragraph.deliberation.motions
    assert addition.ruling == condition
    assert "Nya vägar" in amendment.ruling.clauses[0]


def test_a_condition_falls_with_the_grant(application, sitting):
    addition = sitting.move("addition", CONDITION, is_condition="y")
    refusal = sitting.move("amendment", ruling_verdict="reject", ruling_reasons="Pengar saknas.")
    sitting.submit("proposition", finding=f"{addition}-{REJECTION}")
    sitting.vote(PROPOSAL, refusal, "jjnnn")

    sitting.attest()

    assert (application.outcome, application.granted_ore) == (ApplicationOutcome.REJECTED, 0)
    assert [text.split()[0] for text in sitting.paragraph.clauses] == ["avslå", "Skäl:"]


def test_a_change_that_has_no_field_becomes_a_condition_and_keeps_its_vote(db_session, world, application, sitting):
    amendment = sitting.move("amendment", CONDITION, ruling_verdict="adopt")
    sitting.vote(PROPOSAL, amendment, "jjnnn")
    assert "skriv den under Villkor i yrkandet" in sitting._lock().words

    edit(sitting, amendment, ruling_conditions=CONDITION)
    sitting.save(do="confirm")
    sitting.attest()

    assert_condition_is_in_effect(db_session, world, application, sitting)
    assert "2 ja, 3 nej" in " ".join(read_questions(sitting)[-1].split())


def test_an_amendment_without_a_verdict_is_asked_for_that(sitting):
    address = f"{sitting.editor}/yrkande"
    fields = {"movers": sitting.chair_id, "kind": "amendment", "parts": RULING_KEY, "text": "beloppet sänks"}

    page = sitting.office.post(address, data=sitting.office.get(address).form() | fields)

    assert (page.status_code, "Välj vilket beslut om ärendet som yrkas." in page.words) == (422, True)


def test_a_condition_with_a_personnummer_is_refused_at_the_motion(sitting):
    address = f"{sitting.editor}/yrkande"
    fields = {"movers": sitting.chair_id, "kind": "addition", "is_condition": "y", "text": "19121212-1212 deltar"}

    page = sitting.office.post(address, data=sitting.office.get(address).form() | fields)

    assert (page.status_code, page.tree.find(".//a[@href='#text']") is not None) == (422, True)


def test_who_loses_on_a_referral_may_stand_aside_and_dissent(world, application, sitting):
    referral = sitting.move("referral_back", reason="till kansliet")
    sitting.move("rejection", is_fallback="y")
    sitting.vote(referral, TODAY, "jjnnn")
    sitting.submit("deltar-inte", people=sitting.chair_id)
    sitting.vote(PROPOSAL, REJECTION, "jjjn")
    sitting.submit("reservation", person=sitting.chair_id, notified_at="13.30")

    sitting.attest()

    name, facts = world.chair.person.name, sitting.facts
    assert application.granted_ore == 600_000 * KR
    assert motion_sentences(facts, sitting.place) == [
        f"{name} yrkar i första hand att ärendet återremitteras till kansliet.",
        f"{name} yrkar i andra hand avslag.",
    ]
    assert reservation_sentences(facts, sitting.place) == [
        f"{name} reserverar sig mot beslutet att avgöra ärendet i dag.",
        f"{name} deltar inte i beslutet.",
    ]


def test_votes_that_contradict_each_other_are_not_locked(application, sitting):
    lower, lowest = sitting.amend(100_000), sitting.amend(50_000)
    for yes, no in ((lower, PROPOSAL), (lowest, lower), (PROPOSAL, lowest), (PROPOSAL, REJECTION), (lowest, REJECTION)):
        sitting.vote(yes, no, "jjjnn")

    sitting.assert_lock_refuses("answers_in_circle")

    mistake = sitting.paragraph.deliberation.ballots[-1]
    where = {"actor": cycle.office(sitting.world), "meeting": sitting.meeting, "paragraph_id": sitting.paragraph.id}
    remove_from_paragraph(sitting.session, part=mistake.part, row_id=mistake.id, **where)
    sitting.attest()

    assert application.granted_ore == 600_000 * KR
