"""Export and import of a whole meeting as one JSON file, between associations' registers.

``docs/reference/meeting.schema.json`` describes the file and is generated from the table here. Rows
are moved as they are: a frozen, attested meeting stays frozen and attested, with the same bytes and
signatures. Exporting what was imported gives the same file again, byte for byte.
"""

from collections.abc import Callable, Iterator
from datetime import date, time
from itertools import product
from typing import BinaryIO

from sqlalchemy import select
from sqlalchemy.orm import Session
from sqlalchemy.orm.attributes import set_committed_value

from app.association.accounts.models import Person
from app.association.organisation.models import Body, MemberOrganisation
from app.association.register import queries as register_queries
from app.association.register.domain.rulings import MatterRuling
from app.association.register.exchange import BODY, CASES, FILES, MEMBER, PEOPLE, check_duplicates
from app.association.register.models import Case
from app.association.register.services import records as register_records
from app.documents.files.models import FileVersion
from app.kernel.core.actor import Actor
from app.kernel.core.days import MeetingDate
from app.kernel.database import audit_log, counters, secrecy
from app.kernel.database.exchange import transfer
from app.kernel.database.exchange.formats import FilePart, Format, Json, Omitted, Parts, RowReference
from app.kernel.database.rich_text import is_storable
from app.kernel.text import json_notation
from app.kernel.text.json_files import JsonProblem
from app.meetings.agenda import queries as agenda_queries
from app.meetings.agenda.domain.meeting.hours import Hours
from app.meetings.agenda.domain.meeting.states import AGENDA_OPEN, MeetingState
from app.meetings.agenda.models import (
    AgendaItem,
    Annex,
    Invitee,
    Meeting,
    ProposalClause,
    Summons,
    SummonsRecipient,
    WithdrawnAnnex,
)
from app.meetings.corrections.domain import first_page
from app.meetings.legacy_minutes import queries as legacy_minutes
from app.meetings.minutes import models, queries
from app.meetings.minutes.domain import terms
from app.meetings.minutes.domain.decision.decision_draft import Draft
from app.meetings.minutes.domain.decision.standard_clauses import Ending
from app.meetings.minutes.domain.facts import WRITING_STATES
from app.meetings.minutes.domain.terms import BallotKind, Capacity, ChangeKind, Choice, Outcome
from app.meetings.minutes.services.signatures.attestation import audit_imported_signatures

_DELIBERATION: Parts = {
    "motions": FilePart(
        model=models.Motion,
        parent="paragraph_id",
        place="position",
        late=("target_id",),
        parts={"movers": FilePart(model=models.MotionMover, parent="motion_id", order=("attendance_id",))},
    ),
    "propositions": FilePart(model=models.Proposition, parent="paragraph_id", place="position"),
    "ballots": FilePart(
        model=models.Ballot,
        parent="paragraph_id",
        place="position",
        parts={
            "votes": FilePart(model=models.Vote, parent="ballot_id", order=("attendance_id",)),
            "candidates": FilePart(model=models.Candidate, parent="ballot_id", place="position"),
        },
    ),
    "not_taking_part": FilePart(model=models.NonParticipation, parent="paragraph_id", order=("attendance_id",)),
    "elections": FilePart(model=models.OfficeElection, parent="paragraph_id"),
    "dissents": FilePart(model=models.Dissent, parent="paragraph_id"),
    "statements": FilePart(model=models.Statement, parent="paragraph_id", place="position"),
}

_VERSION = FilePart(
    model=models.MinutesVersion,
    parent="meeting_id",
    whole=True,
    # As it happened: nothing is signed that has been unlocked (rule UNL).
    late=("voided_at", "void_reason"),
    omitted={"sha256": Omitted("the file's own", FILES.sha256)},
    parts={
        "signers": FilePart(model=models.Signer, parent="minutes_version_id", least=1),
        "attestations": FilePart(
            model=models.Attestation,
            parent="minutes_version_id",
            omitted={"sha256": Omitted("the version's own", lambda _, __, version: version.sha256)},
        ),
        "extracts": FilePart(model=models.Extract, parent="minutes_version_id"),
    },
)


