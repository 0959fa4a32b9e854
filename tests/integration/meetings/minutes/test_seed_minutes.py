"""The minutes of 2016-11-18 rebuilt from their facts."""

import datetime as dt

import pytest
from sqlalchemy.orm import Session

from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.minutes.domain.attendance.attendance_lists import build_roster, build_roster_at
from app.meetings.minutes.domain.attendance.attendance_sentences import presence_sentences
from tests.factories import seed_minutes as seed
from tests.factories.minutes import seed_minutes_closed

pytestmark = pytest.mark.slow

IMPOSSIBLE_DATE = "2017-06-31"  # as the source prints it


def test_paragraphs_57_to_70_hold_the_decisions_annexes_and_closing_time_of_the_source(db_session: Session) -> None:
    seed_meeting = seed_minutes_closed(db_session)
    facts = seed_meeting.facts
    assert seed_meeting.meeting.state is MeetingState.MINUTES_DRAFTING
    assert facts.span == "§§ 57–70"
    assert [p.label for p in facts.paragraphs] == [f"§ {n}" for n in range(57, 71)]
    assert [p.heading for p in facts.paragraphs] == [p.heading for p in seed.PARAGRAPHS]
    assert not any(p.numbered for p in facts.paragraphs)

    clauses = {p.number: p.clauses for p in facts.paragraphs}
    assert [text[-10:] for text in clauses[62]] == ["2017-03-31", "2017-05-31", "2017-06-30"]
    assert "180 000 kr" in clauses[64][0].replace("\u00a0", " ")
    assert clauses[68][0].startswith("avslå")
    assert len(clauses[61]) == len(clauses[63]) == 2
    assert [p.number for p in facts.paragraphs if not p.clauses] == [57, 69]

    annex_numbers = {p.number: [a.number for a in p.annexes] for p in facts.paragraphs if p.annexes}
    assert annex_numbers == {59: [1], 61: [2], 67: [3], 68: [4]}

    assert facts.closed_at == seed.ENDS_AT
    assert facts.at(14).notes == ("Ordföranden avslutar sammanträdet kl. 14.00.")


def test_the_front_page_names_the_right_people_at_the_right_paragraphs(db_session: Session) -> None:
    facts = seed_minutes_closed(db_session).facts
    lists = build_roster(facts)
    assert [(e.name, e.role, e.spans, e.replaces) for e in lists.deciding] == [
        ("Ingrid Sandahl", "ordförande", "", ()),
        ("Östen Forsmark", "vice ordförande", "§§ 61–70", ()),
        ("Karin Wallmark", "ledamot", "", ()),
        ("Rolf Hedqvist", "tjänstgörande ersättare", "", (("Anneli Nyhlén", ""),)),
        ("Ulla Marklén", "tjänstgörande ersättare", "", (("Göran Lidgren", ""),)),
    ]
    assert [e.name for e in lists.not_serving] == ["Åke Burvall", "Peder Zetterkvist"]
    assert [(e.name, e.role, e.organisation, e.spans) for e in lists.others] == [
        ("Helena Rosvall", "förbundschef, sekreterare", "", ""),
        ("Jonas Ekberg", "administratör", "", ""),
        ("Lisbet Stenvik", "strateg", "Region Västerbotten", "§ 63"),
        ("Per Bergvall", "HR-chef", "Skellefteå kommun", "§ 63"),
        ("Asta Forssman", "projektledare", "Skellefteå kommun", "§ 63"),
        ("Max Boberg", "rektor", "Norsjö kommun", "§ 65"),
    ]


def test_quorum_follows_who_is_there_at_each_paragraph(db_session: Session) -> None:
    facts = seed_minutes_closed(db_session).facts
    table = facts.table
    serving = [table.quorum(place).serving for place in range(1, 15)]
    assert serving == [4] * 4 + [5] * 10


def test_an_extract_of_one_paragraph_names_only_who_was_there(db_session: Session) -> None:
    facts = seed_minutes_closed(db_session).facts
    lists = build_roster_at(facts, 7)
    assert [e.name for e in lists.others] == [
        "Helena Rosvall",
        "Jonas Ekberg",
        "Lisbet Stenvik",
        "Per Bergvall",
        "Asta Forssman",
    ]


def test_arrivals_and_substitutions_are_noted_at_their_paragraphs(db_session: Session) -> None:
    facts = seed_minutes_closed(db_session).facts
    assert presence_sentences(facts, 1) == [
        "Rolf Hedqvist (Försäkringskassan) tjänstgör för Anneli Nyhlén.",
        "Ulla Marklén (Arbetsförmedlingen) tjänstgör för Göran Lidgren.",
    ]
    assert presence_sentences(facts, 5) == ["Östen Forsmark anländer kl. 10.15, före § 61."]
    assert presence_sentences(facts, 6) == []


def test_the_impossible_date_of_the_source_is_no_date() -> None:
    with pytest.raises(ValueError, match="day"):
        dt.date.fromisoformat(IMPOSSIBLE_DATE)
    everything = " ".join(clause for p in seed.PARAGRAPHS for clause in p.clauses)
    assert IMPOSSIBLE_DATE not in everything
