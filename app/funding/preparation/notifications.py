"""E-mails to a group's members. They are filed under the round, which the applicant's page never lists."""

from sqlalchemy.orm import Session

from app.association.accounts.queries import get_sender_name
from app.association.organisation.queries.departures import may_email
from app.funding.applications.domain import STANCE_WORDS
from app.funding.applications.models import Opinion, Preparation
from app.funding.applications.notifications import Recipient
from app.funding.preparation.domain import GROUND_WORDS, RECUSED_WORD, Ground
from app.kernel.mail.templating import Email, queue_rendered, render_email
from app.kernel.text.stored_text import spell_out_links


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


def queue_receipt(session: Session, round_: Preparation, opinion: Opinion, to: Recipient) -> None:
    """Tell the owner of a link what was sent in her name, since an e-mail can be forwarded."""
    email = render_email(
        "funding/preparation/email/opinion_receipt.txt",
        name=round_.application.title,
        opinion=opinion,
        stance=STANCE_WORDS[opinion.stance] if opinion.stance else RECUSED_WORD,
        ground=GROUND_WORDS[Ground(opinion.ground)] if opinion.ground else "",
        reasons=spell_out_links(opinion.text),
    )
    queue_to_member(session, round_, email, to)
