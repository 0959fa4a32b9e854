"""Build the printable form of a year document: draft, frozen proposal or final version."""

from collections.abc import Sequence
from dataclasses import replace

from sqlalchemy.orm import Session

from app.association.accounts.domain.second_factors import describe_assurance
from app.finance.statements.domain.tables import PaperKind
from app.funding.figures.domain.exhibits import DocumentSigner, WholeDocument
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.text.swedish import capfirst
from app.reporting.annual_report.domain import clauses
from app.reporting.annual_report.domain.outline import Draft
from app.reporting.annual_report.domain.states import KIND_LABELS, Signatory, SignatureAnswer
from app.reporting.annual_report.models import YearDocument, YearSignature
from app.reporting.annual_report.queries.contents import list_member_names
from app.reporting.annual_report.queries.signers import list_board_regulars

DRAFT_LABEL = "Utkast"
ATTESTATION = (
    "Med våra underskrifter intygar vi att denna årsredovisning ger en rättvisande bild av hur "
    "förbundets verksamhet har gått, av årets resultat och av den ekonomiska ställningen."
)
# The layout's edition. Edition 1 printed the goals three times and a table per survey question.
# Edition 2 lacked the grants for later years, and a plan had its initiatives in two tables.
# Edition 3 had other rows for a grant's amounts, and compared a grant from the frame with a budget of 0.
EDITION = 4
_SPARE_LINES = 1  # for a seat that is filled after the lock


def build_paper(session: Session, document: YearDocument, draft: Draft, state: str = "") -> WholeDocument:
    """Build the printable document, dated today, with blank signature lines; a frozen one has no state.

    The lines have no names, since the board may change and substitutes may serve after the document is locked.
    """
    day = clock.today()
    line_count = len(list_board_regulars(session, day)) + _SPARE_LINES if document.kind is PaperKind.ANNUAL else 0
    return WholeDocument(
        KIND_LABELS[document.kind],
        document.title,
        day,
        draft.chapters,
        draft.annexed,
        subtitle=_format_subtitle(document, draft),
        state=_format_state(state, document),
        case_number=document.case.number if document.case else "",
        signers=(DocumentSigner("", ""),) * line_count,
        attestation=ATTESTATION if line_count else "",
        cover=draft.cover,
        members=list_member_names(session, document.year),
        edition=EDITION,
    )


def _format_state(state: str, document: YearDocument) -> str:
    """Join the state text with a note on which adopted version the document replaces."""
    replaces_text = document.replaces and f"Ersätter den version som fastställdes i {document.replaces}"
    return ". ".join(filter(None, (state, replaces_text)))


def _format_subtitle(document: YearDocument, draft: Draft) -> str:
    """Return the subtitle that states which period the document covers."""
    if document.kind is PaperKind.PLAN:
        return f"Med plan för {document.year + 1} och {document.year + 2}"
    if document.kind is PaperKind.INTERIM:
        return capfirst(draft.computed.fields["period"].value or "")
    return f"Räkenskapsåret 1 januari–31 december {document.year}"


def build_final_paper(document: YearDocument, frozen: WholeDocument, regulars: Sequence[Signatory]) -> WholeDocument:
    """Add the adoption decision and each signature's details to the frozen document.

    ``regulars`` are those of the day of the decision, and give the order.
    """
    adopted_on, sha256 = db.require(document.adopted_on), db.require(document.frozen).sha256
    decision_text = clauses.format_decision_reference(document.paragraph_label, adopted_on)
    state = _format_state(f"Fastställd av styrelsen, {decision_text}", document)
    signer_order = {signer.person_id: position for position, signer in enumerate(regulars)}  # the chair first
    signatures = sorted(
        document.signatures,
        key=lambda signature: (
            signature.way is SignatureAnswer.EXCUSED,
            signer_order.get(signature.person_id, len(signer_order)),
        ),
    )
    # Only the board role is printed: a ledamot does not sign for her member (rule F22).
    signers = tuple(
        DocumentSigner(signature.name, capfirst(signature.function), describe_signature(signature))
        for signature in signatures
    )
    return replace(frozen, state=state, signers=signers, signing=_format_signing_note(sha256) if signers else "")


def build_final_stand_in(document: YearDocument, frozen: WholeDocument) -> WholeDocument:
    """Return a paper that takes as much room as the final one will, for measuring its pages. Nobody reads it."""
    state = _format_state(f"Fastställd av styrelsen, {clauses.format_decision_reference('§ 00', frozen.day)}", document)
    signed = f"Skrev under {frozen.day.isoformat()} digitalt {describe_assurance('password_totp')}"
    signers = (DocumentSigner("Förnamn Efternamn", "Ledamot", signed),) * len(frozen.signers[_SPARE_LINES:])
    return replace(frozen, state=state, signers=signers, signing=_format_signing_note("0" * 64) if signers else "")


def _format_signing_note(sha256: str) -> str:
    return (
        "Styrelsens ledamöter har undertecknat årsredovisningen så som den fastställdes.\n"
        f"Den undertecknade filen har kontrollsumman (SHA-256) {sha256}."
    )


def describe_signature(signature: YearSignature) -> str:
    """Describe in Swedish how and when a person signed, or why she did not.

    `klubba verify` compares these words with those in finished files, so they must not change.
    """
    if signature.way is SignatureAnswer.EXCUSED:
        return f"Skriver inte under: {signature.how}"
    method = "på papper" if signature.way is SignatureAnswer.PAPER else f"digitalt {describe_assurance(signature.how)}"
    return f"Skrev under {signature.signed_on.isoformat()} {method}"
