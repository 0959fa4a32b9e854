"""Export and import a whole application as one JSON file, between associations.

The file is described by ``docs/reference/application.schema.json``, which is generated from the
table here and the form. Rows are copied unchanged, with the same bytes and hashes; exporting what
was imported gives the same file again, byte for byte.
"""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import replace
from datetime import datetime
from typing import Any, BinaryIO

from sqlalchemy import Column, MetaData, Table, select
from sqlalchemy.orm import Session

from app.association.accounts.models import Person
from app.association.organisation.models import Body, MemberOrganisation
from app.association.register import queries as register_queries
from app.association.register.exchange import BODY, MEMBER, ONE_CASE, RECORD, SINGLE_FILES, SOMEBODY, deserialize_row
from app.association.register.models import Case, Record
from app.association.register.services import records as register_records
from app.association.reminders.domain import Key
from app.association.reminders.models import Reminder
from app.documents.files.models import FileVersion
from app.funding.agreements.models import Agreement, AgreementPayment, AgreementReport
from app.funding.applications import models
from app.funding.applications.domain.budget import read_budget
from app.funding.applications.domain.call_form import MORE, OWN_NAME, deserialize_form, list_selectable_sections
from app.funding.applications.domain.form import BUDGET, FORMS, LATEST_FORM, Field, FieldType, Section
from app.funding.applications.domain.grant_changes import AMOUNTS, CHANGE, sum_applied_by_year
from app.funding.applying.models import Question, SectionComment
from app.funding.applying.queries import find_reminder_time
from app.funding.rulings.models import ApplicationDecision, DecisionLetter, GrantLine, RecordedDecision
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import audit_log, text_search
from app.kernel.database.db import UTCDateTime
from app.kernel.database.exchange import json_schema, transfer
from app.kernel.database.exchange.formats import (
    Borrowed,
    FilePart,
    Format,
    InlineReference,
    Json,
    Omitted,
    Reference,
    ValidationContext,
)
from app.kernel.database.rich_text import is_storable
from app.kernel.text import cleaning
from app.kernel.text.json_files import JsonProblem
from app.kernel.text.rich.stored_text import BLOCKS_SUFFIX

_TEXT: Json = {"type": "string"}
_WORDS: Json = {"$ref": "#/$defs/words"}
_ORE: Json = {"type": "integer", "minimum": 0}
_OWN: Json = {"type": ["array", "integer", "string", "null"], "items": _WORDS}
_BLOCKS: Json = {f"{BLOCKS_SUFFIX}$": {"type": "object"}}
_BLOCKS_VERSION = 4
_SHARES_VERSION = 4
_CRITERIA_VERSION = 5
_SUMMONS_COLUMNS = dict.fromkeys(
    (
        *("starts_at", "ends_at", "digital_link", "is_cancelled", "case_id"),
        *("calendar_uid", "calendar_sequence", "calendar_organiser", "is_summoned_elsewhere"),
    ),
    Omitted("belongs to the group's summons, which stays in this installation"),
)
_OWN_TASK = Omitted("a task of this office")
_FILE_VERSION_BY_FORM = {1: 1, 2: 1, 3: 4}  # the first version of the file that knows a version of the form
_WHOLE = {FieldType.WHOLE, FieldType.EURO}
_MANY = {FieldType.CHOICES, FieldType.MUNICIPALITIES}


def build_sections_schema() -> Json:
    """Build the JSON schema of the form sections, all of which are optional."""
    schemas = {section.key: _build_section_schema(section) for section in list_selectable_sections(LATEST_FORM)}
    # Only files with ``own_form``, which tells their version, have answers there.
    pattern_schemas = {f"^{MORE}$": schemas.pop(MORE)}
    day = {"type": "string", "pattern": r"^\d{4}-\d{2}-\d{2}$"}
    pattern_schemas[f"^{CHANGE}$"] = _build_saved_section_schema(
        json_schema.object_schema({"starts_on": day, "ends_on": day, "reason": _TEXT}, ())
        | {"patternProperties": _BLOCKS}
    )
    cells = {r"^ore_\d+_\d+$": _ORE, r"^text_\d+$": _TEXT}
    pattern_schemas[f"^{AMOUNTS}$"] = _build_saved_section_schema(
        json_schema.object_schema({}, ()) | {"patternProperties": cells}
    )
    return json_schema.object_schema(schemas, ()) | {"patternProperties": pattern_schemas}


