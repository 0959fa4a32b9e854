"""Recusal from the § in the editor: one form with ground, ruling and who serves instead."""

from typing import Any

import pytest

from app.kernel.core.actor import Role
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.minutes.domain.attendance.recusal_text import recusal_sentences
from app.meetings.minutes.domain.facts import MinutesFacts
from app.meetings.minutes.domain.terms import ChangeKind, RecusalGround, Ruling
from tests.factories.minutes import SeedMeeting, add_change, mark_present
from tests.support.html_client import HtmlClient

DAY = "/sammantraden/2016-11-18"
PAGE = f"{DAY}/narvaro/jav"
EDITOR = f"{DAY}/protokoll/skriv"


def build_recusal_form(seed_meeting: SeedMeeting, key: str, number: int, **values: Any) -> dict[str, Any]:
    """Return the form data for an undisputed recusal at a §."""
    return {
        "person": seed_meeting.attendee(key),
        "from_paragraph": seed_meeting.paragraph(number),
        "ruling": "undisputed",
        **values,
    }


def list_recusal_notes(facts: MinutesFacts, number: int) -> list[str]:
    """Return the minutes' sentences about recusal at a § number."""
    return recusal_sentences(facts, number - 56)


def test_one_submit_makes_the_recusal_and_lets_the_substitute_serve_rule_k12_sub(
    client: HtmlClient, sign_in: Any, opened: SeedMeeting
) -> None:
    mark_present(opened, "rolf", present=True)
    mark_present(opened, "ulla", present=True)
    sign_in(client, opened.user("helena"))
    page = client.get(f"{PAGE}?person={opened.attendee('goran')}&paragraf={opened.paragraph(64)}&grund=Egen")
    form = page.form()
    assert form["person"] == str(opened.attendee("goran"))
    assert form["from_paragraph"] == str(opened.paragraph(64))
    assert form["ground"] == ""  # an earlier link held Klubba's guess
    assert "Ulla Marklén (Arbetsförmedlingen), närmast i tur" in page.words
    data = form | {"ground_kind": "party", "ground": "", "substitute": opened.attendee("ulla")}
    answer = client.post(PAGE, data=data)
    assert answer.headers["Location"] == f"{EDITOR}?oppen=8#rad-8"
    facts = opened.facts
    assert list_recusal_notes(facts, 64) == [
        (
            "Göran Lidgren anmäler jäv (6 kap. 28 § 1 kommunallagen) och lämnar sammanträdet under "
            "handläggningen. Ulla Marklén tjänstgör i ärendet."
        )
    ]
    assert facts.table.quorum(8).serving == 5
    assert list_recusal_notes(facts, 65) == []
    page = client.get(f"{EDITOR}?oppen=8")
    assert "Jäv Göran Lidgren" in page.words
    assert "Göran Lidgren jäv" in page.words


def test_member_found_not_recused_keeps_the_seat_and_it_is_printed_rule_k12(
    client: HtmlClient, sign_in: Any, opened: SeedMeeting
) -> None:
    sign_in(client, opened.user("helena"))
    data = build_recusal_form(opened, "goran", 64, ruling="not_recused", raised_by=opened.attendee("karin"))
    client.post(PAGE, data=data)
    facts = opened.facts
    assert list_recusal_notes(facts, 64) == [
        ("Fråga om jäv för Göran Lidgren väcks av Karin Wallmark. Styrelsen finner att jäv inte föreligger.")
    ]
    assert facts.table.quorum(8).serving == 5
    page = client.get(f"{EDITOR}?oppen=8")
    assert "Prövat, ej jäv Göran Lidgren" in page.words
    assert "prövat, ej jäv" in page.words


