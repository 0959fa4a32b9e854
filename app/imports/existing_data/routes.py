"""The import pages (Flytta in): upload files, review the parsed rows, save and undo."""

from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any

from flask import Blueprint, Response, flash, jsonify, render_template, request, url_for
from sqlalchemy.orm import Session

from app.imports.existing_data import forms, queries
from app.imports.existing_data.domain import MOVE_IN, drafts
from app.imports.existing_data.domain.drafts import STATE_WORDS, MoveState
from app.imports.existing_data.domain.mapping import Choice
from app.imports.existing_data.domain.minutes.decision_rows import is_withheld
from app.imports.existing_data.domain.rows import Context, ImportRow, Question, Type, format_row_fields
from app.imports.existing_data.models import Move, MovePart
from app.imports.existing_data.services import KINDS, file_reader, pictures, undo
from app.imports.existing_data.services import drafts as draft_services
from app.imports.existing_data.services import save as save_services
from app.imports.existing_data.services.kind import Kind, SaveContext
from app.imports.existing_data.services.progress import count_done
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import audit_log, db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to, wants_json

pages = Blueprint("moving_in", __name__)

_START = "/forbundet/flytta-in"
_MOVE = f"{_START}/<int:move_id>"
_MAX_SUMMARY_FAULTS = 30  # In the summary; each error is also shown at its row


@pages.route(_START, methods=GET_POST)
@requires(MOVE_IN)
def index() -> ViewResponse:
    """Show the upload form for files or pasted text, and list the existing imports."""
    form = forms.UploadForm()
    if form.validate_on_submit() and (move := _upload_to_draft(form)):
        return _respond_to_upload(move)
    import_rows = [
        {
            "href": url_for(".move", move_id=past_import.id),
            "text": _format_import_name(past_import),
            "note": ", ".join(
                dict.fromkeys(kind.label for _, kind in draft_services.list_parts_in_save_order(past_import))
            ),
            "kind": STATE_WORDS[past_import.state][0],
            "state": STATE_WORDS[past_import.state][1],
            "when": f"{past_import.changed_at:%Y-%m-%d}",
        }
        for past_import in queries.list_imports(db.session())
    ]
    return form.render("imports/existing_data/index.html", listed=import_rows)


@pages.route(f"{_MOVE}/fler", methods=GET_POST)
@requires(MOVE_IN)
def more(move_id: int) -> ViewResponse:
    """Add more files to a draft import."""
    draft, form = queries.get_import(db.session(), move_id), forms.UploadForm()
    if form.validate_on_submit() and _upload_to_draft(form, move_id):
        return _respond_to_upload(draft)
    return form.render("imports/existing_data/more.html", move=draft)


def _format_import_name(move: Move) -> str:
    names = [part.name for part in move.parts if not part.refusal] or ["Inga filer"]
    return f"{names[0]} och {len(names) - 1} till" if names[1:] else names[0]


def _upload_to_draft(form: forms.UploadForm, move_id: int | None = None) -> Move | None:
    """Parse the uploads into a draft; if none can be read, put the reasons on the form."""
    with db.transaction() as session:  # Ends before the parsing, so that it blocks nobody
        context = queries.load_import_context(session)
    kind = KINDS[form.kind.data]
    readings = [file_reader.read_file(name, content, context, kind) for name, content in form.list_uploads()]
    readings += [file_reader.refuse_too_large(name, size) for name, size in form.list_oversized_files()]
    if not readings:
        form.add_domain_error(DomainError("moving_in.nothing", field="files"))
    elif not wants_json() and all(file_reading.refusal for file_reading in readings):
        form.general_errors += [file_reading.refusal for file_reading in readings]
    else:
        return form.run_for_result(
            draft_services.add_to_draft, actor=require_actor(), readings=readings, move_id=move_id
        )
    return None


def _respond_to_upload(move: Move) -> ViewResponse:
    if wants_json():  # a script that sends one file at a time
        return jsonify(more=url_for(".more", move_id=move.id), done=url_for(".move", move_id=move.id))
    return redirect_to(".move", move_id=move.id)


