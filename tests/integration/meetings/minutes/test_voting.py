"""Recording ballots, and the database constraints on them."""

from typing import Any

import pytest
from sqlalchemy import func, insert, select, update
from sqlalchemy.exc import IntegrityError
from sqlalchemy.orm import Session

from app.kernel.core.errors import DomainError, EditConflict
from app.kernel.database import audit_log
from app.meetings.minutes.domain.facts import ActKind, BallotFacts, CandidateFacts, StatementFacts
from app.meetings.minutes.domain.terms import BallotKind, ChangeKind, Choice, Majority, StatementKind
from app.meetings.minutes.domain.voting.question_wording import POINT_OF_ORDER
from app.meetings.minutes.models import Ballot, Candidate, Paragraph, Statement, Vote
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.voting import deliberation
from tests.factories.minutes import SeedMeeting, add_change, seed_minutes_closed
from tests.integration.meetings.minutes.deliberating_help import (
    ABSTAINS,
    NO,
    PARAGRAPH_NUMBER,
    SIDES,
    YES,
    allow_qualified_majority,
    ballot_values,
    call_for_paragraph,
    get_content_version,
    get_deliberation,
    save_ballot,
    save_dissent,
)

ON_ORDER = {
    "yes": POINT_OF_ORDER.first,
    "no": POINT_OF_ORDER.second,
    "yes_means": "streck i debatten",
    "no_means": "fortsatt debatt",
}


def test_a_ballot_is_removed_with_its_votes_and_stays_in_the_log(opened: SeedMeeting) -> None:
    row = save_ballot(opened, {"ingrid": YES})
    call_for_paragraph(opened, deliberation.remove_from_paragraph, part=ActKind.BALLOT, row_id=row.id)
    assert get_deliberation(opened).ballots == ()
    assert opened.session.scalar(select(func.count()).select_from(Vote)) == 0
    paragraph = opened.session.get_one(Paragraph, opened.paragraph(PARAGRAPH_NUMBER))
    latest = audit_log.list_entries(opened.session, paragraph)[0]
    assert latest.action == "minutes.ballots_removed"
    assert "Ingrid Sandahl ja" in latest.details["replaced"][0][1]


def test_saving_a_ballot_is_idempotent_and_replaces_all_votes(opened: SeedMeeting) -> None:
    allow_qualified_majority(opened)
    choices = {"ingrid": YES, "karin": YES, "goran": NO}
    row = save_ballot(opened, choices)
    save_ballot(opened, choices, id=row.id)
    save_ballot(
        opened,
        {"ingrid": NO, "karin": ABSTAINS},
        id=row.id,
        majority=Majority.TWO_THIRDS,
        version=get_content_version(opened, ActKind.BALLOT),
    )
    (stored,) = get_deliberation(opened).ballots
    assert dict(stored.votes) == {opened.attendee("ingrid"): NO, opened.attendee("karin"): ABSTAINS}
    assert stored.majority is Majority.TWO_THIRDS
    assert opened.session.scalar(select(func.count()).select_from(Vote)) == 2


def test_rule_f15_a_qualified_majority_needs_its_place_in_the_charter(opened: SeedMeeting) -> None:
    with pytest.raises(DomainError, match=r"ballot\.majority_not_in_charter"):
        save_ballot(opened, {"ingrid": YES}, majority=Majority.UNANIMOUS)
    allow_qualified_majority(opened)
    row = save_ballot(opened, {"ingrid": YES}, majority=Majority.UNANIMOUS)
    assert row.majority is Majority.UNANIMOUS


def test_concurrent_ballot_edit_raises_a_conflict_with_both_counts(opened: SeedMeeting) -> None:
    row = save_ballot(opened, {"ingrid": YES})
    version = get_content_version(opened, ActKind.BALLOT)
    save_ballot(opened, {"ingrid": YES, "karin": NO}, id=row.id, version=version)
    with pytest.raises(EditConflict) as conflict:
        save_ballot(opened, {"ingrid": NO}, id=row.id, version=version)
    (_, label, mine, theirs) = conflict.value.fields[0]
    assert label == "Omröstning"
    assert "(Ingrid Sandahl nej)" in mine
    assert "(Ingrid Sandahl ja, Karin Wallmark nej)" in theirs


