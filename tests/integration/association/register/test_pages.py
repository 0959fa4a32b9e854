"""The register's pages: who sees them, what they say, and that nothing typed is lost."""

from datetime import date
from io import BytesIO

import pytest

from app.association.register import queries
from app.association.register.domain.records import Confidentiality, RecordDirection
from app.association.register.models import Case
from app.association.register.services import cases as register_cases
from app.association.register.services import marks as register_marks
from app.association.register.services import records as register_records
from app.funding.applications.domain.states import ApplicationState
from app.kernel.core.actor import Role
from tests.factories import applications, meetings, people
from tests.unit.documents.files.files import OLE, PDF


@pytest.fixture
def world(db_session, clock):
    return people.create_world(db_session, logins=False)


@pytest.fixture
def case(db_session, world) -> Case:
    return register_cases.open_case(db_session, actor=None, heading="Ansökan från Älvby kommun")


@pytest.fixture
def auditor(client, sign_in, world):
    """A browser of the auditor's."""
    sign_in(client, world.auditor)
    return client


def case_url(case: Case, rest: str = "") -> str:
    return f"/diarium/{case.id}{rest}"


def register_record(session, case: Case, **values) -> None:
    facts = {
        "direction": RecordDirection.IN,
        "dated": date(2017, 2, 15),
        "counterpart": "Norrsele kommun",
        "content": "Yttrande",
    }
    register_records.register_record(session, actor=None, case_id=case.id, **{**facts, **values})


def test_an_empty_register_says_what_to_do_first(office):
    page = office.get("/diarium")

    assert page.heading == "Ärenden"
    assert "Diariet är tomt" in page.words
    assert "Skapa ärende" in page.words


@pytest.mark.both_databases
def test_list_shows_the_day_of_each_cases_latest_event(office, db_session, case):
    register_record(db_session, case, dated=date(2017, 2, 14), content="Komplettering")
    register_record(db_session, case, dated=date(2017, 2, 1), content="Ansökan, registrerad i efterhand")
    register_cases.open_case(db_session, actor=None, heading="Utan handlingar")
    named = register_cases.open_case(db_session, actor=None, heading="Remiss, ny plan")
    register_record(db_session, named, dated=date(2017, 2, 10), content="Remiss, ny plan")

    days = office.get("/diarium").tree.xpath("//*[@class='list-figure']/text()")

    assert sorted(days) == ["2017-02-10", "2017-02-14", "2017-02-15"]


def test_the_list_shows_cases_with_their_state(office, db_session, case):
    register_record(db_session, case, dated=date(2017, 2, 1))
    mark = Confidentiality("26 kap. 1 § OSL", "Förbundet", date(2017, 2, 15))
    register_marks.mark_case(db_session, actor=None, case_id=case.id, mark=mark)

    page = office.get("/diarium")

    for word in ("2017/0001", "Ansökan från Älvby kommun", "Pågår", "Sekretess", "Sent"):
        assert word in page.words


@pytest.mark.both_databases
def test_list_can_be_filtered_and_shows_an_empty_state(office, case):
    assert "2017/0001" in office.get("/diarium?text=ÄLVBY").words
    assert "2017/0001" not in office.get("/diarium?state=closed").words
    assert "Inga ärenden matchar urvalet" in office.get("/diarium?state=late&year=2017").words
    page = office.get("/diarium?text=%00%07&year=99999&state=annat&sida=-3")
    assert "2017/0001" in page.words
    assert "Inga ärenden" in office.get("/diarium?sida=999999999999").words


@pytest.mark.both_databases
def test_each_group_lists_its_own_cases(office, db_session, world, case):
    closed = register_cases.open_case(db_session, actor=None, heading="Hyra av lokal")
    register_cases.close_case(db_session, actor=None, case_id=closed.id)
    meeting = meetings.create_meeting(db_session, world).case
    new, registered = (
        queries.get_case(db_session, applications.create_application(db_session, state=state).case_id)
        for state in (ApplicationState.SUBMITTED, ApplicationState.REGISTERED)
    )
    all_cases = [case, closed, meeting, new, registered]

    for query, group, listed in (
        ("", "pagaende", [case, new, registered]),
        ("", "avslutade", [closed, meeting]),
        ("?state=closed", "avslutade", [closed]),
        ("?state=meetings", "avslutade", [meeting]),
    ):
        words = office.get(f"/diarium{query}").tree.get_element_by_id(group).text_content()
        assert [candidate for candidate in all_cases if candidate.number in words] == listed, query