def _derive_series(_file: object, paragraph: Json, meeting: Meeting) -> str | None:
    numbered = paragraph["number"] is not None
    return terms.series_of(meeting.body_id, meeting.held_on.year) if numbered else None


def _derive_meeting_day(importer: transfer.Importer, meeting: Json, _: object) -> MeetingDate:
    body = importer.session.scalars(select(Body).where(Body.name == meeting["body"])).one()
    return agenda_queries.allocate_meeting_date(importer.session, body, date.fromisoformat(meeting["held_on"]))


MEETING = Format(
    name="klubba-meeting",
    noun="sammanträdet",
    title="Meeting",
    about=(
        "One meeting of a body with its agenda, summonses, attendance, minutes, frozen versions, "
        "attestations and extracts, as `klubba meeting export` writes it and `klubba meeting import` "
        "reads it. Postings on a notice board stay where they were made: a meeting whose notice is "
        "up is written as attested. No identity of a database row is in the file: people are named "
        "by a key of their own, cases by number, agenda items and paragraphs by their place in the "
        "list (from 1), files by document and version. The file is UTF-8 with sorted keys, two "
        "spaces of indentation and a line end. A summons with `outside_on` was sent outside Klubba "
        "on that day; its `sent_at` and `sent_by` tell when and by whom that was recorded."
    ),
    key="meeting",
    root=FilePart(
        model=Meeting,
        omitted={
            "day": Omitted("named apart from the day's other meetings here", _derive_meeting_day),
            "is_imported": Omitted("true wherever the file is read", lambda *_: True),
        },
        # A notice stays on the board where it was put up; elsewhere the meeting waits for one.
        instead={MeetingState.POSTED: MeetingState.ATTESTED},
        parts={
            "invitees": FilePart(
                model=Invitee,
                parent="meeting_id",
                order=("part", "person_id"),
                omitted={"office": Omitted("an office of the installation that wrote the file")},
            )
        },
    ),
    parts={
        "agenda": FilePart(
            model=AgendaItem,
            parent="meeting_id",
            place="position",
            omitted={"annex_references": Omitted("they name rows here; the text has the numbers")},
            parts={"clauses": FilePart(model=ProposalClause, parent="agenda_item_id", place="position", only="text")},
        ),
        "paragraphs": FilePart(
            model=models.Paragraph,
            parent="meeting_id",
            place="position",
            omitted={
                "series": Omitted("made of the body and the year", _derive_series),
                "record_id": Omitted("a case's records stay in its register"),
            },
            parts={
                "clauses": FilePart(model=models.DecisionClause, parent="paragraph_id", place="position", only="text"),
                "deliberation": _DELIBERATION,
            },
        ),
        "annexes": FilePart(
            model=Annex,
            parent="meeting_id",
            order=("number",),
            omitted={"ruling_digest": Omitted("it ties the annex to a budget or a document here")},
        ),
        "withdrawn_annexes": FilePart(model=WithdrawnAnnex, parent="meeting_id", order=("file_version_id",)),
        "summonses": FilePart(
            model=Summons,
            parent="meeting_id",
            order=("version",),
            parts={
                "recipients": FilePart(
                    model=SummonsRecipient,
                    parent="summons_id",
                    omitted={"outbox_message_id": Omitted("mail stays where it was sent")},
                )
            },
        ),
        "minutes": FilePart(
            model=models.Minutes,
            parent="meeting_id",
            single=True,
            parts={
                "adjournments": FilePart(
                    model=models.Adjournment, parent="meeting_id", through="meeting_id", order=("starts_at", "id")
                )
            },
        ),
        "attendance": FilePart(
            model=models.Attendance,
            parent="meeting_id",
            place="position",
            late=("replaces_id", "signing_stand_in_id"),
            parts={"changes": FilePart(model=models.AttendanceChange, parent="attendance_id")},
        ),
        "versions": _VERSION,
    },
    links={
        AgendaItem: RowReference(AgendaItem, "agenda"),
        models.Attendance: RowReference(models.Attendance, "attendance", by="person"),
        Body: BODY,
        Case: CASES,
        FileVersion: FILES,
        MemberOrganisation: MEMBER,
        models.MinutesVersion: RowReference(models.MinutesVersion, "versions"),
        models.Motion: RowReference(models.Motion, "motions", near=True),
        models.Paragraph: RowReference(models.Paragraph, "paragraphs"),
        Person: PEOPLE,
    },
    lists=(PEOPLE, CASES, FILES),
    names={
        "agenda_item_id": "item",
        "attendance_id": "person",
        "file_version_id": "file",
        "from_paragraph_id": "from",
        "to_paragraph_id": "to",
    },
    later={
        "minutes_version.paragraph_id": 2,
        "agenda_item.secrecy": 2,
        "annex.secrecy": 2,
        "meeting.ends_on": 2,
        "minutes.closed_on": 2,
        "attendance_change.question": 2,
        "ballot.put_before": 2,
        "agenda_item.marked_up": 2,
        "paragraph.marked_up": 2,
        "paragraph.notes_marked_up": 2,
        "ballot.question": 2,
        "agenda_item.ruling": 3,
        "agenda_item.background_blocks": 3,
        "paragraph.background_blocks": 3,
        "paragraph.notes_blocks": 3,
        "summons.outside_on": 3,
        "summons.outside_method": 3,
        "paragraph.names_sides": 4,
        "motion.is_fallback": 4,
        "annex.paragraph_id": 4,
        "elections": 5,
        "paragraph.presented_by": 5,
        "paragraph.is_lettered": 5,
        "dissent.is_for_proposal": 5,
        "meeting.is_remote": 5,
        "minutes.is_link_unused": 5,
        "minutes.has_unexplained_duties": 5,
        "attendance.signing_stand_in_id": 5,
        "attendance.unsigned_because": 5,
        "signer.replaced_name": 5,
        "signer.replaced_because": 5,
        "meeting.not_held_cause": 5,
        **{f"adjournment.{name}": 5 for name in ("starts_on", "resumes_on", "planned_ends_on", "is_known")},
        "adjournment.is_called_off": 5,
        "meeting.resumes_at": 5,
        "withdrawn_annexes": 7,
        "minutes_version.is_transcript": 7,
        **{f"paragraph.{name}": 3 for name in ("draft", "ruling", "summoned_proposal")},
        **{f"motion.{name}": 3 for name in ("part_keys", "target_id", "ruling", "ending")},
        **{
            f"{side}_{name}": 3
            for side in ("proposition.winner", "proposition.loser", "ballot.yes", "ballot.no")
            for name in ("kind", "motion_id")
        },
    },
)


