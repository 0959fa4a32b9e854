"""What applications are: states, form, budget, access and their Swedish words. Pure."""

from app.applications.domain.agreeing import SENTENCES as AGREEING
from app.applications.domain.asking import SENTENCES as ASKING
from app.applications.domain.calls import CALLS
from app.applications.domain.calls import SENTENCES as FRAMING
from app.applications.domain.changing import SENTENCES as CHANGING
from app.applications.domain.checking import SENDING
from app.applications.domain.completing import COMPLETING
from app.applications.domain.granting import SENTENCES as GRANTING
from app.applications.domain.paper import PAPER
from app.applications.domain.preparing import PREPARING
from app.applications.domain.refusals import HANDLING, REFUSALS, WRITERS_ACTS
from app.applications.domain.states import (
    AFTER_SUBMISSION,
    AGREEMENT_MACHINE,
    APPLICANT_WORDS,
    APPLICATION_MACHINE,
    COMPLETION_MACHINE,
    DECISION_WORDS,
    DIRECTION_WORDS,
    ENDED,
    INHERITING,
    KIND_WORDS,
    OFFICE_WORDS,
    OPINION_MACHINE,
    OUTCOME_WORDS,
    PART_WORDS,
    PENDING,
    SIGNED_WORDS,
    STANCE_WORDS,
    Access,
    AgreementEvent,
    AgreementState,
    ApplicationEvent,
    ApplicationFacts,
    ApplicationState,
    CompletionEvent,
    CompletionState,
    DecisionKind,
    Direction,
    Kind,
    OpinionEvent,
    OpinionState,
    Outcome,
    Part,
    Promise,
    SignedBy,
    Stage,
    Stance,
    applicants_word,
)
from app.applications.domain.talking import TALKING

SENTENCES = {
    "application.incomplete": (
        "Ansökan är inte komplett. Kontrollsidan visar vad som fattas i varje del."
    ),
    "application.after_last_day": (
        "Sista ansökningsdagen har passerat. Kontakta kansliet, som kan öppna ansökan igen."
    ),
    "application.completion_open": (
        "En begäran om komplettering väntar på svar. Ta tillbaka den eller vänta på svaret först."
    ),
    "application.opinions_open": (
        "Gruppens ställningstagande saknas. Skriv in det innan ärendet går till styrelsen."
    ),
    "application.no_proposal": "Skriv ett förslag till beslut innan ärendet läggs på dagordningen.",
    "application.view_without_name": "Ge urvalet ett namn, till exempel Förstudier i Norsjö.",
    "application.several": (
        "Det finns flera ansökningar som heter {name}. Ange ärendenumret i stället: {numbers}."
    ),
    "application.not_attested": (
        "Beslutet gäller när paragrafen är justerad. Vänta på att protokollet justeras."
    ),
    **AGREEING,
    **ASKING,
    **CHANGING,
    **COMPLETING,
    **FRAMING,
    **GRANTING,
    **HANDLING,
    **PAPER,
    **PREPARING,
    **REFUSALS,
    **CALLS,
    **SENDING,
    **TALKING,
}