def test_a_long_list_has_pages(office, db_session, case, monkeypatch):
    monkeypatch.setattr(queries, "PAGE", 1)
    register_cases.open_case(db_session, actor=None, heading="Nyare")

    first = office.get("/diarium?state=open")
    second = office.get("/diarium?state=open&sida=2")

    assert "Sida 1 Äldre" in first.words
    assert not first.tree.xpath("//a[@rel='prev']")
    assert "sida=2" in first.text
    assert "Ansökan från Älvby kommun" in second.words
    assert "Nyare Sida 2" in second.words


def test_lists_and_cases_cost_the_same_however_long_they_are(office, db_session, case, counting):
    def count_statements(path: str) -> int:
        with counting() as statements:
            office.get(path)
        return len(statements)

    register_record(db_session, case)
    few = count_statements("/diarium"), count_statements(case_url(case))
    for n in range(12):
        new_case = register_cases.open_case(
            db_session, actor=None, heading=f"Ärende {n}", responsible_id=get_office_person_id(db_session)
        )
        register_record(db_session, new_case, dated=date(2017, 2, 1))
        register_record(db_session, case, content=f"Handling {n}")

    assert (count_statements("/diarium"), count_statements(case_url(case))) == few


def get_office_person_id(session) -> int:
    from app.association.organisation.queries import seats as seat_queries

    return seat_queries.list_office_seats(session, date(2017, 2, 15))[0].person_id


def test_a_case_is_opened_from_the_page(office, db_session):
    form = office.get("/diarium/nytt").form()
    form |= {"heading": "Val av revisor", "counterpart": "Region Älvlandet"}

    answer = office.post("/diarium/nytt", data=form, follow_redirects=True)

    assert answer.heading == "2017/0001 Val av revisor"
    assert "Ärendet har fått nummer 2017/0001." in answer.words
    assert "öppnade ärendet 2017/0001" in answer.words
    again = office.post("/diarium/nytt", data=form)
    assert (again.status_code, "nyss sparat samma uppgifter" in again.words) == (422, True)


def test_a_case_without_a_heading_keeps_what_was_typed(office):
    page = office.post("/diarium/nytt", data={"heading": " ", "counterpart": "Norrsele kommun"})

    assert page.status_code == 422
    assert "Fyll i en ärendemening" in page.words
    assert page.value("counterpart") == "Norrsele kommun"


@pytest.mark.parametrize("person", ["999999", "x", "99999999999999999999"])
def test_a_person_who_cannot_be_responsible_is_refused(office, person):
    page = office.post("/diarium/nytt", data={"heading": "Val", "responsible_id": person})

    assert page.status_code in {303, 422}


def test_a_case_is_edited(office, db_session, case):
    form = office.get(case_url(case, "/andra")).form()
    form |= {"heading": "Ansökan om insatsmedel", "responsible_id": str(get_office_person_id(db_session))}

    answer = office.post(case_url(case, "/andra"), data=form, follow_redirects=True)

    assert answer.heading == "2017/0001 Ansökan om insatsmedel"
    assert "Ansvarig: Maj Lindell" in answer.words
    again = office.get(case_url(case, "/andra"))
    assert again.value("responsible_id") == str(get_office_person_id(db_session))
    emptied = office.post(case_url(case, "/andra"), data={**again.form(), "heading": ""})
    assert emptied.status_code == 422


def test_somebody_who_has_left_the_office_can_stay_responsible(office, db_session, case):
    former_employee = people.create_person(db_session, "Nils Avgått")
    case.responsible_id = former_employee.id

    assert office.get(case_url(case, "/andra")).value("responsible_id") == str(former_employee.id)


