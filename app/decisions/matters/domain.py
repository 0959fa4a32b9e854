"""What the audit of decisions can find, how an appeal stands, what doubt holds back, and who may do what. Pure."""

import re
from collections.abc import Iterable, Mapping
from dataclasses import dataclass
from datetime import date
from enum import StrEnum
from typing import Any

from app.kernel.core.actor import is_auditor, is_board, is_office, permission
from app.kernel.core.errors import DomainError
from app.kernel.text.swedish import capfirst

QUORUM_INVARIANT = "I20"

SENTENCES = {
    "decision.in_doubt": "{sentence}",
    "appeal.day": "Ange ett datum från och med {first}, senast i dag.",
    "appeal.court_case": "Skriv målnumret som 1234-27. Skilj flera nummer med kommatecken.",
    "appeal.twice": "Ett överklagande den dagen är redan registrerat. Är det ett annat, ange dess målnummer.",
    "appeal.no_stay": "Ange också när domstolen beslutade om inhibition.",
    "appeal.no_outcome": "Välj också hur målet slutade, eller lämna datumet tomt.",
    "appeal.no_remedy_due": (
        "Ärendet behöver inte tas upp: det är redan på väg till styrelsen, eller så är beslutet inte slutligt upphävt."
    ),
    "matter.meeting_begun": (
        "Ärendet är uppe på ett sammanträde som har börjat. Vänta tills paragrafen är justerad, "
        "eller ta bort den ur protokollet om ärendet utgick."
    ),
    "matter.adoption_locked": (
        "Paragrafen som fastställer förslaget är låst för justering. Lås upp protokollet först om styrelsen beslutade "
        "om ändringen. Annars skapar du en ny version när paragrafen är justerad."
    ),
    "matter.not_open": (
        "Paragrafen kan inte avgöra ärendet. Den hör till ett annat organ, eller så är ärendet "
        "avslutat eller bereds på nytt."
    ),
    "matter.corrected_since": "Paragrafen har rättats sedan beslutet angavs. Kansliet behöver ange det på nytt.",
    "matter.later_ruling": ("Ärendet har avgjorts igen i en senare paragraf. Det är det beslutet som gäller."),
    "matter.in_effect": ("Ett beslut gäller redan med stöd av paragrafen. Ange vad paragrafen beslutar i stället."),
    "matter.signed_with_ruling": (
        "Paragrafen justerades med sitt beslut. Det ändras genom en rättelse eller ett nytt beslut."
    ),
    "matter.unanswered": (
        "Ärendet väntar på beslut. Ange i fälten vad som beslutas om {matter}, eller att beslutet inte avgör ärendet."
    ),
    "matter.unanswered_slip": (
        "Ärendet är avgjort genom {label}, och egna att-satser ändrar inte det beslutet. "
        "Rätta beslutet i fälten, eller ange att det inte ändras."
    ),
    "matter.unanswered_settled": (
        "Egna att-satser ändrar ingenting i beslutsmeddelande, överenskommelse eller utbetalningar för {matter}. "
        "Bekräfta att beslutet inte gör det, eller ta upp ärendet på ett sammanträde."
    ),
    "matter.own_clauses": (
        "Att-satserna skrivs av beslutets fält. Ta bort de egna att-satserna, och skriv villkor under Villkor."
    ),
    "recusal.recorded": (
        "{recorded} Någon annan behöver ta över. Var jävet ett misstag, eller har det upphört, "
        "registrerar kansliet det under Jäv i ärendet på ärendets sida i diariet."
    ),
    "recusal.not_recorded": "Personen har inget jäv som gäller i ärendet.",
    "recusal.own": "Du kan inte häva ditt eget jäv. Det gör en kollega, eller styrelsen vid ett sammanträde.",
    "recusal.day": "Ange en dag från och med {first}, senast i dag.",
    "recusal.no_reason": "Skriv varför jävet inte gäller.",
    "matter.no_note": "Skriv vad du har kontrollerat, och vad som har gjorts.",
    "matter.findings_changed": (
        "Anmärkningarna har ändrats eller avslutats sedan du öppnade sidan. Läs det som gäller nu."
    ),
    "matter.same_ruling": "Det beslutet gäller redan med stöd av paragrafen.",
    "matter.same_person": "Beslutet ska bekräftas av någon annan än den som har angett det.",
    "matter.changed": ("Beslutet eller ärendet har ändrats sedan du öppnade sidan. Läs det som gäller nu."),
    "matter.outdated": "Ärendet har ändrats sedan beslutet angavs. Ange beslutet på nytt.",
}


