"""Writing an application: begin a draft, save one page of it, its attachments."""

from collections.abc import Collection, Iterable, Mapping
from copy import deepcopy
from dataclasses import replace
from datetime import timedelta
from typing import TYPE_CHECKING, Any

from sqlalchemy import delete
from sqlalchemy.orm import Session

from app.documents.files import services as files
from app.documents.files.domain import choose_annex_title
from app.funding.agreements.queries import in_force
from app.funding.applications import models, services
from app.funding.applications import queries as application_queries
from app.funding.applications.domain import call_form, grant_changes, states
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.domain.answers import list_personal_numbers, parse_answers
from app.funding.applications.domain.budget import read_budget
from app.funding.applications.domain.call_form import FILES, FormPreset, TailoredForm
from app.funding.applications.domain.concurrent_edits import ConflictRow, build_conflict_rows, merge_answers
from app.funding.applications.domain.error_messages import AnswersRefused
from app.funding.applications.domain.form import BUDGET, LATEST_FORM, Answers, Section
from app.funding.applications.domain.grant_changes import AMOUNTS, OWNER_PAGES, Change
from app.funding.applications.domain.states import ApplicationKind, ApplicationState, InitiativeDirection
from app.funding.applications.models import Application, ApplicationPlace, ApplicationSection, AppliedYear
from app.funding.applications.queries import calls
from app.funding.applications.services import (
    create_collaborator,
    ensure_applicant_seat,
    record_audit,
    require_no_personal_number_in_reason,
    require_no_personal_numbers,
)
from app.funding.applying import queries
from app.funding.applying.domain.receipt import build_own_contact
from app.kernel.core import clock
from app.kernel.core.actor import Actor, is_office, is_preparatory_member
from app.kernel.core.errors import DomainError, EditConflict
from app.kernel.database import db
from app.kernel.text.json_notation import parse_iso_date
from app.kernel.text.rich.stored_text import pack_texts, unpack_texts
from app.kernel.text.swedish import pluralize

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion
_SAME_SITTING = timedelta(minutes=15)
MAX_OPEN_DRAFTS, MAX_NEW_DRAFTS_A_DAY = 10, 20  # for each login outside the office


