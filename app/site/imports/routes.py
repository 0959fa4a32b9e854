"""The import pages (Flytta in): upload files, review the parsed rows, save and undo."""

from collections import Counter, defaultdict
from collections.abc import Iterator
from dataclasses import dataclass, replace
from typing import Any

from flask import Blueprint, flash, jsonify, render_template, request, url_for
from sqlalchemy.orm import Session

from app.kernel.core.errors import DomainError, format_error
from app.kernel.database import audit_log, db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.forms import Form
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to, wants_json
from app.site.imports import forms, queries
from app.site.imports.domain import MOVE_IN, moves
from app.site.imports.domain.mapping import Choice
from app.site.imports.domain.minutes import is_withheld
from app.site.imports.domain.moves import STATE_WORDS, MoveState
from app.site.imports.domain.rows import Context, ImportRow, Question, Type, texts
from app.site.imports.models import Move, MovePart
from app.site.imports.services import KINDS, drafting, reading, saving, taking_back
from app.site.imports.services.kind import Kind, Saving

pages = Blueprint("moving_in", __name__)

_START = "/forbundet/flytta-in"
_MOVE = f"{_START}/<int:move_id>"
_MOST_FAULTS = 30  # in the summary; every one stands at its row


@pages.route(_START, methods=GET_POST)
@requires(MOVE_IN)
def index() -> ViewResponse:
    """Show the upload form for files or pasted text, and list the existing imports."""
    form = forms.BringForm()
    if form.validate_on_submit() and (move := _bring(form)):
        return _brought(move)
    listed = [
        {
            "href": url_for(".move", move_id=one.id),
            "text": _called(one),
            "note": ", ".join(dict.fromkeys(kind.label for _, kind in drafting.in_order(one))),
            "kind": STATE_WORDS[one.state][0],
            "state": STATE_WORDS[one.state][1],
            "when": f"{one.changed_at:%Y-%m-%d}",
        }
        for one in queries.moves(db.session())
    ]
    return form.render("site/imports/index.html", listed=listed)


@pages.route(f"{_MOVE}/fler", methods=GET_POST)
@requires(MOVE_IN)
def more(move_id: int) -> ViewResponse:
    """Add more files to a draft import."""
    found, form = queries.move(db.session(), move_id), forms.BringForm()
    if form.validate_on_submit() and _bring(form, move_id):
        return _brought(found)
    return form.render("site/imports/more.html", move=found)


def _called(move: Move) -> str:
    names = [part.name for part in move.parts if not part.refusal] or ["Inga filer"]
    return f"{names[0]} och {len(names) - 1} till" if names[1:] else names[0]


def _bring(form: forms.BringForm, move_id: int | None = None) -> Move | None:
    """Parse the uploads into a draft; if none can be read, put the reasons on the form."""
    with db.transaction() as session:  # ended before the reading, which nobody shall wait for
        context = queries.context(session)
    kind = KINDS[form.kind.data]
    readings = [reading.read_file(name, content, context, kind) for name, content in form.brought()]
    readings += [reading.refuse_too_large(name, size) for name, size in form.left_behind()]
    if not readings:
        form.add_domain_error(DomainError("moving_in.nothing", field="files"))
    elif not wants_json() and all(one.refusal for one in readings):
        form.general_errors += [one.refusal for one in readings]
    else:
        return form.run_for_result(
            drafting.add, actor=require_actor(), readings=readings, move_id=move_id
        )
    return None


def _brought(move: Move) -> ViewResponse:
    if wants_json():  # a script that sends one file at a time
        return jsonify(
            more=url_for(".more", move_id=move.id), done=url_for(".move", move_id=move.id)
        )
    return redirect_to(".move", move_id=move.id)


@dataclass(frozen=True, slots=True)
class _Placed:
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
        for child, name, told in moves.faults(groups, self.row):
            row = self.row if child is None else self.row.children[child]
            place = self.place if child is None else f"{self.place}-{child}"
            yield forms.field_id(place, name), f"{self._name(row)}: {told}"

    def doubts(self) -> Iterator[tuple[str, str]]:
        """Yield the id and the name of the row and of each child that is only in doubt."""
        groups = self.kind.by_name
        for n, row in enumerate(self.row.family() if moves.to_save(groups, self.row) else ()):
            if moves.marked(row) and not row.faults:
                place = f"{self.place}-{n - 1}" if n else self.place
                yield forms.field_id(place), self._name(row)

    def _name(self, row: ImportRow) -> str:
        """Return a row's title; a row that represents a whole file uses the file's name."""
        title = moves.title(self.kind.by_name[row.group], row)
        if not self.kind.keeps_file:
            return title
        return self.part.name if row is self.row else f"{self.part.name} ({title})"


