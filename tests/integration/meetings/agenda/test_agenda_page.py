"""The one-page agenda without JavaScript: the new row, collapsed rows and buttons."""

from io import BytesIO

import pytest

from app.meetings.agenda.queries.items import agenda
from tests.factories import meetings as make
from tests.integration.meetings.agenda.samples import DAY, item_form, item_id

AGENDA = f"{DAY}/dagordning"
JSON = {"Accept": "application/json"}


def list_headings(session, meeting):
    return [f"{row.label} {row.heading}" for row in agenda.load_agenda(session, meeting.id)]


def test_undo_removes_only_the_pasted_items(office, db_session, meeting):
    for _ in range(2):  # a double click
        response = office.post(f"{AGENDA}/rubriker", data={"headings": "Ny lokal"})
        assert response.location == f"{AGENDA}#nytt-arende"
    before = list_headings(db_session, meeting)
    lines = "1\tSammanträdet öppnas\n2\tBudget\n\n3\t2027 års plan\n4\tÖvriga frågor"

    page = office.post(f"{AGENDA}/rubriker", data={"headings": lines}, follow_redirects=True)

    assert list_headings(db_session, meeting)[3:] == [
        *("4 Val av justerare", "5 Ny lokal", "6 Budget", "7 2027 års plan"),
        *("8 Informationsärenden", "9 Övriga frågor"),
    ]
    for _ in range(2):
        office.post(f"{AGENDA}/angra", data=page.form(f"{AGENDA}/angra"))
        assert list_headings(db_session, meeting) == before


def test_undo_leaves_a_pasted_item_that_somebody_has_written_in(office, db_session, meeting):
    page = office.post(f"{AGENDA}/rubriker", data={"headings": "Ett\nTvå"}, follow_redirects=True)
    undo = page.form(f"{AGENDA}/angra")
    item = f"{AGENDA}/{undo['item_id'][1]}"
    form = office.get(item, follow_redirects=True).form()
    office.post(item, data=form | {"background": "Kollegans text"})

    office.post(f"{AGENDA}/angra", data=undo)

    assert list_headings(db_session, meeting)[3:6] == [*("4 Val av justerare", "5 Två", "6 Informationsärenden")]


def test_heading_under_other_questions_is_numbered_as_a_sub_item(office, db_session, meeting):
    path = f"{AGENDA}/rubriker?under=ovriga"
    form = office.get(f"{AGENDA}?under=ovriga").form(path)

    office.post(path, data=form | {"headings": "Julbord"})

    assert list_headings(db_session, meeting)[-2:] == ["6 Övriga frågor", "6 a Julbord"]


@pytest.mark.parametrize("text", ["•", "Budget\n" + "x" * 301, "Rad\n" * 60 + "Rad"], ids=["empty", "long", "many"])
def test_a_refused_paste_keeps_its_text(office, db_session, meeting, text):
    page = office.post(f"{AGENDA}/rubriker", data={"headings": text})

    assert (page.status_code, page.value("headings")) == (422, text)
    assert len(list_headings(db_session, meeting)) == 6


def test_a_long_paste_is_refused_before_it_is_parsed(office, meeting):
    for lines, limit in ((2001, "högst 2000 rader"), (26_000, "högst 100000 tecken")):
        page = office.post(f"{AGENDA}/rubriker", data={"headings": "Rad\n" * lines})

        assert (page.status_code, limit in page.words, "60 ärenden" in page.words) == (422, True, False)


def test_renaming_a_collapsed_row_keeps_a_colleagues_text(office, db_session, seed):
    path = f"{AGENDA}/{item_id(db_session, seed, '6')}"
    rename = f"{path}/rubrik"
    row, before = office.get(AGENDA).form(rename), agenda.load_agenda(db_session, seed.id)[5]
    office.post(path, data=item_form(office, path) | {"background": "Kollegans text"})

    assert office.post(rename, data=row | {"heading": "Ny"}, headers=JSON).status_code == 200
    assert office.post(rename, data=row | {"heading": "Annan"}).status_code == 409
    row = office.get(AGENDA).form(rename)
    assert office.post(rename, data=row | {"heading": " "}).status_code == 422
    emptied = office.post(rename, data=row | {"heading": " "}, headers=JSON)
    assert [field["name"] for field in emptied.json["wrong"]] == ["heading"]
    assert office.post(rename, data=row | {"heading": "Nyare"}).status_code == 303

    after = agenda.load_agenda(db_session, seed.id)[5]
    assert (after.heading, after.background) == ("Nyare", "Kollegans text")
    assert (after.clauses, after.case_id) == (before.clauses, before.case_id)


def test_the_open_rows_buttons_save_its_text_first(office, db_session, meeting):
    second = item_id(db_session, meeting, "2")
    path = f"{AGENDA}/{second}"

    def press(**values):
        status = office.post(path, data=item_form(office, path) | values).status_code
        row = next(row for row in agenda.load_agenda(db_session, meeting.id) if row.id == second)
        return status, row.label, row.background, [annex.title for annex in row.annexes]

    files = [(BytesIO(make.PDF), "Offert.pdf"), (BytesIO(make.PDF), "Ritning.pdf")]
    assert press(background="Ett", move="down") == (303, "3", "Ett", [])
    assert press(background="Två", file=(BytesIO(b"MZ"), "fel.pdf")) == (422, "3", "Två", [])
    assert press(background="Tre", offer="0:0") == (303, "3", "Tre", [])
    assert press(background="Fyra", file=files) == (303, "3", "Fyra", ["Offert", "Ritning"])