def _build_section_schema(section: Section) -> Json:
    custom_questions = {"patternProperties": {f"^{OWN_NAME}$": _OWN, **_BLOCKS}}
    return _build_saved_section_schema(
        _build_budget_schema() if section.key == BUDGET else _build_fields_schema(section.fields) | custom_questions
    )


def _build_saved_section_schema(content: Json) -> Json:
    fields = {"content": content, "saved_at": {"$ref": "#/$defs/moment"}, "saved_by": _TEXT}
    return json_schema.object_schema(fields, fields)


def _build_fields_schema(fields: Iterable[Field]) -> Json:
    return json_schema.object_schema({field.name: _build_answer_schema(field) for field in fields}, ())


def _build_answer_schema(question: Field) -> Json:
    if question.sort is FieldType.ROWS:
        return {"type": "array", "items": _build_fields_schema(question.fields)}
    if question.sort in _MANY:
        return {"type": "array", "items": _WORDS}
    return {"type": ["integer" if question.sort in _WHOLE else "string", "null"]}


def _build_budget_schema() -> Json:
    amounts = {"type": "object", "additionalProperties": _ORE}
    cost = {"category": _TEXT, "text": _TEXT, "financier": _TEXT, "amounts": amounts}
    financing = {"financier": _TEXT, "form": _TEXT, "ore": _ORE}
    budget = {
        "periods": {"type": "array", "items": _WORDS},
        "costs": {"type": "array", "items": json_schema.object_schema(cost, cost)},
        "financing": {"type": "array", "items": json_schema.object_schema(financing, financing)},
        "applied": amounts,
    }
    return json_schema.object_schema(budget, budget)


class _EarlierApplicationReference(Reference):
    """A reference to the application that another continues, by case number."""

    shape: Json = BODY.shape

    def serialize(self, file: transfer.Exporter, row_id: Any) -> str:
        """Return the application's case number."""
        number = select(Case.number).join(models.Application).where(models.Application.id == row_id)
        return file.session.scalars(number).one()

    def check_in_database(self, file: ValidationContext, reference: Any) -> str | None:
        """Return an error message if the referenced application is not in this database."""
        application_id = file.session.scalar(_select_id_by_case_number(reference))
        return None if application_id else f"ansökan {reference} finns inte här. Läs in den först."

    def resolve(self, file: transfer.Importer, reference: Any, parent: Any) -> int:  # noqa: ARG002
        """Return the referenced application's id in this database."""
        return int(file.session.scalars(_select_id_by_case_number(reference)).one())


def _select_id_by_case_number(number: str) -> Any:
    return select(models.Application.id).join(Case).where(Case.number == number)


class _RecordReference(InlineReference):
    """A reference to a record in the application's case, registered here without hooks."""

    def resolve(self, file: transfer.Importer, reference: Any, parent: Any) -> int:  # noqa: ARG002
        """Return the id of the record with these facts, or of a new one."""
        case = ONE_CASE.resolve(file, file.document["application"]["case"], None)
        facts = deserialize_row(RECORD, reference)
        for record in register_queries.list_records(file.session, case):
            if (record.content, record.dated) == (facts["content"], facts["dated"]):
                return record.id
        new_record = register_records.register_record(file.session, actor=file.actor, case_id=case, **facts)
        file.session.flush()
        return new_record.id


_OMITTED_COLUMNS = {"moved_in": Omitted("a grant from before the move is no application, and has no file")}


def _store_reminder(session: Session, completion: models.CompletionRequest, sent_at: datetime) -> None:
    """Store that the other installation has reminded, so that this one does not do it again."""
    session.add(
        Reminder(
            **Key(completion.__tablename__, completion.id)._asdict(),
            sent_on=clock.local_date(sent_at),
            sent_at=sent_at,
            sent_by=audit_log.SYSTEM_NAME,
            people="",
            heading="Påminnelse om komplettering",
            text="",
        )
    )


