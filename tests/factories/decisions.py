"""An attested § that reaches its case without a meeting, and two people who state its ruling."""

from collections.abc import Sequence
from datetime import date

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.models import Body
from app.association.register.domain.matters import DecisionRecorded
from app.association.register.domain.rulings import MatterRuling, Verdict
from app.association.register.services import hooks as register_hooks
from app.association.register.services import records as register_records
from app.decisions.matters.services import find_matter, late_rulings
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.meetings.agenda.models import Meeting
from app.meetings.corrections.domain.correction import CorrectionRequest
from app.meetings.corrections.services import drafts, signatures
from tests.factories.cycle import office, signers
from tests.factories.people import PASSWORD, World, actor_for
from tests.support.second_factor import build_signing_credentials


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
    record = register_records.register_decision(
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
    register_hooks.decision_recorded(session, None, signed)
    return signed


def state_and_confirm(session: Session, world: World, case_id: int, ruling: MatterRuling | None) -> None:
    """Let the director state the ruling of the § that waits for one, and the chair confirm it."""
    record_id = find_matter(session, case_id).find_awaiting().record_id
    paragraph_args = {"case_id": case_id, "record_id": record_id}
    stated = late_rulings.state_ruling(session, actor=office(world), ruling=ruling, **paragraph_args)
    chair = world.actor(world.chair, Role.CHAIR)
    late_rulings.confirm_ruling(session, actor=chair, ruling_id=stated.id, **paragraph_args)


def propose_correction(session: Session, world: World, meeting: Meeting, number: int, ruling: MatterRuling) -> str:
    """Let the director sign a rättelse of a §'s ruling, and return the hash that she signed."""
    request = CorrectionRequest("", "", "Fel belopp", ruling)
    arguments = {"actor": office(world), "meeting": meeting, "number": number, "request": request}
    sha256 = drafts.prepare_correction(session, **arguments).sha256
    proof = build_signing_credentials(session, world.director, PASSWORD)
    signatures.sign_correction(session, sha256=sha256, credentials=proof, **arguments)
    return sha256


def countersign_correction(session: Session, world: World, meeting: Meeting, number: int, sha256: str) -> None:
    """Let the chair and the justerare sign the rättelse that waits at a §."""
    chair, _, attester = signers(world)
    for user in (chair, attester):
        proof = build_signing_credentials(session, user, PASSWORD)
        signatures.countersign_correction(
            session, actor=actor_for(user), meeting=meeting, number=number, sha256=sha256, credentials=proof
        )