class FindingKind(StrEnum):
    """Why the audit lists a decision. The values are part of ``klubba audit decisions --json``."""

    VIOLATION = "violation"
    OTHER_WORDING = "other_wording"
    OTHER_OUTCOME = "other_outcome"
    DELIBERATION = "deliberation"
    GROUND = "ground"
    CORRECTION = "correction"
    OTHER_BODY = "other_body"
    LATER_PARAGRAPH = "later_paragraph"
    ASSIGNMENT = "assignment"


class AppealOutcome(StrEnum):
    PENDING = "pending"
    REJECTED = "rejected"
    WITHDRAWN = "withdrawn"
    ANNULLED = "annulled"


OUTCOME_LABELS = {
    AppealOutcome.PENDING: "Målet är inte avgjort",
    AppealOutcome.REJECTED: "Överklagandet är avslaget eller avvisat",
    AppealOutcome.WITHDRAWN: "Överklagandet är återkallat",
    AppealOutcome.ANNULLED: "Beslutet är upphävt",
}
_COURT_CASES = re.compile(r"\d{1,6}-\d{2}(, ?\d{1,6}-\d{2})*")


@dataclass(frozen=True, slots=True)
class AppealCourse:
    """What has happened to an appeal. ``final_on`` is when the outcome could no longer be appealed."""

    appealed_on: date
    court_case: str = ""
    stayed_on: date | None = None
    stay_lifted_on: date | None = None
    outcome: AppealOutcome = AppealOutcome.PENDING
    final_on: date | None = None
    remedied_on: date | None = None  # when the rättelse of an annulled decision was settled without a new ruling

    @property
    def is_finally_annulled(self) -> bool:
        return self.outcome is AppealOutcome.ANNULLED and self.final_on is not None

    @property
    def status(self) -> str:
        if classify_appeal(self) is DoubtKind.STAYED:
            return "Domstolen har beslutat om inhibition"
        is_open = self.outcome is not AppealOutcome.PENDING and self.final_on is None
        return OUTCOME_LABELS[self.outcome] + (", men avgörandet har inte fått laga kraft" if is_open else "")


def check_appeal_course(course: AppealCourse, *, decided_on: date, today: date) -> None:
    """Refuse a course that cannot have happened, on the field that is wrong."""
    if course.court_case and not _COURT_CASES.fullmatch(course.court_case):
        raise DomainError("appeal.court_case", field="court_case")
    if course.stay_lifted_on and not course.stayed_on:
        raise DomainError("appeal.no_stay", field="stayed_on")
    if course.final_on and course.outcome is AppealOutcome.PENDING:
        raise DomainError("appeal.no_outcome", field="final_on")
    for field, day, first in (
        ("appealed_on", course.appealed_on, decided_on),
        ("stayed_on", course.stayed_on, course.appealed_on),
        ("stay_lifted_on", course.stay_lifted_on, course.stayed_on),
        ("final_on", course.final_on, course.appealed_on),
        ("remedied_on", course.remedied_on, course.appealed_on),
    ):
        if day and first and not first <= day <= today:
            raise DomainError("appeal.day", field=field, first=first)


class DoubtKind(StrEnum):
    """Why a decision in effect may not stand, the gravest first."""

    ANNULLED = "annulled"
    STAYED = "stayed"
    CORRECTION = "correction"
    FINDING = "finding"
    APPEALED = "appealed"


