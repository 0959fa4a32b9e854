"""A new owner has a first day, and the old one is told of the change."""

from datetime import date

import pytest
from sqlalchemy import delete

from app.funding.applications.domain.grant_changes import Topic
from app.funding.applications.models import Collaborator
from app.funding.applications.notifications import list_contacts
from app.funding.applying.services import drafts, submissions
from app.funding.applying.services.changes import begin_change
from app.funding.initiatives import queries, services
from app.funding.payments.queries import load_payee
from app.funding.rulings.services import letters
from tests.factories.applications import full_answers
from tests.factories.changes import Story, collapse_whitespace
from tests.support.effects import refused

OLD, NEW = "Medlefors folkhögskola", "Älvby kommun"
TOVE = {"name": "Tove Lind", "email": "tove@alvby.example"}


@pytest.fixture
def story(db_session, clock, new_client, sign_in):
    story = Story(db_session, clock, new_client, sign_in)
    story.run("2017-12-01")
    return story


def write_change(story, owner_from="2018-01-01"):
    change = story.write("owner", owner_from=owner_from)
    about = {"actor": story.actor, "application_id": change.id, "version": 0}
    organisation = full_answers()["organisation"] | {"name": NEW, "organisation_number": "222000-1933"}
    people = [{"role": role, **TOVE} for role in ("contact", "signatory")]
    drafts.save_section(story.session, key="organisation", content=organisation, **about)
    drafts.save_section(story.session, key="contacts", content={"people": people}, **about)
    return change


def describe_side(story):
    services.hand_over_grants(story.session)
    people = queries.list_owner_people(story.session, story.initiative)
    return load_payee(story.session, story.initiative).name, [person.name for person in people]


def test_the_new_owner_takes_over_on_its_first_day(story, outbox):
    change = story.send(write_change(story))
    assert "från och med den 1 januari 2018" in story.decide(change)[0]
    agreement = story.agree(change)
    assert "från den 1 januari 2018 till och med" in collapse_whitespace(
        agreement.file_version.data["atagande"][1]["stycke"]
    )

    told = {email.recipient: collapse_whitespace(email.body) for email in outbox()}
    assert f"{NEW} är insatsägare från och med den 1 januari 2018, och" in told[story.user.person.email]
    assert "Ni tar över som insatsägare den 1 januari 2018, och" in told[TOVE["email"]]

    story.on("2017-12-31")
    assert f"därefter {NEW}" in story.office.get(f"/insatser/{story.initiative.id}").words
    assert describe_side(story) == (OLD, ["Fatima Hadad"])
    assert story.owner.get(f"/insatser/{story.initiative.id}/rekvirera").status_code == 200
    story.session.commit()
    with refused(story.session, "change.awaits_takeover"):
        begin_change(story.session, actor=story.actor, application_id=story.first.id, topic=Topic.TIME, on_paper=True)

    story.on("2018-01-01")
    assert describe_side(story) == (NEW, ["Tove Lind"])
    assert story.owner.get(f"/insatser/{story.initiative.id}/rekvirera").status_code == 404
    lead = story.office.get(f"/insatser/{story.initiative.id}/rapporter/1").words
    assert (f"{OLD}, 2017-" in lead, f"{NEW}, 2017-" in lead) == (True, False)
    form = story.office.get(f"/insatser/{story.initiative.id}/rekvirera").tree
    assert not "".join(form.xpath("//input[starts-with(@name, 'line-2017')]/@value"))


@pytest.mark.parametrize(
    ("year", "owners"), [(2017, OLD), (2018, f"{OLD} till och med den 31 januari 2018, därefter {NEW}"), (2019, NEW)]
)
def test_each_year_has_its_own_owner(story, year, owners):
    story.on("2018-03-01")
    change = story.send(write_change(story, "2018-02-01"))
    story.decide(change)
    story.agree(change)

    described = queries.describe_owners(story.initiative, date(year, 1, 1), date(year, 12, 31))

    assert collapse_whitespace(described) == owners


@pytest.mark.parametrize("day", ["", "2016-12-31", "2021-01-01"])
def test_the_first_day_is_within_the_period(story, day):
    blockers = submissions.check_answers(story.session, write_change(story, day)).blockers

    assert [problem.field for problem in blockers] == ["owner_from"]


def test_the_letter_reaches_an_old_owner_without_a_login(story):
    change = story.send(write_change(story))
    change.on_paper = True
    story.session.execute(delete(Collaborator))
    story.decide(change)

    letter = letters.send_letter(story.session, actor=story.actor, application_id=change.id)

    (contact,) = list_contacts(story.session, story.first)
    addressee = letter.file_version.data["mottagare"]
    assert (addressee["namn"], addressee["kontaktperson"]) == (OLD, contact.name)
    assert letter.sent_to == f"{contact.email}, {TOVE['email']}"
