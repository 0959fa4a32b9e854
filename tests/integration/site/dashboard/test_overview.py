"""The overview: what to do, what comes next, what has happened since last."""

from collections.abc import Callable
from datetime import date, time

import pytest
from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.models import Seat
from app.association.organisation.services.seats import SeatValues, add_seat
from app.association.register.models import Case
from app.funding.applications.models import GroupMeeting
from app.kernel.core import clock as kernel_clock
from app.kernel.core.actor import Actor, Role
from app.kernel.core.hooks import Hook
from app.kernel.core.todo import Task
from app.kernel.database import audit_log
from app.kernel.health import heartbeat
from app.kernel.health.heartbeat import HeartbeatSource
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.services.items import agenda
from tests.conftest import Clock, SignIn
from tests.factories import meetings as make
from tests.factories import people as factory
from tests.factories.people import World
from tests.support.html_client import HtmlClient


@pytest.fixture
def world(db_session: Session, clock: Clock) -> World:
    new_world = factory.create_world(db_session, logins=False)
    db_session.commit()
    return new_world


def create_meeting(session: Session, world: World, day: date, **values: object) -> Meeting:
    number = day.strftime("%Y/%m%d") + str(values.get("body", ""))[-4:]
    case = Case(number=number, heading="Styrelsemöte", opened_on=date(2016, 12, 1))
    meeting = Meeting(
        **{
            "body": world.board,
            "case": case,
            "held_on": day,
            "starts_at": time(9),
            "ends_at": time(15),
            "place": "Kansliet, Älvby",
            "calendar_uid": f"{number}@klubba",
            **values,
        }
    )
    session.add_all([case, meeting])
    session.flush()
    return meeting


def test_overview_with_nothing_planned_shows_empty_states(client: HtmlClient, sign_in: SignIn, world: World) -> None:
    sign_in(client, world.director)
    page = client.get("/oversikt")
    assert page.heading == "Översikt"
    assert "Onsdag 15 februari 2017" in page.words
    assert "Inget sammanträde är planerat" in page.words
    assert "Ingen annan har gjort något det senaste året." in page.words


def test_the_next_meetings_are_shown_with_how_far_they_have_come(
    client: HtmlClient, db_session: Session, sign_in: SignIn, world: World
) -> None:
    create_meeting(db_session, world, date(2017, 4, 21))
    create_meeting(db_session, world, date(2017, 2, 24), state=MeetingState.DRAFTING)
    create_meeting(db_session, world, date(2017, 2, 20), state=MeetingState.CANCELLED)
    create_meeting(db_session, world, date(2017, 2, 14), state=MeetingState.IN_SESSION)
    sign_in(client, world.director)
    words = client.get("/oversikt").words
    assert "Styrelsen 24 februari 2017 Kl. 09.00–15.00, Kansliet, Älvby. Dagordning skrivs." in words
    assert words.index("Styrelsen 24 februari 2017") < words.index("Styrelsen 21 april 2017")
    assert "20 feb" not in words
    assert "i dag" not in words


def test_todays_meeting_is_shown_first(client: HtmlClient, db_session: Session, sign_in: SignIn, world: World) -> None:
    create_meeting(db_session, world, date(2017, 2, 15), state=MeetingState.SUMMONED)
    sign_in(client, world.chair)
    assert "I dag, styrelsen Kl. 09.00–15.00" in client.get("/oversikt").words
    sign_in(client, world.director)
    assert "Styrelsen sammanträder i dag kl. 09.00–15.00" in client.get("/oversikt").words


def test_a_regular_sees_meetings_of_the_own_body_only(
    client: HtmlClient, db_session: Session, sign_in: SignIn, world: World
) -> None:
    create_meeting(db_session, world, date(2017, 2, 20), body=world.group)
    create_meeting(db_session, world, date(2017, 2, 24))
    sign_in(client, world.chair)
    words = client.get("/oversikt").words
    assert "Fredag 24 februari 2017, styrelsen" in words
    assert "20 februari" not in words
    sign_in(client, world.group_users[0])
    words = client.get("/oversikt").words
    assert "Kommande möten" not in words
    assert "Inget väntar på dig" in words


