"""How far a rättelse may go and who signs it, and decisions that are registered from outside."""

from datetime import date, timedelta

import pytest
from sqlalchemy import select

from app.association.accounts.models import EntryLink, User
from app.association.register.domain.authority import CorrectorRole, SignedCorrection
from app.association.register.domain.rulings import Verdict
from app.decisions.matters import queries
from app.decisions.matters.services import find_matter, gate
from app.decisions.matters.services.audit import list_findings
from app.decisions.matters.services.signed_paragraphs import check_correction
from app.finance.budget import queries as budget_queries
from app.finance.budget.services import outside_adoption
from app.funding.applications.domain.states import DecisionKind
from app.funding.ledger.domain.entries import Measure
from app.funding.ledger.queries import read_grants
from app.funding.rulings.queries import frame as frames
from app.kernel.core.errors import DomainError, format_error
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda.domain.items.agenda import ItemKind, WaitingReason
from app.meetings.agenda.models import WaitingMatter
from app.meetings.agenda.services.items import waiting_matters
from app.meetings.corrections.models import Correction
from app.meetings.corrections.services.drafts import list_correctable_verdicts
from app.meetings.minutes.models import Paragraph
from app.site.public import queries as public
from tests.factories import board, cycle
from tests.factories.meetings import create_meeting
from tests.factories.people import PASSWORD
from tests.integration.decisions.matters.checks import BUDGET_YEAR
from tests.integration.decisions.matters.office import Office, create_association
from tests.integration.decisions.matters.sitting import KR, PROPOSAL, REJECTION, grant
from tests.support import snapshots
from tests.support.second_factor import build_signing_credentials

pytestmark = pytest.mark.thorough(reason="rare in an office; CI has the ordinary decision")

REJECT = {"ruling_verdict": "reject", "ruling_reasons": "Ramen är förbrukad."}


def get_address(sitting):
    return f"{sitting.home}/paragraf/{sitting.paragraph.number}/ratta"


def review(sitting, browser, **fields):
    address = get_address(sitting)
    return browser.post(address, data=browser.get(address).form() | {"reason": "Felskrivning."} | fields)


def write_and_sign(sitting, browser, user, **fields):
    action = f"{get_address(sitting)}/underteckna"
    form = review(sitting, browser, **fields).form(action)
    proof = build_signing_credentials(sitting.session, user, PASSWORD)
    assert browser.post(action, data=form | proof).status_code == 303
    return form["sha256"]


def countersign(sitting, browser, user, sha256):
    proof = build_signing_credentials(sitting.session, user, PASSWORD)
    return browser.post(f"{get_address(sitting)}/vantar", data={"sha256": sha256} | proof)


def countersign_as_both(sitting, as_user, sha256):
    chair, _, attester = cycle.signers(sitting.world)
    for user in (chair, attester):
        assert sitting.session.scalars(select(Correction)).all() == []
        assert countersign(sitting, as_user(user), user, sha256).status_code == 303
    made = sitting.session.scalars(select(Correction)).one()
    assert sitting.session.scalars(select(WaitingMatter).filter_by(correction_id=made.id)).one()