@pytest.mark.both_databases
def test_concurrent_case_edits_show_both_texts(office, db_session, case):
    form = office.get(case_url(case, "/andra")).form()
    office.post(case_url(case, "/andra"), data={**form, "heading": "Deras"})

    page = office.post(case_url(case, "/andra"), data={**form, "heading": "Min"})

    assert page.status_code == 409
    assert "Deras" in page.words
    assert page.value("heading") == "Min"
    saved = office.post(case_url(case, "/andra"), data=page.form(), follow_redirects=True)
    assert saved.heading == "2017/0001 Min"
    assert "Tidigare lydelse Ärendemening Deras" in saved.words


def test_a_case_is_closed_and_opened_again(office, case):
    closed = office.post(case_url(case, "/avsluta"), follow_redirects=True)
    assert "Avslutat" in closed.words
    assert "Öppna ärendet igen" in closed.words

    opened = office.post(case_url(case, "/oppna"), follow_redirects=True)
    assert "Avsluta ärendet" in opened.words
    twice = office.post(case_url(case, "/oppna"))
    assert twice.status_code == 422
    assert "Ladda om sidan" in twice.words


def record_form(**values) -> dict:
    facts = {
        "direction": "in",
        "dated": "2017-02-15",
        "counterpart": "Norrsele kommun",
        "content": "Yttrande över ansökan",
    }
    return {**facts, **values}


def test_a_record_is_registered_with_its_files_and_they_are_handed_out(office, case):
    assert office.get(case_url(case, "/ny-handling")).value("dated") == "2017-02-15"
    files = [(BytesIO(PDF), "Årets yttrande.pdf"), (BytesIO("Åsa".encode()), "not.txt")]

    page = office.post(case_url(case, "/ny-handling"), data=record_form(file=files), follow_redirects=True)

    for words in ("registrerad som 2017/0001-1", "Yttrande över ansökan", "Från: Norrsele kommun"):
        assert words in page.words
    links = [e.get("href") for e in page.tree.iter("a") if "/fil/" in (e.get("href") or "")]
    answers = [office.get(link) for link in links]
    assert [answer.data for answer in answers] == [PDF, "Åsa".encode()]
    assert "%C3%85rets%20yttrande.pdf" in answers[0].headers["Content-Disposition"]
    assert answers[1].headers["Content-Type"] == "text/plain"
    other = case_url(case, "/handling/2/fil/") + links[0].rpartition("/")[2]
    assert office.get(other).status_code == 404


def test_a_record_needs_no_file(office, case):
    page = office.post(
        case_url(case, "/ny-handling"),
        data=record_form(file=(BytesIO(), ""), direction="internal", counterpart=""),
        follow_redirects=True,
    )

    assert "Upprättad" in page.words


@pytest.mark.parametrize(
    ("values", "words"),
    [
        ({"dated": "2017-06-31"}, "Datumet 2017-06-31 finns inte"),
        ({"dated": "2017-02-16"}, "Datumet 2017-02-16 ligger i framtiden"),
        ({"counterpart": ""}, "vem handlingen kom från"),
        ({"content": ""}, "Fyll i kort vad handlingen gäller"),
        ({"content": "a\x07b"}, "osynliga styrtecken"),
        ({"direction": "åt sidan"}, "Det här behöver rättas"),
    ],
)
def test_a_record_that_cannot_be_registered_keeps_what_was_typed(office, case, values, words):
    page = office.post(case_url(case, "/ny-handling"), data=record_form(**values))

    assert page.status_code == 422
    assert words in page.words
    if "content" not in values:
        assert page.value("content") == "Yttrande över ansökan"


def test_one_empty_file_is_refused_and_nothing_is_kept(office, db_session, case):
    files = [(BytesIO(PDF), "bra.pdf"), (BytesIO(b""), "brev.docx")]

    page = office.post(case_url(case, "/ny-handling"), data=record_form(file=files))

    assert page.status_code == 422
    assert "brev.docx är tom" in page.words
    assert "Välj filerna igen" in page.words
    assert queries.list_records(db_session, case.id) == []


def test_uploaded_msg_file_is_stored_unchanged(office, case):
    data = record_form(file=[(BytesIO(OLE), "Svar från kommunen.msg")])
    page = office.post(case_url(case, "/ny-handling"), data=data, follow_redirects=True)
    (link,) = [a.get("href") for a in page.tree.iter("a") if ".msg" in "".join(a.itertext())]

    download = office.get(link)

    assert download.data == OLE
    assert download.headers["Content-Disposition"].startswith("attachment")