def test_overdue_task_is_listed_as_late(client: HtmlClient, db_session: Session, sign_in: SignIn, world: World) -> None:
    create_meeting(db_session, world, date(2017, 2, 20), state=MeetingState.DRAFTING)
    sign_in(client, world.administrator)
    words = client.get("/oversikt").words
    assert "Försenat 1" in words
    assert "Skicka kallelsen till sammanträdet" in words


def test_rule_f11_terms_that_end_soon_and_what_is_missing_are_things_to_do(
    client: HtmlClient, db_session: Session, sign_in: SignIn, world: World, clock: Clock
) -> None:
    clock.stop("2019-01-15T12:00")
    sign_in(client, world.director)
    words = client.get("/oversikt").words
    assert "Be medlemmarna utse ledamöter och ersättare för nästa period" in words
    assert "senast 2019-03-31" in words
    seats = db_session.scalars(select(Seat).where(Seat.valid_to.is_not(None))).all()
    for seat in seats[1:]:
        seat.valid_to = date(2019, 1, 14)
    words = client.get("/oversikt").words
    assert "Begär att en efterträdare till" in words
    assert "saker saknas bland medlemmar och uppdrag i styrelsen" in words
    sign_in(client, world.auditor)
    assert "saknas bland medlemmar" not in client.get("/oversikt").words


def test_one_missing_thing_is_worded_in_the_singular(
    client: HtmlClient, db_session: Session, sign_in: SignIn, world: World
) -> None:
    world.members[0].party_type = world.members[1].party_type  # so that one party is lacking
    sign_in(client, world.director)
    assert "En sak saknas bland medlemmar" in client.get("/oversikt").words


def log_action(session: Session, meeting: Meeting, action: str, sentence: str, actor: object) -> None:
    audit_log.record(session, actor=actor, action=action, subject=meeting, sentence=sentence)  # type: ignore[arg-type]


def list_new_marks(page) -> list[bool]:
    return [bool(row.xpath(".//span[.='Nytt']")) for row in page.tree.xpath("//ol[@class='activities']/li")]


def test_news_shows_others_actions_once_and_omits_own(
    client: HtmlClient, db_session: Session, sign_in: SignIn, world: World, clock: Clock
) -> None:
    director = factory.actor_for(world.director)
    chair = factory.actor_for(world.chair)
    meeting = create_meeting(db_session, world, date(2017, 2, 24))
    log_action(db_session, meeting, "meeting.summon", "skickade en äldre kallelse", director)
    clock.move(hours=1)
    sign_in(client, world.chair)
    clock.move(hours=1)
    for _ in range(3):
        log_action(db_session, meeting, "meeting.summon", "skickade kallelsen", director)
    log_action(db_session, meeting, "meeting.edited", "ändrade utkastet", director)
    log_action(db_session, meeting, "meeting.freeze", "låste protokollet", chair)
    sign_in(client, world.chair)
    page = client.get("/oversikt")
    assert list_new_marks(page) == [True, False]
    assert page.words.count("skickade kallelsen ( 2017-02-24 )") == 1
    for hidden_text in ("utkastet", "låste"):
        assert hidden_text not in page.words

    clock.move(days=30)
    sign_in(client, world.chair)
    assert list_new_marks(client.get("/oversikt/nytt")) == [False, False]

    clock.move(days=365)
    sign_in(client, world.chair)
    assert list_new_marks(client.get("/oversikt/nytt")) == []


