"""The mails that the package sends."""

import re

from sqlalchemy.orm import Session

from app.association.accounts import queries
from app.association.accounts.models import Invitation, OutsideIdentity, User
from app.kernel.core import clock
from app.kernel.core.settings import absolute_url
from app.kernel.mail import outbox
from app.kernel.text.swedish import format_day

_INVITATION = """Hej {name}

{given} en inloggning till {association}. Öppna adressen nedan och {choice}

{link}

Länken gäller en gång, till och med den {last_day}. Har den gått ut kan kansliet skicka en ny.

Med vänlig hälsning
{association}

--
Du får det här brevet för att du har fått en inloggning hos oss.
Väntade du dig inte brevet behöver du inte göra något.
"""


def _send(
    session: Session, about: User | Invitation, heading: str, text: str, to: str = "", **words: str
) -> None:
    """Queue a letter to the one whose login it is about; ``to`` when not at its own address."""
    user = about if isinstance(about, User) else about.user
    words |= {"name": user.person.name, "association": queries.sender_name(session)}
    outbox.queue_mail(
        session,
        recipient=to or user.email,
        heading=heading.format(**words),
        body=text.format(**words),
        subject_type=about.__tablename__,
        subject_id=about.id,
    )


def invitation_link(token: str) -> str:
    """Return the whole address of a one-time link."""
    return absolute_url(f"/inbjudan/{token}")


def relinked(body: str, token: str) -> str:
    """Return the text of a letter with another one-time link."""
    return re.sub(r"(?<=/inbjudan/)[\w-]+", token, body)


def send_invitation(session: Session, invitation: Invitation, *, link: str, by: str) -> None:
    """Put the invitation in the outbox; Klubba keeps no other copy of the link. ``by`` invites."""
    heading = "Din inloggning till {association}"
    given = f"{by} har gett dig" if by else "Du har fått"
    last_day = format_day(clock.local_date(invitation.expires_at))
    choice = "välj ett lösenord. Sedan loggar du in med din e-postadress."
    if providers := queries.name_password_alternatives(invitation.user):
        choice = f"välj hur du vill logga in: med {providers}, eller med e-postadress och lösenord."
    words = {"given": given, "choice": choice, "link": link, "last_day": last_day}
    _send(session, invitation, heading, _INVITATION, **words)


_FORGOTTEN = """Hej {name}

Någon har bett om ett nytt lösenord till din inloggning hos {association}. Är det du, öppna \
adressen nedan och välj ett.

{link}

Länken gäller en gång, i ett dygn. Bad du inte om den behöver du inte göra något: ditt lösenord är \
det samma.

Med vänlig hälsning
{association}
"""


def send_forgotten(session: Session, invitation: Invitation, token: str) -> None:
    """Put the link to a new password in the outbox; Klubba keeps no other copy of it."""
    _send(session, invitation, "Välj ett nytt lösenord", _FORGOTTEN, link=invitation_link(token))


_RESET = """Hej {name}

{by} vid {association} har återställt din tvåstegsinloggning. Kodappen, passnycklarna och \
reservkoderna gäller inte längre, och du är utloggad överallt.

Logga in med ditt lösenord. Gå sedan till Mitt konto, välj Tvåstegsinloggning och lägg till en \
kodapp eller en passnyckel.

Har du inte bett om det här ska du genast höra av dig till kansliet.

Med vänlig hälsning
{association}
"""


def send_reset(session: Session, user: User, *, by: str) -> None:
    """Tell a person that the second factors are gone, and who took them away."""
    _send(session, user, "Din tvåstegsinloggning är återställd", _RESET, by=by)


_MOVED = """Hej {name}

{by} vid {association} har bytt adressen som du loggar in med. Den är nu {address}, och brev från \
{association} skickas dit.

Känner du inte till bytet? Hör genast av dig till förbundet, och tala gärna med någon annan än den \
som har gjort det. Den som läser posten på den nya adressen kan logga in som du.

Med vänlig hälsning
{association}
"""


def send_moved(session: Session, user: User, *, to: str, by: str) -> None:
    """Tell somebody at the former address that another one is logged in with, and who chose it."""
    _send(
        session,
        user,
        "Adressen som du loggar in med är bytt",
        _MOVED,
        to,
        address=user.email,
        by=by,
    )


_CLOSING = """

Känner du inte till det här? Kontakta genast förbundets kansli.

Med vänlig hälsning
{association}
"""
_BOUND = """Hej {name}

Du kan nu logga in på ditt konto hos {association} med {provider} ({shown_name})."""
_NAME_DIFFERS = """Hej {name}

Någon vill koppla {provider} till ditt konto hos {association}. Namnet i e-legitimationen är \
{shown_name}. Kopplingen kan användas först när kansliet har jämfört namnen."""
_UNBOUND = """Hej {name}

{by} har tagit bort kopplingen mellan {provider} ({shown_name}) och ditt konto hos {association}. \
Har du inget annat sätt att logga in behöver du en ny inbjudan från kansliet."""
_BOUND_ONLY = """Hej {name}

Någon har bett om ett nytt lösenord till ditt konto hos {association}. Kontot har inget lösenord: \
du loggar in med {providers}. Går inte det kan kansliet skicka en ny inbjudan."""


def _send_about_binding(
    session: Session, binding: OutsideIdentity, heading: str, text: str, by: str = ""
) -> None:
    words = {"provider": binding.provider_name, "shown_name": binding.name or "namn saknas"}
    _send(session, binding.user, heading, text + _CLOSING, by=by, **words)


def send_bound(session: Session, binding: OutsideIdentity) -> None:
    _send_about_binding(session, binding, "Kopplingen till {provider} är klar", _BOUND)


def send_name_differs(session: Session, binding: OutsideIdentity) -> None:
    heading = "Kopplingen till {provider} väntar på kansliet"
    _send_about_binding(session, binding, heading, _NAME_DIFFERS)


def send_unbound(session: Session, binding: OutsideIdentity, *, by: str) -> None:
    _send_about_binding(session, binding, "Kopplingen till {provider} är borttagen", _UNBOUND, by)


def send_no_password(session: Session, user: User, providers: list[str]) -> None:
    heading = "Du loggar in utan lösenord"
    _send(session, user, heading, _BOUND_ONLY + _CLOSING, providers=" eller ".join(providers))
