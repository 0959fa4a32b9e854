"""What the forms of 0.1.0 to 0.3.0 posted is stored as it was meant, or refused whole."""

from __future__ import annotations

from datetime import date
from zlib import crc32

import pytest

from app.funding.applications.domain import ApplicationState, Stance
from app.funding.applications.domain.shares import Share
from app.funding.applications.models import GroupMeeting
from app.funding.preparation.services import rounds
from app.kernel.text.rich_text import RichText
from app.meetings.agenda.domain import ItemKind
from app.meetings.agenda.models import WaitingMatter
from app.meetings.agenda.queries.agenda import list_annexes, load_agenda
from app.meetings.agenda.services.agenda import add_item
from tests.factories.meetings import create_meeting
from tests.factories.people import create_world
from tests.integration.funding.preparation.preparing_acts import director_actor, get_latest_round, snapshot_opinion
from tests.integration.funding.preparation.test_meeting_page import URL, create_round_of_three, post, read_proposal

pytestmark = pytest.mark.usefixtures("clock")
PARTIAL = {"stance": "Tillstyrker delvis", "ore": "222 000", "text": "Gruppens skäl.", "notes": "- ett\n- två"}
STORED_PARTIAL = (Stance.GRANT_IN_PART, 222_000_00, "Gruppens skäl.", "- ett\n- två")
BLANK = {"what_number": "", "stance": "", "ore": "", "text": "", "notes": ""}
NOTHING = (None, None, "", "")


@pytest.fixture
def world(db_session):
    return create_world(db_session, logins=False)


@pytest.fixture
def applications(client, sign_in, db_session, world):
    created = create_round_of_three(db_session, world)
    sign_in(client, world.director)
    return created


def write_token(version, shown):
    """Write the version field as 0.2.0 and 0.3.0 did, for a page that showed these values."""

    def mark(text):
        return f"{crc32(repr(text).encode()):x}" if text else ""

    return f"{version} " + ".".join(f"{mark(name)}:{mark(value)}" for name, value in shown.items())


def add_prefix(number, values):
    return {f"round{number}-{name}": value for name, value in values.items()}


def build_part(number, typed, shown=BLANK, version=1):
    token = write_token(version, add_prefix(number, shown))
    return add_prefix(number, BLANK | typed | {"version": token})


def build_page(**typed):
    """Return the meeting's own fields from a page of 0.3.0."""
    shown = {"what_number": "", "held_on": "2017-02-15", "place": "", "others": "", "other_points": ""}
    return shown | {"version": write_token(1, shown), "do": "save"} | typed


def read_position(session, application):
    session.expire_all()
    round_ = get_latest_round(session, application)
    return round_.position, round_.position_ore, round_.position_text, round_.notes


def read_meeting(session):
    session.expire_all()
    return session.get_one(GroupMeeting, 1)


def position_url(application):
    return f"/ansokningar/{application.id}/beredning/stallningstagande"


def test_a_page_left_open_over_the_upgrade_is_stored(client, db_session, applications, outbox):
    page = build_page(held_on="2017-03-01", place="Stora salen", others="Ann Ek", other_points="- tre")
    parts = build_part(1, PARTIAL) | build_part(2, {"stance": "Tillstyrker"}) | build_part(3, {})
    get_latest_round(db_session, applications[2]).due_on = date(2017, 3, 9)

    answer = client.post(URL, data=page | parts, follow_redirects=True)

    assert [read_position(db_session, row) for row in applications] == [
        STORED_PARTIAL,
        (Stance.GRANT, None, "", ""),
        NOTHING,
    ]
    meeting = read_meeting(db_session)
    assert (meeting.held_on, meeting.place) == (date(2017, 3, 1), "Stora salen")
    assert meeting.present.splitlines()[-1] == "Ann Ek"
    assert RichText.from_text(meeting.other_points).words == "• tre"
    assert len(outbox()) == 5
    assert "Mötet är sparat. Det är flyttat. 5 personer i gruppen får besked med e-post." in answer.words


