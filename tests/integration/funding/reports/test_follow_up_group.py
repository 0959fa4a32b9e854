"""A group that follows an initiative reads its approved reports."""

import pytest
from sqlalchemy import select

from app.association.organisation.queries import get_association
from app.association.register.models import Record
from app.funding.reports.domain.acceptance import Refusal
from app.funding.reports.services.offers import offer_situation
from app.kernel.core.features import Feature
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.services.items.agenda import add_item
from tests.factories.economy import KR, STAFF, create_financed_initiative
from tests.factories.meetings import create_meeting
from tests.factories.reports import create_initiative, send_report
from tests.integration.funding.preparation.test_send_summons import mark

LIST = "/insatser/gruppens"
FIRST = f"{LIST}/1/1"


@pytest.fixture
def initiative(db_session, world, office, as_user):
    initiative = create_initiative(db_session, office, year=2016)
    send_report(db_session, office, initiative, accept=True)
    as_user(world.director).post("/insatser/1/grupp", data={"body_id": world.group.id})
    return initiative


def test_the_group_reads_approved_reports_and_nothing_else(initiative, db_session, world, office, as_user):
    send_report(db_session, office, initiative)
    reader = as_user(world.group_users[0])

    assert LIST in reader.get("/ansokningar/grupper").tree.xpath("//main//a/@href")
    assert reader.get(LIST).tree.xpath("//main//ul[@class='link-list']//a/@href") == [FIRST]
    words = reader.get(FIRST).words
    assert ("Resultat och mål" in words, "Sjukdom eller vård" in words) == (True, False)
    assert "Sjukdom eller vård" in as_user(world.director).get("/insatser/1/rapporter/1").words
    addresses = (FIRST, f"{LIST}/1/2", "/insatser/1", "/insatser/1/rapporter/2")
    assert [reader.get(address).status_code for address in addresses] == [200, 404, 404, 404]

    as_user(world.director).post("/insatser/1/grupp", data={"body_id": 0})
    assert reader.get(FIRST).status_code == 404


def test_a_secret_report_or_initiative_is_closed_to_the_group(initiative, db_session, world, as_user):
    reader = as_user(world.group_users[0])

    mark(db_session.scalars(select(Record).order_by(Record.id.desc())).first())
    assert (reader.get(FIRST).status_code, initiative.name in reader.get(LIST).words) == (404, True)
    mark(initiative.case)
    assert initiative.name not in reader.get(LIST).words


def test_the_group_sees_a_refused_amount_but_not_the_reason(db_session, world, office, clock, as_user):
    clock.stop("2017-02-15T12:00")
    initiative, _ = create_financed_initiative(db_session, world)
    initiative.following_body_id = world.group.id
    clock.stop("2017-09-01T12:00")
    statement = {STAFF: Refusal(700 * KR, "En privat resa.")}
    send_report(db_session, office, initiative, {STAFF: 9_000 * KR}, accept=True, statement=statement)

    words = " ".join(as_user(world.group_users[0]).get(f"{LIST}/{initiative.id}/1").words.split())

    assert f"{STAFF}: 700 kr av det som redovisas som använt godtas inte" in words
    assert "privat resa" not in words


@pytest.mark.parametrize(("hidden", "names"), [([], ["insatsuppfoljning"]), ([Feature.APPLICATIONS], [])])
def test_the_overview_is_offered_as_an_annex_unless_applications_are_turned_off(db_session, world, hidden, names):
    meeting = create_meeting(db_session, world)
    item = add_item(db_session, actor=None, meeting=meeting, heading="Insatsuppföljning", kind=ItemKind.INFORMATION)
    get_association(db_session).hidden_features = hidden
    db_session.commit()

    assert [offer.name for offer in offer_situation(db_session, meeting, [item])] == names
