"""Autosave loads a single § and defers search indexing, with no visible difference."""

import sqlite3
from contextlib import closing

import pytest
from sqlalchemy import select

from app.kernel.health import locks
from app.meetings.minutes import queries
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.decision.decision_checks import decision_problems
from app.meetings.minutes.domain.decision.quick_outcomes import is_untouched
from app.meetings.minutes.models import Paragraph
from app.site.search import services as search
from app.site.search.models import SearchWord
from app.site.search.queries.results import list_stale
from tests.integration.meetings.minutes.deliberating_help import NO, PARAGRAPH_NUMBER, save_ballot, save_motion

pytestmark = pytest.mark.both_databases
PAGE = "/sammantraden/2016-11-18/protokoll/skriv"


def autosave(office, opened, **values):
    place = opened.facts.by_id(opened.paragraph(PARAGRAPH_NUMBER)).place
    data = {**office.get(f"{PAGE}?oppen={place}").form(f"{PAGE}/{place}"), **values}
    response = office.post(f"{PAGE}/{place}", data=data, headers={"Accept": "application/json"})
    assert response.status_code == 200
    return response.json


def count_hits(office, word):
    return len(office.get(f"/sok?q={word}").tree.findall(".//ol[@class='search-hits']/li"))


def test_paragraph_loaded_alone_gives_the_same_decision_as_the_full_minutes(db_session, opened):
    def summarize(facts, paragraph):
        problems = [problem.code for problem in decision_problems(facts, paragraph)]
        written = (paragraph.clauses, paragraph.proposal, paragraph.proposed_ruling)
        return (compute_decision(facts, paragraph), problems, written, is_untouched(paragraph), facts.charter)

    save_motion(opened, "goran")
    whole, needing_whole = opened.facts, []
    for paragraph in whole.paragraphs:
        alone = queries.load_single_paragraph(db_session, db_session.get_one(Paragraph, paragraph.id))
        if alone is None:
            needing_whole.append(paragraph.id)
        else:
            assert summarize(alone, alone.at(1)) == summarize(whole, paragraph)

    assert needing_whole == [opened.paragraph(PARAGRAPH_NUMBER)]


def test_autosave_keeps_the_decision_that_a_vote_gave(office, opened):
    save_motion(opened, "goran")
    save_ballot(opened, {"ingrid": NO, "karin": NO, "goran": NO})
    before = opened.facts.by_id(opened.paragraph(PARAGRAPH_NUMBER))

    answer = autosave(office, opened, notes="Frågan tas upp igen i vår.")

    facts = opened.facts
    after = facts.by_id(before.id)
    assert after.notes == "Frågan tas upp igen i vår."
    assert after.clauses == before.clauses != before.proposal
    assert answer["hidden"]["digest"] == compute_decision(facts, after).digest


def test_a_search_finds_what_was_just_autosaved_and_not_what_it_replaced(db_session, office, opened):
    autosave(office, opened, notes="Om fyrverkeriet.")
    assert [subject_id for _, subject_id in list_stale(db_session)] == [opened.paragraph(PARAGRAPH_NUMBER)]
    assert count_hits(office, "fyrverkeri") == 1

    autosave(office, opened, notes="Om ballongerna.")

    assert (count_hits(office, "fyrverkeri"), count_hits(office, "ballong")) == (0, 1)
    assert list_stale(db_session) == []


@pytest.mark.sqlite_only
def test_a_search_that_cannot_update_the_index_says_so(db_session, office, opened, monkeypatch):
    monkeypatch.setattr(locks, "WAIT_MS", 10)
    autosave(office, opened, notes="Om fyrverkeriet.")
    db_session.commit()

    with closing(sqlite3.connect(db_session.bind.url.database)) as holder:
        holder.execute("BEGIN IMMEDIATE")
        assert "inte sökbart ännu" in office.get("/sok?q=fyrverkeri").text

    assert count_hits(office, "fyrverkeri") == 1


def test_the_worker_indexes_what_was_autosaved(db_session, office, opened):
    word = select(SearchWord.word).filter_by(word="fyrverkeriet")
    autosave(office, opened, notes="Om fyrverkeriet.")
    assert db_session.scalar(word) is None
    db_session.commit()

    search.run_backfill_round()

    assert db_session.scalar(word) == "fyrverkeriet"
    assert list_stale(db_session) == []
