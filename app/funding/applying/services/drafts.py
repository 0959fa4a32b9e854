"""Writing an application: begin a draft, save one page of it, its attachments."""

from collections.abc import Collection, Iterable, Mapping
from copy import deepcopy
from dataclasses import replace
from datetime import date, timedelta
from typing import Any

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.documents.files import services as files
from app.documents.files.domain import choose_annex_title
from app.funding.agreements.queries import in_force
from app.funding.applications import domain, models, services
from app.funding.applications import queries as application_queries
from app.funding.applications.domain.answers import numbers_in, read_answers
from app.funding.applications.domain.budget import budget_of
from app.funding.applications.domain.changes import (
    AMOUNTS,
    NEW_OWNERS_PAGES,
    Change,
    Topic,
    applied_by_year,
    asked_for,
    first_amounts,
)
from app.funding.applications.domain.form import BUDGET, LATEST_FORM, Answers, Section
from app.funding.applications.domain.merging import Both, both_texts, merge
from app.funding.applications.domain.refusals import AnswersRefused
from app.funding.applications.domain.tailoring import FILES, Start, ready, section, stored
from app.funding.applications.models import (
    Application,
    ApplicationPlace,
    ApplicationSection,
    AppliedYear,
)
from app.funding.applications.queries import calls
from app.funding.applications.services import (
    join,
    note,
    refuse_number_in_reason,
    refuse_personal_numbers,
)
from app.funding.applying import queries
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_office
from app.kernel.core.errors import DomainError, EditConflict
from app.kernel.database import db
from app.kernel.text.swedish import pluralize

_SAME_SITTING = timedelta(minutes=15)
MAX_OPEN_DRAFTS, MAX_NEW_DRAFTS_A_DAY = 10, 20  # for each login outside the office


def create_draft(
    session: Session,
    *,
    actor: Actor,
    call_id: int | None = None,
    kind: domain.ApplicationKind = domain.ApplicationKind.NEW,
    extends_id: int | None = None,
    on_paper: bool = False,
    as_file: bool = False,
    collaborator_id: int | None = None,
    change: Change | None = None,
    as_last_time: bool = False,
) -> Application:
    """Begin an application; an extension or a change inherits the answers of the earlier one.

    It keeps the questions that the call has today. ``as_file`` asks only for what lists and
    decisions need, since the file that came is the application. ``as_last_time`` fills in
    organisation and contacts from the last application that the actor's side has sent.

    ``collaborator_id`` is the person who may write and submit it: the actor when left out, nobody
    when the office writes for one that came on paper.

    Raises:
        DomainError: ``application.cannot_extend`` when the earlier one has not been granted;
            see ``in_force.obstacle``; over the login's limits on drafts.
        NotFound: when there is no such earlier application.
    """
    _refuse_too_many_drafts(session, actor)
    earlier = (
        application_queries.application(session, extends_id) if extends_id is not None else None
    )
    if (earlier is None and kind in domain.INHERITING) or (
        earlier and earlier.outcome not in domain.GRANTED
    ):
        raise DomainError("application.cannot_extend")
    earlier = earlier and _latest(session, earlier)
    asks_as = earlier or (calls.call(session, call_id) if call_id is not None else None)
    made = Application(
        call_id=call_id,
        extends_id=earlier.id if earlier else None,
        form_version=LATEST_FORM,
        own_form=stored(replace(ready(Start.FILE), own=()))
        if as_file
        else asks_as and stored(replace(asks_as.form, change=change)),
        kind=kind,
        on_paper=on_paper,
        created_at=clock.now(),
    )
    session.add(made)
    session.flush()
    person_id = collaborator_id if collaborator_id or on_paper else actor.person_id
    if person_id is not None:
        join(session, actor, made, person_id, domain.WriterPart.SUBMIT)
    if earlier is not None:
        _inherit(session, actor, earlier, made)
    elif as_last_time and (last := queries.last_sent_by(session, actor)):
        _take_over_who(session, actor, last, made)
    note(session, actor, made, "draft_created", "började skriva en ansökan")
    return made


def _refuse_too_many_drafts(session: Session, actor: Actor) -> None:
    if is_office(actor, None):
        return
    begun = queries.list_drafts_begun_by(session, actor.user_id)
    if sum(state is domain.ApplicationState.DRAFT for state, _ in begun) >= MAX_OPEN_DRAFTS:
        raise DomainError("application.too_many_drafts", limit=MAX_OPEN_DRAFTS)
    since = clock.now() - timedelta(days=1)
    if sum(created_at > since for _, created_at in begun) >= MAX_NEW_DRAFTS_A_DAY:
        raise DomainError("application.too_many_new_drafts", limit=MAX_NEW_DRAFTS_A_DAY)