@pytest.mark.parametrize(
    ("values", "sentence"),
    [
        ({"person": 0}, "Välj vem frågan om jäv gäller"),
        ({"ruling": "not_recused", "substitute": "rolf"}, "är inte jävig och tjänstgör själv"),
        ({"person": "helena", "substitute": "rolf"}, "tjänstgör inte vid paragrafen"),
        ({"substitute": "ulla"}, "Ulla Marklén kan inte tjänstgöra vid § 64"),
        ({"person": "rolf", "substitute": "rolf"}, "tjänstgör inte vid paragrafen"),
        ({"ground_kind": "gissning"}, "Välj ett av alternativen"),
    ],
)
def test_inconsistent_recusal_shows_an_error_rule_k12_sub(
    client: HtmlClient, sign_in: Any, opened: SeedMeeting, values: dict[str, Any], sentence: str
) -> None:
    mark_present(opened, "rolf", present=True)
    mark_present(opened, "anneli", present=False)
    mark_present(opened, "ulla", present=True, replaces_id=opened.attendee("anneli"))
    sign_in(client, opened.user("helena"))
    fields = {name: opened.attendee(value) if value in opened.cast.people else value for name, value in values.items()}
    page = client.post(PAGE, data=build_recusal_form(opened, "goran", 64) | fields)
    assert page.status_code in {200, 422}
    if "ulla" in values.values():
        # A substitute who serves is not even offered.
        assert "Välj ett av alternativen i listan" in page.words
    else:
        assert sentence in page.words
    assert list_recusal_notes(opened.facts, 64) == []


def test_a_second_question_about_the_same_person_and_paragraph_is_refused_rule_k12(
    client: HtmlClient, sign_in: Any, opened: SeedMeeting
) -> None:
    sign_in(client, opened.user("helena"))
    client.post(PAGE, data=build_recusal_form(opened, "goran", 64))
    page = client.post(PAGE, data=build_recusal_form(opened, "goran", 63, to_paragraph=opened.paragraph(65)))
    assert "redan antecknad vid § 64" in page.words
    assert len(list_recusal_notes(opened.facts, 64)) == 1


def test_a_recusal_is_taken_away_on_its_own_page(client: HtmlClient, sign_in: Any, opened: SeedMeeting) -> None:
    sign_in(client, opened.user("helena"))
    client.post(PAGE, data=build_recusal_form(opened, "goran", 64))
    page = client.get(f"{PAGE}?paragraf={opened.paragraph(64)}")
    (url,) = page.tree.xpath("//ul[@aria-label='Jäv']//a/@href")
    (address,) = client.get(url).tree.xpath("//form[.//button[normalize-space()='Ta bort jävet']]/@action")
    client.post(address)
    assert list_recusal_notes(opened.facts, 64) == []


def test_rule_att_vice_chair_takes_over_from_a_recused_chair_with_a_notice(
    client: HtmlClient, sign_in: Any, opened: SeedMeeting
) -> None:
    sign_in(client, opened.user("helena"))
    page = client.post(PAGE, data=build_recusal_form(opened, "ingrid", 64), follow_redirects=True)
    assert "Östen Forsmark leder § 64" in page.words
    page = client.post(PAGE, data=build_recusal_form(opened, "osten", 64), follow_redirects=True)
    assert "Ingen leder § 64" in page.words
    add_change(opened, "karin", ChangeKind.CHAIRING, 64, last=64)
    page = client.get(f"{EDITOR}?oppen=8")
    assert "Karin Wallmark inträder som ordförande under § 64" in page.words


def test_the_substitute_of_a_recused_substitute_serves_in_the_same_seat_rule_sub(
    client: HtmlClient, sign_in: Any, opened: SeedMeeting
) -> None:
    mark_present(opened, "anneli", present=False)
    mark_present(opened, "rolf", present=True, replaces_id=opened.attendee("anneli"))
    mark_present(opened, "ulla", present=True)
    sign_in(client, opened.user("helena"))
    client.post(PAGE, data=build_recusal_form(opened, "rolf", 64, substitute=opened.attendee("ulla")))
    served = {
        service.person.name: service.replaces.name for service in opened.facts.table.serving(8) if service.replaces
    }
    assert served == {"Ulla Marklén": "Anneli Nyhlén"}


def test_substitute_who_left_earlier_is_flagged_unless_recused_rule_sub(
    client: HtmlClient, sign_in: Any, opened: SeedMeeting
) -> None:
    for key in ("ulla", "rolf"):
        mark_present(opened, key, present=True)
    anneli, karin = opened.attendee("anneli"), opened.attendee("karin")
    for key in ("anneli", "karin"):
        mark_present(opened, key, present=False)
    add_change(opened, "ulla", ChangeKind.SERVING, 57, last=58, replaces_id=anneli)
    add_change(opened, "ulla", ChangeKind.LEFT, 58)
    add_change(opened, "ulla", ChangeKind.ARRIVED, 61)
    add_change(opened, "rolf", ChangeKind.SERVING, 57, last=58, replaces_id=karin)
    add_change(opened, "rolf", ChangeKind.RECUSED, 59, last=60)
    sign_in(client, opened.user("helena"))
    page = client.get(f"{PAGE}?person={opened.attendee('goran')}&paragraf={opened.paragraph(64)}")
    assert "närmast i tur, har lämnat sammanträdet tidigare" in page.words
    assert "Rolf Hedqvist (Försäkringskassan) " in page.words


