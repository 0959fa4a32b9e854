"""The review pages for signers, the office and outsiders (rules K7, UNL, O5)."""

from datetime import UTC, datetime

import pytest
from sqlalchemy import select

from app.association.reminders.models import Reminder, ReminderMessage
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.review import queries
from app.meetings.review.queries import list_meetings_with_open_comments
from tests.factories import cycle
from tests.integration.meetings.review.test_round import add_comment, build_actor, change_background, send_back
from tests.support.paper import map_notes

PAGE = "/sammantraden/2016-11-18/granskning"


def freeze_minutes(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    db_session.commit()
    return meeting, version, f"{PAGE}/{version.id}"


def test_a_signer_reads_the_text_with_both_dates_and_is_noted_as_a_reader(db_session, world, as_user):
    _meeting, version, page = freeze_minutes(db_session, world)

    text = as_user(world.chair).get(page).text

    assert "Granskning av protokollet från den 18 november 2016" in text
    assert "Förlängning av tre insatser" in text
    assert "21 november 2016" in text
    assert "2 december 2016" in text
    assert "Påminnelser skickas från 28 november 2016" in text
    assert "syns för alla som justerar och för kansliet" in text
    assert queries.has_read(db_session, version_id=version.id, person_id=world.chair.person_id)


def test_url_without_a_version_shows_the_newest(db_session, world, as_user):
    freeze_minutes(db_session, world)

    assert as_user(world.director).get(PAGE).status_code == 200
    assert as_user(world.director).get("/sammantraden/2016-11-19/granskning").status_code == 404


def test_there_is_no_round_before_anything_is_frozen(db_session, world, as_user):
    cycle.create_closed_meeting(db_session, world)
    db_session.commit()

    assert as_user(world.director).get(PAGE).status_code == 404


@pytest.mark.parametrize("who", ["vice_chair", "auditor"])
def test_rule_o5_review_is_hidden_from_non_signers(db_session, world, as_user, who):
    _meeting, version, page = freeze_minutes(db_session, world)
    comment = add_comment(db_session, world, version)
    db_session.commit()
    browser = as_user(getattr(world, who))

    assert browser.get(page).status_code == 404
    assert browser.get(PAGE).status_code == 404
    for act in ("kommentera", "klar", "inte-klar", "skicka-tillbaka"):
        assert browser.post(f"{page}/{act}", data={"text": "Hej", "place": "0"}).status_code == 404
    response = browser.post(f"{PAGE}/kommentar/{comment.id}/atgardad")
    assert response.status_code in {403, 404}
    assert "Klockslaget" not in response.text


def test_a_version_of_another_meeting_is_not_found(db_session, world, as_user):
    _meeting, version, _page = freeze_minutes(db_session, world)
    cycle.create_frozen_minutes(db_session, world, cycle.date(2016, 12, 9))
    comment = add_comment(db_session, world, version)
    db_session.commit()
    browser = as_user(world.director)

    assert browser.get(f"/sammantraden/2016-12-09/granskning/{version.id}").status_code == 404
    wrong = f"/sammantraden/2016-12-09/granskning/kommentar/{comment.id}/atgardad"
    assert browser.post(wrong).status_code == 404


def test_a_comment_is_written_at_a_paragraph_and_seen_by_the_others(db_session, world, as_user):
    _meeting, _version, page = freeze_minutes(db_session, world)

    response = as_user(world.chair).post(f"{page}/kommentera", data={"place": "5", "text": "Insatsen heter Coachen."})

    assert response.status_code == 303
    assert response.headers["Location"].endswith("#granska-5")
    page_text = as_user(world.board_users[2]).get(page).text
    assert "Insatsen heter Coachen." in page_text
    assert "§ 5: 1 inte avslutad" in page_text


def test_a_comment_on_the_front_page(db_session, world, as_user):
    _meeting, _version, page = freeze_minutes(db_session, world)

    browser = as_user(world.administrator)
    browser.post(f"{page}/kommentera", data={"place": "0", "text": "Platsen är fel."})

    assert "Platsen är fel." in browser.get(page).text


def test_an_empty_comment_is_refused_at_its_place(db_session, world, as_user):
    _meeting, _version, page = freeze_minutes(db_session, world)

    answer = as_user(world.chair).post(f"{page}/kommentera", data={"place": "5", "text": " "})

    assert answer.status_code == 422
    assert 'href="#kommentar-5"' in answer.text
    assert "Skriv en kommentar." in answer.text


@pytest.mark.parametrize("place", ["", "x", "77", "99999999999"])
def test_comment_on_an_unknown_paragraph_is_not_found(db_session, world, as_user, place):
    _meeting, _version, page = freeze_minutes(db_session, world)

    answer = as_user(world.chair).post(f"{page}/kommentera", data={"place": place, "text": "Hej"})

    assert answer.status_code == 404


def test_a_comment_on_a_version_that_is_unlocked_meanwhile_is_kept_on_the_page(db_session, world, as_user):
    _meeting, version, page = freeze_minutes(db_session, world)
    send_back(db_session, version, world.board_users[2])
    db_session.commit()

    answer = as_user(world.chair).post(f"{page}/kommentera", data={"place": "0", "text": "Hej du"})

    assert answer.status_code == 422
    assert "Den här lydelsen granskas inte längre." in answer.text
    assert "Hej du" in answer.text


def test_signer_sets_and_removes_the_ready_mark(db_session, world, as_user):
    _meeting, _version, page = freeze_minutes(db_session, world)
    browser = as_user(world.chair)

    assert browser.post(f"{page}/klar").status_code == 303
    assert "Du har klarmarkerat" in browser.get(page).text
    assert browser.post(f"{page}/inte-klar").status_code == 303
    assert "Du har klarmarkerat" not in browser.get(page).text


def test_ready_mark_on_an_unlocked_version_is_refused(db_session, world, as_user):
    _meeting, version, page = freeze_minutes(db_session, world)
    send_back(db_session, version, world.board_users[2])
    db_session.commit()

    answer = as_user(world.chair).post(f"{page}/klar")

    assert answer.status_code == 422
    assert "Den här lydelsen granskas inte längre." in answer.text


def test_rule_unl_a_signer_sends_the_minutes_back_and_the_secretary_sees_why(db_session, world, as_user):
    _meeting, version, page = freeze_minutes(db_session, world)
    add_comment(db_session, world, version, paragraph_id=queries.map_paragraph_ids(db_session, version.meeting_id)[5])
    db_session.commit()
    attester = as_user(world.board_users[2])

    empty = attester.post(f"{page}/skicka-tillbaka", data={"reason": ""})
    sent = attester.post(f"{page}/skicka-tillbaka", data={"reason": "Namnet är fel."})

    assert (empty.status_code, sent.status_code) == (422, 303)
    assert "Sekreteraren rättar texten." in attester.get(page).text
    office = as_user(world.director)
    assert "Kent Arvidsson har skickat tillbaka protokollet" in office.get(page).text
    assert "Kent Arvidsson skickade tillbaka det" in office.get("/oversikt").text
    written = office.get("/sammantraden/2016-11-18/protokoll/skriv?oppen=5").text
    assert "Klockslaget stämmer inte." in written
    assert "<strong>Bo Almqvist</strong>" in written
    workspace = office.get("/sammantraden/2016-11-18").text
    assert "1 kommentar är inte avslutad" in workspace
    assert "Återsänt till sekreteraren" in office.get("/sammantraden/2016-11-18/efter").text


def test_secretary_resolves_a_comment_from_the_editor(db_session, world, as_user):
    _meeting, version, page = freeze_minutes(db_session, world)
    place = queries.map_paragraph_ids(db_session, version.meeting_id)[5]
    comment = add_comment(db_session, world, version, paragraph_id=place)
    send_back(db_session, version, world.chair)
    db_session.commit()
    office = as_user(world.director)

    response = office.post(f"{PAGE}/kommentar/{comment.id}/atgardad")

    assert response.headers["Location"].endswith("/protokoll/skriv?oppen=5#rad-5")
    assert "Klockslaget stämmer inte." not in office.get(response.headers["Location"]).text
    assert "av Maj Lindell" in office.get(page).text
    office.post(f"{PAGE}/kommentar/{comment.id}/oppna")
    assert "Inte avslutad" in office.get(page).text


def test_office_resolves_a_comment_while_the_minutes_are_frozen(db_session, world, as_user):
    _meeting, version, _page = freeze_minutes(db_session, world)
    place = queries.map_paragraph_ids(db_session, version.meeting_id)[5]
    rows = [add_comment(db_session, world, version, paragraph_id=paragraph_id) for paragraph_id in (place, None)]
    db_session.commit()
    office = as_user(world.director)

    responses = [office.post(f"{PAGE}/kommentar/{row.id}/atgardad") for row in rows]

    assert [response.headers["Location"].rpartition("#")[2] for response in responses] == ["granska-5", "granska-0"]
    signer = as_user(world.board_users[2])
    assert signer.post(f"{PAGE}/kommentar/{rows[0].id}/oppna").status_code in {403, 404}


def test_signing_page_shows_the_status_of_the_signers_comments(db_session, world, as_user):
    _meeting, version, page = freeze_minutes(db_session, world)
    sign = "/sammantraden/2016-11-18/justering"
    chair, office = as_user(world.chair), as_user(world.director)
    assert map_notes(chair.get(sign).text) == {}
    chair.post(f"{page}/kommentera", data={"place": "5", "text": "Beloppet är fel."})
    chair.post(f"{page}/kommentera", data={"place": "0", "text": "Vi började kl. 10."})
    office.post(f"{page}/kommentera", data={"place": "5", "text": "Det står så i beslutet."})
    resolved = queries.list_comments(db_session, version)[1]
    office.post(f"{PAGE}/kommentar/{resolved.id}/atgardad")

    notes = map_notes(chair.get(sign).text)

    assert [(note.title, note.text) for note in notes.values()] == [
        (
            "Din kommentar om § 5",
            (
                "Du: ”Beloppet är fel.” Maj Lindell: ”Det står så i beslutet.” "
                "Inte avslutad. Justerar du nu gäller texten som den står."
            ),
        )
    ]
    assert notes["comments:5"].links == {"Svara på kommentaren": f"{page}#granska-5"}
    assert [note.title for note in map_notes(office.get(sign).text).values()] == ["Din kommentar om § 5"]
    assert [note.title for note in map_notes(as_user(world.board_users[2]).get(sign).text).values()] == [
        "Kommentar om § 5"
    ]


def test_the_next_version_shows_each_signer_what_has_changed_since_they_read(db_session, world, as_user):
    meeting, version, page = freeze_minutes(db_session, world)
    chair = as_user(world.chair)
    chair.get(page)
    send_back(db_session, version, world.chair)
    change_background(db_session, world, meeting, "Tre insatser förlängs till sommaren.")
    again = minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting)
    db_session.commit()

    summary = as_user(world.director).get(f"{PAGE}/{again.id}").text
    reader_page = chair.get(f"{PAGE}/{again.id}").text
    unread = as_user(world.board_users[2]).get(f"{PAGE}/{again.id}").text

    summary_line = "Läste version 1 den 21 november 2016; § 5 har ändrats sedan dess."
    assert summary_line in summary
    assert "Texten har ändrats sedan du läste version 1" in reader_page
    assert "<ins>" in reader_page
    assert "till sommaren" in reader_page
    assert "Texten har ändrats" not in unread
    assert "<ins>" not in unread


