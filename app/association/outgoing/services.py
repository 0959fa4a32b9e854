"""Text that the office types into an e-mail: the check that it passes, and its record (rules O2, O3, GDPR)."""

from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.accounts.services.entry_links import issue_link_by_address
from app.association.outgoing import queries
from app.association.register.domain.records import RecordDirection
from app.association.register.services import records as register_records
from app.association.register.services.readers import Exposure, Rows
from app.documents.files import services as files
from app.documents.screening import queries as screening
from app.documents.screening.services import approve_findings
from app.documents.secret_text import queries as secret_text
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError
from app.kernel.core.hooks import Hook
from app.kernel.core.settings import absolute_url
from app.kernel.database.audit_log import SYSTEM_NAME, HasIdentity
from app.kernel.mail import review
from app.kernel.mail.outbox import Clearance
from app.kernel.mail.templates import OwnLines, find_secret_case
from app.kernel.text.rich.stored_text import spell_out_links
from app.kernel.text.sensitive_content import SensitiveFinding, SensitiveKind
from app.kernel.text.swedish import join_words

if TYPE_CHECKING:
    from app.association.register.models import Record
    from app.documents.files.models import FileVersion

_REVIEWED = "Avsändaren har prövat texten."
_WHERE = "Den skrivna texten"

named_only: Hook[[Session, str, int], set[str]] = Hook()
"""Returns, for a table and an id, the lower-case addresses that get e-mail about the row but may not open it."""


def check_typed_text(session: Session, about: HasIdentity, /, **texts: str) -> None:
    """Check texts, given by form field, that are about to be e-mailed. Call it before anything is queued.

    A personnummer is refused on its field. Confidential words are asked about, and the form brings the answer when it
    is submitted again. That holds for later e-mail ``about`` the same row, which must therefore be stored already.

    Raises:
        DomainError: ``outgoing.personal_number``.
        UnreviewedTextError: with the questions to show.
    """
    findings = screen_typed_text(session, about, texts, place=_get_place(about))
    require_review(session, _map_unapproved(session, findings))
    if findings:  # the search for disclosures must not report this e-mail, or one that repeats it
        sources = secret_text.load_check(session).list_certain_sources("\n".join(texts.values()))
        reviewed = map(secret_text.build_source_finding, sources)
        approve_findings(session, actor=review.get_answer(session).actor, findings=reviewed, reason=_REVIEWED)


def require_review(session: Session, unreviewed: Mapping[str, SensitiveFinding]) -> None:
    """Store the user's answer to the questions about confidential words, or raise ``UnreviewedTextError``."""
    answer = review.get_answer(session)
    if not unreviewed.keys() <= set(answer.keys):
        raise review.UnreviewedTextError(unreviewed)
    approve_findings(session, actor=answer.actor, findings=unreviewed.values(), reason=_REVIEWED)


def screen_typed_text(
    session: Session, about: HasIdentity, texts: Mapping[str, str], *, place: str
) -> list[SensitiveFinding]:
    """Refuse a personnummer on its field, and return the confidential words for the caller to ask about."""
    check = secret_text.load_check(session)
    words = []
    for field, text in texts.items():
        findings = secret_text.list_text_findings(check, spell_out_links(text), place=place, where=_WHERE, about=about)
        for finding in findings:
            if finding.what is not SensitiveKind.PERSONAL_NUMBER:
                words.append(finding)
            elif not _is_explained(session, about, finding):
                raise DomainError("outgoing.personal_number", field=field, number=finding.text)
    return words


def _is_explained(session: Session, about: HasIdentity, number: SensitiveFinding) -> bool:
    """Return whether the number is approved for this row, as in an application's field ``what_number``."""
    in_row = replace(number, place=f"{about.__tablename__}:{about.id}")
    return not screening.list_unapproved_findings(session, [in_row])


def map_unreviewed(session: Session, text: str, *, about: HasIdentity) -> dict[str, SensitiveFinding]:
    """Return the questions that ``check_typed_text`` would ask, by their keys."""
    check = secret_text.load_check(session)
    findings = secret_text.list_copy_findings(check, text, place=_get_place(about), where=_WHERE, about=about)
    return _map_unapproved(session, findings)


