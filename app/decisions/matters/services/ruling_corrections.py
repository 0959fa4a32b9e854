"""Check whether two people may correct the stored ruling of a signed §. Read-only.

The signed § never changes, but the ruling that was stored with it may be wrong or may never have taken effect. Two
people may then enter it again (``late_rulings``). That must not become a way to change a decision, so only a ruling
that the § supports is allowed. It is compared with a second count of the §'s questions (``recount``), and with the open
findings of ``klubba audit decisions``.
"""

from app.association.register.domain.matters import DecisionRecorded
from app.association.register.domain.rulings import MatterRuling
from app.decisions.matters.domain import FindingKind
from app.decisions.matters.queries import evidence, findings
from app.decisions.matters.services.matter import Matter
from app.decisions.matters.services.recount import has_same_substance, recount
from app.kernel.database import db
from app.meetings.minutes import queries as minutes

# In docs/reference/invariants.md: the amount is the signed one, the § is the latest, the decision follows the winner.
_INVARIANTS_OF_RULING = frozenset({"I1", "I3", "I4"})
# A motion, an att-sats or an annex says something other than the ruling.
_FINDINGS_OF_WORDING = frozenset({FindingKind.DELIBERATION, FindingKind.OTHER_WORDING})


def list_open_finding_kinds(matter: Matter, signed: DecisionRecorded) -> set[FindingKind]:
    """List the kinds of the audit's open findings about a §'s ruling."""
    return {
        finding.kind
        for finding in findings.list_open(matter.session)
        if (finding.case_id, finding.paragraph_id) == (matter.case_id, signed.paragraph_id)
        and finding.invariant in _INVARIANTS_OF_RULING
    }


def is_within_paragraph(matter: Matter, signed: DecisionRecorded, ruling: MatterRuling) -> bool:
    """Check whether a newly entered ruling could be what the § decided. The first case that applies decides."""
    signed_ruling, paragraph_id = db.require(signed.ruling), db.require(signed.paragraph_id)
    meeting_id = minutes.get_paragraph(matter.session, paragraph_id).meeting_id
    facts = minutes.load_minutes(matter.session, meeting_id)
    questions = recount(facts, facts.by_id(paragraph_id))
    earlier_ruling = evidence.find_replaced_ruling(matter.session, matter.case_id, paragraph_id)
    if earlier_ruling and questions.is_only_rejected:
        # The board rejected a proposal to change an earlier decision, so that decision stands.
        return has_same_substance(ruling, earlier_ruling)
    if questions.describe_conflict(signed_ruling):
        # The signed ruling is not the one that won. The new one must be.
        return not questions.describe_conflict(ruling)
    if list_open_finding_kinds(matter, signed) & _FINDINGS_OF_WORDING:
        # The §'s words differ from its ruling. The terms may follow the words, but the verdict stays.
        return ruling.verdict is signed_ruling.verdict
    # Nothing speaks against the signed ruling, so only its reasons and wording may differ.
    return has_same_substance(ruling, signed_ruling)