def test_office_sees_others_actions_but_not_logins(
    client: HtmlClient, db_session: Session, sign_in: SignIn, world: World
) -> None:
    chair = factory.actor_for(world.chair)
    meeting = create_meeting(db_session, world, date(2017, 2, 24))
    log_action(db_session, meeting, "meeting.edited", "ändrade uppdraget", chair)
    log_action(db_session, meeting, "accounts.login", "loggade in med Firefox", chair)
    log_action(db_session, meeting, "publication.taken_down", "tog ned anslaget", None)
    sign_in(client, world.director)
    words = client.get("/oversikt").words
    assert "Nytt Bo Almqvist ändrade uppdraget" in words
    assert "tog ned anslaget" not in words  # Automatic, so only in the log
    assert "loggade in med" not in words


def test_overview_explains_that_the_users_term_has_ended(
    client: HtmlClient, sign_in: SignIn, world: World, clock: Clock
) -> None:
    clock.stop("2019-04-01T12:00")
    sign_in(client, world.chair)
    words = client.get("/oversikt").words
    assert "Du har inget uppdrag i förbundet just nu" in words
    assert "Kommande möten" not in words


@pytest.mark.parametrize("role", list(Role))
def test_every_role_has_an_overview(
    client: HtmlClient, db_session: Session, sign_in: SignIn, world: World, role: Role
) -> None:
    create_meeting(db_session, world, date(2017, 2, 24))
    sign_in(client, role)
    assert client.get("/oversikt").status_code == 200


def test_overview_requires_login(client: HtmlClient, world: World) -> None:
    assert client.get("/oversikt").status_code == 303


def test_the_page_costs_the_same_after_a_year_as_after_a_day(
    client: HtmlClient, db_session: Session, sign_in: SignIn, world: World, counting: Callable[..., object]
) -> None:
    sign_in(client, world.director)

    def count_statements() -> int:
        with counting() as executed:  # type: ignore[attr-defined]
            client.get("/oversikt")
        return len(executed)

    heartbeat.record(db_session, HeartbeatSource.WORKER)
    meeting = create_meeting(db_session, world, date(2017, 2, 24))
    before = count_statements()
    for month in range(3, 13):
        create_meeting(db_session, world, date(2017, month, 5))
        db_session.add(GroupMeeting(body=world.group, held_on=date(2017, month, 6)))
        log_action(db_session, meeting, "meeting.edited", f"ändrade {month}", None)
    db_session.flush()
    # Every package asks one to three questions of its own for "Att göra".
    assert count_statements() == before
    assert kernel_clock.today() == date(2017, 2, 15)


def test_thousands_of_late_tasks_are_collapsed_and_paginated(
    client: HtmlClient, sign_in: SignIn, world: World, monkeypatch: pytest.MonkeyPatch
) -> None:
    late = [Task(f"Redovisa uppdraget: sak {n:04}", f"/uppdrag?nummer={n}", date(2017, 1, 1)) for n in range(4000)]
    hook: Hook[[Session, Actor, date], list[Task]] = Hook()
    hook.subscribe(lambda *_: late)
    monkeypatch.setattr(next(iter(hook)), "__module__", "app.late")
    monkeypatch.setattr("app.kernel.core.todo.tasks", hook)
    sign_in(client, world.director)

    page = client.get("/oversikt")
    assert "Försenat 4 000" in page.words.replace("\xa0", " ")
    assert "sak 0004" in page.words
    assert "sak 0005" not in page.words
    assert len(page.data) < 20_000

    rest = client.get("/oversikt/att-gora?som=Redovisa+uppdraget&sida=80")
    assert "Sida 80 av 80" in rest.words
    assert "sak 3999" in rest.words
    assert "Inget väntar" in client.get("/oversikt/att-gora?som=Annat").words


def test_a_meeting_that_is_over_makes_room_for_the_next_one_of_the_day(
    client: HtmlClient, db_session: Session, sign_in: SignIn, world: World
) -> None:
    create_meeting(db_session, world, date(2017, 2, 15), state=MeetingState.ATTESTED)
    create_meeting(db_session, world, date(2017, 2, 24))
    sign_in(client, world.chair)

    assert "Fredag 24 februari 2017" in client.get("/oversikt").words
    page = client.get("/sammantraden").words
    assert page.index("Inte klara") < page.index("2017-02-15")


