"""The papers page: contents, change marks, access and statement counts."""

from functools import partial

import pytest

from app.documents.files import services as files
from app.documents.files.models import PdfCopy
from app.documents.files.services.templates import load_sample
from app.documents.kinds import BEREDNINGSUNDERLAG, KALLELSE
from app.kernel.core.actor import Role
from app.kernel.database.storage import get_storage
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.items.agenda import ItemDetails, ItemKind
from app.meetings.agenda.queries.items import agenda
from app.meetings.agenda.queries.summons import deliveries
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items.agenda import add_item, remove_item
from app.meetings.agenda.services.summons import send_summons
from tests.factories import meetings as make

DAY = "/sammantraden/2017-02-24"
PAGE = f"{DAY}/las-handlingar"
STATEMENT_BUDGET_WITH_CHANGES = 12  # whether the newest summons has been opened is asked too
PNG = b"\x89PNG\r\n\x1a\n" + b"\x00" * 24


@pytest.fixture
def add(db_session, director, meeting):
    """``add("namn.txt", innehåll)`` puts an annex on the first item."""

    def add_annex(filename, content, **values):
        return annex_files.add_annex(
            db_session,
            actor=director,
            meeting=meeting,
            item_id=agenda.load_agenda(db_session, meeting.id)[0].id,
            filename=filename,
            content=content,
            **values,
        )

    return add_annex


@pytest.fixture
def send(db_session, world, meeting):
    """``send()`` sends a revised summons: others read what was sent."""
    return partial(make.send_summons, db_session, world, meeting)


class TestContents:
    def test_every_item_with_background_proposal_and_papers(self, member, db_session, meeting):
        page = member.get(PAGE)

        assert page.heading == "Handlingar till styrelsen fredag 24 februari 2017"
        for item in agenda.load_agenda(db_session, meeting.id):
            assert f"{item.label}. {item.heading}" in page.words
            assert all(" ".join(clause.split()) in page.words for clause in item.clauses)
        links = [a.get("href") for a in page.tree.iter("a") if "data-paper" in a.attrib]
        assert len(links) == 8
        assert all(member.get(link).status_code == 200 for link in links)

    def test_an_election_says_what_how_many_and_for_what_term(self, member, db_session, director, meeting, send):
        details = ItemDetails(election_of="revisorer", election_count=2, election_term="för 2018")
        add_item(
            db_session,
            actor=director,
            meeting=meeting,
            heading="Val av revisorer",
            kind=ItemKind.ELECTION,
            details=details,
        )
        send()

        assert "Väljs: två revisorer, för 2018" in member.get(PAGE).words

    def test_table_of_contents_links_to_every_item(self, member, db_session, meeting):
        page = member.get(PAGE)
        (contents,) = [n for n in page.tree.iter("nav") if n.get("aria-label") == "Innehåll"]

        expected_hrefs = [
            href
            for item in agenda.load_agenda(db_session, meeting.id)
            for href in (f"#arende-{item.id}", *(f"#bilaga-{annex.number}" for annex in item.annexes))
        ]
        assert [a.get("href") for a in contents.iter("a")] == expected_hrefs

    def test_pictures_and_texts_open_in_the_browser_and_others_are_saved(self, member, add, send):
        numbers = {
            name: add(name, content).number
            for name, content in (
                ("karta.png", PNG),
                ("anteckning.txt", "Åtgärder".encode()),
                ("gammal.txt", "Åtgärder".encode("cp1252")),
                ("bred.txt", "Åtgärder".encode("utf-16")),
                ("dos.txt", "Åtgärder".encode("cp850")),
                ("tal.csv", b"a;b\n1;2\n"),
                ("underlag.pdf", make.PDF),
            )
        }
        send()
        page = member.get(PAGE)
        assert "Läs bilaga" in page.words
        (picture,) = [i for i in page.tree.iter("img") if "/sida/" not in i.get("src")]
        assert member.get(picture.get("src")).data == PNG

        responses = {name: member.get(f"{PAGE}/bilaga/{n}") for name, n in numbers.items()}
        for response in responses.values():
            assert response.headers["Content-Disposition"].startswith("inline")
            assert response.headers["X-Content-Type-Options"] == "nosniff"
            assert "script-src" not in response.headers["Content-Security-Policy"]
        for name in ("anteckning.txt", "gammal.txt", "bred.txt", "dos.txt"):
            assert responses[name].headers["Content-Type"] == "text/plain; charset=utf-8"
            assert responses[name].data.decode("utf-8-sig") == "Åtgärder"
        assert responses["tal.csv"].headers["Content-Type"] == "text/plain; charset=utf-8"
        assert responses["underlag.pdf"].headers["Content-Type"] == "application/pdf"
        seed = member.get(f"{PAGE}/bilaga/1")
        if seed.headers["Content-Type"].startswith("application/vnd"):
            assert seed.headers["Content-Disposition"].startswith("attachment")

    def test_a_word_file_that_has_become_pdf_for_a_packet_is_read_in_the_browser(
        self, member, db_session, app, add, send
    ):
        annex = add("underlag.docx", files.read_disk_template(KALLELSE))
        send()
        address = f"{PAGE}/bilaga/{annex.number}/pdf"
        assert member.get(address).status_code == 404
        assert f"Hämta bilaga {annex.number}" in member.get(PAGE).words

        sha256 = annex.file_version.sha256
        copy = PdfCopy(source_sha256=sha256, pdf_sha256=get_storage().put(make.PDF))
        db_session.add(copy)
        page = member.get(PAGE)
        assert f"Läs bilaga {annex.number}" in page.words
        assert "Hämta som Word" in page.words
        answer = member.get(address)
        assert (answer.data, answer.headers["Content-Type"]) == (make.PDF, "application/pdf")
        assert answer.headers["Content-Disposition"].startswith("inline")

    def test_papers_that_belong_to_no_item_come_last(self, member, add, send):
        annex = add("lost.txt", b"Allt annat", title="Allt annat")
        annex.agenda_item_id = None
        send()

        assert "Övriga handlingar Bilaga 9" in member.get(PAGE).words

    def test_an_empty_agenda_says_so(self, as_user, db_session, world, clock):
        from datetime import date

        empty = make.create_meeting(db_session, world, held_on=date(2017, 6, 2))
        for item in agenda.list_item_entities(db_session, empty.id):
            remove_item(db_session, actor=make.director(world), meeting=empty, item_id=item.id)
        words = as_user(world.director).get("/sammantraden/2017-06-02/las-handlingar").words

        assert "Det finns inga ärenden än" in words