@pytest.mark.parametrize(
    ("choices", "values", "code"),
    [
        ({"ingrid": YES}, ON_ORDER | {"yes_means": " "}, "meaning_missing"),
        ({"ingrid": YES}, ON_ORDER | {"no_means": ""}, "meaning_missing"),
        ({"helena": YES}, {}, "not_serving"),
        ({"ingrid": ABSTAINS, "karin": YES, "goran": NO}, {}, "chair_abstains"),
        ({}, {"secret": True, "yes_count": 9}, "too_many"),
        ({}, {"kind": BallotKind.ELECTION}, "candidate_missing"),
        (
            {},
            {"kind": BallotKind.ELECTION, "candidates": (CandidateFacts("Bo Ek", 1), CandidateFacts("bo ek ", 1))},
            "candidate_twice",
        ),
        (
            {},
            {
                "kind": BallotKind.ELECTION,
                "candidates": (CandidateFacts("Bo Ek", 1), CandidateFacts("Siv Ås", 1)),
                "lot_fell_on": "Åke Berg",
            },
            "lot_outside",
        ),
    ],
)
def test_rule_k1_invalid_ballot_is_refused(
    opened: SeedMeeting, choices: dict[str, Choice], values: dict[str, Any], code: str
) -> None:
    with pytest.raises(DomainError, match=rf"ballot\.{code}"):
        save_ballot(opened, choices, **values)


def test_ballot_without_options_is_refused(opened: SeedMeeting) -> None:
    with pytest.raises(DomainError, match=r"question\.unknown"):
        save_ballot(opened, {"ingrid": YES}, yes=None, no=None, yes_means="bifall", no_means="avslag")


def test_rule_k10_votes_from_another_meeting_are_refused(opened: SeedMeeting) -> None:
    fact = BallotFacts(0, votes=((99999, YES),), **SIDES)
    with pytest.raises(DomainError, match=r"ballot\.not_serving"):
        call_for_paragraph(opened, deliberation.save_ballot, ballot=fact)


def test_rule_k12_recused_member_cannot_vote(opened: SeedMeeting) -> None:
    add_change(opened, "karin", ChangeKind.RECUSED, PARAGRAPH_NUMBER, last=PARAGRAPH_NUMBER)
    with pytest.raises(DomainError, match=r"ballot\.not_serving") as refused:
        save_ballot(opened, {"karin": YES})
    assert refused.value.details["name"] == "Karin Wallmark"


def test_rule_f14_a_casting_vote_is_kept_only_at_a_tie(opened: SeedMeeting) -> None:
    row = save_ballot(opened, {"ingrid": YES, "karin": YES, "goran": NO}, casting=NO)
    assert row.casting is None
    tied = save_ballot(opened, {"ingrid": YES, "goran": NO}, casting=YES)
    assert tied.casting is YES


def test_rule_f14_an_election_keeps_candidates_blank_slips_and_the_lot(opened: SeedMeeting) -> None:
    values = {"kind": BallotKind.ELECTION, "secret": True, "abstain_count": 1, "casting": YES}
    tied_candidates = (CandidateFacts("Bo Ek", 2), CandidateFacts(" ", 0), CandidateFacts("Siv Ås", 2))
    row = save_ballot(opened, {"ingrid": YES}, candidates=tied_candidates, lot_fell_on="Siv Ås", **values)
    (stored,) = get_deliberation(opened).ballots
    assert [candidate.name for candidate in stored.candidates] == ["Bo Ek", "Siv Ås"]
    assert (stored.votes, stored.casting, stored.yes_means) == ((), None, "")
    assert (stored.lot_fell_on, stored.abstain_count) == ("Siv Ås", 1)
    recounted = (CandidateFacts("Bo Ek", 3), CandidateFacts("Siv Ås", 1))
    version = get_content_version(opened, ActKind.BALLOT)
    save_ballot(opened, {}, id=row.id, candidates=recounted, version=version, **values)
    assert get_deliberation(opened).ballots[0].lot_fell_on == ""
    open_election = {"kind": BallotKind.ELECTION, "abstain_count": 1}
    version = get_content_version(opened, ActKind.BALLOT)
    save_ballot(opened, {}, id=row.id, candidates=recounted, version=version, **open_election)
    assert get_deliberation(opened).ballots[0].abstain_count is None


def test_a_secret_ballot_keeps_its_counts_and_an_open_one_its_votes(opened: SeedMeeting) -> None:
    counts = {"yes_count": 3, "no_count": 1, "abstain_count": 1}
    secret = save_ballot(opened, {"ingrid": YES}, secret=True, **counts)
    assert (secret.yes_count, secret.votes) == (3, [])
    open_ballot = save_ballot(opened, {"ingrid": YES}, **counts)
    assert open_ballot.yes_count is None