def _take_over_who(session: Session, actor: Actor, last: Application, made: Application) -> None:
    """Copy organisation and contact answers whose questions match in both forms.

    Calls have questions of their own. The bank account is left out, so that somebody who writes for
    two organisations has to look at the page.
    """
    answers = application_queries.answers(session, last.id)
    for key in NEW_OWNERS_PAGES:
        before, now = section(last.form, key), section(made.form, key)
        asked = {(one.name, one.label) for one in (before.fields if before else ())}
        same = {one.name for one in (now.fields if now else ()) if (one.name, one.label) in asked}
        same -= {"bankgiro", "plusgiro"}
        if content := {name: one for name, one in answers.get(key, {}).items() if name in same}:
            _add_row(session, actor, made, key, deepcopy(content))
            write_head(session, made, key, content)


def _latest(session: Session, earlier: Application) -> Application:
    """Return the initiative's last signed application; raise if it cannot be changed."""
    now = in_force.in_force(session, earlier)
    if obstacle := in_force.obstacle(session, earlier, now):
        raise obstacle
    return now.applications[-1] if now else earlier


_NEW_FOR_AN_EXTENSION = ("starts_on", "ends_on")


def _inherit(session: Session, actor: Actor, earlier: Application, made: Application) -> None:
    """Copy the earlier answers except the budget; an extension starts the day after."""
    change = made.form.change
    if change and change.has_amounts:
        _add_row(session, actor, made, AMOUNTS, first_amounts(change))
    for key, answers in sorted(application_queries.inherited(session, earlier).items()):
        if made.topic is Topic.OWNER and key in NEW_OWNERS_PAGES:
            continue
        content = deepcopy(answers)
        if key == "initiative":
            content["kind"] = str(made.kind)
        if made.kind is domain.ApplicationKind.EXTENSION and not change:
            content = {n: v for n, v in content.items() if n not in _NEW_FOR_AN_EXTENSION}
            if key == "initiative" and earlier.ends_on:
                content["starts_on"] = (earlier.ends_on + timedelta(days=1)).isoformat()
        _add_row(session, actor, made, key, content)
        write_head(session, made, key, content)


def _add_row(
    session: Session, actor: Actor, application: Application, key: str, content: dict[str, Any]
) -> ApplicationSection:
    row = ApplicationSection(
        application_id=application.id,
        key=key,
        content=content,
        saved_at=clock.now(),
        saved_by=actor.name,
    )
    session.add(row)
    session.flush()
    return row


def save_section(
    session: Session,
    *,
    actor: Actor,
    application_id: int,
    key: str,
    version: int,
    content: Answers,
    seen: Mapping[str, str] | None = None,
    no_personal_numbers: Collection[str] = (),
    what_number: str = "",
) -> ApplicationSection:
    """Save one page's answers; partial answers are accepted, malformed ones refused.

    ``version`` is the page's version that the writer began from, 0 before the first save. ``seen``
    holds the fingerprints of the answers that the writer began from: with them, a field that only
    somebody else has changed keeps that person's text. ``no_personal_numbers`` are numbers that the
    writer confirms are not personnummer, and is not asked about again; ``what_number`` explains
    them in the log.

    Raises:
        AnswersRefused: with a sentence for every place that is wrong.
        EditConflict: when somebody else has changed the same fields since.
        DomainError: ``application.not_writable``, ``application.section_not_asked``.
        NotFound: when the form has no such page.
    """
    application = application_queries.application_for_update(session, application_id)
    page = db.or_404(section(application.form, key))
    refuse_unwritable(session, application, key)
    row = application_queries.section_row(session, application.id, key)
    vouched = numbers_in(row.content) if row else []
    kept, faults = read_answers(page, content, {*vouched, *no_personal_numbers})
    if faults:
        raise AnswersRefused(faults)
    if new := set(numbers_in(kept)) - set(vouched):
        note(session, actor, application, "no_personal_number", _vouched(page, new, what_number))
    if row is not None and row.version_id != version:
        merged = merge(page, kept, row.content, seen)
        if merged.disputed:
            raise _conflict(row, actor, both_texts(page, merged, content, row.content))
        _refuse_mismatch(page, merged.answers, kept, row.content)
        kept = merged.answers
    now, saves = clock.now(), row is None or kept != row.content
    sits = row is not None and row.saved_by == actor.name and now - row.saved_at <= _SAME_SITTING
    if saves and not sits:  # one log row per sitting
        sentence = f"skrev i delen {page.title}"
        note(session, actor, application, "section_saved", sentence, section=key)
    if row is None:
        row = _add_row(session, actor, application, key, kept)
    elif saves:
        row.content, row.saved_at, row.saved_by = kept, now, actor.name
        session.flush()
    # A completion counts in lists and sums only once it is submitted (services.completions).
    if application.state is domain.ApplicationState.DRAFT:
        write_head(session, application, key, row.content)
    return row


def _refuse_mismatch(page: Section, merged: Answers, *sides: Answers) -> None:
    """Refuse a merge of valid answers that is invalid, such as an end before a start."""
    known = [fault for side in sides for fault in read_answers(page, side)[1]]
    if faults := tuple(one for one in read_answers(page, merged)[1] if one not in known):
        raise AnswersRefused(faults)


def refuse_unwritable(session: Session, application: Application, key: str) -> None:
    """Refuse an edit of a page that is now locked for the applicant.

    Raises:
        DomainError: ``application.not_writable``, ``application.section_not_asked``.
    """
    access = application_queries.access(session, application)
    if not access.can_be_written:
        raise DomainError("application.not_writable")
    if not access.opens(key):
        raise DomainError("application.section_not_asked")