def test_member_sees_a_card_with_own_status_per_upcoming_meeting(
    client: HtmlClient, db_session: Session, sign_in: SignIn, clock: Clock
) -> None:
    world = factory.create_world(db_session)
    meeting = make.create_seed_meeting(db_session, world)
    create_meeting(db_session, world, date(2017, 4, 21))
    make.send_summons(db_session, world, meeting)
    sign_in(client, world.board_users[3])

    words = client.get("/oversikt").words
    assert "Fredag 24 februari 2017, styrelsen Inget svar än" in words
    assert "Du har inte öppnat handlingarna än. Läs handlingarna" in words
    assert "Fredag 21 april 2017, styrelsen" in words
    assert "Kallelsen är inte skickad än." in words

    client.get("/sammantraden/2017-02-24/las-handlingar")
    assert "Du läste handlingarna 15 februari 2017" in client.get("/oversikt").words

    agenda.add_item(db_session, actor=None, meeting=meeting, heading="Sent ärende")
    make.send_summons(db_session, world, meeting)
    assert "Ändrat sedan du läste" in (words := client.get("/oversikt").words)
    assert "Sent ärende Visa ändringen" in words


def test_todays_meeting_stands_above_the_first_steps_whose_done_rows_are_folded(
    client: HtmlClient, db_session: Session, sign_in: SignIn, clock: Clock
) -> None:
    world = factory.create_world(db_session)
    organisation.get_association(db_session).shows_first_steps = True
    create_meeting(db_session, world, kernel_clock.today())
    sign_in(client, world.director)

    page = client.get("/oversikt")

    assert page.words.index("sammanträder i dag") < page.words.index("Så kommer ni igång")
    folded = [link.text for link in page.tree.findall(".//main//details//a")]
    assert "Planera det första sammanträdet" in folded
    assert "Ladda upp logotyp och brevmall" not in folded


def test_whoever_gives_herself_a_seat_is_named_once(db_session: Session, world: World) -> None:
    actor = factory.actor_for(world.director)
    values = SeatValues(person_id=actor.person_id, role=Role.APPLICANT, valid_from=date(2017, 1, 2))

    add_seat(db_session, actor=actor, values=values)

    entry = db_session.scalars(select(audit_log.AuditEntry).order_by(audit_log.AuditEntry.id.desc())).first()
    assert entry.sentence == "registrerade sig som sökande från 2017-01-02"


def test_new_association_sees_first_steps_until_dismissed(
    client: HtmlClient, db_session: Session, sign_in: SignIn, clock: Clock
) -> None:
    world = factory.create_world(db_session)
    organisation.get_association(db_session).shows_first_steps = True
    sign_in(client, world.director)
    page = client.get("/oversikt")
    assert "Så kommer ni igång" in page.words
    steps = {a.text: a.get("href") for a in page.tree.iter("a") if a.text}
    assert "Registrera styrelsen" in steps
    assert "Importera styrelsen, protokollen och diariet" not in steps  # nothing was imported
    assert steps["Planera det första sammanträdet"] == "/sammantraden/nytt"
    assert "/forbundet/nummer" not in steps.values()  # the set-up has asked
    assert steps["Ladda upp logotyp och brevmall"] == "/forbundet/brevpapper"

    make.send_summons(db_session, world, make.create_seed_meeting(db_session, world))

    assert "Så kommer ni igång" in client.get("/oversikt").words
    for _ in range(2):
        client.post("/oversikt/dolj-forsta-stegen")
    assert "Så kommer ni igång" not in client.get("/oversikt").words
    actions = db_session.scalars(select(audit_log.AuditEntry.action))
    assert sum(action.endswith("first_steps") for action in actions) == 1