_REMINDED_AT = Borrowed(
    Table("completion_request", MetaData(), Column("reminded_at", UTCDateTime)).c.reminded_at,
    find_reminder_time,
    _store_reminder,
)


def _build_child_part(model: Any, *order: str, **options: Any) -> FilePart:
    """Build a file part for rows that belong directly to the application."""
    return FilePart(model=model, parent="application_id", order=order or ("id",), **options)


APPLICATION = Format(
    name="klubba-application",
    noun="ansökan",
    title="Application",
    about=(
        "One application for co-financing with its answers, files, submissions, completions, "
        "opinions, decisions and agreements, as `klubba application export` writes it and "
        "`klubba application import` reads it. Files are named by their place among the documents, "
        "from 1; bodies, members and earlier applications by name and number. Money is whole öre. "
        "The file is UTF-8 with sorted keys."
    ),
    key="application",
    root=FilePart(
        model=models.Application,
        omitted=_OMITTED_COLUMNS
        | {"begun_by_user_id": Omitted("a login here")}
        | dict.fromkeys(("has_unchecked_proposal", "has_unchecked_background"), Omitted("a task here")),
    ),
    parts={
        # The §§ about the case as they were attested: only one of them can decide (rule DEC).
        "recorded_decisions": FilePart(model=RecordedDecision, parent="case_id", through="case_id", first=True),
        "sections": _build_child_part(models.ApplicationSection, keyed="key", shape=build_sections_schema),
        "applied_years": _build_child_part(models.AppliedYear, "year"),
        "places": _build_child_part(models.ApplicationPlace, "municipality"),
        "collaborators": _build_child_part(models.Collaborator),
        "comments": _build_child_part(SectionComment),
        "files": _build_child_part(models.ApplicationFile),
        "submissions": _build_child_part(models.Submission, "number"),
        "completions": _build_child_part(
            models.CompletionRequest,
            "number",
            borrowed={"reminded_at": _REMINDED_AT},
            parts={"points": FilePart(model=models.CompletionPoint, parent="request_id", order=("position",))},
        ),
        "questions": _build_child_part(Question),
        "preparations": _build_child_part(
            models.Preparation,
            "number",
            omitted=dict.fromkeys(("is_due_day_untold", "awaits_summons", "has_lost_meeting"), _OWN_TASK),
            parts={
                "opinions": FilePart(
                    model=models.Opinion,
                    parent="preparation_id",
                    order=("position", "id"),
                    omitted={"awaits_receipt": _OWN_TASK},
                ),
                "position_years": FilePart(model=models.PositionYear, parent="preparation_id", order=("year",)),
            },
        ),
        "decisions": _build_child_part(
            ApplicationDecision,
            "round",
            "stage",
            "id",
            omitted=_OMITTED_COLUMNS
            | {"declined_on": Omitted("history of this association's ledger")}
            | dict.fromkeys(("organisation", "starts_on", "applied"), Omitted("the application has taken them over")),
            parts={
                "lines": FilePart(model=GrantLine, parent="decision_id", order=("year", "position")),
                "letters": FilePart(model=DecisionLetter, parent="decision_id"),
            },
        ),
        "agreements": _build_child_part(
            Agreement,
            "number",
            omitted=_OMITTED_COLUMNS
            | dict.fromkeys(
                ("confirmed_amounts", "payments_chosen", "reports_chosen", "signatory_chosen"),
                Omitted("this office's answer about a draft"),
            ),
            parts={
                "reports": FilePart(model=AgreementReport, parent="agreement_id", order=("due_on",)),
                "payments": FilePart(model=AgreementPayment, parent="agreement_id", order=("due_on", "id")),
            },
        ),
    },
    links={
        models.Application: _EarlierApplicationReference(),
        Body: BODY,
        models.Call: InlineReference(FilePart(model=models.Call), same=("title", "opens_on")),
        Case: ONE_CASE,
        FileVersion: SINGLE_FILES,
        models.GroupMeeting: InlineReference(
            FilePart(model=models.GroupMeeting, omitted=_SUMMONS_COLUMNS), same=("body_id", "held_on")
        ),
        MemberOrganisation: MEMBER,
        Person: SOMEBODY,
        Record: _RecordReference(RECORD, same=()),
    },
    lists=(SINGLE_FILES,),
    later={
        "agreement.restates": 2,
        "agreement.early_reason": 5,
        "application.declined_on": 2,
        "application.is_board_initiated": 6,
        "application.letter_suffices": 6,
        "application.people_from_id": 6,
        "application.owner_from": 6,
        "application.awaits_takeover": 6,
        "application.delegated_body_id": 3,
        "application_decision.ends_on": 2,
        "completion_request.answer_text": 2,
        "completion_request.is_answered_by_mail": 5,
        "opinion.by_office": 3,
        "opinion.received_on": 3,
        "opinion.received_via": 3,
        "preparation.meeting_only": 3,
        "preparation.chosen_stance": _SHARES_VERSION,
        "position_years": _SHARES_VERSION,
        "questions": 2,
        "application.own_form": 2,
        "application_call.own_form": 2,
        "application_submission.own_form": 2,
        "agreement.cuts": 3,
        "application_decision.cause": 3,
        "application_decision.clauses": 3,
        "application_decision.former_record_id": 3,
        "application_decision.signed_for": 3,
        "application_section.in_short": _FILE_VERSION_BY_FORM[3],
        "agreement.terms_blocks": _BLOCKS_VERSION,
        "application_call.text_blocks": _BLOCKS_VERSION,
        "application_call.criteria_blocks": _BLOCKS_VERSION,
        "completion_point.text_blocks": _BLOCKS_VERSION,
        "completion_request.message_blocks": _BLOCKS_VERSION,
        "group_meeting.other_points_blocks": _BLOCKS_VERSION,
        "opinion.reopened_for": 4,
        "opinion.replaced_at": 4,
        "opinion.text_blocks": _BLOCKS_VERSION,
        "preparation.notes_blocks": _BLOCKS_VERSION,
        "preparation.position_text_blocks": _BLOCKS_VERSION,
        "application.criteria": _CRITERIA_VERSION,
        "application.criteria_blocks": _CRITERIA_VERSION,
        "application_call.criteria_changed_on": _CRITERIA_VERSION,
        "application_call.is_called_off": _CRITERIA_VERSION,
        # No key of the file. It makes the schema allow the version of a form that adds no question.
        "latest_form": max(_FILE_VERSION_BY_FORM.values()),
    },
)