def _placed(move: Move) -> list[_Placed]:
    found = [
        (part, kind, moves.restored(kind.by_name, data), f"{part.id}-{n}")
        for part, kind in drafting.in_order(move)
        for n, data in enumerate(part.rows)
    ]
    numbers = moves.page_numbers([1 + len(row.children) for _, _, row, _ in found])
    return [_Placed(*one, page) for one, page in zip(found, numbers, strict=True)]


@pages.get(_MOVE)
@requires(MOVE_IN)
def move(move_id: int) -> ViewResponse:
    """Show an import: the draft to review, the saving progress, or the result."""
    session = db.session()
    found = queries.move(session, move_id)
    if found.state is MoveState.DRAFT:
        return _review(session, found, request.args.get("sida", 1, type=int))
    return render_template(
        "site/imports/done.html",
        move=found,
        parts=drafting.in_order(found),
        state=STATE_WORDS[found.state],
        outcome=moves.outcome,
        entries=audit_log.list_entries(session, found),
        progress=found.state is MoveState.SAVING and (saving.progress(move_id), saving.size(found)),
    )


def _review(session: Session, move: Move, page: int) -> ViewResponse:
    context = queries.context(session)
    placed = [_add_faults(context, entry) for entry in _placed(move)]
    last = placed[-1].page if placed else 1
    page = min(max(page, 1), last)
    placed = [_add_question(session, entry) if entry.page == page else entry for entry in placed]

    def way(one: _Placed, target: str) -> str:
        return f"#{target}" if one.page == page else f"?sida={one.page}#{target}"

    faults = [(way(one, field), told) for one in placed for field, told in one.faults()]
    unsure = [(way(one, row), told) for one in placed for row, told in one.doubts()]
    marked = Counter(one.page for one in placed for _ in one.doubts())
    marked.update(one.page for one in placed if any(one.faults()))
    first_pages = {entry.part: entry.page for entry in reversed(placed)}
    starting = [part for part, _ in drafting.in_order(move) if first_pages.get(part, 1) == page]
    shown: dict[MovePart, list[dict[str, Any]]] = {}
    for one in placed:
        if one.page == page:
            view = _view(one.kind, one.row, one.place, _known(session, one), one.question)
            shown.setdefault(one.part, []).append(view)
    return render_template(
        "site/imports/review.html",
        move=move,
        kinds=KINDS,
        shown={
            part: shown.get(part, [])
            for part, _ in drafting.in_order(move)
            if part in shown or part in starting
        },
        mappings={part: _view_mapping(part) for part in starting},
        totals=(totals := drafting.total_by_year(move)),
        totals_value=moves.format_totals(totals),
        counts=_counts(placed),
        rows=len(placed),
        minutes=[(way(p, forms.field_id(p.place)), p) for p in placed if p.kind.name == "minutes"],
        blocks_others=saving.blocks_others(move),
        faults={"summary_errors": faults[:_MOST_FAULTS]},
        unsure=unsure,
        marked=marked,
        page=page,
        last=last,
        context=context,
        is_withheld=is_withheld,
    )


def _view_mapping(part: MovePart) -> dict[str, Any]:
    """Return a file's columns by table, its statuses by topic, and what is not read."""
    choices = [Choice(**data) for data in part.mapping.get("choices", ())]
    form = forms.mapping_form(part.id, choices)
    groups: dict[tuple[str, str], list[tuple[Choice, Any]]] = defaultdict(list)
    for choice in choices:
        groups[choice.table, choice.topic].append((choice, form[choice.id]))
    return part.mapping | {"groups": groups}


def _add_faults(context: Context, entry: _Placed) -> _Placed:
    faults = entry.kind.check(context, entry.row)
    doubts = {name: text for name, text in entry.row.doubts.items() if name not in faults}
    row = replace(entry.row, faults={**entry.row.faults, **faults}, doubts=doubts)
    return replace(entry, row=row)


def _add_question(session: Session, entry: _Placed) -> _Placed:
    """Attach the row's current question; an unanswered one blocks saving the row."""
    if not moves.to_save(entry.kind.by_name, entry.row):
        return entry
    saving = Saving(session, require_actor(), entry.part.name, entry.part.content)
    question = entry.kind.ask(saving, entry.row)
    if question is None:
        return entry
    faults = {question.field: question.fault} if question.fault else {}
    row = replace(entry.row, faults={**entry.row.faults, **faults})
    return replace(entry, row=row, question=question)


def _counts(placed: list[_Placed]) -> dict[MovePart, Counter[str]]:
    """Count each file's rows by group, so that a long list can be compared with the file."""
    counts: dict[MovePart, Counter[str]] = defaultdict(Counter)
    for one in placed:
        groups = one.kind.by_name
        for row in one.row.family() if moves.to_save(groups, one.row) else ():
            if moves.to_save(groups, row) and groups[row.group].counted:
                counts[one.part][groups[row.group].label] += 1
    return counts


def _known(session: Session, one: _Placed) -> str:
    if any(one.faults()) or not moves.to_save(one.kind.by_name, one.row):
        return ""
    try:
        return one.kind.known(
            Saving(session, require_actor(), one.part.name, one.part.content), one.row
        )
    except DomainError:  # Reported when the import is saved
        return ""