def test_unchanged_new_version_is_reported_as_unchanged(db_session, world, as_user):
    meeting, version, page = freeze_minutes(db_session, world)
    chair = as_user(world.chair)
    chair.get(page)
    send_back(db_session, version, world.chair)
    minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting)
    db_session.commit()

    assert "inget har ändrats sedan dess" in as_user(world.director).get(PAGE).text
    assert "Inget har ändrats sedan du läste version 1" in chair.get(PAGE).text


def test_office_sees_which_signer_has_no_email(db_session, world, as_user):
    world.chair.person.email = ""
    _meeting, _version, page = freeze_minutes(db_session, world)

    assert "Kan inte nås med e-post" in as_user(world.administrator).get(page).text
    assert "Kan inte nås med e-post" not in as_user(world.board_users[2]).get(page).text


def test_rule_k7_overdue_attestation_is_flagged_on_the_page_and_to_the_office(db_session, world, as_user, clock):
    meeting, version, page = freeze_minutes(db_session, world)
    cycle.sign(db_session, meeting, version, world.director)
    db_session.commit()
    late = f"{world.chair.person.name} har inte justerat protokollet från den 18 november 2016"
    assert late not in as_user(world.administrator).get("/oversikt").text

    clock.stop(datetime(2016, 12, 1, 11, 0, tzinfo=UTC))
    assert "Snart sista dagen" in as_user(world.chair).get(page).text
    clock.stop(datetime(2016, 12, 3, 11, 0, tzinfo=UTC))

    assert "Tiden har gått ut" in as_user(world.chair).get(page).text
    overview = as_user(world.administrator).get("/oversikt/att-gora").text
    assert late in overview
    assert "är försenad" not in overview
    assert late not in as_user(world.chair).get("/oversikt").text


