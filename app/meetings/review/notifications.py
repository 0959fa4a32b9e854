"""The letters of the round: to those who are to sign, and to the office when one sends it back."""

from __future__ import annotations

from dataclasses import dataclass, replace
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.accounts.services import entry_links
from app.association.organisation import domain
from app.association.organisation import queries as organisation
from app.kernel.core import clock, settings
from app.kernel.core.actor import Actor
from app.kernel.http import ui
from app.kernel.mail import outbox
from app.kernel.text.swedish import pluralize
from app.meetings.agenda import queries as agenda_queries
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.domain.freezing import AttestationDates
from app.meetings.minutes.domain.terms import signed_for
from app.meetings.review import queries

if TYPE_CHECKING:
    from app.association.accounts.queries import PersonRow
    from app.meetings.agenda.models import Meeting
    from app.meetings.minutes.models import MinutesVersion

PATH = "/sammantraden/{day}/granskning/{version}"
SIGN_PATH = "/sammantraden/{day}/justering"
DRAFT_PATH = "/sammantraden/{day}/granskning/utkast"
WRITE_PATH = "/sammantraden/{day}/protokoll/skriv"

_LETTER = """Hej {name}

{text}

Med vänlig hälsning
{association}

--
Du får det här brevet för att {why}
"""

_FROZEN = """{letter.what} från {letter.meeting} är låst och väntar på att du läser och justerar.\
{own}

{when}
{changed}
Läs och justera här:
{letter.link}

Ser du något fel? Välj ”Något är fel” längst ned på sidan. Där kan du kommentera en paragraf eller \
skicka tillbaka protokollet till sekreteraren."""

_REMINDER = """{letter.what} från {letter.meeting} väntar på din justering. {when}

Läs och justera här:
{letter.link}"""

_UNLOCKED = """{letter.what} från {letter.meeting} har låsts upp för att rättas. Din underskrift \
av version {letter.version.number} gäller inte längre.

Skäl: {letter.version.void_reason}

Du får ett nytt brev när texten är låst igen. Då ser du vad som har ändrats och justerar på nytt."""

_SENT_BACK = """{signer} har skickat tillbaka protokollet från {letter.meeting}. Det är upplåst, \
och de underskrifter som hade lämnats gäller inte längre.

Skäl: {reason}

Kommentarerna står vid paragraferna där du skriver protokollet:
{letter.link}"""

_DRAFT = """{sender} ber dig läsa utkastet till protokoll från {meeting}, innan det låses för \
justering. Du kan skriva en kommentar vid varje paragraf.

Läs och kommentera här:
{link}"""

_DRAFT_ANSWER = """{news}

Kommentarer visas vid paragraferna där du skriver protokollet:
{link}"""


@dataclass(frozen=True, slots=True)
class Letter:
    """What all the letters about one version have in common."""

    version: MinutesVersion
    association: str
    what: str  # "Protokollet", or "§ 63 i protokollet"
    meeting: str  # "styrelsens sammanträde den 18 november 2016"
    link: str
    dates: AttestationDates

    @property
    def thing(self) -> str:
        """Return what it is about inside a sentence: "protokollet"."""
        return self.what[:1].lower() + self.what[1:]

    def send(
        self, session: Session, to: tuple[str, str], heading: str, text: str, why: str
    ) -> None:
        """Queue it to one person, by name and e-mail address."""
        name, email = to
        outbox.queue_mail(
            session,
            recipient=email,
            heading=heading,
            body=_LETTER.format(name=name, text=text, association=self.association, why=why),
            subject_type="minutes_version",
            subject_id=self.version.id,
        )


def queue_frozen(session: Session, letter: Letter, to: tuple[str, str], own: str) -> None:
    """Tell a signer that a version waits for them, with the first and the last day (rule K7).

    ``own`` are the §§ that the signature is for, nothing when it is for all.
    """
    heading = f"{letter.what} från {letter.meeting} ska justeras"
    changed = ""
    if letter.version.number > 1:
        heading = f"Ny lydelse: {heading}"
        changed = "\nTexten är ändrad sedan förra gången. På sidan ser du vad.\n"
    text = _FROZEN.format(
        letter=letter,
        own=f" Du justerar {own}." if own else "",
        when=_when(letter),
        changed=changed,
    )
    why = "du ska justera protokollet. Texten är arbetsmaterial tills alla har justerat."
    letter.send(session, to, heading, text, why)


def _when(letter: Letter) -> str:
    frozen_at, last = letter.version.frozen_at, ui.long_date(letter.dates.last_day)
    if letter.dates.late(clock.local_date(frozen_at)):
        return f"Sista dagen var {last}. Justera så snart du kan."
    return f"Första dag: {ui.long_date(frozen_at)}\nSista dag: {last}"


def queue_unlocked(session: Session, letter: Letter, to: tuple[str, str]) -> None:
    """Tell somebody who had signed that the signature no longer holds, and why (rule UNL)."""
    heading = f"Din underskrift gäller inte längre: {letter.thing}"
    letter.send(session, to, heading, _UNLOCKED.format(letter=letter), "du hade justerat.")