def export_application(session: Session, name: str) -> bytes:
    """Return the application with a case number, or the only one with a name, as a file.

    Raises:
        NotFound: when there is none.
        DomainError: when several have the name.
    """
    return transfer.export_file(session, APPLICATION, _get_by_number_or_name(session, name))


def _get_by_number_or_name(session: Session, name: str) -> models.Application:
    """Return the application with a case number or a unique name; imports are skipped."""
    folded_name = cleaning.fold_for_search(name).casefold()
    not_imported = select(models.Application).where(~models.Application.moved_in)
    by_number = not_imported.join(Case).where(text_search.contains(session, name, Case.number))
    for application in session.scalars(by_number):
        if application.case and cleaning.fold_for_search(application.case.number).casefold() == folded_name:
            return application
    applications = session.scalars(
        not_imported.where(models.Application.name == name).order_by(models.Application.id)
    ).all()
    if not applications:
        raise NotFound
    if len(applications) > 1:
        numbers = [row.case.number for row in applications if row.case]
        raise DomainError("application.several", name=name, numbers=", ".join(numbers) or "utkast")
    return applications[0]


def import_application(session: Session, *, actor: Actor | None, content: bytes | BinaryIO) -> models.Application:
    """Import an application from a file, creating any missing people and files.

    Never commits: the caller's transaction keeps all of it or nothing.

    Raises:
        ImportRefused: with the path and what was expected, for everything that is wrong.
    """
    document = transfer.parse_file(
        session,
        APPLICATION,
        content,
        rules=(_check_blocks, _check_forms, _check_summary_matches_answers),
        here=lambda parsed: _check_case_number_free(session, parsed),
    )
    application: models.Application = transfer.Importer(session, actor, APPLICATION, document).run()
    audit_log.record(
        session,
        actor=actor,
        action="applications.imported",
        subject=application,
        sentence=f"läste in ansökan {application.name} från en fil",
    )
    return application