def test_rule_o3_a_case_and_a_record_are_marked_and_the_mark_is_taken_off(office, db_session, case):
    register_record(db_session, case)
    for path in (case_url(case, "/sekretess"), case_url(case, "/handling/1/sekretess")):
        form = office.get(path).form()
        assert form["authority"] == "Samordningsförbundet Älvbygden"
        assert form["marked_on"] == "2017-02-15"
        form["provision"] = "26 kap. 1 § OSL"
        page = office.post(path, data=form, follow_redirects=True)
        assert "26 kap. 1 § OSL" in page.words
        assert office.get(path).value("provision") == "26 kap. 1 § OSL"

        page = office.post(path, data={"do": "unmark"}, follow_redirects=True)
        assert "Sekretessmarkeringen är borttagen" in page.words
    assert "26 kap." not in page.words


@pytest.mark.parametrize(
    ("values", "words"),
    [
        ({"provision": ""}, "Ange vilken bestämmelse"),
        ({"authority": ""}, "Ange vilken myndighet"),
        ({"marked_on": "2017-02-16"}, "ligger i framtiden"),
    ],
)
def test_rule_o3_half_a_mark_is_refused(office, case, values, words):
    path = case_url(case, "/sekretess")
    form = {**office.get(path).form(), "provision": "26 kap. 1 § OSL"}

    page = office.post(path, data={**form, **values})

    assert page.status_code == 422
    assert words in page.words


def test_rule_o1_a_late_record_says_how_late(office, db_session, case):
    register_record(db_session, case, dated=date(2017, 2, 13))
    register_record(db_session, case, dated=date(2017, 2, 6))

    words = office.get(case_url(case)).words

    assert "1 arbetsdag för sent" in words
    assert "6 arbetsdagar för sent" in words


def test_rule_o4_the_log_can_be_exported(auditor, case):
    answer = auditor.get("/diarium/logg-2017.csv")

    assert answer.headers["Content-Type"] == "text/csv"
    assert "öppnade ärendet 2017/0001" in answer.data.decode("utf-8-sig")
    assert auditor.get("/diarium/logg-17.csv").status_code == 404


def test_rule_o5_the_register_is_not_for_the_public(client, case):
    paths = ("/diarium", case_url(case), "/diarium/logg-2017.csv")

    assert {client.get(path).status_code for path in paths} == {303}


@pytest.mark.parametrize("role", [Role.CHAIR, Role.REGULAR, Role.SUBSTITUTE, Role.MEMBER])
def test_the_register_is_for_the_office_and_the_auditors(client, sign_in, case, role):
    sign_in(client, role)

    assert client.get("/diarium").status_code == 403


def test_an_auditor_reads_but_does_not_write(auditor, db_session, case):
    register_record(db_session, case)

    assert "Registrera en handling" not in auditor.get(case_url(case)).words
    assert "Skapa ärende" not in auditor.get("/diarium").words
    for path in ("/diarium/nytt", case_url(case, "/andra"), case_url(case, "/ny-handling")):
        assert auditor.get(path).status_code == 403
    assert auditor.post(case_url(case, "/avsluta")).status_code == 403


@pytest.mark.parametrize("number", ["0", "999", "99999999999999999999", "abc", "-1"])
def test_a_case_that_does_not_exist_is_not_found(office, case, number):
    assert office.get(f"/diarium/{number}").status_code == 404


@pytest.mark.both_databases
@pytest.mark.parametrize(
    ("text", "is_found"),
    [
        ("e-tjänst", True),
        ("E\u2011TJÄNST", True),
        ("480 000", True),
        ("480\u00a0000", True),
        ("Dnr 2017/1", True),
        ("2017/0001", True),
        ("480+000", False),
    ],
)
def test_search_ignores_case_and_special_hyphens_and_spaces(db_session, office, text, is_found):
    heading = "En E\u2011tjänst för 480\u202f000 kr"
    register_cases.open_case(db_session, actor=None, heading=heading)

    page = office.get("/diarium", query_string={"text": text})

    assert ("tjänst för" in " ".join(page.words.split())) is is_found