def _get_place(about: HasIdentity) -> str:
    return f"text:{about.__tablename__}:{about.id}"


def _map_unapproved(session: Session, findings: Iterable[SensitiveFinding]) -> dict[str, SensitiveFinding]:
    unapproved = screening.list_unapproved_findings(session, findings)
    return {screening.finding_key(finding): finding for finding in unapproved}


def require_no_secret_case(session: Session, rows: Iterable[HasIdentity], *, field: str) -> None:
    """Refuse a text that could only be read in the e-mail, if that is filed under a secret row and so withheld."""
    for row in rows:
        if case := find_secret_case(session, row.__tablename__, row.id):
            raise DomainError("outgoing.secret_case", field=field, number=case.number)


def approve_reviewed_file(session: Session, actor: Actor, file: FileVersion) -> None:
    """Let the answer about a text hold for the file that it is stored in, which a personal link shows."""
    findings = screening.list_copied_text(session, {file.sha256: file.filename})
    approve_findings(session, actor=actor, findings=findings, reason=_REVIEWED)


def accept_own_lines(
    session: Session, actor: Actor | None, text: str, *, about: Sequence[HasIdentity], is_emailed: bool
) -> OwnLines | None:
    """Return the lines for the e-mail, or None if none were typed. Refuses on the field ``own_lines``."""
    if not (text := text.strip()):
        return None
    require_no_secret_case(session, about, field="own_lines")
    if not is_emailed:
        raise DomainError("outgoing.no_email", field="own_lines")
    check_typed_text(session, about[0], own_lines=text)
    return OwnLines(actor.name if actor else SYSTEM_NAME, text)


def register_typed_text(
    session: Session,
    actor: Actor | None,
    text: str,
    *,
    case_id: int,
    content: str,
    counterpart: str,
    sources: Sequence[files.Source],
    is_public: bool = False,
    attached_ids: Sequence[int] = (),
) -> Record:
    """File the text as a record of its own. Erasing that reaches the e-mail that is filed under the ``sources``."""
    file = files.store_message(
        session,
        actor=actor,
        title=content,
        filename=f"Meddelande {clock.today().isoformat()}.txt",
        content=f"{text}\n".encode(),
        sources=sources,
    )
    return register_records.register_record(
        session,
        actor=actor,
        case_id=case_id,
        content=content,
        direction=RecordDirection.OUT,
        counterpart=counterpart,
        file_version_ids=[file.id, *attached_ids],
        is_public=is_public,
    )


def repeat_own_lines(session: Session, *, sent_with: HasIdentity, about: Sequence[HasIdentity]) -> OwnLines | None:
    """Return the lines that an earlier e-mail had, for a copy of it that is filed under ``about``."""
    file = queries.find_text_file(session, sent_with)
    if file is None or file.is_erased:
        return None
    files.link_sources(session, file, [(row, "") for row in about])
    return OwnLines(file.created_by, files.read_content(file).decode().removesuffix("\n"))


def issue_usable_link(session: Session, address: str, url: str, subject: tuple[str, int], actor: Actor | None) -> str:
    """Return a link that takes the recipient to the page, or "". A contact who is only named gets no login."""
    if any(address.lower() in addresses for addresses in named_only(session, *subject)):
        return ""
    return issue_link_by_address(session, actor=actor, email=address, target=url.removeprefix(absolute_url("")))


def list_exposures(session: Session, rows: Rows) -> list[Exposure]:
    """Name those who have got any of the rows by e-mail. Subscribes to the register's ``exposures``."""
    names: dict[tuple[str, bool], set[str]] = {}
    receipts = queries.list_telling_receipts(session, rows)
    stoppable = {
        receipt.what for receipt in receipts if not receipt.sent_at and receipt.clearance is not Clearance.APPROVED
    }
    for receipt in receipts:
        names.setdefault((receipt.what, receipt.sent_at is None), set()).add(receipt.recipient)
    exposures = []
    for (what, is_queued), recipients in names.items():
        to = join_words(sorted(recipients))
        readers = (
            f"E-post till {to} är i kö och har inte gått iväg."
            if is_queued
            else f"Skickat med e-post till {to}. Det kan inte återkallas."
        )
        exposures.append(Exposure(what, readers, is_queued=is_queued and what in stoppable))
    return exposures