def test_the_task_to_read_a_comment_ends_when_the_minutes_are_signed(db_session, world):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    add_comment(db_session, world, version)
    assert len(list_meetings_with_open_comments(db_session)) == 1

    for user in cycle.signers(world):
        cycle.sign(db_session, meeting, version, user)

    assert list_meetings_with_open_comments(db_session) == []


def test_review_stays_readable_for_signers_after_attestation(db_session, world, as_user):
    meeting, version = cycle.create_frozen_minutes(db_session, world)
    add_comment(db_session, world, version)
    for user in cycle.signers(world):
        cycle.sign(db_session, meeting, version, user)
    db_session.commit()

    text = as_user(world.chair).get(PAGE).text

    assert "Alla har justerat." in text
    assert "Klockslaget stämmer inte." in text
    assert "Spara kommentaren" not in text
    assert "Granskning" not in as_user(world.chair).get("/sammantraden/2016-11-18").text


def test_the_statements_of_the_page_do_not_grow_with_the_paragraphs(db_session, world, as_user, counting):
    _meeting, version, page = freeze_minutes(db_session, world)
    for place in queries.map_paragraph_ids(db_session, version.meeting_id).values():
        add_comment(db_session, world, version, paragraph_id=place)
    db_session.commit()
    browser = as_user(world.administrator)
    browser.get(page)

    with counting() as statements:
        browser.get(page)

    assert len(statements) <= 16, "\n".join(statements)