_EXTERNAL_METHODS = {"remote", "uploaded"}  # signing methods that produce an evidence file


def _check_times(document: Json) -> Iterator[JsonProblem]:
    """Report a meeting or a break that ends before it starts; past midnight is another day."""
    meeting, minutes = document["meeting"], document["minutes"] or {}
    ends_on = meeting.get("ends_on")
    if ends_on is None:
        yield from _check_end_after_start("$.meeting", meeting, may_pass_midnight=False)
    elif ends_on <= meeting["held_on"]:
        expected = f"väntade en dag efter {meeting['held_on']}"
        yield JsonProblem("$.meeting.ends_on", f"{expected}, fann {ends_on}.")
    for index, adjournment in enumerate(minutes.get("adjournments", ())):
        path = f"$.minutes.adjournments[{index}]"
        days = [adjournment.get("starts_on"), adjournment.get("resumes_on")]
        if not any(days):
            yield from _check_end_after_start(path, adjournment, may_pass_midnight=True)
        elif not all(days) or days[1] <= days[0]:
            yield JsonProblem(f"{path}.resumes_on", "väntade en dag efter starts_on, och båda eller ingen av dem.")


def _check_end_after_start(path: str, period: Json, *, may_pass_midnight: bool) -> Iterator[JsonProblem]:
    starts_at, ends_at = (
        json_notation.parse_iso_time(period["starts_at"]),
        json_notation.parse_iso_time(period["ends_at"]),
    )
    if starts_at and ends_at and (ends_at == starts_at or (ends_at < starts_at and not may_pass_midnight)):
        expected = f"väntade ett klockslag efter {period['starts_at']}"
        yield JsonProblem(f"{path}.ends_at", f"{expected}, fann {period['ends_at']}.")


