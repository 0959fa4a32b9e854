"""The e-mail that tells the chair of an erasure."""

from collections.abc import Sequence

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.database.erasure_log import Erasure
from app.kernel.mail.outbox import queue_mail
from app.kernel.text.swedish import capfirst, format_datetime
from app.site.erasure.domain import Ground, GroundKind

_BODY = """Hej {name}

{erased_by} gallrade följande ur diariet {erased_at}:

{lines}

Du behöver inte göra något om det stämmer. Kontakta annars kansliet genast, medan uppgifterna \
finns kvar i säkerhetskopiorna.

Spara det här meddelandet. Om Klubba återställs från en äldre säkerhetskopia måste gallringen \
göras om.

--
Du får det här meddelandet eftersom du ingår i presidiet för {association}.
"""


def list_recipients(session: Session) -> dict[str, str]:
    """Return {address: name} of the board's chair, or of the vice chairs if the chair has none."""
    seats = organisation.seats_at(
        session, body_id=organisation.board(session).id, day=clock.today()
    )
    for role in (Role.CHAIR, Role.VICE_CHAIR):
        if names := {seat.email: seat.name for seat in seats if seat.role is role and seat.email}:
            return names
    return {}


def notify_chair(session: Session, erasures: Sequence[Erasure]) -> None:
    """Queue one e-mail about one or more erasures that a person has just made."""
    first = erasures[0]
    lines = "\n".join(
        f"- {capfirst(act.subject)}, {Ground(GroundKind(act.ground), act.reference).words}"
        for act in erasures
    )
    subject = first.subject if len(erasures) == 1 else f"{len(erasures)} handlingar eller filer"
    for address, name in list_recipients(session).items():
        queue_mail(
            session,
            recipient=address,
            heading=f"Gallring, för kännedom: {subject}",
            body=_BODY.format(
                name=name,
                erased_by=first.erased_by,
                erased_at=format_datetime(first.erased_at),
                lines=lines,
                association=organisation.get_association(session).name,
            ),
            subject_type=Erasure.__tablename__,
            subject_id=first.id,
        )