def test_a_paragraph_attested_at_once_has_a_round_of_its_own(db_session, world, as_user):
    meeting = cycle.create_closed_meeting(db_session, world)
    office = cycle.office(world)
    paragraph = next(p for p in cycle.load_minutes_facts(db_session, meeting).paragraphs if "Förlängning" in p.heading)
    minutes_lock.declare_immediate(db_session, actor=office, meeting=meeting, paragraph_id=paragraph.id)
    version = minutes_lock.freeze_immediate(db_session, actor=office, meeting=meeting, paragraph_id=paragraph.id)
    db_session.commit()
    chair, page = as_user(world.chair), f"{PAGE}/{version.id}"

    text = chair.get(page).text

    assert "Granskning av § 5 i protokollet från den 18 november 2016" in text
    assert '/justering/paragraf/5"' in text
    assert chair.get("/oversikt").text.count("Justera § 5 från den 18 november 2016") == 1
    assert "Förstudie om psykisk hälsa" not in text
    chair.post(f"{page}/kommentera", data={"place": "5", "text": "Fel insats."})
    assert "Fel insats." in as_user(world.director).get(page).text
    response = chair.post(f"{page}/skicka-tillbaka", data={"reason": "Fel insats."})
    assert response.status_code == 303
    assert "Bo Almqvist har skickat tillbaka" in as_user(world.director).get(page).text
    assert version.is_signer(build_actor(world.chair).person_id)