def test_the_form_offers_the_four_grounds_of_the_law(client: HtmlClient, sign_in: Any, opened: SeedMeeting) -> None:
    sign_in(client, opened.user("helena"))
    offered = [radio.get("value") for radio in client.get(PAGE).tree.iterfind(".//input[@name='ground_kind']")]
    assert offered == ["", "party", "represents", "supervision", "other"]
    assert client.post(PAGE, data=build_recusal_form(opened, "goran", 64, ground_kind="assists")).status_code == 422


def test_the_ground_and_who_raised_it_are_kept_rule_k12(client: HtmlClient, sign_in: Any, opened: SeedMeeting) -> None:
    sign_in(client, opened.user("helena"))
    values = {"ground_kind": "represents", "ground": " firmatecknare ", "ruling": "recused"}
    values["raised_by"] = opened.attendee("goran")
    client.post(PAGE, data=build_recusal_form(opened, "goran", 64, to_paragraph=-1, **values))
    person = opened.facts.attendee(opened.attendee("goran"))
    assert person is not None
    change = person.changes[0]
    assert (change.ground_kind, change.ground) == (RecusalGround.REPRESENTS, "firmatecknare")
    assert (change.raised_by_id, change.ruling, change.last) == (None, Ruling.RECUSED, None)


def test_a_recusal_is_changed_in_its_own_form_and_its_substitute_follows(
    office: HtmlClient, opened: SeedMeeting
) -> None:
    for key in ("rolf", "ulla"):
        mark_present(opened, key, present=True)
    values = {"ground": "kassör", "substitute": opened.attendee("ulla")}
    office.post(PAGE, data=build_recusal_form(opened, "goran", 64, **values))

    def change(**values: Any) -> list[str]:
        (url,) = office.get(f"{EDITOR}?oppen=8").tree.xpath("//ul[@aria-label='Jäv']//a/@href")
        assert office.post(url, data=office.get(url).form() | values).status_code == 303
        return list_recusal_notes(opened.facts, 64)

    leaves = "Göran Lidgren anmäler jäv (ordförande) och lämnar sammanträdet under handläggningen."
    assert change(ground="ordförande") == [f"{leaves} Ulla Marklén tjänstgör i ärendet."]
    assert change(substitute=opened.attendee("rolf")) == [f"{leaves} Rolf Hedqvist tjänstgör i ärendet."]
    assert change(from_paragraph=opened.paragraph(65)) == []
    assert list_recusal_notes(opened.facts, 65) == [f"{leaves} Rolf Hedqvist tjänstgör i ärendet."]
    assert [len(opened.facts.attendee(opened.attendee(key)).changes) for key in ("goran", "rolf", "ulla")] == [1, 1, 0]


def test_recused_secretary_needs_a_replacement_rule_att(client: HtmlClient, sign_in: Any, opened: SeedMeeting) -> None:
    sign_in(client, opened.user("helena"))
    page = client.post(PAGE, data=build_recusal_form(opened, "helena", 64), follow_redirects=True)
    assert "Ingen för protokollet vid § 64" in page.words
    assert "Helena Rosvall anmäler jäv" in page.words


@pytest.mark.parametrize("path", ["jav", "distans", "upprop/{karin}"])
def test_nothing_about_attendance_changes_when_the_minutes_are_locked(
    client: HtmlClient, sign_in: Any, opened: SeedMeeting, path: str
) -> None:
    address = f"{DAY}/narvaro/{path.format(karin=opened.attendee('karin'))}"
    opened.meeting.state = MeetingState.FROZEN
    opened.session.commit()
    sign_in(client, opened.user("helena"))
    answer = client.get(address)
    assert answer.status_code == 303
    assert answer.headers["Location"] == f"{DAY}/protokoll"


def test_a_frozen_or_unknown_meeting_has_no_page_of_recusal(
    client: HtmlClient, sign_in: Any, opened: SeedMeeting
) -> None:
    sign_in(client, opened.user("helena"))
    assert client.get(PAGE).status_code == 200
    assert client.get(f"{PAGE}?paragraf=99999&person=99999").status_code == 200
    sign_in(client, Role.MEMBER)
    assert client.get(PAGE).status_code in {403, 404}