def _check_summonses(document: Json) -> Iterator[JsonProblem]:
    """Report a summons whose outside-sending fields or file do not fit together."""
    for index, summons in enumerate(document["summonses"]):
        is_outside = summons.get("outside_on") is not None
        if is_outside != (summons.get("outside_method") is not None):
            yield JsonProblem(f"$.summonses[{index}].outside_method", "anges ihop med outside_on")
        if not is_outside and (summons["kind"] == "cancellation") != (summons["file"] is None):
            expected = "väntade en fil, utom för ett inställt sammanträde."
            yield JsonProblem(f"$.summonses[{index}].file", expected)


def _check_attendance(document: Json) -> Iterator[JsonProblem]:
    """Report impossible roles, substitutions, recusals and § ranges in the attendance."""
    for index, attendee in enumerate(document["attendance"]):
        path = f"$.attendance[{index}]"
        if attendee["chairs"] and attendee["attests"]:
            yield JsonProblem(f"{path}.attests", "den som leder sammanträdet kan inte också justera.")
        if attendee["replaces"] is not None and attendee["capacity"] != Capacity.SUBSTITUTE:
            yield JsonProblem(f"{path}.replaces", "bara en ersättare kan ersätta någon.")
        for number, change in enumerate(attendee["changes"]):
            change_path = f"{path}.changes[{number}]"
            yield from _check_recusal(change_path, attendee, change)
            if change["to"] is not None and change["to"] < change["from"]:
                yield JsonProblem(f"{change_path}.to", f"väntade minst {change['from']}.")
            if change["question"] and change["to"] != change["from"]:
                yield JsonProblem(f"{change_path}.question", "en fråga hör till en enda paragraf.")


def _check_recusal(path: str, attendee: Json, change: Json) -> Iterator[JsonProblem]:
    """Report a ruling without a recusal, or a recusal without a ruling (rules K12, K13)."""
    is_recusal = change["kind"] == ChangeKind.RECUSED
    if is_recusal != (change["ruling"] is not None):
        yield JsonProblem(f"{path}.ruling", "väntade ett utfall för en fråga om jäv, och bara då.")
    if not is_recusal and (change["ground_kind"] or change["raised_by"]):
        yield JsonProblem(f"{path}.kind", "väntade recused, eftersom grund eller väckt av är ifyllt.")
    if change["raised_by"] == attendee["person"]:
        yield JsonProblem(f"{path}.raised_by", "väntade någon annan som står i $.attendance.")


def _check_first_pages(document: Json) -> Iterator[JsonProblem]:
    attendee_count = len(document["attendance"])
    for index, correction in enumerate(document.get("corrections", ())):
        change = correction.get("first_page")
        if change is None:
            continue
        if not first_page.is_valid_json(change, attendee_count):
            yield JsonProblem(f"$.corrections[{index}].first_page", "väntade en rättelse av närvaro, plats eller tid.")
        elif change.get("guest_name"):
            attendee_count += 1


def _check_outcomes(document: Json) -> Iterator[JsonProblem]:
    """Report a § that has a tabled-until day without being tabled."""
    for index, paragraph in enumerate(document["paragraphs"]):
        if paragraph["tabled_until"] is not None and paragraph["outcome"] != Outcome.TABLED:
            path = f"$.paragraphs[{index}].tabled_until"
            yield JsonProblem(path, "väntade null, eftersom ärendet inte är bordlagt.")


