"""The roll call: each seat in turn, the substitutes next in order of call (rule SUB)."""

from typing import Any

from sqlalchemy.orm import Session

from app.kernel.core.actor import Role
from app.meetings.minutes.domain.terms import ChangeKind, Mode
from tests.factories.minutes import SeedMeeting, add_change, mark_present, seed_minutes_summoned
from tests.support.html_client import HtmlClient

PAGE = "/sammantraden/2016-11-18/narvaro/upprop"
STATEMENT_BUDGET = 16


def build_roll_call_url(seed_meeting: SeedMeeting, key: str) -> str:
    """Return the URL of one attendee's roll call page."""
    return f"{PAGE}/{seed_meeting.attendee(key)}"


def answer_roll_call(client: HtmlClient, seed_meeting: SeedMeeting, key: str, button: str) -> str:
    """Press a roll call button and return the redirect URL."""
    return str(client.post(build_roll_call_url(seed_meeting, key), data={"do": button}).headers["Location"])


def test_the_roll_goes_through_seats_then_substitutes_and_ends_with_the_quorum(
    client: HtmlClient, sign_in: Any, opened: SeedMeeting
) -> None:
    sign_in(client, opened.user("helena"))
    facts = opened.facts
    people = [p for p in facts.attendees if p.seated] + [p for p in facts.attendees if p.substitute]
    url = client.get(PAGE).headers["Location"]
    page_texts = []
    for person in people:
        page = client.get(url)
        page_texts.append(page.words)
        assert person.name in page.words
        button = "here" if person.seated else "away"
        url = client.post(url, data={"do": button}).headers["Location"]
    assert url.endswith("/narvaro")
    assert "Uppropet är klart: 5 av 5, beslutsför." in client.get(url).words
    assert f"1 av {len(people)}" in page_texts[0]


def test_for_somebody_away_the_substitute_next_in_turn_is_offered_and_serves_rule_sub(
    client: HtmlClient, sign_in: Any, opened: SeedMeeting
) -> None:
    sign_in(client, opened.user("helena"))
    after = answer_roll_call(client, opened, "goran", "away")
    assert after == f"{build_roll_call_url(opened, 'goran')}#ersattare"
    page = client.get(build_roll_call_url(opened, "goran"))
    assert "Vem tjänstgör för Göran Lidgren?" in page.words
    assert page.words.index("Ulla Marklén (Arbetsförmedlingen), närmast i tur") < page.words.index("Rolf Hedqvist")
    assert answer_roll_call(client, opened, "goran", str(opened.attendee("ulla"))) != after
    served = [
        (service.person.name, service.replaces.name) for service in opened.facts.table.serving(1) if service.replaces
    ]
    assert served == [("Ulla Marklén", "Göran Lidgren")]
    words = client.get(build_roll_call_url(opened, "goran")).words
    assert "Ulla Marklén tjänstgör" in words
    assert "Närvarande, tjänstgör för Göran Lidgren" in client.get(build_roll_call_url(opened, "ulla")).words


def test_another_substitute_may_be_chosen_or_none_or_the_regular_comes_after_all(
    client: HtmlClient, sign_in: Any, opened: SeedMeeting
) -> None:
    sign_in(client, opened.user("helena"))
    answer_roll_call(client, opened, "goran", "away")
    for key in ("ulla", "rolf"):
        answer_roll_call(client, opened, "goran", str(opened.attendee(key)))
        serving = [s.person.id for s in opened.facts.table.serving(1) if s.replaces]
        assert serving == [opened.attendee(key)]
    answer_roll_call(client, opened, "goran", "0")
    assert opened.facts.table.quorum(1).serving == 4
    answer_roll_call(client, opened, "goran", str(opened.attendee("rolf")))
    answer_roll_call(client, opened, "goran", "here")
    rolf = opened.facts.attendee(opened.attendee("rolf"))
    assert rolf is not None
    assert rolf.replaces_id is None
    assert opened.facts.table.quorum(1).serving == 5


def test_distance_is_answered_at_the_roll_call_and_sound_only_is_kept_rule_f16(
    client: HtmlClient, sign_in: Any, opened: SeedMeeting
) -> None:
    sign_in(client, opened.user("helena"))

    def get_mode() -> Mode:
        attendee = opened.facts.attendee(opened.attendee("karin"))
        assert attendee is not None
        return attendee.mode

    answer_roll_call(client, opened, "karin", "distance")
    assert get_mode() is Mode.VIDEO
    answer_roll_call(client, opened, "karin", "distance")
    assert "På distans" in client.get(build_roll_call_url(opened, "karin")).words
    answer_roll_call(client, opened, "karin", "here")
    assert get_mode() is Mode.IN_ROOM


def test_substitute_button_mentions_an_earlier_departure_rule_sub(
    client: HtmlClient, sign_in: Any, opened: SeedMeeting
) -> None:
    mark_present(opened, "goran", present=False)
    mark_present(opened, "ulla", present=True)
    add_change(opened, "ulla", ChangeKind.LEFT, 58)
    sign_in(client, opened.user("helena"))
    words = client.get(build_roll_call_url(opened, "goran")).words
    assert "Ulla Marklén (Arbetsförmedlingen), närmast i tur, gick efter § 58" in words


def test_invalid_answer_changes_nothing(client: HtmlClient, sign_in: Any, opened: SeedMeeting) -> None:
    sign_in(client, opened.user("helena"))
    before = opened.facts
    answer_roll_call(client, opened, "karin", "kanske")
    assert opened.facts == before
    assert client.get(build_roll_call_url(opened, "helena")).status_code == 404


def test_a_call_costs_a_fixed_number_of_statements(
    client: HtmlClient, sign_in: Any, opened: SeedMeeting, counting: Any
) -> None:
    sign_in(client, opened.user("helena"))
    url = build_roll_call_url(opened, "karin")
    client.get(url)
    with counting() as statements:
        client.get(url)
    assert len(statements) <= STATEMENT_BUDGET, "\n".join(statements)


def test_the_roll_is_called_only_while_the_minutes_are_written(
    client: HtmlClient, sign_in: Any, db_session: Session
) -> None:
    seed_minutes_summoned(db_session)
    sign_in(client, Role.DIRECTOR)
    assert client.get(PAGE).status_code == 404
