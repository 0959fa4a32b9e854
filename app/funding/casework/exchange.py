"""Export and import a whole application as one JSON file, between associations.

The file is described by ``docs/application.schema.json``, which is generated from the table here
and the form. Rows are copied unchanged, with the same bytes and hashes; exporting what was imported
gives the same file again, byte for byte.
"""

from collections.abc import Iterable, Iterator
from contextlib import suppress
from dataclasses import replace
from typing import Any, BinaryIO

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.association.accounts.models import Person
from app.association.organisation.models import Body, MemberOrganisation
from app.association.register import queries as register_queries
from app.association.register import services
from app.association.register.exchange import (
    BODY,
    MEMBER,
    ONE_CASE,
    RECORD,
    SINGLE_FILES,
    SOMEBODY,
    deserialize_row,
)
from app.association.register.models import Case, Record
from app.documents.files.models import FileVersion
from app.funding.agreements.models import Agreement, AgreementPayment, AgreementReport
from app.funding.applications import models
from app.funding.applications.domain.budget import budget_of
from app.funding.applications.domain.changes import AMOUNTS, CHANGE, applied_by_year
from app.funding.applications.domain.form import BUDGET, FORMS, LATEST_FORM, Field, Section, Sort
from app.funding.applications.domain.tailoring import MORE, OWN_NAME, every_section, read
from app.funding.applying.models import Question, SectionComment
from app.funding.rulings.models import (
    ApplicationDecision,
    DecisionLetter,
    GrantLine,
    RecordedDecision,
)
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.database import audit_log, exchange, text_search
from app.kernel.database.exchange import transfer
from app.kernel.text import cleaning
from app.kernel.text.json_files import JsonProblem

_TEXT: exchange.Json = {"type": "string"}
_WORDS: exchange.Json = {"$ref": "#/$defs/words"}
_ORE: exchange.Json = {"type": "integer", "minimum": 0}
_OWN: exchange.Json = {"type": ["array", "integer", "string", "null"], "items": _WORDS}
_WHOLE = {Sort.WHOLE, Sort.EURO}
_MANY = {Sort.CHOICES, Sort.MUNICIPALITIES}


def answers() -> exchange.Json:
    """Build the JSON schema of the form sections, all of which are optional."""
    found = {one.key: _section(one) for one in every_section(LATEST_FORM)}
    # Only files with ``own_form``, which tells their version, have answers there.
    more = {f"^{MORE}$": found.pop(MORE)}
    day = {"type": "string", "pattern": r"^\d{4}-\d{2}-\d{2}$"}
    more[f"^{CHANGE}$"] = _saved(
        exchange.object_schema({"starts_on": day, "ends_on": day, "reason": _TEXT}, ())
    )
    cells = {r"^ore_\d+_\d+$": _ORE, r"^text_\d+$": _TEXT}
    more[f"^{AMOUNTS}$"] = _saved(exchange.object_schema({}, ()) | {"patternProperties": cells})
    return exchange.object_schema(found, ()) | {"patternProperties": more}


def _section(section: Section) -> exchange.Json:
    own = {"patternProperties": {f"^{OWN_NAME}$": _OWN}}
    return _saved(_budget() if section.key == BUDGET else _rows(section.fields) | own)


def _saved(content: exchange.Json) -> exchange.Json:
    fields = {"content": content, "saved_at": {"$ref": "#/$defs/moment"}, "saved_by": _TEXT}
    return exchange.object_schema(fields, fields)


def _rows(fields: Iterable[Field]) -> exchange.Json:
    return exchange.object_schema({one.name: _answer(one) for one in fields}, ())


def _answer(question: Field) -> exchange.Json:
    if question.sort is Sort.ROWS:
        return {"type": "array", "items": _rows(question.fields)}
    if question.sort in _MANY:
        return {"type": "array", "items": _WORDS}
    return {"type": ["integer" if question.sort in _WHOLE else "string", "null"]}


def _budget() -> exchange.Json:
    amounts = {"type": "object", "additionalProperties": _ORE}
    cost = {"category": _TEXT, "text": _TEXT, "financier": _TEXT, "amounts": amounts}
    paid = {"financier": _TEXT, "form": _TEXT, "ore": _ORE}
    whole = {
        "periods": {"type": "array", "items": _WORDS},
        "costs": {"type": "array", "items": exchange.object_schema(cost, cost)},
        "financing": {"type": "array", "items": exchange.object_schema(paid, paid)},
        "applied": amounts,
    }
    return exchange.object_schema(whole, whole)