def _check_decisions(document: Json) -> Iterator[JsonProblem]:
    """Report drafts and rulings that cannot be read."""
    rows_by_path = [(f"$.agenda[{index}]", item) for index, item in enumerate(document["agenda"])]
    for index, paragraph in enumerate(document["paragraphs"]):
        path = f"$.paragraphs[{index}]"
        motions = enumerate(paragraph["deliberation"]["motions"])
        rows_by_path += [(path, paragraph)]
        rows_by_path += [(f"{path}.deliberation.motions[{number}]", motion) for number, motion in motions]
    readers = {"draft": Draft.from_json, "ruling": MatterRuling.from_json, "ending": Ending.from_json}
    for (path, row), (name, read) in product(rows_by_path, readers.items()):
        try:
            if row.get(name) is not None:
                read(row[name])
        except KeyError, TypeError, ValueError:
            yield JsonProblem(f"{path}.{name}", "väntade ett objekt så som Klubba skriver det.")


def _check_rich_texts(document: Json) -> Iterator[JsonProblem]:
    """Report rich text blocks that cannot be printed, or that differ from the plain text."""
    for part, name in product(("agenda", "paragraphs"), ("background", "notes")):
        for index, row in enumerate(document[part]):
            stored = row.get(f"{name}_blocks")
            if stored is not None and not is_storable(stored, row.get(name, "")):
                message = f"väntade samma text som i {name}, så som Klubba skriver den."
                yield JsonProblem(f"$.{part}[{index}].{name}_blocks", message)


def _check_ballots(document: Json) -> Iterator[JsonProblem]:
    """Report ballots that the database's constraints would refuse (rules F14, F15)."""
    for index, paragraph in enumerate(document["paragraphs"]):
        for number, ballot in enumerate(paragraph["deliberation"]["ballots"]):
            path = f"$.paragraphs[{index}].deliberation.ballots[{number}]"
            is_election = ballot["kind"] == BallotKind.ELECTION
            counts = [ballot[f"{choice}_count"] for choice in ("yes", "no", "abstain")]
            if not ballot["secret"] and counts != [None, None, None]:
                message = "bara en sluten omröstning har antal i stället för röster."
                yield JsonProblem(f"{path}.secret", message)
            if ballot["casting"] is not None and (is_election or ballot["casting"] == Choice.ABSTAINS):
                yield JsonProblem(f"{path}.casting", "väntade yes eller no, och bara i en sakfråga.")
            if ballot["lot_fell_on"] and not is_election:
                yield JsonProblem(f"{path}.lot_fell_on", "lotten avgör bara val.")


def _check_versions(document: Json) -> Iterator[JsonProblem]:
    """Report duplicate, wrongly voided or wrongly attested versions of the minutes."""
    numbers = [(version["paragraph"], version["number"]) for version in document["versions"]]
    yield from check_duplicates("$.versions[{}].number", numbers, "versionen")
    for index, version in enumerate(document["versions"]):
        path = f"$.versions[{index}]"
        if (version["voided_at"] is None) != (version["void_reason"] == ""):
            expected = "väntade ett skäl när versionen är upplåst, och bara då."
            yield JsonProblem(f"{path}.void_reason", expected)
        signers = [signer["person"] for signer in version["signers"]]
        signed = [attestation["person"] for attestation in version["attestations"]]
        if version["voided_at"] is not None and set(signed) >= set(signers):
            expected = "väntade null, eftersom alla har justerat versionen."
            yield JsonProblem(f"{path}.voided_at", expected)
        for number, attestation in enumerate(version["attestations"]):
            attestation_path = f"{path}.attestations[{number}]"
            if attestation["person"] not in signers:
                yield JsonProblem(f"{attestation_path}.person", f"väntade någon ur {path}.signers.")
            if (attestation["method"] == "on_paper") != (attestation["scan"] is not None):
                expected = "väntade en inläst sida för den som skrivit på papper, och bara då."
                yield JsonProblem(f"{attestation_path}.scan", expected)
            if (attestation["method"] in _EXTERNAL_METHODS) != (attestation["evidence"] is not None):
                expected = "väntade en fil för den som undertecknat hos en tjänst, och bara då."
                yield JsonProblem(f"{attestation_path}.evidence", expected)