def classify_appeal(course: AppealCourse) -> DoubtKind | None:
    """An annulment holds from the judgment, also before it is final. A stay ends with the case at the latest."""
    if course.outcome is AppealOutcome.ANNULLED:
        return DoubtKind.ANNULLED
    if course.final_on:
        return None
    return DoubtKind.STAYED if course.stayed_on and not course.stay_lifted_on else DoubtKind.APPEALED


_WAITING = "Beslutsmeddelande, överenskommelse och utbetalningar väntar tills"
_DOUBT_SENTENCES = {
    DoubtKind.ANNULLED: f"Domstolen har upphävt {{decision}}. {_WAITING} styrelsen har avgjort ärendet på nytt.",
    DoubtKind.STAYED: (
        "Domstolen har beslutat att {decision} inte får verkställas tills vidare (inhibition). "
        f"{_WAITING} förbudet har upphört."
    ),
    DoubtKind.CORRECTION: f"En rättelse av {{decision}} är inte färdig. {_WAITING} den är undertecknad eller avbruten.",
    DoubtKind.FINDING: f"Kontrollen av beslut har en anmärkning i ärendet. {_WAITING} kansliet har avslutat den.",
    DoubtKind.APPEALED: "{decision} är överklagat. Det får ändå verkställas, om inte särskilda skäl talar mot det.",
}
_PUBLIC_SENTENCES = {
    DoubtKind.ANNULLED: "Domstolen har upphävt {decision}.",
    DoubtKind.STAYED: "{decision} är överklagat, och domstolen har beslutat att det inte får verkställas tills vidare.",
    DoubtKind.APPEALED: "{decision} är överklagat.",
}
_DOUBT_LINK_LABELS = {DoubtKind.CORRECTION: "Öppna rättelsen", DoubtKind.FINDING: "Öppna anmärkningen"}


@dataclass(frozen=True, slots=True)
class Doubt:
    """One doubt about a decision, and the page where it is ended. Its words hold no typed text."""

    kind: DoubtKind
    reference: str  # "§ 5 den 8 januari 2027", if it is known
    endpoint: str
    url_values: Mapping[str, Any]

    @property
    def holds(self) -> bool:
        return self.kind is not DoubtKind.APPEALED

    @property
    def is_from_court(self) -> bool:
        return self.kind in _PUBLIC_SENTENCES

    @property
    def is_annulment(self) -> bool:
        return self.kind is DoubtKind.ANNULLED

    @property
    def sentence(self) -> str:
        return self._fill_in(_DOUBT_SENTENCES[self.kind])

    @property
    def public_sentence(self) -> str:
        """What the public is told. Only an appeal's doubt has one."""
        return self._fill_in(_PUBLIC_SENTENCES[self.kind])

    def _fill_in(self, sentence: str) -> str:
        return capfirst(sentence.format(decision=f"beslutet ({self.reference})" if self.reference else "beslutet"))

    @property
    def link_label(self) -> str:
        return _DOUBT_LINK_LABELS.get(self.kind, "Öppna överklagandet")


RECORD_APPEAL = permission("matters.record_appeal", is_office)
REVIEW_FINDINGS = permission("matters.review", is_office)
READ_RULING = permission("matters.read", is_office, is_board, is_auditor)
STATE_RULING = permission("matters.state", is_office)
CONFIRM_RULING = permission("matters.confirm", is_office, is_board)
RELEASE_RECUSAL = permission("matters.release_recusal", is_office)


def apply_corrections(clause: str, corrections: Iterable[tuple[str, str]]) -> str:
    """Return an att-sats as it reads after its §'s rättelser, each a pair of old and new words.

    A rättelse quotes the signed words, so of two about the same words the later counts.
    """
    signed = " ".join(clause.split())
    wording = clause
    for was, should_be in {_strip_clause(old): _strip_clause(new) for old, new in corrections}.items():
        if was in signed:
            wording = " ".join(wording.split()).replace(was, should_be)
        elif signed in was:  # it quotes several att-satser at once
            wording = should_be
    return wording


def _strip_clause(words: str) -> str:
    """Remove the "att" and the punctuation that a page prints around an att-sats."""
    return words.removeprefix("att ").rstrip(",.") or words