class _Earlier(exchange.Reference):
    """A reference to the application that another continues, by case number."""

    shape: exchange.Json = BODY.shape

    def serialize(self, file: transfer.Exporter, own: Any) -> str:
        """Return the application's case number."""
        number = select(Case.number).join(models.Application).where(models.Application.id == own)
        return file.session.scalars(number).one()

    def check_in_database(self, file: exchange.ValidationContext, given: Any) -> str | None:
        """Return an error message if the referenced application is not in this database."""
        found = file.session.scalar(_by_number(given))
        return None if found else f"ansökan {given} finns inte här. Läs in den först."

    def resolve(self, file: transfer.Importer, given: Any, parent: Any) -> int:  # noqa: ARG002
        """Return the referenced application's id in this database."""
        return int(file.session.scalars(_by_number(given)).one())


def _by_number(number: str) -> Any:
    return select(models.Application.id).join(Case).where(Case.number == number)


class _Record(exchange.InlineReference):
    """A reference to a record in the application's case, registered here without hooks."""

    def resolve(self, file: transfer.Importer, given: Any, parent: Any) -> int:  # noqa: ARG002
        """Return the id of the record with these facts, or of a new one."""
        case = ONE_CASE.resolve(file, file.document["application"]["case"], None)
        facts = deserialize_row(RECORD, given)
        for record in register_queries.list_records(file.session, case):
            if (record.content, record.dated) == (facts["content"], facts["dated"]):
                return record.id
        made = services.register_record(file.session, actor=file.actor, case_id=case, **facts)
        file.session.flush()
        return made.id


_NOT_MOVED = {
    "moved_in": exchange.Omitted("a grant from before the move is no application, and has no file")
}


def _own(model: Any, *order: str, **more: Any) -> exchange.FilePart:
    """Build a file part for rows that belong directly to the application."""
    return exchange.FilePart(model=model, parent="application_id", order=order or ("id",), **more)


APPLICATION = exchange.Format(
    name="klubba-application",
    what="ansökan",
    title="Application",
    about=(
        "One application for co-financing with its answers, files, submissions, completions, "
        "opinions, decisions and agreements, as `flask application export` writes it and "
        "`flask application import` reads it. Files are named by their place among the documents, "
        "from 1; bodies, members and earlier applications by name and number. Money is whole öre. "
        "The file is UTF-8 with sorted keys."
    ),
    key="application",
    root=exchange.FilePart(model=models.Application, left=_NOT_MOVED),
    parts={
        # The §§ about the case as they were attested: only one of them can decide (rule DEC).
        "recorded_decisions": exchange.FilePart(
            model=RecordedDecision, parent="case_id", through="case_id", first=True
        ),
        "sections": _own(models.ApplicationSection, keyed="key", shape=answers),
        "applied_years": _own(models.AppliedYear, "year"),
        "places": _own(models.ApplicationPlace, "municipality"),
        "collaborators": _own(models.Collaborator),
        "comments": _own(SectionComment),
        "files": _own(models.ApplicationFile),
        "submissions": _own(models.Submission, "number"),
        "completions": _own(
            models.CompletionRequest,
            "number",
            parts={
                "points": exchange.FilePart(
                    model=models.CompletionPoint, parent="request_id", order=("position",)
                )
            },
        ),
        "questions": _own(Question),
        "preparations": _own(
            models.Preparation,
            "number",
            parts={
                "opinions": exchange.FilePart(
                    model=models.Opinion, parent="preparation_id", order=("position", "id")
                )
            },
        ),
        "decisions": _own(
            ApplicationDecision,
            "round",
            "stage",
            "id",
            left=_NOT_MOVED,
            parts={
                "lines": exchange.FilePart(
                    model=GrantLine, parent="decision_id", order=("year", "position")
                ),
                "letters": exchange.FilePart(model=DecisionLetter, parent="decision_id"),
            },
        ),
        "agreements": _own(
            Agreement,
            "number",
            left=_NOT_MOVED,
            parts={
                "reports": exchange.FilePart(
                    model=AgreementReport, parent="agreement_id", order=("due_on",)
                ),
                "payments": exchange.FilePart(
                    model=AgreementPayment, parent="agreement_id", order=("due_on", "id")
                ),
            },
        ),
    },
    links={
        models.Application: _Earlier(),
        Body: BODY,
        models.Call: exchange.InlineReference(
            exchange.FilePart(model=models.Call), same=("title", "opens_on")
        ),
        Case: ONE_CASE,
        FileVersion: SINGLE_FILES,
        models.GroupMeeting: exchange.InlineReference(
            exchange.FilePart(model=models.GroupMeeting), same=("body_id", "held_on")
        ),
        MemberOrganisation: MEMBER,
        Person: SOMEBODY,
        Record: _Record(RECORD, same=()),
    },
    lists=(SINGLE_FILES,),
    later={
        "agreement.restates": 2,
        "application.declined_on": 2,
        "application.delegated_body_id": 3,
        "application_decision.ends_on": 2,
        "completion_request.answer_text": 2,
        "opinion.by_office": 3,
        "opinion.received_on": 3,
        "opinion.received_via": 3,
        "preparation.meeting_only": 3,
        "questions": 2,
        "application.own_form": 2,
        "application_call.own_form": 2,
        "application_submission.own_form": 2,
        "agreement.cuts": 3,
        "application_decision.cause": 3,
        "application_decision.clauses": 3,
        "application_decision.former_record_id": 3,
        "application_decision.signed_for": 3,
    },
)