def _check_state(document: Json) -> Iterator[JsonProblem]:
    """Report a meeting state that does not match the file's minutes and versions."""
    state = MeetingState(document["meeting"]["state"])
    filled_lists = [name for name in ("attendance", "paragraphs", "versions") if document[name]]
    if document["meeting"].get("not_held_cause"):
        filled_lists = [name for name in filled_lists if name != "attendance"]  # those who came
        if state is not MeetingState.CANCELLED:
            yield JsonProblem("$.meeting.not_held_cause", f"väntade null, eftersom statusen är {state}.")
    if state in AGENDA_OPEN or state is MeetingState.CANCELLED:
        if document["minutes"] is not None:
            yield JsonProblem("$.minutes", f"väntade null, eftersom statusen är {state}.")
        for name in filled_lists:
            yield JsonProblem(f"$.{name}", f"väntade en tom lista, eftersom statusen är {state}.")
        return
    if document["minutes"] is None:
        yield JsonProblem("$.minutes", f"väntade ett objekt, eftersom statusen är {state}.")
    full_versions = [version for version in document["versions"] if version["paragraph"] is None]
    current_versions = [version for version in full_versions if version["voided_at"] is None]
    if len(current_versions) != (0 if state in WRITING_STATES else 1):
        expected = "ingen" if state in WRITING_STATES else "en"
        yield JsonProblem("$.versions", f"väntade {expected} gällande version med statusen {state}.")
    elif current_versions:
        yield from _check_current_version(document, current_versions[0], state)


def _check_current_version(document: Json, version: Json, state: MeetingState) -> Iterator[JsonProblem]:
    """Report signatures that contradict the meeting's state, and §§ without a number."""
    unsigned = len(version["signers"]) - len(version["attestations"])
    if (unsigned == 0) == (state is MeetingState.FROZEN):
        expected = "någon" if state is MeetingState.FROZEN else "ingen"
        yield JsonProblem("$.meeting.state", f"statusen {state} väntar att {expected} återstår att justera.")
    for index, paragraph in enumerate(document["paragraphs"]):
        if paragraph["number"] is None:
            path = f"$.paragraphs[{index}].number"
            yield JsonProblem(path, "väntade ett nummer, eftersom protokollet är låst.")


RULES: tuple[Callable[[Json], Iterator[JsonProblem]], ...] = (
    _check_times,
    _check_summonses,
    _check_attendance,
    _check_outcomes,
    _check_first_pages,
    _check_decisions,
    _check_rich_texts,
    _check_ballots,
    _check_versions,
    _check_state,
)


def export_meeting(session: Session, day: date, *, body_id: int | None = None) -> bytes:
    """Return the meeting of a day (the board's unless a body is named) as a file.

    Raises:
        NotFound: when there is no such meeting.
        DomainError: when two people cannot be told apart outside this register.
    """
    meeting = agenda_queries.get_meeting_on(session, day, body_id)
    # The file has no marks of cases or of other meetings, so an item states such a provision as its own (rule O3).
    of_meeting = secrecy.find_provision(session, meeting.case)
    items = list(meeting.items)
    in_file = {("paragraph", row.id) for row in queries.list_paragraphs(session, meeting.id)}
    in_file |= {("agenda_item", item.id) for item in items}
    for item in items:
        grounds = secrecy.list_grounds(session, item)
        from_outside = (ground.provision for ground in grounds if (ground.table, ground.row_id) not in in_file)
        set_committed_value(item, "secrecy", item.secrecy or next(from_outside, of_meeting))
    try:
        return transfer.export_file(session, MEETING, meeting)
    finally:
        for item in items:
            session.expire(item, ["secrecy"])


