"""The mails about a question per capsulam: asked, reminded, ended."""

from sqlalchemy.orm import Session

from app.association.organisation.domain import in_text
from app.association.organisation.services import name_of
from app.decisions.per_capsulam.models import PerCapsulamDecision, PerCapsulamVoter
from app.kernel.core.settings import absolute_url
from app.kernel.http.ui import full_date
from app.kernel.mail.outbox import queue_mail

_ASKED = """Hej {name}

{association} frågar alla ordinarie ledamöter i {body} per capsulam, alltså utan sammanträde:

{heading}

{told}Läs frågan, förslaget och handlingarna, och svara senast {deadline}:

{link}

Du svarar på två saker: om du godtar att beslutet fattas i den här formen, och på själva \
förslaget. Formen saknar stöd i lagen om finansiell samordning. \
Säger någon nej till formen fattas \
inget beslut. Är du jävig anger du det i stället. Du behöver ditt lösenord och din kodapp eller \
passnyckel för att svara.

Med vänlig hälsning
{association}
"""
_REMINDER = """Hej {name}

Du har inte svarat på den här frågan ännu:

{heading}

Sista dag att svara är {deadline}. Utan svar från alla ordinarie ledamöter fattas inget beslut.

{link}

Med vänlig hälsning
{association}
"""
_ENDED = """Hej {name}

{told}

{heading}
{link}

Med vänlig hälsning
{association}
"""


def ask(
    session: Session, found: PerCapsulamDecision, voter: PerCapsulamVoter, *, why: str = ""
) -> None:
    """Put the question in the outbox; ``why`` somebody is asked later than the others."""
    told, email = f"Du svarar {why}. " if why else "", voter.person.email
    _send(session, found, email, voter.name, "Svara på en fråga", _ASKED, told)


def remind(session: Session, found: PerCapsulamDecision, voter: PerCapsulamVoter) -> None:
    """Remind somebody who has not answered."""
    _send(session, found, voter.person.email, voter.name, "Påminnelse", _REMINDER)


def queue_outcome(
    session: Session, found: PerCapsulamDecision, *, email: str, name: str, told: str
) -> None:
    """Tell somebody how it ended."""
    _send(session, found, email, name, found.label, _ENDED, told)


def _send(
    session: Session,
    found: PerCapsulamDecision,
    email: str,
    name: str,
    about: str,
    body: str,
    told: str = "",
) -> None:
    if not email:
        return
    queue_mail(
        session,
        recipient=email,
        heading=f"{about}: {found.heading}",
        body=body.format(
            name=name,
            told=told,
            association=name_of(session),
            body=in_text(found.body.name),
            heading=found.heading,
            deadline=full_date(found.deadline),
            link=absolute_url(f"/per-capsulam/{found.id}"),
        ),
        subject_type=PerCapsulamDecision.__tablename__,
        subject_id=found.id,
    )