def test_rule_k1_non_participant_can_neither_vote_nor_dissent(opened: SeedMeeting) -> None:
    def mark(*keys: str) -> None:
        ids = [opened.attendee(key) for key in keys]
        call_for_paragraph(opened, deliberation.set_not_taking_part, attendance_ids=ids)

    mark("karin", "goran")
    mark("karin", "goran")
    assert len(get_deliberation(opened).not_taking_part) == 2
    with pytest.raises(DomainError, match=r"ballot\.not_serving"):
        save_ballot(opened, {"karin": YES})
    with pytest.raises(DomainError, match=r"dissent\.not_taking_part"):
        save_dissent(opened, "karin")
    mark("karin")
    assert get_deliberation(opened).not_taking_part == (opened.attendee("karin"),)
    mark()
    save_ballot(opened, {"karin": YES})
    save_dissent(opened, "goran")
    with pytest.raises(DomainError, match=r"deliberating\.has_voted"):
        mark("karin")
    with pytest.raises(DomainError, match=r"deliberating\.has_dissented"):
        mark("goran")
    with pytest.raises(DomainError, match=r"deliberating\.not_serving"):
        mark("helena")


def test_the_frozen_minutes_and_an_extract_say_how_it_was_decided(db_session: Session) -> None:
    seed_meeting = seed_minutes_closed(db_session)
    serving = [service.person.id for service in seed_meeting.facts.table.serving(6)]
    number = seed_meeting.facts.at(6).number
    everybody = tuple((key, YES) for key in serving)
    fact = BallotFacts(0, votes=everybody, **SIDES)
    call_for_paragraph(seed_meeting, deliberation.save_ballot, number, ballot=fact)
    version = minutes_lock.freeze_minutes(db_session, actor=seed_meeting.actor, meeting=seed_meeting.meeting)
    frozen = version.file_version.data or {}  # what the document and every extract are made from
    (paragraph_data,) = [row for row in frozen["paragrafer"] if row["tal"] == number]
    (ballot_data,) = paragraph_data["omrostningar"]
    assert len(ballot_data["roster"]) == len(serving)
    assert ballot_data["resultat"] == (
        f"Resultat: {len(serving)} ja, 0 nej. Styrelsen har därmed beslutat att bifalla förslaget."
    )


@pytest.mark.parametrize(
    "values",
    [
        {"casting": ABSTAINS},
        {"casting": YES, "kind": BallotKind.ELECTION},
        {"lot_fell_on": "Bo Ek"},
        {"yes_count": 3},
        {"secret": True, "no_count": -1},
    ],
    ids=str,
)
def test_rules_k1_and_f14_hold_in_the_database_beside_the_service(opened: SeedMeeting, values: dict[str, Any]) -> None:
    session = opened.session
    row = ballot_values(opened, **values)
    with pytest.raises(IntegrityError), session.begin_nested():
        session.execute(insert(Ballot).values(**row))


def test_rule_k1_nobody_has_two_votes_in_the_database(opened: SeedMeeting) -> None:
    saved_ballot = save_ballot(opened, {"karin": YES})
    session = opened.session
    row = {"ballot_id": saved_ballot.id, "attendance_id": opened.attendee("karin"), "choice": NO}
    with pytest.raises(IntegrityError), session.begin_nested():
        session.execute(insert(Vote).values(**row))


def test_database_refuses_invalid_candidates_and_empty_statements(opened: SeedMeeting) -> None:
    candidates = (CandidateFacts("Bo Ek", 1),)
    election = save_ballot(opened, {}, kind=BallotKind.ELECTION, candidates=candidates)
    fact = StatementFacts(0, StatementKind.NOTE, "Till protokollet.")
    call_for_paragraph(opened, deliberation.save_statement, statement=fact)
    session = opened.session
    for statement in (
        insert(Candidate).values(ballot_id=election.id, position=2, name="", votes=1),
        insert(Candidate).values(ballot_id=election.id, position=2, name="Siv Ås", votes=-1),
        insert(Candidate).values(ballot_id=election.id, position=1, name="Siv Ås", votes=1),
        update(Statement).values(text=""),
    ):
        with pytest.raises(IntegrityError), session.begin_nested():
            session.execute(statement)