class TestChangeMarks:
    def test_nothing_is_marked_the_first_times(self, member):
        assert "sedan du läste" not in member.get(PAGE).words
        assert "sedan du läste" not in member.get(PAGE).words

    def test_changes_are_marked_until_the_reader_marks_them_read(
        self, member, as_user, world, db_session, director, meeting, add, send
    ):
        member.get(PAGE)
        add("nytt.pdf", make.PDF)
        add_item(db_session, actor=director, meeting=meeting, heading="Sent ärende")
        assert "sedan du läste" not in member.get(PAGE).words, "nothing has been sent yet"
        send()

        for _ in range(2):
            words = member.get(PAGE).words
            assert "Ändrat sedan du läste: bilagorna" in words
            assert "Nytt sedan du läste" in words
        assert "sedan du läste" not in as_user(world.chair).get(PAGE).words
        assert member.post(PAGE).status_code == 303
        assert "Allt är markerat som läst" in member.get(PAGE).words
        assert "sedan du läste" not in member.get(PAGE).words

    def test_reading_the_papers_counts_as_opening_the_summons(self, member, db_session, world, meeting):
        sent = agenda_queries.find_last_summons_with_document(db_session, meeting.id)
        person_id = world.board_users[2].person_id
        get_opened_at = partial(deliveries.find_opened_at, db_session, person_id=person_id)
        assert get_opened_at(summons_id=sent.id) is None
        member.get(PAGE)
        assert get_opened_at(summons_id=sent.id)

        add_item(db_session, actor=None, meeting=meeting, heading="Sent ärende")
        second = make.send_summons(db_session, world, meeting)
        assert get_opened_at(summons_id=second.id) is None
        member.get(PAGE)
        assert get_opened_at(summons_id=second.id)


class TestAccess:
    @pytest.mark.parametrize("number", [0, 1, 2, 7])
    def test_the_board_reads_what_was_sent(self, as_user, world, meeting, number):
        assert as_user(world.board_users[number]).get(PAGE).status_code == 200

    def test_office_and_auditor_read_it(self, as_user, world, meeting):
        assert as_user(world.director).get(PAGE).status_code == 200
        assert as_user(world.auditor).get(PAGE).status_code == 200

    def test_rule_o5_a_draft_is_neither_linked_nor_there_for_members(self, as_user, db_session, world):
        make.create_meeting(db_session, world)
        member = as_user(world.board_users[2])

        assert PAGE not in member.get(DAY).text
        for path in (PAGE, f"{PAGE}/bilaga/1"):
            assert member.get(path).status_code == 404
        for path in (PAGE, f"{PAGE}/textstorlek", f"{PAGE}/anteckning/1"):
            assert member.post(path, data={"text": "x"}).status_code in {303, 404}
        assert as_user(world.chair).get(PAGE).status_code == 200

    def test_other_roles_and_anonymous_users_are_refused(self, as_user, client, sign_in, world, meeting):
        assert client.get(PAGE).status_code == 303
        assert client.post(f"{PAGE}/anteckning/1", data={"text": "x"}).status_code == 401
        sign_in(client, Role.APPLICANT)
        assert client.get(PAGE).status_code == 403
        assert as_user(world.group_users[0]).get(PAGE).status_code == 403

    def test_papers_are_the_primary_button_for_members(self, member, as_user, world):
        page = member.get(DAY)
        (button,) = [a for a in page.tree.iter("a") if "button-primary" in a.get("class", "")]

        assert (button.get("href"), "".join(button.itertext())) == (PAGE, "Läs handlingarna")
        assert PAGE in as_user(world.director).get(DAY).text


