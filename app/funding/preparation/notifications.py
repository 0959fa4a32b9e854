"""E-mails to a group's members. They are filed under the round, which the applicant's page never lists."""

from datetime import timedelta

from sqlalchemy.orm import Session

from app.association.accounts.queries import get_person_entity, get_sender_name
from app.association.organisation.queries.departures import may_email
from app.funding.applications.domain.states import STANCE_WORDS
from app.funding.applications.models import Opinion, Preparation
from app.funding.applications.notifications import Recipient
from app.funding.preparation import queries
from app.funding.preparation.domain import GROUND_WORDS
from app.kernel.core import clock
from app.kernel.database import db
from app.kernel.mail.templates import Email, queue_rendered, render_email
from app.kernel.text.rich.stored_text import spell_out_links

_END_OF_SITTING = timedelta(minutes=30)  # without another opinion from the same person


def queue_to_member(session: Session, round_: Preparation, email: Email, to: Recipient) -> None:
    if not may_email(session, to.email):
        return
    queue_rendered(
        session,
        email,
        sender=get_sender_name(session),
        address=to.email,
        name=to.name,
        subject_type=round_.__tablename__,
        subject_id=round_.id,
    )


def send_receipts(session: Session) -> None:
    """E-mail receipts for the opinions sent by personal link, since a link can be forwarded. Run by the worker.

    A member gets one receipt for a sitting. A confidential application gets its own, whose text is withheld.
    """
    awaiting = queries.lock_opinions_awaiting_receipt(session)
    still_sitting = {row.given_by_id for row in awaiting if db.require(row.sent_at) > clock.now() - _END_OF_SITTING}
    receipts: dict[tuple[int, int | None], list[tuple[Preparation, Opinion]]] = {}
    for opinion in awaiting:
        if opinion.given_by_id not in still_sitting:
            opinion.awaits_receipt = False
            round_ = queries.get_round(session, opinion.preparation_id)
            secret_id = round_.id if queries.is_confidential(session, round_.application) else None
            receipts.setdefault((db.require(opinion.given_by_id), secret_id), []).append((round_, opinion))
    for (person_id, _), answers in receipts.items():
        person = get_person_entity(session, person_id)
        email = render_email(
            "funding/preparation/email/opinion_receipt.txt",
            answers=[(round_.application.title, row, spell_out_links(row.text)) for round_, row in answers],
            stance_words=STANCE_WORDS,
            ground_words=GROUND_WORDS,
        )
        queue_to_member(session, answers[0][0], email, Recipient(person.name, person.email or ""))