def remind(session: Session, letter: Letter, to: tuple[str, str]) -> None:
    """Remind a signer that the time is short, or out (rule K7)."""
    heading = f"Påminnelse: {letter.thing} ska justeras"
    is_ = "var" if letter.dates.late(clock.today()) else "är"
    when = f"Sista dagen {is_} {ui.long_date(letter.dates.last_day)}."
    text = _REMINDER.format(letter=letter, when=when)
    letter.send(session, to, heading, text, "du ska justera protokollet.")


def queue_sent_back(
    session: Session, letter: Letter, to: tuple[str, str], *, signer: str, reason: str
) -> None:
    """Tell somebody of the office that a signer has sent the minutes back, and why."""
    heading = f"{signer} har skickat tillbaka protokollet från {letter.meeting}"
    text = _SENT_BACK.format(letter=letter, signer=signer, reason=reason)
    letter.send(session, to, heading, text, "du arbetar på förbundets kansli.")


def build_letter(session: Session, version: MinutesVersion, path: str = PATH) -> Letter:
    held = agenda_queries.meeting(session, version.meeting_id)
    immediate = version.data["paragrafer"][0]["nummer"] if version.paragraph_id else ""
    return Letter(
        version=version,
        association=organisation.get_association(session).name,
        what=f"{immediate} i protokollet" if immediate else "Protokollet",
        meeting=_name_meeting(held),
        link=settings.absolute_url(path.format(day=held.day.slug, version=version.id)),
        dates=minutes.attestation(session, version.meeting_id),
    )


def add_way_in(session: Session, letter: Letter, actor: Actor | None, person_id: int) -> Letter:
    """Return the letter with one signer's own link to the page where the version is signed."""
    version = letter.version
    target = SIGN_PATH.format(day=agenda_queries.meeting(session, version.meeting_id).day.slug)
    if version.paragraph_id is not None:
        target += f"/paragraf/{version.data['paragrafer'][0]['tal']}"
    link = entry_links.issue_link(session, actor=actor, person_id=person_id, target=target)
    return replace(letter, link=link)


def queue_to_signers(session: Session, actor: Actor | None, version: MinutesVersion) -> None:
    """Write to everybody who is to sign a version that was just frozen, where they have mail."""
    session.flush()
    letter, addresses = build_letter(session, version), queries.addresses(session, version.id)
    spans = signed_for(version.data)
    for signer, own in zip(version.signers, spans, strict=True):
        if email := addresses[signer.person_id]:
            personal = add_way_in(session, letter, actor, signer.person_id)
            queue_frozen(session, personal, (signer.name, email), own)


def _name_meeting(meeting: Meeting) -> str:
    return f"sammanträdet den {ui.long_date(meeting.day)} ({domain.spoken(meeting.body.name)})"


def _queue_about_draft(
    session: Session, meeting: Meeting, person: PersonRow, heading: str, text: str, *, why: str
) -> None:
    if not person.email:
        return
    association = organisation.get_association(session).name
    outbox.queue_mail(
        session,
        recipient=person.email,
        heading=heading,
        body=_LETTER.format(name=person.name, text=text, association=association, why=why),
        subject_type=meeting.__tablename__,
        subject_id=meeting.id,
    )


def queue_draft(session: Session, actor: Actor, meeting: Meeting, chair: PersonRow) -> None:
    """Ask the chair to read the draft. The e-mail holds none of its text (rule O5)."""
    target, name = DRAFT_PATH.format(day=meeting.day.slug), _name_meeting(meeting)
    link = entry_links.issue_link(session, actor=actor, person_id=chair.id, target=target)
    text = _DRAFT.format(sender=actor.name, meeting=name, link=link)
    heading = f"Utkast till protokoll att läsa: {name}"
    _queue_about_draft(session, meeting, chair, heading, text, why="du ledde sammanträdet.")


def _queue_draft_answer(
    session: Session, meeting: Meeting, sender: PersonRow, heading: str, news: str
) -> None:
    link = settings.absolute_url(WRITE_PATH.format(day=meeting.day.slug))
    text = _DRAFT_ANSWER.format(news=news, link=link)
    _queue_about_draft(session, meeting, sender, heading, text, why="du skickade utkastet.")


def queue_draft_commented(
    session: Session, chair: Actor, meeting: Meeting, sender: PersonRow
) -> None:
    heading = f"{chair.name} har kommenterat utkastet till protokoll"
    _queue_draft_answer(
        session, meeting, sender, heading, f"{heading} från {_name_meeting(meeting)}."
    )


def queue_draft_read(
    session: Session, chair: Actor, meeting: Meeting, sender: PersonRow, comments: int
) -> None:
    heading = f"{chair.name} har läst klart utkastet till protokoll"
    count = pluralize(comments, "en kommentar", "kommentarer") if comments else "inga kommentarer"
    news = f"{heading} från {_name_meeting(meeting)}, och har {count}."
    _queue_draft_answer(session, meeting, sender, heading, news)
