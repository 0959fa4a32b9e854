"""Download a draft application as a Word form with its answers, and import the edited file (ADR 82).

The draft may be edited in Klubba meanwhile, so the import is a three-way merge. The download has a signed "stamp" with
a hash of each answer. Only answers that differ from the stamp are imported. One that has also changed in Klubba is
"disputed", and is saved only if the user ticks it. An answer's *path* is its page's key and its name: "page.name".
"""

import json
from collections.abc import Collection, Iterator, Sequence
from dataclasses import dataclass, replace
from hashlib import sha256
from itertools import groupby
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.documents.files import domain
from app.documents.files import services as files
from app.documents.files.services import RenderedFile
from app.documents.kinds import ANSOKAN, ANSOKNINGSBLANKETT
from app.documents.word import Rendered
from app.documents.word.stamps import Stamper, add_stamp
from app.funding.applications import queries as application_queries
from app.funding.applications import services
from app.funding.applications.domain.form import Answers, Content, Section
from app.funding.applying.queries import list_municipality_names
from app.funding.applying.services.drafts import save_section
from app.funding.calls import documents
from app.funding.calls.domain import printed_answers, word_form
from app.funding.calls.domain.form_blocks import read_blocks, read_file_origin
from app.funding.calls.domain.printed_answers import AnswerChange, NewAnswer
from app.funding.calls.domain.word_form import ImportNote
from app.funding.calls.services.word_form import render_blank_form
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.settings import settings

if TYPE_CHECKING:
    from app.funding.applications.models import Application

# The fields of the Word template that print answers: short ones, long ones, and tables of two to five columns.
_ANSWER_FIELDS = ("korta.svar", "lang.svar.stycke", *(f"tabell{n}.rader.k{n}" for n in range(2, 6)))


def _get_stamper(purpose: str = "application form") -> Stamper:
    return Stamper(settings().secret_key, purpose)


def _load_content(session: Session, application: Application) -> Content:
    rows = application_queries.map_section_rows_by_key(session, application.id)
    return {"initiative": {"kind": str(application.kind)}} | {key: row.content for key, row in rows.items()}


def _list_pages(session: Session, application: Application, content: Content) -> Sequence[Section]:
    """List the form's pages. The municipalities to choose from are today's, and any that are already chosen."""
    places = [*list_municipality_names(session, clock.today())]
    chosen = content["initiative"].get("municipalities", ()) if places else ()
    return word_form.list_printed_pages(application.form, [*places, *chosen])


def _render(session: Session, application: Application, pages: Sequence[Section], content: Content) -> Rendered:
    """Render the form with the answers. Use the default template if the office's own has no fields for them."""
    context = documents.build_filled_form_context(session, application.form, application.call, pages, content)
    template_lacks_answers = any(
        files.is_field_omitted(session, ANSOKNINGSBLANKETT, f"delar.fragor.{name}") for name in _ANSWER_FIELDS
    )
    return files.render_document(session, ANSOKNINGSBLANKETT, context, as_delivered=template_lacks_answers)


def render_filled_form(session: Session, application: Application) -> RenderedFile:
    """Render the form with the present answers, and stamp it with a hash of each."""
    content = _load_content(session, application)
    stamper = _get_stamper()
    pages = _list_pages(session, application, content)
    rendered = _render(session, application, pages, content)
    texts = word_form.map_answer_texts(pages, read_blocks(rendered.content))
    stamp = stamper.pack([application.id, {path: stamper.hash_text(text) for path, text in texts.items()}])
    stamped = add_stamp(rendered.content, stamp)
    filename = f"Blankett {domain.clean_filename_part(application.name or 'med svar')}.docx"
    return RenderedFile(filename, replace(rendered, content=stamped, sha256=sha256(stamped).hexdigest()))


@dataclass(frozen=True, slots=True)
class FormReading:
    """The changes that a file would make. ``left`` has notes on content that was skipped or guessed."""

    changes: Sequence[AnswerChange]
    left: Sequence[ImportNote]
    is_stamped: bool