def create_draft(
    session: Session,
    *,
    actor: Actor,
    call_id: int | None = None,
    kind: ApplicationKind = ApplicationKind.NEW,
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
    when the office writes for one that came on paper. An extension or a change has the grant's collaborators.

    Raises:
        DomainError: ``application.cannot_extend`` when the earlier one has not been granted;
            see ``in_force.check_change_allowed``; over the login's limits on drafts.
        NotFound: when there is no such earlier application.
    """
    _enforce_draft_limits(session, actor)
    earlier = application_queries.get_application(session, extends_id) if extends_id is not None else None
    if (earlier is None and kind in states.INHERITING) or (earlier and earlier.outcome not in states.GRANTED):
        raise DomainError("application.cannot_extend")
    earlier = earlier and _get_latest_changeable(session, earlier)
    form_source = earlier or (calls.get_call(session, call_id) if call_id is not None else None)
    form = replace(form_source.form, change=change) if form_source else TailoredForm()
    draft = Application(
        call_id=call_id,
        extends_id=earlier.id if earlier else None,
        people_from_id=earlier.people_id if earlier else None,
        form_version=LATEST_FORM,
        own_form=call_form.serialize_form(_to_file_form(form) if as_file else form),
        kind=kind,
        on_paper=on_paper,
        created_at=clock.now(),
        begun_by_user_id=actor.user_id,
    )
    session.add(draft)
    session.flush()
    person_id = collaborator_id if collaborator_id or on_paper else actor.person_id
    if person_id is not None and earlier is None:
        create_collaborator(session, actor, draft, person_id, WriterPart.SUBMIT)
        if is_preparatory_member(actor, None):
            ensure_applicant_seat(session, actor, person_id)
    if earlier is not None:
        _inherit_answers(session, actor, earlier, draft)
    elif as_last_time and (last_submitted := queries.find_last_submitted_by(session, actor)):
        _copy_organisation_and_contacts(session, actor, last_submitted, draft)
    record_audit(session, actor, draft, "draft_created", "började skriva en ansökan")
    return draft


def _to_file_form(form: TailoredForm) -> TailoredForm:
    """Ask only for what the office types beside a file. The call's terms still apply."""
    if form.change:
        return replace(form, start=FormPreset.FILE)
    return replace(
        call_form.build_preset_form(FormPreset.FILE), custom_questions=(), terms=form.terms, reports=form.reports
    )


def fill_in_contact(session: Session, actor: Actor, draft: Application, *, name: str, email: str) -> None:
    """Name the one who signed up as contact in a new draft, unless its form can do without contacts."""
    page = call_form.find_section(draft.form, "contacts")
    if page and any(field.name == "people" and field.required for field in page.fields):
        _add_section_row(session, actor, draft, "contacts", build_own_contact(name, email))


def _enforce_draft_limits(session: Session, actor: Actor) -> None:
    """Refuse a login with too many open or new drafts; the office is exempt."""
    if is_office(actor, None):
        return
    begun = queries.list_drafts_begun_by(session, actor.user_id)
    if sum(state is ApplicationState.DRAFT for state, _ in begun) >= MAX_OPEN_DRAFTS:
        raise DomainError("application.too_many_drafts", limit=MAX_OPEN_DRAFTS)
    since = clock.now() - timedelta(days=1)
    if sum(created_at > since for _, created_at in begun) >= MAX_NEW_DRAFTS_A_DAY:
        raise DomainError("application.too_many_new_drafts", limit=MAX_NEW_DRAFTS_A_DAY)


def _copy_organisation_and_contacts(
    session: Session, actor: Actor, last_submitted: Application, draft: Application
) -> None:
    """Copy organisation and contact answers whose questions match in both forms.

    Calls have questions of their own. The bank account is left out, so that somebody who writes for
    two organisations has to look at the page.
    """
    answers = application_queries.get_answers(session, last_submitted.id)
    for key in OWNER_PAGES:
        old_page, new_page = call_form.find_section(last_submitted.form, key), call_form.find_section(draft.form, key)
        earlier_questions = {(field.name, field.label) for field in (old_page.fields if old_page else ())}
        shared_names = {
            field.name
            for field in (new_page.fields if new_page else ())
            if (field.name, field.label) in earlier_questions
        }
        shared_names -= {"bankgiro", "plusgiro"}
        shared = {name: answer for name, answer in unpack_texts(answers.get(key, {})).items() if name in shared_names}
        if content := pack_texts(shared):
            _add_section_row(session, actor, draft, key, deepcopy(content))
            sync_summary_columns(session, draft, key, content)


def _get_latest_changeable(session: Session, earlier: Application) -> Application:
    """Return the initiative's last signed application; raise if it cannot be changed."""
    current = in_force.find_in_force_in_chain(session, earlier)
    if obstacle := in_force.check_change_allowed(session, earlier, current):
        raise obstacle
    return current.applications[-1] if current else earlier


_NEW_FOR_AN_EXTENSION = ("starts_on", "ends_on")


def _inherit_answers(session: Session, actor: Actor, earlier: Application, draft: Application) -> None:
    """Copy the earlier answers except the budget; an extension starts the day after."""
    change = draft.form.change
    if change and change.has_amounts:
        _add_section_row(session, actor, draft, AMOUNTS, grant_changes.build_initial_amounts(change))
    for key, answers in sorted(application_queries.get_inherited_answers(session, earlier).items()):
        if change and key in OWNER_PAGES:
            continue
        content = deepcopy(answers)
        if key == "initiative":
            content["kind"] = str(draft.kind)
        if draft.kind is ApplicationKind.EXTENSION and not change:
            content = {name: answer for name, answer in content.items() if name not in _NEW_FOR_AN_EXTENSION}
            if key == "initiative" and earlier.ends_on:
                content["starts_on"] = (earlier.ends_on + timedelta(days=1)).isoformat()
        _add_section_row(session, actor, draft, key, content)
        sync_summary_columns(session, draft, key, content)


def _add_section_row(
    session: Session, actor: Actor, application: Application, key: str, content: dict[str, Any]
) -> ApplicationSection:
    row = ApplicationSection(
        application_id=application.id, key=key, content=content, saved_at=clock.now(), saved_by=actor.name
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
    base_fingerprints: Mapping[str, str] | None = None,
    no_personal_numbers: Collection[str] = (),
    what_number: str = "",
    is_office_note: bool = False,
) -> ApplicationSection:
    """Save one page's answers, merging concurrent edits; partial answers are accepted.

    ``version`` is the page's version that the writer began from, 0 before the first save.
    ``base_fingerprints`` holds the fingerprints of the answers that the writer began from: with
    them, a field that only somebody else has changed keeps that person's text.
    ``no_personal_numbers`` are numbers that the writer confirms are not personnummer, and is not
    asked about again; ``what_number`` explains them in the log. The office's notes on a received
    file are not locked by the submission, and count at once.

    Raises:
        AnswersRefused: with a sentence for every place that is wrong.
        EditConflict: when somebody else has changed the same fields since.
        DomainError: ``application.not_writable``, ``application.section_not_asked``.
        NotFound: when the form has no such page.
    """
    application = application_queries.get_application_for_update(session, application_id)
    page = db.or_404(call_form.find_section(application.form, key))
    if not is_office_note:
        require_editable_page(session, application, key)
    row = application_queries.find_section_row(session, application.id, key)
    approved_numbers = list_personal_numbers(row.content) if row else []
    answers, errors = parse_answers(page, content, {*approved_numbers, *no_personal_numbers})
    if errors:
        raise AnswersRefused(errors)
    if new_numbers := set(list_personal_numbers(answers)) - set(approved_numbers):
        record_audit(
            session,
            actor,
            application,
            "no_personal_number",
            _describe_approved_numbers(page, new_numbers, what_number),
        )
    if row is not None and row.version_id != version:
        merged = merge_answers(page, answers, row.content, base_fingerprints)
        if merged.disputed:
            raise _build_edit_conflict(row, actor, build_conflict_rows(page, merged, content, row.content))
        _require_consistent_merge(page, merged.answers, answers, row.content)
        answers = merged.answers
    now, has_changes = clock.now(), row is None or answers != row.content
    is_same_sitting = row is not None and row.saved_by == actor.name and now - row.saved_at <= _SAME_SITTING
    if has_changes and not is_same_sitting:  # one log row per sitting
        log_text = f"skrev i delen {page.title}"
        record_audit(session, actor, application, "section_saved", log_text, section=key)
    if row is None:
        row = _add_section_row(session, actor, application, key, answers)
    elif has_changes:
        row.content, row.saved_at, row.saved_by = answers, now, actor.name
        session.flush()
    # A completion counts in lists and sums only once it is submitted (services.completions).
    if is_office_note or application.state is ApplicationState.DRAFT:
        sync_summary_columns(session, application, key, row.content)
    return row


def _require_consistent_merge(page: Section, merged: Answers, *sides: Answers) -> None:
    """Refuse a merge of valid answers that is invalid, such as an end before a start."""
    existing_errors = [error for side in sides for error in parse_answers(page, side)[1]]
    if new_errors := tuple(error for error in parse_answers(page, merged)[1] if error not in existing_errors):
        raise AnswersRefused(new_errors)


def require_editable_page(session: Session, application: Application, key: str) -> None:
    """Refuse an edit of a page that is now locked for the applicant.

    Raises:
        DomainError: ``application.not_writable``, ``application.section_not_asked``.
    """
    access = application_queries.load_access(session, application)
    if not access.can_be_written:
        raise DomainError("application.not_writable")
    if not access.can_edit_page(key):
        raise DomainError("application.section_not_asked")


def _build_edit_conflict(row: ApplicationSection, actor: Actor, texts: Iterable[ConflictRow]) -> EditConflict:
    # The latest to save this part may be oneself, in another field.
    other_person = row.saved_by if row.saved_by != actor.name else ""
    return EditConflict(texts, version=row.version_id, other_person=other_person, other_time=row.saved_at)


def _describe_approved_numbers(page: Section, numbers: Collection[str], reason: str) -> str:
    """Build the log text for approved numbers; raise if the reason has a personnummer."""
    require_no_personal_number_in_reason(reason)
    count_text = pluralize(len(numbers), "ett nummer", "nummer")
    reason_text = f": {reason}" if reason else ""
    return f"angav att {count_text} i delen {page.title} inte är personnummer{reason_text}"


def sync_summary_columns(session: Session, application: Application, key: str, content: Answers) -> None:
    """Copy the answers that lists, charts and searches need onto the application row."""
    if key == "organisation":
        application.organisation = content.get("name") or ""
        application.organisation_number = content.get("organisation_number") or ""
    elif key == "initiative":
        _write_initiative(session, application, content)
    elif key == BUDGET:
        _write_applied(session, application, read_budget(content).applied)
    if change := application.form.change:
        _write_change(session, application, change)
    session.flush()


def _write_applied(session: Session, application: Application, applied: Mapping[int, int]) -> None:
    """Replace the application's amounts per year, and set its total applied for."""
    application.applied_ore = sum(applied.values())
    session.execute(delete(AppliedYear).where(AppliedYear.application_id == application.id))
    for year, ore in applied.items():
        session.add(AppliedYear(application_id=application.id, year=year, ore=ore))


def _write_change(session: Session, application: Application, change: Change) -> None:
    """Store a change's resulting owner and period, and its net amounts (rule CHANGE)."""
    answers = application_queries.get_answers(session, application.id)
    after = grant_changes.compute_requested_grant(change, answers)
    application.organisation, application.organisation_number = after.owner, after.owner_number
    application.owner_from = after.owner_from
    period = after if after.starts_on <= after.ends_on else change.before  # the check points it out
    application.starts_on, application.ends_on = period.starts_on, period.ends_on
    _write_applied(session, application, grant_changes.sum_applied_by_year(change, answers))


def _write_initiative(session: Session, application: Application, content: Answers) -> None:
    """Copy name, kind, direction and period to the row, and replace its kommuner."""
    application.name = content.get("name") or ""
    application.kind = ApplicationKind(content.get("kind") or application.kind)
    direction = content.get("direction")
    application.direction = InitiativeDirection(direction) if direction else None
    application.starts_on = parse_iso_date(content.get("starts_on"))
    application.ends_on = parse_iso_date(content.get("ends_on"))
    is_own_place = ApplicationPlace.application_id == application.id
    session.execute(delete(ApplicationPlace).where(is_own_place))
    for name in content.get("municipalities") or ():
        session.add(ApplicationPlace(application_id=application.id, municipality=name))


MAX_FILES = 30


def get_attachment_names_place(application_id: int) -> str:
    """Return the screening key for personnummer in an application's attachment names."""
    return f"{models.ApplicationFile.__tablename__}:{application_id}"


def add_file(
    session: Session, *, actor: Actor, application_id: int, filename: str, content: bytes, title: str = ""
) -> models.ApplicationFile:
    """Store an upload as an attachment; the title defaults to the file's name.

    Raises:
        DomainError: on ``file`` when it is of the wrong kind, holds macros, is too large or has a
            personnummer in its name (rule F4);
            ``application.too_many_files``, ``application.not_writable``; over the login's quota.
    """
    application = application_queries.get_application_for_update(session, application_id)
    require_editable_page(session, application, FILES)
    media_type = files.validate_upload(filename, content)
    check_new_file(session, application_id, filename, title)
    attachment_title = choose_annex_title(title, filename)
    file = files.store_applicant_upload(
        session,
        actor=actor,
        kind="bilaga",
        title=attachment_title,
        filename=filename,
        media_type=media_type,
        content=content,
    )
    return attach_and_log(session, actor, application, attachment_title, file)


def check_new_file(session: Session, application_id: int, filename: str, title: str = "") -> None:
    if len(application_queries.list_attachments(session, application_id)) >= MAX_FILES:
        raise DomainError("application.too_many_files", field="file", limit=MAX_FILES)
    code, names = "application.file_personal_number", f"{title}\n\n\n{filename}"
    require_no_personal_numbers(session, get_attachment_names_place(application_id), code, file=names)


def attach_and_log(
    session: Session, actor: Actor, application: models.Application, title: str, file: FileVersion
) -> models.ApplicationFile:
    attachment = services.attach_file(session, actor, application, title, file)
    log_text = f"lade till en bilaga (fil {file.id})"
    record_audit(session, actor, application, "file_added", log_text, file_version_id=file.id)
    return attachment


def remove_file(session: Session, *, actor: Actor, application_id: int, file_id: int) -> models.ApplicationFile:
    """Remove an attachment. Its bytes and name are kept only if it has been submitted.

    Raises:
        NotFound: when this application has no such attachment.
        DomainError: ``application.not_writable``, ``application.section_not_asked``.
    """
    application = application_queries.get_application_for_update(session, application_id)
    require_editable_page(session, application, FILES)
    attachment = queries.get_attachment(session, application_id, file_id)
    attachment.removed_at = clock.now()
    log_text = f"tog bort en bilaga (fil {attachment.file_version_id})"
    record_audit(session, actor, application, "file_removed", log_text, file_version_id=attachment.file_version_id)
    files.files_detached(session, actor, [attachment.file_version_id])
    return attachment