def export_application(session: Session, name: str) -> bytes:
    """Return the application with a case number, or the only one with a name, as a file.

    Raises:
        NotFound: when there is none.
        DomainError: when several have the name.
    """
    return transfer.export_file(session, APPLICATION, _named(session, name))


def _named(session: Session, name: str) -> models.Application:
    wanted = cleaning.fold_for_search(name).casefold()
    made_here = select(models.Application).where(~models.Application.moved_in)
    numbered = made_here.join(Case).where(text_search.contains(session, name, Case.number))
    for one in session.scalars(numbered):
        if one.case and cleaning.fold_for_search(one.case.number).casefold() == wanted:
            return one
    rows = session.scalars(
        made_here.where(models.Application.name == name).order_by(models.Application.id)
    ).all()
    if not rows:
        raise NotFound
    if len(rows) > 1:
        numbers = [row.case.number for row in rows if row.case]
        raise DomainError("application.several", name=name, numbers=", ".join(numbers) or "utkast")
    return rows[0]


def import_application(
    session: Session, *, actor: Actor | None, content: bytes | BinaryIO
) -> models.Application:
    """Import an application from a file, creating any missing people and files.

    Never commits: the caller's transaction keeps all of it or nothing.

    Raises:
        ImportRefused: with the path and what was expected, for everything that is wrong.
    """
    document = transfer.parse_file(
        session,
        APPLICATION,
        content,
        rules=(_form, _head),
        here=lambda found: _taken(session, found),
    )
    made: models.Application = transfer.Importer(session, actor, APPLICATION, document).run()
    audit_log.record(
        session,
        actor=actor,
        action="applications.imported",
        subject=made,
        sentence=f"läste in ansökan {made.name} från en fil",
    )
    return made


def _taken(session: Session, document: exchange.Json) -> Iterator[JsonProblem]:
    """Report an application whose case is here already."""
    case = document["application"]["case"]
    if case and register_queries.find_case(session, case["number"]) is not None:
        words = f"diarienumret {case['number']} finns redan här."
        yield JsonProblem("$.application.case.number", words)


def _form(document: exchange.Json) -> Iterator[JsonProblem]:
    version = document["application"]["form_version"]
    if version not in FORMS:
        known = " eller ".join(map(str, FORMS))
        yield JsonProblem("$.application.form_version", f"väntade {known}, fann {version}.")
    call = document["application"]["call"] or {}
    sent = document["submissions"]
    asking = {
        "$.application": document["application"],
        "$.application.call": call,
        **{f"$.submissions[{at}]": one for at, one in enumerate(sent)},
    }
    for place, one in asking.items():
        try:
            read(LATEST_FORM, one.get("own_form"))
        except ValueError:
            yield JsonProblem(f"{place}.own_form", "väntade ett formulär som Klubba har skrivit.")


def _head(document: exchange.Json) -> Iterator[JsonProblem]:
    """Report amounts and kommuner that disagree with the answers they are derived from."""
    answers = {key: one["content"] for key, one in document["sections"].items()}
    budget = budget_of(answers.get("budget"))
    with suppress(ValueError):  # what cannot be read is reported as no such form, or as other sums
        if change := read(LATEST_FORM, document["application"].get("own_form")).change:
            budget = replace(budget, applied=applied_by_year(change, answers))
    years = {row["year"]: row["ore"] for row in document["applied_years"]}
    if years != dict(budget.applied):
        yield JsonProblem("$.applied_years", "väntade samma belopp som i $.sections.budget.")
    if document["application"]["applied_ore"] != budget.total_applied:
        expected = f"väntade {budget.total_applied}, summan av det sökta i budgeten."
        yield JsonProblem("$.application.applied_ore", expected)
    head = answers.get("initiative", {})
    places = {row["municipality"] for row in document["places"]}
    if places != set(head.get("municipalities") or ()):
        yield JsonProblem("$.places", "väntade samma kommuner som i $.sections.initiative.")
