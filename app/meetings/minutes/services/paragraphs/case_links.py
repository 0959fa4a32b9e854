"""Link a § to a case in the register, and warn of a § that seems to decide on a case without effect (rule DEC)."""

from collections.abc import Iterator
from dataclasses import replace
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.register import queries as register_queries
from app.association.register.domain import funding_cases
from app.association.register.services import hooks as register_hooks
from app.kernel.core.actor import Actor, is_office
from app.kernel.core.errors import DomainError
from app.kernel.database import secrecy
from app.kernel.text.named_days import list_impossible_days
from app.meetings.agenda import services as agenda_services
from app.meetings.minutes.domain.decision.decision import compute_decision
from app.meetings.minutes.domain.decision.decision_checks import CONFIRM_FIELD, OPEN_PARTS
from app.meetings.minutes.domain.facts import MinutesFacts, ParagraphFacts
from app.meetings.minutes.domain.terms import Problem
from app.meetings.minutes.services.access import record_audit
from app.meetings.minutes.services.decision.decision_clauses import lock_decision_for_edit, store_decision

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting

CASE_FIELD = "paragrafens-arende"


def map_case_choices(session: Session, actor: Actor, current_id: int | None) -> dict[int, str]:
    """Map case ids to labels. A secretary from outside the office sees no secret case, except the §'s own by number."""
    hidden_ids = set() if is_office(actor, None) else set(secrecy.map_grounds(session, "case_file"))  # the cases' table
    return {
        case.id: case.number if case.id in hidden_ids else f"{case.number} {case.heading}"
        for case in register_queries.list_case_choices(session)
        if case.id not in hidden_ids or case.id == current_id
    }


def set_case(session: Session, *, actor: Actor, meeting: Meeting, paragraph_id: int, case_id: int | None) -> None:
    """Set, change or clear a §'s case. Any ruling or confirmation about the former case is removed."""
    row, _, paragraph = lock_decision_for_edit(session, meeting, paragraph_id)
    former_id = row.case_id
    if case_id == former_id:
        return
    if case_id is not None and case_id not in map_case_choices(session, actor, former_id):
        raise DomainError("minutes.no_such_case", field="case_id")
    # The agenda's proposal and a motion (yrkande) may each hold a ruling on the present case, and so tie the § to it.
    if paragraph.proposed_ruling:
        raise DomainError("minutes.case_is_proposed", field="case_id")
    if any(motion.ruling for motion in paragraph.deliberation.motions):
        raise DomainError("minutes.case_is_moved", field="case_id")
    draft = paragraph.draft  # the §'s decision, as it is being written
    removed_clauses = draft.ruling.clauses if draft.ruling else ()
    replaced = [("Att-sats", text) for text in removed_clauses]  # the audit log keeps them
    row.case = register_queries.get_case(session, case_id) if case_id else None
    store_decision(session, row, replace(draft, ruling=None, ruling_if_rejected=None, confirmation=None))
    sentence = f"kopplade paragrafen till ärende {row.case.number}" if row.case else "tog bort paragrafens ärende"
    record_audit(session, actor, row, "case_set", sentence, replaced=replaced, former_case_id=former_id)
    for changed_id in (former_id, case_id):
        agenda_services.notify_case_of_agenda_change(session, actor=actor, case_id=changed_id)


def warn_of_named_cases(session: Session, facts: MinutesFacts, paragraph: ParagraphFacts) -> Iterator[Problem]:
    """Warn of a § whose free text seems to decide on an application or a grant, since only a ruling has effect.

    There are two warnings. One is for text about money in a § that has a case, when the secretary has confirmed that
    the § does not decide that case. The other is for text that names a case which the § is not linked to.
    """
    # Skip standing items such as the opening, and a § that is already locked by itself.
    if paragraph.standing not in OPEN_PARTS or paragraph.immediate_version:
        return
    typed_clauses = compute_decision(facts, paragraph).own_words
    if not typed_clauses:
        return
    for words in list_impossible_days(typed_clauses):
        yield replace(paragraph.warning("impossible_day", f"datumet {words} finns inte."), field="clauses")
    cases = register_hooks.list_funding_cases(session)
    linked_case = next((case for case in cases if case.case_id == paragraph.case_id), None)
    if linked_case and not paragraph.ruling:
        confirmation = paragraph.draft.confirmation
        # ``upholds`` is the other kind of confirmation: that an earlier decision stands.
        if confirmation and not confirmation.upholds and funding_cases.may_decide_on_money(typed_clauses):
            sentence = (
                f"texten ser ut att besluta om {linked_case.title}, men det är bekräftat att paragrafen inte avgör "
                "ärendet. Texten får ingen verkan."
            )
            yield replace(paragraph.warning("words_without_effect", sentence), field=CONFIRM_FIELD)
    if paragraph.case_id is None:
        named = funding_cases.list_named_cases(cases, [paragraph.heading, *paragraph.clauses])
        others = [case for case in named if not funding_cases.only_takes_note(typed_clauses, case.name)]
    else:
        day = facts.day_of(paragraph.place)
        affected = funding_cases.list_affected_cases(cases, paragraph.heading, typed_clauses, day)
        others = funding_cases.omit_own_grant(affected, cases, [paragraph.case_id])
    for case in others:
        which = "en egen paragraf" if linked_case or paragraph.ruling else "paragrafen"
        is_board = facts.body_id == organisation.get_board(session).id
        advice = f"Koppla {which} till ärende {case.number} om något beslutas där."
        if is_board and case.is_granted:
            advice = funding_cases.GRANT_ADVICE
        sentence = f"paragrafen nämner {case.title}, men hör inte till det ärendet. {advice}"
        if is_board:
            sentence += " Brev och utbetalningar där väntar tills kansliet har kontrollerat paragrafen."
        yield replace(paragraph.warning("names_other_case", sentence), field=CASE_FIELD)