def list_amounts(session, application):
    """Return the kronor granted, by the application and by the ledger."""
    return [application.granted_ore // KR, read_grants(session).total(Measure.GRANTED) // KR]


def test_a_rattelse_does_not_overturn_a_rejection(db_session, sitting, application, office):
    sitting.save(**REJECT)
    sitting.attest()

    refused = review(sitting, office, **grant(150_000))

    assert refused.status_code == 422
    assert office.get(get_address(sitting)).tree.xpath("//input[@name='ruling_verdict']/@value") == ["reject"]
    with pytest.raises(DomainError, match=r"authority\.other_verdict"):
        check_correction(db_session, sitting.paragraph.id, sitting.paragraph.proposed_ruling)
    assert list_amounts(db_session, application) == [0, 0]


def test_a_rattelse_does_not_raise_the_amount_that_won(db_session, sitting, application, office):
    sitting.vote(PROPOSAL, sitting.amend(100_000), "jjnnn")
    sitting.attest()

    refused = review(sitting, office, **grant(150_000))

    assert format_error(DomainError("authority.against_winner")) in refused.words
    assert list_amounts(db_session, application) == [400_000, 400_000]


def test_a_rattelse_of_text_corrects_a_name_in_a_vote_but_not_its_result(world, sitting, office):
    sitting.move("rejection")
    sitting.vote(PROPOSAL, REJECTION, "jjnnn")
    sitting.save(**REJECT)
    sitting.attest()

    answers = [
        review(sitting, office, was=was, should_be="något annat", leaves_ruling="y")
        for was in ("2 ja, 3 nej", "avslå förslaget", world.chair.person.name)
    ]

    assert [answer.status_code for answer in answers] == [422, 422, 200]
    assert all(format_error(DomainError("correction.in_result")) in answer.words for answer in answers[:2])


def test_chair_and_justerare_correct_one_row_of_a_vote(world, sitting, office):
    sitting.vote(PROPOSAL, sitting.amend(100_000), "jjnnn")
    sitting.attest()
    row = office.get(get_address(sitting)).tree.xpath("//table[contains(caption, 'Omröstning')]/tbody/tr")[0]
    was = " ".join(" ".join(row.itertext()).split())

    answer = review(sitting, office, was=was, should_be=was.removesuffix("Ja") + "Nej")

    assert answer.status_code == 200
    assert "gäller när ordföranden och en justerare har undertecknat" in answer.words


def test_the_signed_amount_is_not_corrected_as_text_after_a_rattelse(world, sitting, office, as_user):
    sitting.attest()
    chair, _, attester = cycle.signers(world)
    sha256 = write_and_sign(sitting, office, world.director, **grant(100_000))
    assert (
        f"En annan rättelse av § {sitting.paragraph.number} väntar" in review(sitting, office, **grant(110_000)).words
    )
    for user in (chair, attester):
        countersign(sitting, as_user(user), user, sha256)

    refused = review(sitting, office, was="600 000", should_be="700 000", leaves_ruling="y")

    assert "Texten hör till beslutet om" in refused.words


@pytest.mark.parametrize("name", ["application", "mover"])
def test_a_name_in_a_voted_decision_is_corrected_by_the_chair_and_a_justerare(
    sitting, application, office, as_user, name
):
    sitting.vote(PROPOSAL, sitting.amend(100_000), "jjnnn")
    sitting.attest()
    was = application.name if name == "application" else sitting.world.chair.person.name
    texts = {"was": was, "should_be": f"{was}, rätteligen med högst 770 000 kr och inte", "leaves_ruling": "y"}

    countersign_as_both(sitting, as_user, write_and_sign(sitting, office, sitting.world.director, **texts))

    assert sitting.session.scalars(select(Correction.should_be)).one() == texts["should_be"]
    assert list_amounts(sitting.session, application) == [400_000, 400_000]
    assert list_findings(sitting.session) == []


def test_two_people_correct_the_reasons_of_a_partial_grant(db_session, world, sitting, application, office, as_user):
    sitting.save(**grant(100_000) | {"ruling_reasons": "Ramen reker inte."})
    sitting.attest()

    sha256 = write_and_sign(sitting, office, world.director, ruling_reasons="Ramen räcker inte till mer.")
    assert find_matter(db_session, application.case_id).find_latest_ruling().terms["reasons"] == "Ramen reker inte."
    countersign_as_both(sitting, as_user, sha256)

    was, should_be = db_session.execute(select(Correction.was, Correction.should_be)).one()
    assert was.endswith("avslå den. Skäl:\xa0Ramen reker inte")
    assert should_be == was.replace("reker inte", "räcker inte till mer")
    assert find_matter(db_session, application.case_id).find_latest_ruling().terms["reasons"].startswith("Ramen räcker")
    assert list_amounts(db_session, application) == [400_000, 400_000]


def test_two_people_correct_the_reasons_of_a_voted_rejection(db_session, world, sitting, application, office, as_user):
    sitting.move("rejection")
    sitting.vote(PROPOSAL, REJECTION, "jjnnn")
    sitting.save(**REJECT)
    sitting.attest()

    sha256 = write_and_sign(sitting, office, world.director, ruling_reasons="Ramen för året är förbrukad.")
    countersign_as_both(sitting, as_user, sha256)

    in_effect = find_matter(db_session, application.case_id).find_latest_ruling()
    assert (in_effect.verdict, in_effect.terms) == (Verdict.REJECT, {"reasons": "Ramen för året är förbrukad."})
    paragraph = db_session.get_one(Paragraph, sitting.paragraph.id)
    assert list_correctable_verdicts(db_session, paragraph, in_effect) == [Verdict.REJECT]
    # Had a rättelse of an earlier release made it a grant, the rejection could be restored.
    overturned = sitting.paragraph.proposed_ruling
    assert list_correctable_verdicts(db_session, paragraph, overturned) == [Verdict.ADOPT, Verdict.REJECT]


def test_a_signer_without_a_password_is_asked_with_a_link_that_lets_them_in(db_session, world, sitting, office):
    sitting.attest()
    _, _, attester = cycle.signers(world)
    db_session.get_one(User, attester.id).password_hash = None

    write_and_sign(sitting, office, world.director, **grant(100_000))

    links = db_session.execute(select(EntryLink.person_id, EntryLink.target)).all()
    assert links == [(attester.person_id, f"{get_address(sitting)}/vantar")]


def test_an_amount_is_corrected_by_the_chair_and_a_justerare(db_session, world, sitting, application, office, as_user):
    sitting.attest()
    chair, _, attester = cycle.signers(world)
    member = world.board_users[3]

    sha256 = write_and_sign(sitting, office, world.director, **grant(100_000))
    asked = db_session.scalars(select(OutboxMessage.recipient).filter_by(subject_type="correction_proposal"))
    assert sorted(asked) == sorted([chair.person.email, attester.person.email])
    assert f"{get_address(sitting)}/vantar" in as_user(attester).get("/", follow_redirects=True).text
    marked = as_user(attester).get(f"{get_address(sitting)}/vantar").tree.xpath("//main//mark/text()")
    assert [words in " ".join("|".join(marked).split()) for words in ("400 000", application.name)] == [True, False], (
        marked
    )
    assert countersign(sitting, as_user(member), member, sha256).status_code == 422
    assert countersign(sitting, as_user(chair), chair, "0" * 64).status_code == 422
    assert countersign(sitting, as_user(chair), chair, sha256).status_code == 303
    assert countersign(sitting, as_user(chair), chair, sha256).status_code == 422
    assert list_amounts(db_session, application) == [600_000, 600_000]
    assert public.list_awards(db_session)[0].corrected_at is None

    assert countersign(sitting, as_user(attester), attester, sha256).status_code == 303

    assert list_amounts(db_session, application) == [400_000, 400_000]
    correction = db_session.scalars(select(Correction)).one()
    assert correction.made_by == f"{chair.person.name}, ordförande, och {attester.person.name}, justerare"
    reported = db_session.scalars(select(WaitingMatter).filter_by(correction_id=correction.id)).one()
    assert (reported.reason, reported.body_id) == (WaitingReason.NOTIFICATION, world.board.id)
    assert public.list_awards(db_session)[0].award.is_corrected

    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    notification = {"reason": WaitingReason.NOTIFICATION, "kind": ItemKind.NOTIFICATION, "heading": "Hyresavtal"}
    delegated = waiting_matters.enqueue_matter(db_session, actor=None, body_id=world.board.id, **notification)
    db_session.flush()
    items = [
        waiting_matters.take_up_matter(db_session, actor=None, meeting=meeting, waiting_id=m.id)
        for m in (delegated, reported)
    ]
    assert [item.heading for item in items] == ["Anmälan av beslut på delegation", "Anmälan av rättelser"]
    before, after = " ".join(items[1].background.split()).split("ska rätteligen vara")
    assert ("600 000 kr" in before, "400 000 kr" in after) == (True, True)


def test_the_justerare_calls_off_the_chairs_rattelse(db_session, world, sitting, application, as_user):
    sitting.attest()
    chair, _, attester = cycle.signers(world)
    sha256 = write_and_sign(sitting, as_user(chair), chair, **grant(100_000))
    action, signer = f"{get_address(sitting)}/avbryt", as_user(attester)
    assert as_user(world.board_users[3]).post(action, data={"sha256": sha256}).status_code == 422

    assert signer.post(action, data=signer.get(f"{get_address(sitting)}/vantar").form(action)).status_code == 303

    told = db_session.scalars(select(OutboxMessage.recipient).where(OutboxMessage.heading.endswith("är avbruten")))
    assert list(told) == [chair.person.email]
    assert countersign(sitting, signer, attester, sha256).status_code == 422
    assert list_amounts(db_session, application) == [600_000, 600_000]


def test_the_gate_refuses_one_person_in_both_roles(db_session, sitting, application):
    sitting.attest()
    matter, (signed,) = find_matter(db_session, application.case_id), queries.list_signed(db_session, sitting.case_id)
    ruling = board.build_ruling(db_session, application, kind=DecisionKind.GRANT_IN_PART, amounts={(2017, 0): KR})
    authority = SignedCorrection([(1, CorrectorRole.CHAIR), (1, CorrectorRole.ATTESTER)])

    with pytest.raises(DomainError, match=r"authority\.unsigned"):
        gate.put_into_effect(matter, ruling, authority, signed, actor=None)

    assert list_amounts(db_session, application) == [600_000, 600_000]


@pytest.mark.sqlite_only
def test_a_budget_is_not_registered_against_its_paragraph(db_session, clock, new_client):
    office = Office(db_session, new_client, clock, create_association(db_session))
    snapshots.forget()
    for step in ("propose_budget", "send", "hold"):
        office.do(step)
    office.do("enter_ruling", percent=0)
    assert [office.do("lock"), office.do("sign")] == [None, None]
    held_on = office.meetings[0].day
    clock.stop(f"{held_on + timedelta(days=9)}T12:00")

    def register(day: date):
        version = budget_queries.find_budget_year(db_session, BUDGET_YEAR).version_id
        outside_adoption.record_external_adoption(
            db_session, actor=office.actor, budget=office.find_budget(), version=version, day=day, reference="§ 8"
        )

    with pytest.raises(DomainError, match=r"authority\.minutes_held"):
        register(held_on)
    with pytest.raises(DomainError, match=r"authority\.ruled_since"):
        register(held_on - timedelta(days=1))
    assert frames.find_frame(db_session, BUDGET_YEAR) is None

    register(held_on + timedelta(days=7))
    assert frames.find_frame(db_session, BUDGET_YEAR).ore == 5_000_000 * KR
