"""What the audit of decisions can find, and who may enter a ruling on a signed §. Pure."""

from enum import StrEnum

from app.kernel.core.actor import is_auditor, is_board, is_office, permission

SENTENCES = {
    "matter.meeting_begun": (
        "Ärendet är uppe på ett sammanträde som har börjat. Vänta tills paragrafen är justerad, "
        "eller ta bort den ur protokollet om ärendet utgick."
    ),
    "matter.not_open": (
        "Paragrafen kan inte avgöra ärendet. Den hör till ett annat organ, eller så är ärendet "
        "avslutat eller bereds på nytt."
    ),
    "matter.later_ruling": ("Ärendet har avgjorts igen i en senare paragraf. Det är det beslutet som gäller."),
    "matter.in_effect": ("Ett beslut gäller redan med stöd av paragrafen. Ange vad paragrafen beslutar i stället."),
    "matter.signed_with_ruling": (
        "Paragrafen justerades med sitt beslut. Det ändras genom en rättelse eller ett nytt beslut."
    ),
    "matter.unanswered": (
        "Ärendet väntar på beslut. Ange i fälten vad som beslutas om {matter}, eller att beslutet inte avgör ärendet."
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


REVIEW_FINDINGS = permission("matters.review", is_office)
READ_RULING = permission("matters.read", is_office, is_board, is_auditor)
STATE_RULING = permission("matters.state", is_office)
CONFIRM_RULING = permission("matters.confirm", is_office, is_board)
RELEASE_RECUSAL = permission("matters.release_recusal", is_office)