@dataclass(frozen=True, slots=True)
class _DraftRow:
    """A row of a draft, with its file and its page."""

    part: MovePart
    kind: Kind
    row: ImportRow
    place: str
    page: int
    question: Question | None = None

    def faults(self) -> Iterator[tuple[str, str]]:
        """Yield the field id and message of each error that blocks saving the row."""
        groups = self.kind.by_name
        for child, name, message in drafts.list_faults(groups, self.row):
            row = self.row if child is None else self.row.children[child]
            place = self.place if child is None else f"{self.place}-{child}"
            yield forms.format_field_id(place, name), f"{self._format_name(row)}: {message}"

    def doubts(self) -> Iterator[tuple[str, str]]:
        """Yield the id and name of the row and each child that has doubts but no errors."""
        groups = self.kind.by_name
        for n, row in enumerate(self.row.with_children() if drafts.will_be_saved(groups, self.row) else ()):
            if drafts.needs_review(row) and not row.faults:
                place = f"{self.place}-{n - 1}" if n else self.place
                yield forms.format_field_id(place), self._format_name(row)

    def _format_name(self, row: ImportRow) -> str:
        """Return a row's title; a row that represents a whole file uses the file's name."""
        title = drafts.format_row_title(self.kind.by_name[row.group], row)
        if not self.kind.keeps_file:
            return title
        return self.part.name if row is self.row else f"{self.part.name} ({title})"


def _list_draft_rows(move: Move) -> list[_DraftRow]:
    entries = [
        (part, kind, drafts.deserialize_row(kind.by_name, stored_row), f"{part.id}-{n}")
        for part, kind in draft_services.list_parts_in_save_order(move)
        for n, stored_row in enumerate(part.rows)
    ]
    page_numbers = drafts.assign_page_numbers([1 + len(row.children) for _, _, row, _ in entries])
    return [_DraftRow(*entry, page) for entry, page in zip(entries, page_numbers, strict=True)]


@pages.get(_MOVE)
@requires(MOVE_IN)
def move(move_id: int) -> ViewResponse:
    """Show an import: the draft to review, the saving progress, or the result."""
    session = db.session()
    current_import = queries.get_import(session, move_id)
    if current_import.state is MoveState.DRAFT:
        return _render_review(session, current_import, request.args.get("sida", 1, type=int))
    return render_template(
        "imports/existing_data/done.html",
        move=current_import,
        parts=draft_services.list_parts_in_save_order(current_import),
        state=STATE_WORDS[current_import.state],
        outcome=drafts.describe_outcome,
        entries=audit_log.list_entries(session, current_import),
        progress=current_import.state is MoveState.SAVING
        and (count_done(move_id), save_services.count_rows(current_import)),
    )


def _render_review(session: Session, move: Move, page: int) -> ViewResponse:
    context = queries.load_import_context(session)
    draft_rows = [_add_faults(context, entry) for entry in _list_draft_rows(move)]
    last_page = draft_rows[-1].page if draft_rows else 1
    page = min(max(page, 1), last_page)
    draft_rows = [_add_question(session, entry) if entry.page == page else entry for entry in draft_rows]

    def build_anchor_url(draft_row: _DraftRow, target: str) -> str:
        return f"#{target}" if draft_row.page == page else f"?sida={draft_row.page}#{target}"

    faults, unsure = [], []
    for draft_row in draft_rows:
        faults += [(build_anchor_url(draft_row, field), message) for field, message in draft_row.faults()]
        unsure += [(build_anchor_url(draft_row, row), row_name) for row, row_name in draft_row.doubts()]
    flag_counts_by_page = Counter(draft_row.page for draft_row in draft_rows for _ in draft_row.doubts())
    flag_counts_by_page.update(draft_row.page for draft_row in draft_rows if any(draft_row.faults()))
    first_pages = {entry.part: entry.page for entry in reversed(draft_rows)}
    parts = [part for part, _ in draft_services.list_parts_in_save_order(move)]
    parts_starting_here = [part for part in parts if first_pages.get(part, 1) == page]
    views_by_part: dict[MovePart, list[dict[str, Any]]] = {}
    for draft_row in draft_rows:
        if draft_row.page == page:
            duplicate_note = _describe_duplicate(session, draft_row)
            view = _build_row_view(draft_row.kind, draft_row.row, draft_row.place, duplicate_note, draft_row.question)
            views_by_part.setdefault(draft_row.part, []).append(view)
    return render_template(
        "imports/existing_data/review.html",
        move=move,
        kinds=KINDS,
        views_by_part={
            part: views_by_part.get(part, []) for part in parts if part in views_by_part or part in parts_starting_here
        },
        mappings={part: _build_mapping_view(part) for part in parts_starting_here},
        totals=(totals := draft_services.total_by_year(move)),
        totals_value=drafts.format_totals(totals),
        counts=_count_rows_by_file(draft_rows),
        rows=len(draft_rows),
        minutes=[
            (build_anchor_url(draft_row, forms.format_field_id(draft_row.place)), draft_row)
            for draft_row in draft_rows
            if draft_row.kind.name == "minutes"
        ],
        pictured={part for part in views_by_part if pictures.can_render(part.content)},
        blocks_others=save_services.blocks_others(move),
        faults={"summary_errors": faults[:_MAX_SUMMARY_FAULTS]},
        unsure=unsure,
        marked=flag_counts_by_page,
        page=page,
        last=last_page,
        context=context,
        is_withheld=is_withheld,
        minutes_tag=drafts.choose_minutes_tag,
    )


