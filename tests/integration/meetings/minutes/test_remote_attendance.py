"""Remote participation and the decision that permits it (rule F16)."""

from datetime import timedelta
from typing import Any

from app.meetings.agenda.models import Meeting
from app.meetings.minutes.domain.attendance.attendance_sentences import presence_sentences
from app.meetings.minutes.domain.terms import Mode
from app.meetings.minutes.models import Minutes
from app.meetings.minutes.services.attendance import roll_call
from app.meetings.minutes.services.attendance.roll_call import ModeMark
from tests.factories.minutes import SeedMeeting
from tests.support.html_client import HtmlClient

DAY = "/sammantraden/2016-11-18"
PAGE = f"{DAY}/narvaro/distans"


def get_field_prefix(form: dict[str, str], attendance_id: int) -> str:
    """Return the name prefix of one attendee's form fields."""
    field_name = next(
        name for name, value in form.items() if name.endswith("-attendance_id") and value == str(attendance_id)
    )
    return field_name.removesuffix("attendance_id")


def create_earlier_minutes(seed_meeting: SeedMeeting) -> Minutes:
    """Create an earlier meeting of the same body and return its minutes."""
    current_meeting = seed_meeting.meeting
    columns = {c.name for c in Meeting.__table__.columns} - {"id", "day", "version_id", "calendar_uid"}
    values = {name: getattr(current_meeting, name) for name in columns}
    values["held_on"] = current_meeting.held_on - timedelta(days=60)
    meeting = Meeting(**values, calendar_uid="earlier")
    seed_meeting.session.add(meeting)
    seed_meeting.session.flush()
    minutes = Minutes(meeting_id=meeting.id, opened_at=None, closed_at=None, attestation_on=None, attestation_time=None)
    seed_meeting.session.add(minutes)
    return minutes


def test_one_page_records_remote_attendees_reasons_and_basis_rule_f16(
    client: HtmlClient, sign_in: Any, opened: SeedMeeting
) -> None:
    sign_in(client, opened.user("helena"))
    form = client.get(PAGE).form()
    karin, goran = (get_field_prefix(form, opened.attendee(key)) for key in ("karin", "goran"))
    form |= {
        "basis": "styrelsens beslut den 12 februari 2016, § 8",
        f"{karin}mode": "audio",
        f"{karin}reason": "att bilden inte fungerade",
        f"{goran}mode": "video",
        f"{goran}reason": "skrivs inte ut",
    }
    page = client.post(PAGE, data=form, follow_redirects=True)
    assert "har ändrats till" in client.post(PAGE, data=form | {f"{karin}mode": "video"}).words
    assert "Med stöd av styrelsens beslut den 12 februari 2016, § 8." in page.words
    assert client.get(PAGE).tree.xpath("normalize-space(//label[@for='basis'])") == "Beslutet som tillåter distans"
    facts = opened.facts
    karin_is_heard = "Karin Wallmark deltar på distans med enbart ljud med hänvisning till att bilden inte fungerade."
    assert presence_sentences(facts, 1) == [
        karin_is_heard,
        "Göran Lidgren deltar på distans med ljud och bild.",
        "Deltagandet på distans sker med stöd av styrelsens beslut den 12 februari 2016, § 8.",
    ]
    assert presence_sentences(facts, 2) == []


def test_freezing_asks_for_the_decision_and_the_reason_with_a_link_there_rule_f16(
    client: HtmlClient, sign_in: Any, opened: SeedMeeting
) -> None:
    mark = ModeMark(opened.attendee("karin"), Mode.AUDIO)
    roll_call.set_distance(opened.session, actor=opened.actor, meeting=opened.meeting, basis=" ", marks=[mark])
    sign_in(client, opened.user("helena"))
    page = client.get(f"{DAY}/las")
    assert "det framgår inte vilket beslut som tillåter det" in page.words
    assert "Karin Wallmark deltar med enbart ljud. Ange varför." in page.words
    assert f'href="{PAGE}#basis"' in page.text
    assert "Beslutet som tillåter det saknas" in client.get(f"{DAY}/narvaro").words


def test_the_decision_is_remembered_from_the_earlier_meeting_until_it_is_saved_rule_f16(
    client: HtmlClient, sign_in: Any, opened: SeedMeeting
) -> None:
    earlier_minutes = create_earlier_minutes(opened)
    earlier_minutes.distance_basis = "arbetsordningen, 7 §"
    opened.session.commit()
    sign_in(client, opened.user("helena"))
    page = client.get(PAGE)
    assert page.value("basis") == "arbetsordningen, 7 §"
    assert "hämtat från ett tidigare sammanträde" in page.words
    assert opened.facts.distance_basis == ""
    client.post(PAGE, data=page.form())
    assert opened.facts.distance_basis == "arbetsordningen, 7 §"


def test_saving_the_same_again_changes_nothing_and_long_texts_are_refused(
    client: HtmlClient, sign_in: Any, opened: SeedMeeting
) -> None:
    sign_in(client, opened.user("helena"))
    before = opened.facts
    form = client.get(PAGE).form()
    assert client.post(PAGE, data=form).status_code == 303
    assert opened.facts == before
    assert client.post(PAGE, data=form | {"basis": "x" * 201}).status_code == 422


def test_a_persons_own_page_takes_the_reason_for_sound_only_rule_f16(
    client: HtmlClient, sign_in: Any, opened: SeedMeeting
) -> None:
    sign_in(client, opened.user("helena"))
    url = f"{DAY}/narvaro/{opened.attendee('karin')}/uppgifter"
    fields = {"capacity": "regular", "mode": "audio", "mode_reason": "bilden bröts"}
    client.post(url, data=fields)
    attendee = opened.facts.attendee(opened.attendee("karin"))
    assert attendee is not None
    assert (attendee.mode, attendee.mode_reason) == (Mode.AUDIO, "bilden bröts")
    client.post(url, data=fields | {"mode": "video"})
    attendee = opened.facts.attendee(opened.attendee("karin"))
    assert attendee is not None
    assert (attendee.mode, attendee.mode_reason) == (Mode.VIDEO, "")