@pytest.mark.parametrize("keeps_every_field", [False, True])
def test_a_script_sends_the_old_fields_with_todays_versions(client, db_session, applications, keeps_every_field):
    assert post(client, {"round3-ore_2017": "1 500", "round3-text": "Dyr."}).status_code == 303
    fetched = client.get(URL).form(URL)
    kept = {name: value for name, value in fetched.items() if keeps_every_field or name.endswith("version")}

    answer = client.post(URL, data=kept | add_prefix(1, PARTIAL) | add_prefix(2, PARTIAL))

    assert answer.status_code == 303
    assert [read_position(db_session, row) for row in applications] == [
        STORED_PARTIAL,
        STORED_PARTIAL,
        (Stance.GRANT_IN_PART, 1_500_00, "Dyr.", ""),
    ]
    assert client.get(URL).form(URL)["round2-ore_2017"] == "222\xa0000"


def test_the_attendance_of_the_first_release_is_read_as_lines(client, db_session, applications):
    values = {"version": "1", "held_on": "2017-02-15", "present": "Ann Ek\nBo Al", "absent": "Cia Alm"}

    assert client.post(URL, data=values).status_code == 303

    meeting = read_meeting(db_session)
    assert (meeting.present, meeting.absent) == ("Ann Ek\nBo Al", "Cia Alm")


def test_the_old_report_button_makes_the_report_and_no_proposal(client, db_session, applications):
    answer = client.post(URL, data=build_page(do="report", others="Ann Ek") | build_part(1, PARTIAL))

    assert answer.location == f"{URL}/rapport"
    assert read_meeting(db_session).file_version.number == 1
    assert read_proposal(db_session, applications[0]) is None
    assert applications[0].state is ApplicationState.IN_PREPARATION


@pytest.mark.parametrize(
    ("wrong", "reason"),
    [
        ({"round2-stance": "Avstyrker"}, "Belopp (Tidig kontakt): Ett belopp gäller bara vid delvis tillstyrkan."),
        ({"round2-stance": "Kanske"}, "Ställningstagande (Tidig kontakt): Välj ett av alternativen"),
        ({"round2-ore": "380 001"}, "Belopp (Tidig kontakt): "),
        ({"round2-text": ""}, "Skäl (Tidig kontakt): "),
        ({"round2-text": "Se 850709-9805."}, "personnummer"),
        ({"round2-ore_2017": "1"}, "både ett ställningstagande och ändrade belopp per år för Tidig kontakt"),
        ({"round9-stance": "Tillstyrker"}, "inte bereds på det här mötet längre"),
        ({"held_on": "snart"}, "Datum (mötet): "),
        ({"version": ""}, "Skicka med fältet version"),
        ({"do": "agenda:1"}, "kan inte lägga förslagen på en dagordning"),
    ],
)
def test_a_refusal_stores_nothing_and_gives_the_reason(client, db_session, applications, outbox, wrong, reason):
    page = build_page(held_on="2017-03-01", place="Stora salen")

    refused = client.post(URL, data=page | build_part(1, PARTIAL) | build_part(2, PARTIAL) | wrong)

    assert refused.status_code == 422
    assert reason in refused.words
    assert "öppna gruppens möte" in refused.words
    assert "Gruppens skäl." in refused.text
    assert [read_position(db_session, row) for row in applications] == [NOTHING] * 3
    meeting = read_meeting(db_session)
    assert (meeting.held_on, meeting.place, outbox()) == (date(2017, 2, 15), "", [])


def test_an_old_page_keeps_what_was_saved_since(client, db_session, applications):
    post(client, {"round1-ore_2017": "1", "round1-text": "Nytt skäl."})
    client.post(f"{URL}/flytta", data={"held_on": "2017-02-14"})
    since = (Stance.GRANT_IN_PART, 1_00, "Nytt skäl.")

    refused = client.post(URL, data=build_page() | build_part(1, PARTIAL))
    assert "Något annat har sparats om Steg för steg" in refused.words
    assert client.post(URL, data=build_page(version="1")).status_code == 422
    assert client.post(URL, data=build_page() | build_part(1, {"notes": "Enig."})).status_code == 303

    assert read_position(db_session, applications[0]) == (*since, "Enig.")
    assert get_latest_round(db_session, applications[0]).share == Share({2017: 1_00})
    assert read_meeting(db_session).held_on == date(2017, 2, 14)


