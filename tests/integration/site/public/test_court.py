"""Whatever shows a decision to the public also tells what the court has said of it."""

import itertools

import pytest

from app.decisions.matters.domain import AppealCourse, AppealOutcome
from app.decisions.matters.queries.appeals import list_signed_paragraphs
from app.decisions.matters.services import appeals
from app.decisions.notice_board import queries as notice_board
from app.site.search import services as search
from app.site.search.domain import Kind
from app.site.search.queries.sources import load_documents
from tests.factories import cycle

ANNULLED = "Domstolen har upphävt beslutet."
STAYED = "Beslutet är överklagat, och domstolen har beslutat att det inte får verkställas tills vidare."


@pytest.fixture
def appeal(db_session, world, granted, meeting, clock):
    clock.stop(f"{granted.decided_on}T23:00")
    numbers = itertools.count(1001)

    def record(**course):
        (decision,) = [row for row in list_signed_paragraphs(db_session, meeting) if row.case_id == granted.case_id]
        course = AppealCourse(granted.decided_on, f"{next(numbers)}-17", **course)
        appeals.record_appeal(db_session, actor=cycle.office(world), decision=decision, course=course)
        db_session.commit()

    return record


def read_line(client, address):
    (line,) = client.get(address).tree.xpath("//ul[@class='decision-lines']/li[contains(., 'Vägen vidare får')]")
    return [" ".join(line.xpath(f"string(.//*[@class='decision-line-{part}'])").split()) for part in ("note", "state")]


def test_a_line_follows_the_gravest_appeal_before_the_minutes_are_published(client, granted, appeal):
    note, deadline = read_line(client, "/")

    appeal()
    assert read_line(client, "/") == [f"Beslutet är överklagat. {note}", deadline]
    appeal(stayed_on=granted.decided_on)
    appeal()
    assert read_line(client, "/")[0] == f"{STAYED} {note}"
    assert read_line(client, "/")[1].endswith("Får inte verkställas")


def test_lists_minutes_and_searches_tell_of_an_annulment(client, db_session, granted, meeting, publish, appeal):
    publish()
    appeal(outcome=AppealOutcome.ANNULLED)
    search.refresh_stale()
    minutes = f"/protokoll/{meeting.day.year}/{meeting.day}"
    notice = f"/anslagstavla/{notice_board.list_meeting_postings(db_session, meeting.id)[0].id}"

    for address in ("/", "/beslut", minutes, notice):
        note, state = read_line(client, address)
        assert (note.startswith(ANNULLED), state.endswith("Upphävt av domstol")) == (True, True), address
    marked = client.get(minutes).tree.xpath(
        f"//section[@class='document-paragraph'][contains(., '{ANNULLED}')]/h2/span"
    )
    assert [label.text for label in marked] == [granted.paragraph_label]
    for address in ("/protokoll?sok=vägen vidare", "/sok?q=vägen vidare"):
        assert client.get(address).words.count(ANNULLED) == 1, address


def test_appeals_cost_one_statement_however_many_they_are(client, publish, appeal, counting):
    def count():
        client.get("/")
        with counting() as statements:
            client.get("/")
        return len(statements)

    publish()
    without_appeals = count()
    appeal()
    appeal(outcome=AppealOutcome.ANNULLED)

    assert count() == without_appeals + 1


def test_the_offices_search_tells_of_an_annulment(db_session, meeting, appeal):
    appeal(outcome=AppealOutcome.ANNULLED)
    ids = [row.paragraph_id for row in list_signed_paragraphs(db_session, meeting)]

    hits = load_documents(db_session, Kind.PARAGRAPH, ids).values()

    assert [hit.warning.startswith(ANNULLED) for hit in hits if hit.warning] == [True]
