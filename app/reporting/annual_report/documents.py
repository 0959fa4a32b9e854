"""Build the printable form of a year document: draft, frozen proposal or final version."""

from collections.abc import Sequence
from dataclasses import replace
from datetime import date

from app.association.accounts.domain import describe_assurance
from app.funding.figures.domain.exhibits import DocumentSigner, WholeDocument
from app.kernel.text.swedish import capfirst
from app.reporting.annual_report import domain
from app.reporting.annual_report.domain import KIND_WORDS, PaperKind, Signatory, SignatureAnswer
from app.reporting.annual_report.domain.outline import Draft
from app.reporting.annual_report.models import YearDocument, YearSignature

DRAFT = "Utkast"
ATTESTATION = (
    "Med våra underskrifter intygar vi att denna årsredovisning ger en rättvisande bild av hur "
    "förbundets verksamhet har gått, av årets resultat och av den ekonomiska ställningen."
)
EDITION = 2  # the first printed the goals thrice, and a table for each question of the surveys
_ENDED = "Skriver inte under: uppdraget har upphört"


def paper(
    found: YearDocument,
    draft: Draft,
    board: Sequence[Signatory],
    day: date,
    state: str = "",
    *,
    members: tuple[str, ...],
) -> WholeDocument:
    """Build the printable document with blank signature lines; a frozen one has no state."""
    signers = board if found.kind is PaperKind.ANNUAL else ()
    return WholeDocument(
        KIND_WORDS[found.kind],
        found.title,
        day,
        draft.chapters,
        draft.annexed,
        subtitle=_period(found, draft),
        state=_stating(state, found),
        case_number=found.case.number if found.case else "",
        signers=tuple(DocumentSigner(one.name, _function(one)) for one in signers),
        attestation=ATTESTATION if signers else "",
        cover=draft.cover,
        members=members,
        edition=EDITION,
    )


def _stating(state: str, found: YearDocument) -> str:
    replaces = found.replaces and f"Ersätter den version som fastställdes i {found.replaces}"
    return ". ".join(filter(None, (state, replaces)))


def _period(found: YearDocument, draft: Draft) -> str:
    """Return the subtitle that states which period the document covers."""
    if found.kind is PaperKind.PLAN:
        return f"Med plan för {found.year + 1} och {found.year + 2}"
    if found.kind is PaperKind.INTERIM:
        return capfirst(draft.computed.fields["period"].value or "")
    return f"Räkenskapsåret 1 januari–31 december {found.year}"


def final(
    found: YearDocument, frozen: WholeDocument, adopted_on: date, sha256: str
) -> WholeDocument:
    """Add the adoption decision and each signature's details to the frozen document."""
    where = domain.decided_in(found.paragraph_label, adopted_on)
    state = _stating(f"Fastställd av styrelsen, {where}", found)
    signing = (
        "Styrelsens ledamöter har undertecknat årsredovisningen så som den fastställdes.\n"
        f"Den undertecknade filen har kontrollsumman (SHA-256) {sha256}."
    )
    places = {one.name: place for place, one in enumerate(frozen.signers)}  # the chair first
    answered = sorted(
        found.signatures,
        key=lambda one: (one.way is SignatureAnswer.EXCUSED, places.get(one.name, len(places))),
    )
    signers = tuple(DocumentSigner(one.name, _function(one), how(one)) for one in answered)
    known = {one.name for one in signers}
    signers += tuple(replace(one, signed=_ENDED) for one in frozen.signers if one.name not in known)
    return replace(frozen, state=state, signers=signers, signing=signing if signers else "")


def _function(signer: Signatory | YearSignature) -> str:
    """Return the signer's board role; a ledamot does not sign for her member (rule F22)."""
    return capfirst(signer.function)


def how(one: YearSignature) -> str:
    """Describe in Swedish how and when a person signed, or why she did not.

    `klubba verify` compares these words with those in finished files, so they must not change.
    """
    if one.way is SignatureAnswer.EXCUSED:
        return f"Skriver inte under: {one.how}"
    way = (
        "på papper"
        if one.way is SignatureAnswer.PAPER
        else f"digitalt {describe_assurance(one.how)}"
    )
    return f"Skrev under {one.signed_on.isoformat()} {way}"