def import_meeting(session: Session, *, actor: Actor | None, content: bytes | BinaryIO) -> Meeting:
    """Import a meeting with missing people and cases, and advance the § number series.

    Never commits: the caller's transaction keeps all of it or nothing.

    Raises:
        ImportRefused: with the path and what was expected, for everything that is wrong.
    """
    document = transfer.parse_file(
        session, MEETING, content, rules=RULES, here=lambda parsed: _check_conflicts(session, parsed)
    )
    importer = transfer.Importer(session, actor, MEETING, document)
    meeting: Meeting = importer.run()
    numbers = [paragraph["number"] for paragraph in document["paragraphs"] if paragraph["number"] is not None]
    # The series goes on after these, so that no number is given twice (rule NUM).
    counter = terms.counter_name(terms.series_of(meeting.body_id, meeting.held_on.year))
    counters.continue_from(session, counter, max(numbers, default=0))
    _record_import(importer, meeting)
    session.expire_all()
    audit_imported_signatures(session, actor, meeting)
    return meeting


def _check_conflicts(session: Session, document: Json) -> Iterator[JsonProblem]:
    """Report clashes here: case numbers, meeting hours, calendar UID and § numbers (NUM)."""
    for index, case in enumerate(document["cases"]):
        existing_case = register_queries.find_case(session, case["number"])
        if existing_case is not None and existing_case.heading != case["heading"]:
            message = f"diarienumret {case['number']} är redan ett annat ärende här: {existing_case.heading}."
            yield JsonProblem(f"$.cases[{index}].number", message)
    meeting = document["meeting"]
    body = session.scalar(select(Body).where(Body.name == meeting["body"]))
    if body is None:
        return
    day = json_notation.parse_iso_date(meeting["held_on"])
    hours = Hours(
        date.fromisoformat(meeting["held_on"]),
        time.fromisoformat(meeting["starts_at"]),
        time.fromisoformat(meeting["ends_at"]),
        json_notation.parse_iso_date(meeting.get("ends_on")),
    )
    same_day = agenda_queries.list_meetings_on_day(session, body_id=body.id, day=hours.held_on)
    if any(hours.overlaps(other_day.hours) for other_day in same_day):
        yield JsonProblem("$.meeting.held_on", f"{body.name} har redan ett sammanträde den {day}.")
    same_uid = select(Meeting.held_on).where(Meeting.calendar_uid == meeting["calendar_uid"])
    if (other_day := session.scalar(same_uid)) is not None and other_day != day:
        yield JsonProblem("$.meeting.calendar_uid", f"samma kallelse hör till sammanträdet {other_day}.")
    series = body.id, hours.held_on.year
    used_numbers = queries.list_used_numbers(session, *series) | legacy_minutes.list_paragraph_numbers(session, *series)
    for index, paragraph in enumerate(document["paragraphs"]):
        if paragraph["number"] in used_numbers:
            message = f"§ {paragraph['number']} är redan använd i {body.name} det året."
            yield JsonProblem(f"$.paragraphs[{index}].number", message)


def _record_import(importer: transfer.Importer, meeting: Meeting) -> None:
    """Register the imported files, and write the import to the audit log (rules O1, O4)."""
    day, versions = meeting.day.text, list(importer.cache[FILES].values())
    register_records.register_record(
        importer.session,
        actor=importer.actor,
        case_id=meeting.case_id,
        content=f"Sammanträdet {day}, inläst från fil",
        file_version_ids=[version.id for version in versions],
    )
    audit_log.record(
        importer.session,
        actor=importer.actor,
        action="minutes.import",
        subject=meeting,
        sentence=f"läste in sammanträdet {day} från en fil",
        state=meeting.state,
        paragraphs=len(importer.document["paragraphs"]),
        signatures=sum(len(minutes_version["attestations"]) for minutes_version in importer.document["versions"]),
        sha256=[version.sha256 for version in versions],
    )
    importer.session.flush()