def _build_mapping_view(part: MovePart) -> dict[str, Any]:
    """Return a file's columns by table, its statuses by topic, and what is not read."""
    choices = [Choice(**stored_choice) for stored_choice in part.mapping.get("choices", ())]
    form = forms.build_mapping_form(part.id, choices)
    columns: dict[tuple[str, str], list[tuple[Choice, Any]]] = defaultdict(list)
    questions: dict[tuple[str, str], list[tuple[Choice, Any]]] = defaultdict(list)
    for choice in choices:
        (columns if choice.table else questions)[choice.table, choice.topic].append((choice, form[choice.id]))
    is_in_doubt = not part.rows or bool(part.mapping.get("unread")) or any(choice.doubt for choice in choices)
    return part.mapping | {"columns": columns, "questions": questions, "is_in_doubt": is_in_doubt}


def _add_faults(context: Context, entry: _DraftRow) -> _DraftRow:
    """Add the errors from checking the row against existing data, replacing its doubts."""
    faults = entry.kind.check(context, entry.row)
    row = replace(entry.row, faults={**entry.row.faults, **faults}).without_doubts(faults)
    return replace(entry, row=row)


def _add_question(session: Session, entry: _DraftRow) -> _DraftRow:
    """Attach the row's conflicts and its current question; a conflict or a missing answer blocks saving it."""
    if not drafts.will_be_saved(entry.kind.by_name, entry.row):
        return entry
    saving = SaveContext(session, require_actor(), entry.part.name, entry.part.content)
    entry = replace(entry, row=entry.kind.add_conflicts(saving, entry.row))
    question = entry.kind.ask(saving, entry.row)
    if question is None:
        return entry
    faults = {question.field: question.fault} if question.fault else {}
    row = replace(entry.row, faults={**entry.row.faults, **faults})
    return replace(entry, row=row, question=question)


def _count_rows_by_file(draft_rows: list[_DraftRow]) -> dict[MovePart, Counter[str]]:
    """Count each file's rows by group, so that a long list can be compared with the file."""
    counts: dict[MovePart, Counter[str]] = defaultdict(Counter)
    for draft_row in draft_rows:
        groups = draft_row.kind.by_name
        for row in draft_row.row.with_children() if drafts.will_be_saved(groups, draft_row.row) else ():
            if drafts.will_be_saved(groups, row) and groups[row.group].counted:
                counts[draft_row.part][groups[row.group].label] += 1
    return counts


def _describe_duplicate(session: Session, draft_row: _DraftRow) -> str:
    """Describe the existing data that a valid, included row duplicates, else ""."""
    if any(draft_row.faults()) or not drafts.will_be_saved(draft_row.kind.by_name, draft_row.row):
        return ""
    saving = SaveContext(session, require_actor(), draft_row.part.name, draft_row.part.content)
    try:
        return draft_row.kind.describe_duplicate(saving, draft_row.row)
    except DomainError:  # Reported when the import is saved
        return ""


def _build_row_view(
    kind: Kind, row: ImportRow, place: str, duplicate_note: str, question: Question | None = None
) -> dict[str, Any]:
    """Build the template data for a row and its children."""
    group = kind.by_name[row.group]
    texts_by_field = format_row_fields(group, row)
    is_unsure = drafts.needs_review(row)
    if question:
        texts_by_field[question.field] = question.choices.get(texts_by_field[question.field], "")
    return {
        "id": forms.format_field_id(place),
        "place": place,
        "title": drafts.format_row_title(group, row),
        "group": group,
        "row": row,
        "known": duplicate_note,
        "marked": is_unsure,
        "tag": drafts.choose_row_tag(group, row, exists=bool(duplicate_note), is_unsure=is_unsure),
        "list": row.extra.get("list", ""),
        "asked_of_all": drafts.list_shared_questions(group, row),
        "facts": [
            (field.label, "Ja" if field.type is Type.YES else field.choices.get(text, text))
            for field in group.fields
            if (text := texts_by_field[field.name]) and (question or field.type is not Type.ANSWER)
        ],
        "form": forms.build_row_form(group, row, place, question),
        "marks": forms.compute_field_hashes(group, row),
        "children": [
            _build_row_view(kind, child, f"{place}-{n}", duplicate_note) for n, child in enumerate(row.children)
        ],
    }


