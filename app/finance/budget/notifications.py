"""Letters to the members: a request for their contribution, and the proposal for samråd."""

from __future__ import annotations

from collections.abc import Mapping
from typing import TYPE_CHECKING, Any

from sqlalchemy.orm import Session

from app.association.reminders.services import ReminderLetter, queue_letter
from app.finance.budget.models import ContributionEntry, ContributionYear, MemberView
from app.kernel.core import clock
from app.kernel.core.money import format_kronor
from app.kernel.core.settings import absolute_url
from app.kernel.text.swedish import format_day

if TYPE_CHECKING:
    from app.documents.files.models import FileVersion


def _to_member(name: str, email: str, heading: str, *paragraphs: str) -> ReminderLetter:
    text = "\n\n".join(filter(None, paragraphs))
    return ReminderLetter([(name, email)], heading, text, f"{name} är medlem i förbundet")


def _attached(file: FileVersion) -> list[dict[str, str]]:
    return [{"sha256": file.sha256, "filename": file.filename, "media_type": file.media_type}]


def _contact(said: Mapping[str, Any]) -> str:
    return f"Frågor besvaras av {said.get('fragor', 'kansliet')}."


def mail_request(
    session: Session, found: ContributionYear, entry: ContributionEntry, file: FileVersion
) -> None:
    """Mail a request in the words of its document, which is attached."""
    said = file.data or {}
    text = (
        f"Förbundet begär {said['belopp']} av ert bidrag för {found.year}. Betala till "
        f"{found.giro.lower()} senast den {said['senast']} och märk betalningen "
        f"”{said['referens']}”."
    )
    more = f"Begäran är bifogad som Word-dokument. {_contact(said)}"
    letter = _to_member(said["mottagare"], entry.sent_to, said["rubrik"], text, more)
    queue_letter(session, letter, found, _attached(file))


def mail_reminder(
    session: Session, found: ContributionYear, email: str, file: FileVersion, ore: int
) -> None:
    """Mail what is still owed of a request, which is attached again."""
    said = file.data or {}
    letter = _to_member(
        said["mottagare"],
        email,
        f"Påminnelse om medlemsbidrag för {found.year}",
        f"{format_kronor(ore)} av ert bidrag för {found.year} skulle ha betalats senast den "
        f"{said['senast']}, men har inte kommit in. Betala till {found.giro.lower()} och märk "
        f"betalningen ”{said['referens']}”.",
        f"Bortse från det här om ni redan har betalat. Begäran är bifogad. {_contact(said)}",
    )
    queue_letter(session, letter, found, _attached(file))


def mail_withdrawn(
    session: Session, found: ContributionYear, entry: ContributionEntry, member: str
) -> None:
    """Tell a member not to pay by a request that is struck."""
    heading = f"Begäran om medlemsbidrag för {found.year} är återkallad"
    text = (
        f"Vår begäran den {format_day(entry.dated)} om "
        f"{format_kronor(entry.ore)} gäller inte längre."
    )
    queue_letter(session, _to_member(member, entry.sent_to, heading, text), found)


def mail_proposal(session: Session, view: MemberView, token: str) -> None:
    """Mail a member the proposal, and the link by which it answers."""
    found = view.consultation
    late = found.due_on < clock.today()
    when = "så snart ni kan" if late else f"senast den {format_day(found.due_on)}"
    letter = _to_member(
        view.member.name,
        view.email,
        f"Samråd om budgeten för {found.year}",
        f"Inför styrelsens beslut vill förbundet veta vad ni anser om förslaget till budget för "
        f"{found.year}. Förslaget är bifogat. Svara {when}.",
        found.message,
        f"Läs förslaget och svara här, utan att logga in: {absolute_url(f'/samrad/svar/{token}')}",
        f"Länken gäller bara {view.member.name}. Skicka den vidare till den som ska svara för er.",
    )
    queue_letter(session, letter, found, _attached(found.proposal))


def mail_receipt(session: Session, view: MemberView, words: str) -> None:
    """Mail a member what has been answered in its name: the link may have been passed on."""
    heading = f"Ert svar i samrådet om budgeten för {view.consultation.year}"
    letter = _to_member(view.member.name, view.email, heading, "Vi har tagit emot svaret.", words)
    queue_letter(session, letter, view.consultation)