@pytest.mark.parametrize(
    ("word", "version"),
    [
        ("Tillstyrker till en del", "1"),
        ("Tillstyrker till en del", write_token(1, BLANK)),
        ("Tillstyrker delvis", write_token(1, BLANK)),
    ],
    ids=["0.1.0", "0.2.0", "0.3.0"],
)
def test_the_position_page_stores_what_each_release_posted(client, db_session, applications, word, version):
    answer = client.post(position_url(applications[0]), data=PARTIAL | {"stance": word, "version": version})

    assert answer.status_code == 303
    assert read_position(db_session, applications[0]) == STORED_PARTIAL
    assert client.post(f"/ansokningar/{applications[0].id}/beredning/klar").status_code == 303
    db_session.expire_all()
    assert applications[0].state is ApplicationState.READY_FOR_BOARD


def test_a_stored_position_is_changed_only_with_its_version(client, db_session, world, applications):
    url = position_url(applications[0])
    client.post(url, data=PARTIAL)
    rejection = PARTIAL | {"stance": "Avstyrker"}  # the page kept the amount, which then did not count

    assert "Skicka med fältet round1-version" in client.post(url, data=rejection).words
    assert "Något annat har sparats" in client.post(url, data=rejection | {"version": "1"}).words
    assert read_position(db_session, applications[0]) == STORED_PARTIAL

    followed = client.get(url, follow_redirects=True).form(URL)
    assert client.post(url, data=rejection | {"version": followed["version"]}).status_code == 303
    assert read_position(db_session, applications[0]) == (Stance.REJECT, None, *STORED_PARTIAL[2:])

    rounds.close_round(db_session, actor=director_actor(world), application_id=applications[0].id)
    assert "Ansökan bereds inte just nu" in client.post(url, data=PARTIAL | {"version": "4"}).words


def test_an_opinion_with_the_old_word_for_a_partial_grant(new_client, sign_in, db_session, world, applications):
    sign_in(client := new_client(), world.group_users[0])
    values = {"version": "1", "stance": "Tillstyrker till en del", "ore": "1 000", "text": "Dyr."}

    assert client.post(f"/ansokningar/{applications[0].id}/beredning/yttrande", data=values).status_code == 303

    opinion = snapshot_opinion(db_session, applications[0], 0)
    assert (opinion.stance, opinion.ore, opinion.text) == (Stance.GRANT_IN_PART, 1_000_00, "Dyr.")


def test_notes_without_their_version_are_stored_or_refused_but_never_dropped(client, db_session, applications):
    page = {"version": "1", "do": "save"}
    assert client.post(URL, data=page | {"round1-notes": "Första"}).status_code == 303

    page["version"] = str(read_meeting(db_session).version_id)
    second = client.post(URL, data=page | {"round1-notes": "Andra"})

    assert second.status_code == 422
    assert "Skicka med fältet round1-version" in second.words
    assert read_position(db_session, applications[0]) == (None, None, "", "Första")


def test_notes_alone_keep_the_amounts_and_amounts_need_their_version(client, db_session, applications):
    amounts = {name: "50 000" for name in client.get(URL).form() if name.startswith("round1-ore_")}
    refused = client.post(URL, data={"version": "1", "do": "save"} | amounts)
    assert "Skicka med fältet round1-version" in refused.words
    post(client, amounts | {"round1-text": "Skäl."})
    stance, ore, _, _ = read_position(db_session, applications[0])
    assert ore == 50_000_00 * len(amounts)
    versions = {name: value for name, value in client.get(URL).form().items() if name in {"version", "round1-version"}}

    assert client.post(URL, data=versions | {"round1-notes": "Anteckning"}).status_code == 303

    assert read_position(db_session, applications[0]) == (stance, ore, "Skäl.", "Anteckning")


def test_linking_an_item_to_a_report_on_the_agenda_makes_one_item_of_two(client, db_session, world, applications):
    meeting = create_meeting(db_session, world, held_on=date(2017, 3, 24))
    post(client, {"round2-ore_2017": "380 000", "do": f"agenda:{meeting.id}"})
    report = db_session.query(WaitingMatter).filter_by(kind=ItemKind.GROUP_REPORT).one()
    generated_id = report.agenda_item_id
    typed = add_item(db_session, actor=director_actor(world), meeting=meeting, heading="Gruppen")
    assert generated_id is not None

    linked = client.post(f"/sammantraden/2017-03-24/dagordning/{typed.id}/koppla?rapport={report.id}")

    items = {item.id: item for item in load_agenda(db_session, meeting.id, list_annexes(db_session, meeting.id))}
    assert (linked.status_code, report.agenda_item_id) == (303, typed.id)
    assert (items[typed.id].heading, len(items[typed.id].annexes)) == ("Gruppen", 1)
    assert generated_id not in items