def _conflict(row: ApplicationSection, actor: Actor, texts: Iterable[Both]) -> EditConflict:
    # The latest to save this part may be oneself, in another field.
    other = row.saved_by if row.saved_by != actor.name else ""
    return EditConflict(texts, version=row.version_id, other_person=other, other_time=row.saved_at)


def _vouched(page: Section, numbers: Collection[str], reason: str) -> str:
    refuse_number_in_reason(reason)
    what = pluralize(len(numbers), "ett nummer", "nummer")
    told = f": {reason}" if reason else ""
    return f"angav att {what} i delen {page.title} inte är personnummer{told}"


def write_head(session: Session, application: Application, key: str, content: Answers) -> None:
    """Copy the answers that lists, charts and searches need onto the application row."""
    if key == "organisation":
        application.organisation = content.get("name") or ""
        application.organisation_number = content.get("organisation_number") or ""
    elif key == "initiative":
        _write_initiative(session, application, content)
    elif key == BUDGET:
        _write_applied(session, application, budget_of(content).applied)
    if change := application.form.change:
        _write_change(session, application, change)
    session.flush()


def _write_applied(session: Session, application: Application, applied: Mapping[int, int]) -> None:
    application.applied_ore = sum(applied.values())
    session.execute(delete(AppliedYear).where(AppliedYear.application_id == application.id))
    for year, ore in applied.items():
        session.add(AppliedYear(application_id=application.id, year=year, ore=ore))


def _write_change(session: Session, application: Application, change: Change) -> None:
    """Store a change's resulting owner and period, and its net amounts (rule CHANGE)."""
    answers = application_queries.answers(session, application.id)
    after = asked_for(change, answers)
    application.organisation, application.organisation_number = after.owner, after.owner_number
    time = after if after.starts_on <= after.ends_on else change.before  # the check points it out
    application.starts_on, application.ends_on = time.starts_on, time.ends_on
    _write_applied(session, application, applied_by_year(change, answers))


def _write_initiative(session: Session, application: Application, content: Answers) -> None:
    application.name = content.get("name") or ""
    application.kind = domain.ApplicationKind(content.get("kind") or application.kind)
    direction = content.get("direction")
    application.direction = domain.InitiativeDirection(direction) if direction else None
    application.starts_on = _day(content.get("starts_on"))
    application.ends_on = _day(content.get("ends_on"))
    own = ApplicationPlace.application_id == application.id
    session.execute(delete(ApplicationPlace).where(own))
    for name in content.get("municipalities") or ():
        session.add(ApplicationPlace(application_id=application.id, municipality=name))


def _day(text: str | None) -> date | None:
    return date.fromisoformat(text) if text else None


MAX_FILES = 30


def names_place(application_id: int) -> str:
    """Return the screening key for personnummer in an application's attachment names."""
    return f"{models.ApplicationFile.__tablename__}:{application_id}"


def add_file(
    session: Session,
    *,
    actor: Actor,
    application_id: int,
    filename: str,
    content: bytes,
    title: str = "",
) -> models.ApplicationFile:
    """Store an upload as an attachment; the title defaults to the file's name.

    Raises:
        DomainError: on ``file`` when it is of the wrong kind, holds macros, is too large or has a
            personnummer in its name (rule F4);
            ``application.too_many_files``, ``application.not_writable``; over the login's quota.
    """
    application = application_queries.application_for_update(session, application_id)
    refuse_unwritable(session, application, FILES)
    media_type = files.validate_upload(filename, content)
    if len(application_queries.attached_files(session, application_id)) >= MAX_FILES:
        raise DomainError("application.too_many_files", field="file", limit=MAX_FILES)
    code, names = "application.file_personal_number", f"{title}\n\n\n{filename}"
    refuse_personal_numbers(session, names_place(application_id), code, file=names)
    named = choose_annex_title(title, filename)
    file = files.store_applicant_upload(
        session,
        actor=actor,
        kind="bilaga",
        title=named,
        filename=filename,
        media_type=media_type,
        content=content,
    )
    made = services.attach(session, actor, application, named, file)
    sentence = f"lade till en bilaga (fil {file.id})"
    note(session, actor, application, "file_added", sentence, file_version_id=file.id)
    return made


def remove_file(
    session: Session, *, actor: Actor, application_id: int, file_id: int
) -> models.ApplicationFile:
    """Remove an attachment. Its bytes and name are kept only if it has been submitted.

    Raises:
        NotFound: when this application has no such attachment.
        DomainError: ``application.not_writable``, ``application.section_not_asked``.
    """
    application = application_queries.application_for_update(session, application_id)
    refuse_unwritable(session, application, FILES)
    found = queries.attachment(session, application_id, file_id)
    found.removed_at = clock.now()
    sentence = f"tog bort en bilaga (fil {found.file_version_id})"
    note(
        session, actor, application, "file_removed", sentence, file_version_id=found.file_version_id
    )
    files.files_detached(session, actor, [found.file_version_id])
    return found