@pages.get(f"{_MOVE}/filer/<int:part_id>/sida.webp")
@requires(MOVE_IN)
def picture(move_id: int, part_id: int) -> ViewResponse:
    """Serve the first page of a draft's minutes as an image, or with ``sista`` the last."""
    parts = queries.get_import(db.session(), move_id).parts
    content = db.or_404(next((part.content for part in parts if part.id == part_id and part.content), None))
    return Response(db.or_404(pictures.render_page(content, last="sista" in request.args)), mimetype="image/webp")


@pages.post(_MOVE)
@requires(MOVE_IN)
def correct(move_id: int) -> ViewResponse:
    """Store corrections, then save, change page, drop a file, or add a row or files."""
    action, _, argument = request.form.get("do", "").partition(":")
    new_row_id = None  # the row that is added
    answers = forms.parse_changed_answers(request.form)
    number = int(argument) if argument.isascii() and argument.isdecimal() else None
    try:
        with db.transaction() as session:
            corrections = forms.parse_corrections(request.form)
            dropped_part_id = number if action == "without" else None
            draft_services.save_corrections(
                session, move_id=move_id, corrections=corrections, dropped_part_id=dropped_part_id
            )
            if action == "add":
                group, _, place = argument.partition(":")
                added = draft_services.add_child(session, move_id=move_id, place=place, group=group)
                new_row_id = forms.format_field_id(added)
            elif action == "turn":
                draft_services.convert_row(session, move_id=move_id, place=argument)
                new_row_id = forms.format_field_id(argument)
            elif action == "same":
                draft_services.copy_answers_to_other_rows(session, move_id=move_id, place=argument)
            draft_services.remap(session, move_id=move_id, answers=answers)
    except DomainError as error:
        flash(format_error(error), "info")
        return redirect_to(".move", move_id=move_id)
    if answers:
        flash("Filen är läst på nytt med dina val. Se över resultatet innan du sparar.", "info")
    elif action == "save":
        _save_or_store_errors(move_id)
    if action == "more":
        return redirect_to(".more", move_id=move_id)
    page = number if action == "page" else request.args.get("sida", type=int)
    return redirect_to(".move", move_id=move_id, sida=page, ny=new_row_id and 1, _anchor=new_row_id)


def _save_or_store_errors(move_id: int) -> None:
    """Save or queue the confirmed draft; if it is refused, store the errors on it."""
    try:
        with db.transaction() as session:
            confirmed = request.form.get("totals", "")
            draft_services.require_confirmed(session, move_id=move_id, confirmed_totals=confirmed)
            save_services.save_or_enqueue(session, actor=require_actor(), move_id=move_id)
    except DomainError as error:
        with db.transaction() as session:
            save_services.store_save_errors(session, move_id=move_id, error=error)


@pages.post(f"{_MOVE}/avbryt")
@requires(MOVE_IN)
def discard(move_id: int) -> ViewResponse:
    """Delete a draft import."""
    if Form().run_service(draft_services.discard_draft, move_id=move_id):
        return flash_and_redirect("Importen är avbruten. Inget har sparats.", ".index")
    return redirect_to(".move", move_id=move_id)


@pages.route(f"{_MOVE}/ta-tillbaka", methods=GET_POST)
@requires(MOVE_IN)
def take_back(move_id: int) -> ViewResponse:
    """Confirm and undo a saved import, or show what depends on it."""
    saved_import, form = queries.get_import(db.session(), move_id), Form()
    if saved_import.state is not MoveState.SAVED:
        return redirect_to(".move", move_id=move_id)
    if form.run_on_submit(undo.undo_import, move_id=move_id):
        return flash_and_redirect("Importen är ångrad.", ".index")
    return form.render(
        "imports/existing_data/take_back.html",
        move=saved_import,
        import_name=_format_import_name(saved_import),
        reasons=undo.list_undo_blockers(db.session(), saved_import),
    )


@pages.route(f"{_MOVE}/filer/<int:part_id>/ta-tillbaka", methods=GET_POST)
@requires(MOVE_IN)
def take_back_file(move_id: int, part_id: int) -> ViewResponse:
    """Confirm and undo the import of a single file."""
    saved_import, form = queries.get_import(db.session(), move_id), Form()
    name = next((part.name for part in saved_import.parts if part.id == part_id and part.made), None)
    if name is None or saved_import.state is not MoveState.SAVED:
        return redirect_to(".move", move_id=move_id)
    if form.run_on_submit(undo.undo_file_import, move_id=move_id, part_id=part_id):
        return flash_and_redirect(f"Importen av {name} är ångrad.", ".move", move_id=move_id)
    return form.render("imports/existing_data/take_back.html", move=saved_import, import_name=name, reasons=[])