def _check_case_number_free(session: Session, document: Json) -> Iterator[JsonProblem]:
    """Report an application whose case is here already."""
    case = document["application"]["case"]
    if case and register_queries.find_case(session, case["number"]) is not None:
        message = (
            f"diarienumret {case['number']} finns redan här. Importera ansökningar före sammanträden, eftersom ett "
            "sammanträde tar med sig sina ärendens diarienummer."
        )
        yield JsonProblem("$.application.case.number", message)


def _find_blocks(value: Any, path: str = "$") -> Iterator[tuple[str, str, Any]]:
    """Yield the path, the words and the blocks of every text that has blocks, at any depth."""
    if isinstance(value, list):
        for index, inner in enumerate(value):
            yield from _find_blocks(inner, f"{path}[{index}]")
    elif isinstance(value, dict):
        for name, inner in value.items():
            if isinstance(inner, str) and (stored := value.get(name + BLOCKS_SUFFIX)) is not None:
                yield f"{path}.{name}{BLOCKS_SUFFIX}", inner, stored
            elif not name.endswith(BLOCKS_SUFFIX):
                yield from _find_blocks(inner, f"{path}.{name}")


def _check_blocks(document: Json) -> Iterator[JsonProblem]:
    """Report blocks that cannot be printed, or that differ from their words."""
    for path, words, stored in _find_blocks(document):
        if not is_storable(stored, words):
            yield JsonProblem(path, "väntade samma text som i fältet utan _blocks, så som Klubba skriver den.")


def _check_forms(document: Json) -> Iterator[JsonProblem]:
    """Report an unknown form version, and custom forms that cannot be read."""
    version = document["application"]["form_version"]
    if version not in FORMS:
        known_versions = f"{min(FORMS)}–{LATEST_FORM}"
        yield JsonProblem("$.application.form_version", f"väntade {known_versions}, fann {version}.")
    holders_by_path = {"$.application": document["application"]}
    holders_by_path["$.application.call"] = document["application"]["call"] or {}
    for index, submission in enumerate(document["submissions"]):
        holders_by_path[f"$.submissions[{index}]"] = submission
    for path, holder in holders_by_path.items():
        try:
            deserialize_form(LATEST_FORM, holder.get("own_form"))
        except ValueError:
            yield JsonProblem(f"{path}.own_form", "väntade ett formulär som Klubba har skrivit.")


def _check_summary_matches_answers(document: Json) -> Iterator[JsonProblem]:
    """Report amounts and kommuner that disagree with the answers they are derived from."""
    answers = {key: section["content"] for key, section in document["sections"].items()}
    budget = read_budget(answers.get("budget"))
    with suppress(ValueError):  # what cannot be read is reported as no such form, or as other sums
        if change := deserialize_form(LATEST_FORM, document["application"].get("own_form")).change:
            budget = replace(budget, applied=sum_applied_by_year(change, answers))
    years = {row["year"]: row["ore"] for row in document["applied_years"]}
    if years != dict(budget.applied):
        yield JsonProblem("$.applied_years", "väntade samma belopp som i $.sections.budget.")
    if document["application"]["applied_ore"] != budget.total_applied:
        expected = f"väntade {budget.total_applied}, summan av det sökta i budgeten."
        yield JsonProblem("$.application.applied_ore", expected)
    initiative = answers.get("initiative", {})
    places = {row["municipality"] for row in document["places"]}
    if places != set(initiative.get("municipalities") or ()):
        yield JsonProblem("$.places", "väntade samma kommuner som i $.sections.initiative.")