def _view(
    kind: Kind, row: ImportRow, place: str, known: str, question: Question | None = None
) -> dict[str, Any]:
    """Build the template data for a row and its children."""
    group = kind.by_name[row.group]
    shown = texts(group, row)
    if question:
        shown[question.field] = question.choices.get(shown[question.field], "")
    return {
        "id": forms.field_id(place),
        "place": place,
        "title": moves.title(group, row),
        "group": group,
        "row": row,
        "known": known,
        "marked": moves.marked(row),
        "list": row.extra.get("list", ""),
        "asked_of_all": moves.asked_of_all(group, row),
        "facts": [
            (one.label, "Ja" if one.type is Type.YES else one.choices.get(text, text))
            for one in group.fields
            if (text := shown[one.name]) and (question or one.type is not Type.ANSWER)
        ],
        "form": forms.row_form(group, row, place, question),
        "marks": forms.marks(group, row),
        "children": [_view(kind, one, f"{place}-{n}", known) for n, one in enumerate(row.children)],
    }


@pages.post(_MOVE)
@requires(MOVE_IN)
def correct(move_id: int) -> ViewResponse:
    """Store corrections, then save, change page, drop a file, or add a row or files."""
    act, _, said = request.form.get("do", "").partition(":")
    new = None  # the row that is added
    answers = forms.changed_answers(request.form)
    number = int(said) if said.isascii() and said.isdecimal() else None
    try:
        with db.transaction() as session:
            given, without = forms.corrections(request.form), number if act == "without" else None
            drafting.correct(session, move_id=move_id, given=given, without=without)
            if act == "add":
                group, _, place = said.partition(":")
                added = drafting.add_child(session, move_id=move_id, place=place, group=group)
                new = forms.field_id(added)
            elif act == "turn":
                drafting.turn(session, move_id=move_id, place=said)
                new = forms.field_id(said)
            elif act == "same":
                drafting.fill_in_the_rest(session, move_id=move_id, place=said)
            drafting.remap(session, move_id=move_id, answers=answers)
    except DomainError as error:
        flash(format_error(error), "info")
        return redirect_to(".move", move_id=move_id)
    if answers:
        flash("Filen är läst på nytt med dina val. Se över resultatet innan du sparar.", "info")
    elif act == "save":
        _save(move_id)
    if act == "more":
        return redirect_to(".more", move_id=move_id)
    page = number if act == "page" else request.args.get("sida", type=int)
    return redirect_to(".move", move_id=move_id, sida=page, ny=new and 1, _anchor=new)


def _save(move_id: int) -> None:
    try:
        with db.transaction() as session:
            confirmed = request.form.get("totals", "")
            drafting.check_answered(session, move_id=move_id, confirmed_totals=confirmed)
            saving.ask(session, actor=require_actor(), move_id=move_id)
    except DomainError as error:
        with db.transaction() as session:
            saving.keep_refusals(session, move_id=move_id, error=error)


@pages.post(f"{_MOVE}/avbryt")
@requires(MOVE_IN)
def discard(move_id: int) -> ViewResponse:
    """Delete a draft import."""
    if Form().run_service(drafting.discard, move_id=move_id):
        return flash_and_redirect("Importen är avbruten. Inget har sparats.", ".index")
    return redirect_to(".move", move_id=move_id)


@pages.route(f"{_MOVE}/ta-tillbaka", methods=GET_POST)
@requires(MOVE_IN)
def take_back(move_id: int) -> ViewResponse:
    """Confirm and undo a saved import, or show what depends on it."""
    found, form = queries.move(db.session(), move_id), Form()
    if found.state is not MoveState.SAVED:
        return redirect_to(".move", move_id=move_id)
    if form.run_on_submit(taking_back.take_back, move_id=move_id):
        return flash_and_redirect("Importen är ångrad.", ".index")
    return form.render(
        "site/imports/take_back.html",
        move=found,
        called=_called(found),
        reasons=taking_back.in_the_way(db.session(), found),
    )


@pages.route(f"{_MOVE}/filer/<int:part_id>/ta-tillbaka", methods=GET_POST)
@requires(MOVE_IN)
def take_back_file(move_id: int, part_id: int) -> ViewResponse:
    """Confirm and undo the import of a single file."""
    found, form = queries.move(db.session(), move_id), Form()
    name = next((one.name for one in found.parts if one.id == part_id and one.made), None)
    if name is None or found.state is not MoveState.SAVED:
        return redirect_to(".move", move_id=move_id)
    if form.run_on_submit(taking_back.take_back_file, move_id=move_id, part_id=part_id):
        return flash_and_redirect(f"Importen av {name} är ångrad.", ".move", move_id=move_id)
    return form.render("site/imports/take_back.html", move=found, called=name, reasons=[])
