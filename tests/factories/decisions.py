"""An attested § that reaches its case without a meeting, and two people who state its ruling."""

from __future__ import annotations

from collections.abc import Sequence
from datetime import date

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.models import Body
from app.association.register import services as register
from app.association.register.domain import DecisionRecorded
from app.association.register.domain.rulings import MatterRuling, Verdict
from app.decisions.matters.services import find_matter, stating
from app.kernel.core import clock
from app.kernel.core.actor import Role
from tests.factories.cycle import office
from tests.factories.people import World


def build_ruling(session: Session, case_id: int, verdict: Verdict = Verdict.ADOPT) -> MatterRuling:
    """Return a ruling without terms on the budget or document of a case, as it is now."""
    matter = find_matter(session, case_id)
    if verdict is Verdict.TABLE:
        return MatterRuling(verdict, {}, ("bordlägga ärendet",), matter.version)
    if verdict is Verdict.REFER_BACK:
        clauses = ("återremittera ärendet till kansliet",)
        return MatterRuling(verdict, {"reason": "till kansliet"}, clauses, matter.version)
    return matter.build_ruling(verdict, {})


def record_paragraph(
    session: Session,
    case_id: int,
    clauses: Sequence[str] = (),
    *,
    ruling: MatterRuling | None = None,
    text_only: bool = True,
    label: str = "§ 7",
    day: date | None = None,
    body: Body | None = None,
) -> DecisionRecorded:
    """Announce an attested §. Without a ruling it is by default one of an earlier release."""
    body, day = body or organisation.get_board(session), day or clock.today()
    record = register.register_decision(
        session, actor=None, case_id=case_id, meeting_on=day, body_name=body.name, paragraph_label=label
    )
    signed = DecisionRecorded(
        case_id=case_id,
        record_id=record.id,
        meeting_on=day,
        body_id=body.id,
        body_name=body.name,
        paragraph_label=label,
        clauses=(*(ruling.clauses if ruling else ()), *clauses),
        ruling=ruling,
        text_only=text_only and ruling is None,
    )
    register.decision_recorded(session, None, signed)
    return signed


def state_and_confirm(session: Session, world: World, case_id: int, ruling: MatterRuling | None) -> None:
    """Let the director state the ruling of the § that waits for one, and the chair confirm it."""
    record_id = find_matter(session, case_id).find_awaiting().record_id
    paragraph_args = {"case_id": case_id, "record_id": record_id}
    stated = stating.state_ruling(session, actor=office(world), ruling=ruling, **paragraph_args)
    chair = world.actor(world.chair, Role.CHAIR)
    stating.confirm_ruling(session, actor=chair, ruling_id=stated.id, **paragraph_args)
