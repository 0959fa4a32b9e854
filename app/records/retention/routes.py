"""The office's pages for terms and disposal, the three Word documents, and the yearly task."""

from datetime import date

from flask import Blueprint, abort, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.documents.files.domain import DOCX
from app.documents.word import marks
from app.funding.figures import services as figures
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.todo import Task
from app.kernel.database import db
from app.kernel.http.authz import require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, download, flash_and_redirect, redirect_to
from app.records.retention import documents, queries, services
from app.records.retention.domain.kinds import DISPOSABLE_KINDS, KINDS, Disposable
from app.records.retention.domain.terms import KEEP_RETENTION, READ_RETENTION, Term, describe_term
from app.records.retention.forms import DisposalForm, TermForm
from app.records.retention.queries import due
from app.records.retention.services import disposal as disposal_services

pages = Blueprint("retention", __name__, url_prefix="/diarium/gallringsplan")

_DOCUMENTS = {
    "dokumenthanteringsplan": documents.build_plan,
    "beskrivning": documents.build_description,
    "behandlingar": documents.build_processing_record,
}


def _parse_key(kind: str) -> Disposable:
    return Disposable(kind) if kind in set(Disposable) else abort(404)


@pages.get("")
@requires(READ_RETENTION)
def index() -> ViewResponse:
    """List the record kinds with their retention terms and how many items are past them."""
    session, year = db.session(), clock.today().year
    terms = queries.get_terms(session)
    return render_template(
        "records/retention/index.html",
        rows=[(kind, describe_term(kind, terms)) for kind in KINDS],
        terms=terms,
        expired_counts={key: len(list(due.find_expired_items(session, key, term))) for key, term in terms.items()},
        review_year=year if queries.is_review_due(session, year) else None,
        may_keep=require_actor().may(KEEP_RETENTION),
    )


@pages.post("")
@requires(KEEP_RETENTION)
def finish_review() -> ViewResponse:
    """Mark this year's disposal review as finished."""
    with db.transaction() as session:
        services.finish_review(session, actor=require_actor())
    return flash_and_redirect("Årets gallring är avslutad.", "retention.index")


@pages.get("/<retention_document>.docx")
@requires(READ_RETENTION)
def document(retention_document: str) -> ViewResponse:
    """Download the retention plan, records description or processing record as Word."""
    paper = (_DOCUMENTS.get(retention_document) or abort(404))(db.session())
    content = figures.render_word(db.session(), paper, marks.mark_printout(clock.now()))
    return download(content, filename=f"{paper.title} {paper.day}.docx", media_type=DOCX)


@pages.route("/<record_kind>/frist", methods=GET_POST)
@requires(KEEP_RETENTION)
def edit_term(record_kind: str) -> ViewResponse:
    """Set or remove the retention term of a record kind."""
    key, actor = _parse_key(record_kind), require_actor()
    kind, disposal = DISPOSABLE_KINDS[key]
    term = queries.get_terms(db.session()).get(key)
    form = TermForm(data=term._asdict() if term else {"years": disposal.proposed_years})
    if request.form.get("do") == "remove":
        form.run_service(services.remove_term, actor=actor, key=key)
        return flash_and_redirect("Gallringsfristen är borttagen.", "retention.index")
    if form.validate_on_submit() and form.run_service(
        services.set_term, actor=actor, key=key, term=form.to_dataclass(Term)
    ):
        return flash_and_redirect("Gallringsfristen är registrerad.", "retention.index")
    return form.render("records/retention/term.html", kind=kind, term=term)


@pages.route("/<record_kind>/gallra", methods=GET_POST)
@requires(KEEP_RETENTION)
def dispose(record_kind: str) -> ViewResponse:
    """List a kind's items that are due, and erase those that the office confirms."""
    session, actor, key = db.session(), require_actor(), _parse_key(record_kind)
    terms = queries.get_terms(session)
    if key not in terms:
        return redirect_to("retention.edit_term", record_kind=key)
    items = due.list_due_items(session, key, terms[key])
    form = DisposalForm()
    form.item_ids.choices = {str(item.id): item.label for item in items}
    if form.validate_on_submit() and form.run_service(
        disposal_services.dispose_items,
        actor=actor,
        key=key,
        item_ids=form.item_ids.data or (),
        credentials=form.credentials,
    ):
        return flash_and_redirect("Det som du valde är gallrat.", "retention.index")
    kind = DISPOSABLE_KINDS[key][0]
    return form.render(
        "records/retention/dispose.html",
        kind=kind,
        term=terms[key],
        term_words=describe_term(kind, terms),
        notes={str(item.id): item.note for item in items},
        has_more=len(items) == due.MAX_ITEMS,
        sha256=disposal_services.hash_items(key, items),
        factors=accounts.load_second_factors(session, actor.user_id),
    )


def list_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    if not (actor.may(KEEP_RETENTION) and queries.is_review_due(session, today.year)):
        return []
    return [Task(f"Gå igenom gallringen för {today.year}", url_for("retention.index"))]