def test_autosave_updates_the_warnings(office, db_session, meeting):
    office.post(f"{AGENDA}/rubriker", data={"headings": "Budget\nLokal\nPlan"})
    path = f"{AGENDA}/{item_id(db_session, meeting, '5')}"
    assert "Ärende 5, 6 och 7 har inget förslag" in office.get(AGENDA).words

    saved = office.post(path, data=item_form(office, path) | {"clauses-0": "anta"}, headers=JSON)

    assert "Ärende 6 och 7 har inget förslag" in saved.json["regions"]["kontroller"]


def test_a_member_reads_the_sent_agenda_and_has_no_fields(db_session, world, seed, as_user):
    make.send_summons(db_session, world, seed)
    member = as_user(world.board_users[2])

    page = member.get(f"{AGENDA}?oppen={item_id(db_session, seed, '6')}")

    assert (page.status_code, page.tree.findall(".//main//form")) == (200, [])
    assert member.post(f"{AGENDA}/rubriker", data={"headings": "Eget"}).status_code == 403


def test_a_pasted_agenda_is_merged_and_its_close_stays_last(office, db_session, meeting):
    lines = "1. Mötets öppnande\n2. Hyran. Informationsärende\na) Brev, bilaga 1\n3. Övrigt\na) Fest\n4. Avslutning"
    for text in (lines, lines, "Avtal"):
        office.post(f"{AGENDA}/rubriker", data={"headings": text})
    office.post(AGENDA, data={"do": f"up:{item_id(db_session, meeting, '9')}"})

    assert list_headings(db_session, meeting)[4:] == [
        *("5 Hyran", "5 a Brev", "6 Avtal", "7 Informationsärenden", "8 Övrigt", "8 a Fest", "9 Avslutning")
    ]
    letter = agenda.load_agenda(db_session, meeting.id)[5]
    assert (letter.kind, letter.background) == ("information", "Bilaga 1")


def test_the_kind_is_changed_on_the_folded_row(office, db_session, meeting):
    office.post(f"{AGENDA}/rubriker", data={"headings": "Tack för i dag"})
    thanks = item_id(db_session, meeting, "5")

    def choose(kind):
        assert office.get(AGENDA).tree.xpath(f"//button[@value='{thanks}:{kind}']")
        office.post(f"{AGENDA}/typ", data={"choice": f"{thanks}:{kind}"})
        return next((r.label, r.kind, r.is_close) for r in agenda.load_agenda(db_session, meeting.id) if r.id == thanks)

    assert choose("election") == ("5", "election", False)
    assert choose("closing") == ("7", "information", True)
    assert choose("decision") == ("7", "decision", False)


@pytest.mark.parametrize(
    ("lines", "is_said"),
    [("Sammanträdet öppnas\nBudget\nÖvriga frågor", False), ("Val av justerare\nBudget\nSammanträdet öppnas", True)],
)
def test_a_paste_says_when_its_order_was_changed(office, meeting, lines, is_said):
    page = office.post(f"{AGENDA}/rubriker", data={"headings": lines}, follow_redirects=True)

    assert ("Ordningen är en annan än i din text" in page.words) == is_said


def test_a_paste_fills_a_fixed_item_but_replaces_nothing_typed(office, db_session, meeting):
    path = f"{AGENDA}/{item_id(db_session, meeting, '4')}"
    typed = {"heading": "Justerare i dag", "presenter": "Åsa Öberg", "planned_minutes": "5", "clauses-0": "utse Bo Alm"}
    office.post(path, data=item_form(office, path) | typed)
    lines = (
        "1. Godkännande av dagordningen, 3 min (föredragande: Eva Ek)\n"
        "Förslag till beslut:\natt fastställa dagordningen\n"
        "2. Val av justerare och tid, 10 min (föredragande: Eva Ek)\nFörslag till beslut:\natt utse Eva Ek\n3. Budget"
    )

    page = office.post(f"{AGENDA}/rubriker", data={"headings": lines}, follow_redirects=True)
    office.post(f"{AGENDA}/angra", data=page.form(f"{AGENDA}/angra"))

    rows = {row.standing: row for row in agenda.load_agenda(db_session, meeting.id)}
    filled = rows["agenda"]
    attesters = rows["attesters"]
    assert (filled.presenter, filled.details.planned_minutes) == ("Eva Ek", 3)
    assert filled.clauses == ("fastställa dagordningen",)
    assert (attesters.heading, attesters.presenter) == ("Justerare i dag", "Åsa Öberg")
    assert (attesters.details.planned_minutes, attesters.clauses) == (5, ("utse Bo Alm",))
    assert (
        f"”{filled.heading}” har fått rubrik, föredragande, minuter och att-satser ur din text. "
        "Ångra tar bara bort de nya ärendena."
    ) in page.words
    assert "”Justerare i dag” behåller rubrik, föredragande, minuter och att-satser som redan stod där." in page.words


def test_a_pasted_closing_heading_with_a_proposal_is_a_decision(office, db_session, meeting):
    lines = "1. Avslutning\nFörslag till beslut:\natt avsluta projektet\n2. Budget"

    office.post(f"{AGENDA}/rubriker", data={"headings": lines})

    row = agenda.load_agenda(db_session, meeting.id)[4]
    assert (row.heading, row.kind, row.clauses) == ("Avslutning", "decision", ("avsluta projektet",))
    assert (row.standing, row.is_close) == ("none", False)
