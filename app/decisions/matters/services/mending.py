"""How far two people may put right a § that was signed with its ruling. Read-only.

They may do so only if that ruling never took effect, or as far as an open finding of the audit reaches.
"""

from app.association.register.domain import DecisionRecorded
from app.association.register.domain.rulings import MatterRuling
from app.decisions.matters.domain import FindingKind
from app.decisions.matters.queries import evidence, findings
from app.decisions.matters.services.matter import Matter
from app.decisions.matters.services.recount import has_same_substance, recount
from app.kernel.database import db
from app.meetings.minutes import queries as minutes

_ABOUT_THE_RULING = frozenset({"I1", "I3", "I4"})
_ABOUT_WORDS = frozenset({FindingKind.DELIBERATION, FindingKind.OTHER_WORDING})


def list_open_kinds(matter: Matter, signed: DecisionRecorded) -> set[FindingKind]:
    """List the kinds of the open findings about a §'s ruling."""
    return {
        row.kind
        for row in findings.list_open(matter.session)
        if (row.case_id, row.paragraph_id) == (matter.case_id, signed.paragraph_id)
        and row.invariant in _ABOUT_THE_RULING
    }


def is_within_paragraph(matter: Matter, signed: DecisionRecorded, ruling: MatterRuling) -> bool:
    """Tell whether a ruling could be what the § decided.

    If a reconsideration fell, it is the earlier decision. If the signed ruling goes against the
    questions, the new one must follow them. If words or an annex say something else, it keeps the
    verdict. Otherwise it is the signed one.
    """
    as_signed, paragraph_id = db.require(signed.ruling), db.require(signed.paragraph_id)
    meeting_id = minutes.get_paragraph(matter.session, paragraph_id).meeting_id
    facts = minutes.load_minutes(matter.session, meeting_id)
    counted = recount(facts, facts.by_id(paragraph_id))
    earlier = evidence.find_replaced_ruling(matter.session, matter.case_id, paragraph_id)
    if earlier and counted.is_only_rejected:
        return has_same_substance(ruling, earlier)
    if counted.describe_conflict(as_signed):
        return not counted.describe_conflict(ruling)
    if list_open_kinds(matter, signed) & _ABOUT_WORDS:
        return ruling.verdict is as_signed.verdict
    return has_same_substance(ruling, as_signed)