def test_office_has_a_task_until_the_comments_are_resolved(db_session, world, as_user):
    _meeting, version, page = freeze_minutes(db_session, world)
    signer, office = as_user(world.chair), as_user(world.director)
    comment = add_comment(db_session, world, version)
    db_session.commit()

    task_text = "Läs en kommentar till protokollet från den 18 november 2016"
    overview = office.get("/oversikt")
    assert task_text in overview.words
    assert page in overview.text
    assert task_text not in signer.get("/oversikt").words
    office.post(f"{PAGE}/kommentar/{comment.id}/atgardad")
    assert task_text not in office.get("/oversikt").words


def test_signing_page_counts_as_reading_and_shows_later_changes(db_session, world, as_user):
    meeting, version, _ = freeze_minutes(db_session, world)
    chair, signing = as_user(world.chair), "/sammantraden/2016-11-18/justering"
    assert "Du läste version" not in chair.get(signing).words
    assert queries.has_read(db_session, version_id=version.id, person_id=world.chair.person_id)
    send_back(db_session, version, world.chair)
    change_background(db_session, world, meeting, "Tre insatser förlängs till sommaren.")
    minutes_lock.freeze_minutes(db_session, actor=cycle.office(world), meeting=meeting)
    db_session.commit()

    change_notice = chair.get(signing).words.partition("Du läste version 1, och § ")[2]

    assert "har ändrats sedan dess. Jämför lydelserna" in change_notice


def test_a_reminder_goes_to_the_corrected_address(db_session, world, as_user, outbox):
    _meeting, _version, page = freeze_minutes(db_session, world)
    world.chair.person.email = "rattad@example.org"
    db_session.commit()
    office, before = as_user(world.director), len(outbox())
    action = f"{page}/paminn/{world.chair.person_id}"
    assert action in office.get("/sammantraden/2016-11-18/justering").text

    assert office.post(action).status_code == 303
    assert office.post(f"{page}/paminn/{world.auditor.person_id}").status_code >= 400
    assert [message.recipient for message in outbox()[before:]] == ["rattad@example.org"]

    world.chair.person.email = "rattad.igen@example.org"
    db_session.commit()
    assert office.post(action).status_code == 303
    assert [message.recipient for message in outbox()[before + 1 :]] == ["rattad.igen@example.org"]
    listed = db_session.scalars(select(Reminder)).one()  # the day's first stands for both
    assert db_session.scalars(select(ReminderMessage.reminder_id)).all() == [listed.id] * 2


@pytest.mark.both_databases
def test_a_repeated_post_sends_one_reminder_and_a_later_one_another(db_session, world, as_user, outbox, clock):
    _meeting, _version, page = freeze_minutes(db_session, world)
    office, before = as_user(world.director), len(outbox())
    action = f"{page}/paminn/{world.chair.person_id}"

    assert office.post(action).status_code == 303
    for browser in (office, as_user(world.director)):  # no cookie tells of the first post
        assert "Det här gjordes nyss" in browser.post(action).words
    assert len(outbox()) == before + 1

    clock.move(minutes=2)
    assert office.post(action).status_code == 303
    assert len(outbox()) == before + 2