class TestSize:
    def test_the_device_remembers_the_size_of_the_text(self, member):
        assert "reading-vanlig" in member.get(PAGE).text
        member.post(f"{PAGE}/textstorlek", data={"size": "storst"})

        page = member.get(PAGE)
        pressed = [b for b in page.tree.iter("button") if b.get("aria-pressed") == "true"]
        assert "reading reading-storst" in page.text
        assert [b.get("value") for b in pressed] == ["storst"]

    def test_unknown_text_size_is_ignored(self, member):
        member.post(f"{PAGE}/textstorlek", data={"size": "jatte"})
        member.set_cookie("klubba-text", "jatte")

        assert "reading-vanlig" in member.get(PAGE).text


class TestWithoutNetwork:
    def test_the_page_names_its_reader_and_its_worker(self, member, world):
        page = member.get(PAGE)

        assert page.headers["X-Reader"] == str(world.board_users[2].id)
        assert f'data-worker="{PAGE}/arbetare.js?till=2017-02-24"' in page.text
        assert "no-store" in page.headers["Cache-Control"]

    def test_the_worker_may_see_only_this_meetings_papers(self, client, meeting):
        answer = client.get(f"{PAGE}/arbetare.js")

        assert answer.headers["Content-Type"] == "text/javascript; charset=utf-8"
        assert answer.headers["Service-Worker-Allowed"] == PAGE
        assert "script-src 'self'" in answer.headers["Content-Security-Policy"]
        assert "unsafe" not in answer.headers["Content-Security-Policy"]

    def test_entry_service_worker_has_site_wide_scope(self, client, world):
        answer = client.get("/sammantraden/utan-nat.js")

        assert answer.headers["Service-Worker-Allowed"] == "/"

    def test_members_are_reminded_of_offline_reading_the_day_before(self, as_user, world, meeting, clock):
        reminded = []
        for now in ("2017-02-22T09:00", "2017-02-23T09:00", "2017-02-24T08:00"):
            clock.stop(now)
            page = as_user(world.board_users[2]).get("/oversikt")
            reminded.append("så kan de läsas utan nät" in page.words)

        assert reminded == [False, True, False]

    def test_nothing_is_kept_after_the_meeting_or_when_it_is_cancelled(
        self, as_user, world, db_session, director, meeting, clock
    ):
        clock.stop("2017-02-25T08:00")
        assert "data-worker" not in as_user(world.chair).get(PAGE).text
        clock.stop("2017-02-20T08:00")
        send_summons.cancel_meeting(db_session, actor=director, meeting=meeting, reason="Sjukdom")
        page = as_user(world.chair).get(PAGE)
        assert "data-worker" not in page.text
        assert "X-Saved-Copy" not in page.headers
        assert "Sammanträdet är inställt" in page.words

    def test_logging_out_has_the_browser_forget_what_it_keeps(self, member):
        assert member.post("/logga-ut").headers["Clear-Site-Data"] == '"storage"'


@pytest.mark.slow
def test_25_items_and_60_annexes_take_as_many_statements_as_one(as_user, db_session, world, director, counting):
    meeting = make.create_meeting(db_session, world)
    make.send_summons(db_session, world, meeting)
    member = as_user(world.board_users[2])

    def record_statements():
        member.get(PAGE)
        with counting() as executed:
            assert member.get(PAGE).status_code == 200
        return executed

    few = record_statements()
    kind = BEREDNINGSUNDERLAG
    items = list(agenda.load_agenda(db_session, meeting.id))
    for number in range(25 - len(items)):
        item = add_item(
            db_session,
            actor=director,
            meeting=meeting,
            heading=f"Ärende {number}",
            background="Bakgrund. " * 40,
            clauses=[f"punkt {n}" for n in range(4)],
        )
        for n in range(4):
            annex_files.add_annex(
                db_session,
                actor=director,
                meeting=meeting,
                item_id=item.id,
                filename=f"bilaga {number} {n}.pdf",
                content=make.PDF,
            )
        brief = files.render_and_store(db_session, kind, load_sample(kind), actor=None, filename="Underlag.docx")
        papers = [("Underlag", brief.id, "")]
        annex_files.attach_stored_files(db_session, actor=director, meeting=meeting, item_id=item.id, papers=papers)
    make.send_summons(db_session, world, meeting)
    assert len(record_statements()) <= STATEMENT_BUDGET_WITH_CHANGES
    member.post(PAGE)
    many = record_statements()

    assert len(agenda.load_agenda(db_session, meeting.id)) == 25
    assert len(agenda.list_annexes(db_session, meeting.id)) >= 60
    assert len(many) == len(few), "\n\n".join(many)
