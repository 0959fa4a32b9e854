"""The gate that signed minutes, whole or in part, pass before they are e-mailed (rules O3, GDPR)."""

from collections.abc import Collection, Iterator
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.decisions.circulation import queries
from app.decisions.notice_board.queries import list_attested_versions
from app.decisions.public_minutes import services as publishing
from app.decisions.public_minutes.domain import attendees
from app.decisions.public_minutes.domain.findings import Kind, Verdict
from app.kernel.database import memo, secrecy
from app.kernel.text.sensitive_content import SensitiveFinding, SensitiveKind, scan_data, secrecy_findings
from app.meetings.signing import queries as signing

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting
    from app.meetings.minutes.models import MinutesVersion

_MASKED = "maskat vid publiceringen"


def list_sensitive_findings(
    session: Session, version: MinutesVersion, numbers: Collection[int] | None = None
) -> list[SensitiveFinding]:
    """List what may be too sensitive to e-mail on the first page and in these §§, or in all of them."""
    key = f"findings of minutes {version.id}"
    by_number = memo.memoize_in_batch(session, key, lambda: _map_findings(session, version))
    findings = [
        finding
        for number, paragraph_findings in by_number.items()
        if numbers is None or number is None or number in numbers
        for finding in paragraph_findings
    ]
    if numbers is None and not any(finding.what is SensitiveKind.SECRECY for finding in findings):
        findings += _list_marks_on_files(session, version)
    return findings


def list_extract_findings(session: Session, meeting: Meeting, numbers: Collection[int]) -> list[SensitiveFinding]:
    """List the findings in an extract, which may be of a § that was attested at once."""
    signed = list_attested_versions(session, meeting.id)
    versions = [version for version in signed if version.paragraph_id is None] or signed
    findings = (finding for version in versions for finding in list_sensitive_findings(session, version, numbers))
    return list(dict.fromkeys(findings))


def map_frozen_secrecy(session: Session, checksums: Collection[str]) -> dict[str, list[SensitiveFinding]]:
    """Return the secrecy in those of these files that are signed minutes or extracts. A file's scan finds the rest."""
    signed = {sha256: (version, None) for sha256, version in queries.map_signed_versions(session, checksums).items()}
    return {
        sha256: [
            finding
            for finding in list_sensitive_findings(session, version, numbers)
            if finding.what is SensitiveKind.SECRECY
        ]
        for sha256, (version, numbers) in {**signed, **queries.map_extracts(session, checksums)}.items()
    }


def format_front_place(meeting_id: int) -> str:
    """Return the place of the findings that belong to no §."""
    return f"minutes:{meeting_id}"


def _list_marks_on_files(session: Session, version: MinutesVersion) -> list[SensitiveFinding]:
    """List the marks that concern the whole document, such as that of another case where it is registered."""
    document = signing.find_attested_document(session, version.id)
    file_ids = [version.file_version_id, *([document.id] if document else [])]
    grounds = secrecy.map_grounds(session, secrecy.FILES, file_ids)
    provisions = sorted({ground.provision for of_file in grounds.values() for ground in of_file})
    return _scan((), provisions, place=format_front_place(version.meeting_id), where="Protokollet")


def _map_findings(session: Session, version: MinutesVersion) -> dict[int | None, list[SensitiveFinding]]:
    """Return the findings by the number of their §; those of the first page by None."""
    marks = queries.map_paragraph_marks(session, version.meeting_id)
    review = publishing.build_masking_review(
        session,
        version,
        has_corrections=any(row.is_corrected for row in marks.values()),
        has_secret_annexes=any(row.meeting_has_secret_annexes for row in marks.values()),
        has_secret_paragraphs=any(row.provision for row in marks.values()),
    )
    front = {name: value for name, value in version.data.items() if name != "paragrafer"}
    by_number: dict[int | None, list[SensitiveFinding]] = {
        None: _scan(
            front, [*_iter_grounds(review, None)], place=format_front_place(version.meeting_id), where="Protokollet"
        )
    }
    for index, printed in enumerate(version.data["paragrafer"]):
        number = printed["tal"]
        by_number[number] = _scan(
            [printed, review.data["paragrafer"][index]["rattelser"]],
            _list_paragraph_grounds(marks[number].provision, review, index),
            place=f"paragraph:{marks[number].id}",
            where=f"§ {number}",
        )
    return by_number


def _list_paragraph_grounds(provision: str, review: publishing.MaskingReview, index: int) -> list[str]:
    """List why a § may be secret. The review says in a sentence that the doors were closed."""
    grounds = list(_iter_grounds(review, index))
    return grounds if provision == secrecy.CLOSED_DOORS and grounds else [provision, *grounds]


def _iter_grounds(review: publishing.MaskingReview, index: int | None) -> Iterator[str]:
    """Yield the reasons for secrecy that the review before publication finds, or that the office has added there."""
    for finding in review.findings:
        is_copy = finding.kind is Kind.PERSONAL_DATA and not finding.key.startswith(attendees.KEY_PREFIX)
        if (finding.kind is Kind.CONFIDENTIALITY or is_copy) and finding.passage.place == index:
            yield from [finding.provision] if finding.provision else finding.grounds
    for decision in review.decisions.values():
        if decision.key.startswith(attendees.KEY_PREFIX):
            continue  # only an extract of the secret § names that person
        if decision.verdict is Verdict.MASK and decision.passage.place == index:
            yield decision.provision or _MASKED


def _scan(data: object, grounds: list[str], *, place: str, where: str) -> list[SensitiveFinding]:
    marked = (finding for ground in grounds for finding in secrecy_findings(ground, place=place, where=where))
    return list(dict.fromkeys([*marked, *scan_data(data, place=place, where=where)]))