def read_filled_form(session: Session, *, application_id: int, filename: str, content: bytes) -> FormReading:
    """Return the changes that a filled-in Word form would make, without saving them.

    Only answers that were changed in the file are read. An empty box removes an answer only if the file was
    fetched with one there. The file is not kept: it may hold a personnummer (rule F4).

    Raises:
        DomainError: on ``file`` when it is not this application's form.
    """
    if files.validate_upload(filename, content) != domain.DOCX:
        raise DomainError("paper.not_word", field="file")
    blocks = read_blocks(content)
    origin = read_file_origin(content)
    stamper = _get_stamper()
    application = application_queries.get_application_for_update(session, application_id)
    before = _load_content(session, application)
    pages = _list_pages(session, application, before)
    file_texts = word_form.map_answer_texts(pages, blocks)
    # Klubba also prints the finished application as a Word file. It is recognised by the keywords in its metadata.
    is_printed_application = origin.keywords.startswith(", ".join(ANSOKAN.about.keywords[:2]))
    if is_printed_application or word_form.is_other_document(pages, blocks, file_texts):
        raise DomainError("paper.other_document", field="file")
    stamped_id, downloaded_hashes = stamper.unpack(origin.stamp) or (application_id, None)
    if stamped_id != application_id:
        raise DomainError("paper.other_application", field="file")

    # The stored answers are rendered and read back, so that they can be compared with the file's as text.
    stored_texts = word_form.map_answer_texts(pages, read_blocks(_render(session, application, pages, before).content))
    changed = {path for path, text in file_texts.items() if text != stored_texts.get(path, "")}
    if downloaded_hashes is None:  # a blank form that has been filled in, or a download whose stamp is lost
        changed = {path for path in changed if file_texts[path]}
        # Only a download with answers has this instruction. Without its stamp, any stored answer may be the newer.
        has_lost_stamp = documents.FILLED_INSTRUCTION in blocks
        disputed = {path for path in changed if has_lost_stamp and stored_texts.get(path)}
    else:
        changed = {path for path in changed if stamper.hash_text(file_texts[path]) != downloaded_hashes.get(path)}
        disputed = {
            path for path in changed if stamper.hash_text(stored_texts.get(path, "")) != downloaded_hashes.get(path)
        }

    blank = [  # both versions of the form without answers, so that their own text is not taken for the applicant's
        *read_blocks(render_blank_form(session, application.form, application.call).rendered.content),
        *read_blocks(_render(session, application, pages, {}).content),
    ]
    parsed = word_form.parse_filled_form(pages, blocks, blank=blank, before=before, wanted=changed)
    changes = list(_iter_changes(pages, before, parsed.content, changed, disputed))
    return FormReading(changes, parsed.left, is_stamped=downloaded_hashes is not None)


def _iter_changes(
    pages: Sequence[Section], before: Content, after: Content, changed: Collection[str], disputed: Collection[str]
) -> Iterator[AnswerChange]:
    for page in pages:
        if page.key not in after:
            continue
        old, new = before.get(page.key, {}), after[page.key]
        for question in page.fields:
            path = f"{page.key}.{question.name}"
            values = printed_answers.pick_values(question.name, new)
            if path in changed and values != printed_answers.pick_values(question.name, old):
                yield AnswerChange(
                    NewAnswer(page.key, question.name, values, _hash_answer(question.name, old), path in disputed),
                    label=": ".join(dict.fromkeys([page.title, question.label])),
                    before=printed_answers.describe_answer(question, old),
                    after=printed_answers.describe_answer(question, new),
                )


def _hash_answer(name: str, answers: Answers) -> str:
    return _get_stamper().hash_text(json.dumps(printed_answers.pick_values(name, answers), sort_keys=True))


def pack_changes(application_id: int, changes: Sequence[AnswerChange]) -> str:
    """Return the changes as a signed text, which the page carries until they are saved."""
    return _get_stamper(f"changes of application {application_id}").pack([change.answer for change in changes])


def save_shown_changes(
    session: Session, *, actor: Actor, application_id: int, packed: str, replacing: Collection[str]
) -> None:
    """Save the changes that were shown. A disputed one is saved only if its path is in ``replacing``.

    Raises:
        DomainError: ``paper.changed`` if one of those answers has been changed since; as ``save_section``.
    """
    shown = _get_stamper(f"changes of application {application_id}").unpack(packed)
    if shown is None:  # the signature is invalid
        raise DomainError("paper.changed")
    answers = [NewAnswer(*fields) for fields in shown]
    accepted = [answer for answer in answers if not answer.is_disputed or answer.path in replacing]
    _save(session, actor, application_id, accepted)


def _save(session: Session, actor: Actor, application_id: int, answers: Sequence[NewAnswer]) -> None:
    """Save the answers, or refuse if a stored one has changed since it was compared. Saving twice changes nothing."""
    application = application_queries.get_application_for_update(session, application_id)
    before = _load_content(session, application)
    rows = application_queries.map_section_rows_by_key(session, application_id)
    answers = [
        answer
        for answer in answers
        if answer.values != printed_answers.pick_values(answer.name, before.get(answer.key, {}))
    ]
    # ``answer.replaced`` is the hash that the stored answer had when the file was read.
    if any(answer.replaced != _hash_answer(answer.name, before.get(answer.key, {})) for answer in answers):
        raise DomainError("paper.changed")
    for key, page_answers in groupby(answers, lambda answer: answer.key):
        merged = dict(before.get(key, {}))
        for answer in page_answers:
            merged.update(answer.values)
        save_section(
            session,
            actor=actor,
            application_id=application_id,
            key=key,
            version=rows[key].version_id if key in rows else 0,
            content={name: value for name, value in merged.items() if value is not None},
        )
    if answers:
        services.record_audit(session, actor, application, "form_brought_in", "läste in en ifylld blankett")
