"""On whose authority a ruling takes effect: who must sign, and what each may do. Pure."""

from collections.abc import Collection
from dataclasses import dataclass
from datetime import date
from enum import StrEnum
from typing import Protocol

from app.association.register.domain.rulings import MatterRuling
from app.kernel.core.actor import BOARD_ROLES, OFFICE_ROLES, Role
from app.kernel.core.errors import DomainError
from app.kernel.text.swedish import format_day

_NEW_DECISION = "Sätt upp ärendet på dagordningen till ett sammanträde för ett nytt beslut."
SENTENCES = {
    "authority.unsigned": "Beslutet får verkan först när alla som ska underteckna det har gjort det.",
    "authority.other_verdict": f"En rättelse kan inte ändra utgången i ärendet. {_NEW_DECISION}",
    "authority.against_winner": (
        f"Beslutet är det som vann när frågan ställdes, och en rättelse kan inte ändra det. {_NEW_DECISION}"
    ),
    "authority.beyond_paragraph": (
        "Beslutet går emot paragrafen eller det som vann när frågan ställdes. Ange det som beslutades."
    ),
    "authority.other_version": (
        "Förslaget har ändrats sedan paragrafen låstes, så styrelsen har inte prövat det som det är nu. "
        "Ta tillbaka ändringen. Går det inte, välj Avgör inte ärendet och ta upp förslaget på ett nytt sammanträde."
    ),
    "authority.minutes_held": (
        "Protokollet från sammanträdet den {day} förs i Klubba, och då gäller det som står i paragrafen. "
        f"Ange beslutet där om protokollet inte är låst. {_NEW_DECISION[:-1]} om det är justerat."
    ),
    "authority.needs_meeting": (
        "Ärendet avgörs av styrelsen på ett sammanträde. Det kan inte delegeras eller avgöras per capsulam. "
        "Sätt upp det på dagordningen, om det behövs till ett extra sammanträde."
    ),
    "authority.not_pending": "Ärendet väntar inte på beslut längre. Ett beslut ändras på ett sammanträde.",
    "authority.other_delegate": (
        "Bara den som fattade beslutet kan rätta det. Välj samma beslutsfattare, eller sätt upp ärendet "
        "på dagordningen för ett nytt beslut."
    ),
    "authority.annulled": (
        "Domstolen har upphävt beslutet, så det går inte att rätta. "
        "Sätt upp ärendet på dagordningen för ett nytt beslut."
    ),
    "authority.before_corrected": "Beslutet som rättas fattades den {day}. Rättelsen kan inte vara äldre än så.",
    "authority.nothing_corrected": "Fälten säger detsamma som beslutet som gäller. Ändra det som blev fel.",
    "authority.not_ready": (
        "Ärendet är inte färdigberett. Gå igenom ansökan, och avsluta den beredning eller komplettering som pågår."
    ),
    "authority.board_is_asked": (
        "Styrelsen har en fråga per capsulam om ärendet som väntar på svar. Vänta tills den är avgjord, "
        "eller återkalla frågan under Per capsulam innan du registrerar beslutet."
    ),
    "authority.before_submission": "Ansökan kom in den {day}. Beslutsdatumet kan inte vara tidigare än så.",
    "authority.only_settles": "Mellan sammanträdena kan ett ärende bara beviljas eller avslås.",
    "authority.not_a_delegate": (
        "Bara en ledamot, en ersättare eller en tjänsteman hos förbundet kan besluta på förbundets vägnar. "
        "Välj någon som hade ett sådant uppdrag den dagen."
    ),
    "authority.earlier_unsigned": (
        "Ärendet behandlades på sammanträdet den {day}. Registrera det senare beslutet när det protokollet är justerat."
    ),
    "authority.ruled_since": (
        f"Ärendet behandlades på sammanträdet den {{day}}, och ett äldre beslut kan inte ersätta det. {_NEW_DECISION}"
    ),
}


class Origin(StrEnum):
    """The authority of a stored ruling."""

    MINUTES = "minutes"  # signed with the §
    CORRECTION = "correction"  # signed with a rättelse
    STATED = "stated"  # read from the signed text by two people
    DELEGATED = "delegated"
    URGENT = "urgent"
    PER_CAPSULAM = "per_capsulam"


BY_DELEGATE = frozenset({Origin.DELEGATED, Origin.URGENT})
BETWEEN_MEETINGS = BY_DELEGATE | {Origin.PER_CAPSULAM}


class CorrectorRole(StrEnum):
    """Why somebody signs a rättelse."""

    DIRECTOR = "director"
    CHAIR = "chair"
    ATTESTER = "attester"


_CORRECTORS = (CorrectorRole.CHAIR, CorrectorRole.ATTESTER)


@dataclass(frozen=True, slots=True)
class DelegateRuling:
    """A ruling in effect that one person made for the board."""

    decision_id: int
    label: str
    decided_by_id: int
    decided_on: date
    ruling: MatterRuling
    is_annulled: bool = False


class Situation(Protocol):
    """What is stored about a matter, and about the decision that would rule on it."""

    @property
    def day(self) -> date: ...

    @property
    def is_open_to_body(self) -> bool:
        """Whether the matter can be ruled on now, and by the body of the decision."""

    @property
    def has_later_ruling(self) -> bool: ...

    @property
    def lacks_signatures(self) -> bool:
        """Whether a signer of the § has not signed."""

    @property
    def takes_statement(self) -> bool:
        """Whether the § was signed as text that nobody was asked about, or with a ruling that never took effect."""

    @property
    def signed_with(self) -> MatterRuling | None:
        """The ruling that the § had when it was signed."""

    @property
    def is_doubted(self) -> bool:
        """Whether the audit has an open finding on the ruling that the § was signed with."""

    def is_within_paragraph(self, ruling: MatterRuling) -> bool:
        """Tell whether a ruling is the signed one, or goes no further than to put a finding right."""

    @property
    def in_effect(self) -> MatterRuling | None:
        """The ruling in effect, if it rests on this decision."""

    @property
    def delegate_ruling(self) -> DelegateRuling | None:
        """The matter's ruling in effect, if a delegate made it."""

    @property
    def as_signed(self) -> MatterRuling | None:
        """The ruling of the § before any rättelse."""

    @property
    def was_put(self) -> bool:
        """Whether the § has a proposition or a ballot on the substance of the matter."""

    @property
    def has_locked_ruling(self) -> bool:
        """Whether another § on the matter is locked and awaits its signatures."""

    @property
    def has_minutes_of_day(self) -> bool:
        """Whether Klubba holds the minutes of the body's meeting on the day of the decision."""

    @property
    def last_treated_on(self) -> date | None:
        """The day of the deciding body's latest signed § on the matter."""

    @property
    def unsigned_since(self) -> date | None:
        """The day of its earliest § that has a ruling on the matter and is not signed."""

    @property
    def needs_meeting(self) -> bool:
        """Whether only a meeting of the board may decide this kind of matter."""

    @property
    def is_undecided(self) -> bool: ...

    @property
    def is_prepared(self) -> bool:
        """Whether nothing is still being asked of the applicant or of a preparing group."""

    @property
    def is_before_meeting(self) -> bool:
        """Whether a meeting that has begun has the matter, and its § has not taken effect."""

    @property
    def is_being_asked(self) -> bool:
        """Whether a question per capsulam that may settle the matter awaits answers."""

    @property
    def submitted_on(self) -> date | None:
        """The day when the matter came in, if somebody sent it."""


class Authority:
    """A ground on which a ruling takes effect. Each check raises DomainError."""

    origin: Origin | None  # None if Klubba holds no record of the decision

    def check_open(self, situation: Situation) -> None:
        """Refuse a matter that this authority cannot rule on now."""
        raise NotImplementedError

    def check_ruling(self, situation: Situation, ruling: MatterRuling | None) -> None:
        """Refuse a ruling that goes further than this authority may."""

    def check_signers(self, situation: Situation, ruling: MatterRuling | None) -> None:
        """Refuse a ruling that those who must sign it have not signed."""
        raise NotImplementedError


@dataclass(frozen=True)
class SignedParagraph(Authority):
    """The deciding body's latest § on the matter may rule anything, once all have signed it."""

    origin = Origin.MINUTES

    def check_open(self, situation: Situation) -> None:
        _require_latest_paragraph(situation)

    def check_ruling(self, situation: Situation, ruling: MatterRuling | None) -> None:  # noqa: ARG002
        if ruling is None:
            raise DomainError("decision.no_verdict")

    def check_signers(self, situation: Situation, ruling: MatterRuling | None) -> None:  # noqa: ARG002
        if situation.lacks_signatures:
            raise DomainError("authority.unsigned")


@dataclass(frozen=True)
class Statement(Authority):
    """Two people say what a § means that was signed without a ruling, or that the audit doubts."""

    stated_by_id: int | None = None
    confirmed_by_id: int | None = None
    origin = Origin.STATED

    def check_open(self, situation: Situation) -> None:
        _require_latest_paragraph(situation)
        if not (situation.takes_statement or situation.is_doubted):
            raise DomainError("matter.signed_with_ruling")

    def check_ruling(self, situation: Situation, ruling: MatterRuling | None) -> None:
        if situation.takes_statement:
            if ruling and situation.signed_with:
                _require_signed_outcome(situation, ruling, situation.signed_with)
            return
        if ruling is None or not situation.is_within_paragraph(ruling):
            raise DomainError("authority.beyond_paragraph", field="ruling_verdict")
        if situation.has_locked_ruling:
            raise DomainError("decision.awaits_signatures")

    def check_signers(self, situation: Situation, ruling: MatterRuling | None) -> None:  # noqa: ARG002
        if None in {self.stated_by_id, self.confirmed_by_id} or self.stated_by_id == self.confirmed_by_id:
            raise DomainError("matter.same_person")


@dataclass(frozen=True)
class SignedCorrection(Authority):
    """A rättelse corrects a slip in the terms. It is measured against the §, not an earlier rättelse."""

    signers: Collection[tuple[int, CorrectorRole]] = ()
    origin = Origin.CORRECTION

    def check_open(self, situation: Situation) -> None:
        if situation.in_effect is None:
            raise DomainError("matter.later_ruling")
        if situation.has_locked_ruling:
            raise DomainError("decision.awaits_signatures")

    def check_ruling(self, situation: Situation, ruling: MatterRuling | None) -> None:
        as_signed = situation.as_signed
        if ruling is None or as_signed is None or ruling.verdict is not as_signed.verdict:
            raise DomainError("authority.other_verdict", field="ruling_verdict")
        if situation.was_put and _changes_effect(as_signed, ruling):
            raise DomainError("authority.against_winner", field="ruling_verdict")

    def check_signers(self, situation: Situation, ruling: MatterRuling | None) -> None:  # noqa: ARG002
        role_by_person = dict(self.signers)  # nobody counts twice
        if not role_by_person or list_missing_correctors(role_by_person.values()):
            raise DomainError("authority.unsigned")


class _BetweenMeetings(Authority):
    """Settles a pending matter that no meeting has begun on."""

    def check_open(self, situation: Situation) -> None:
        if situation.needs_meeting:
            raise DomainError("authority.needs_meeting")
        if not situation.is_undecided:
            raise DomainError("authority.not_pending")
        if situation.is_before_meeting:
            raise DomainError("matter.meeting_begun")
        if not situation.is_prepared:
            raise DomainError("authority.not_ready")
        _require_no_later_paragraph(situation, field="decided_on")

    def check_ruling(self, situation: Situation, ruling: MatterRuling | None) -> None:  # noqa: ARG002
        if ruling is None or ruling.verdict.postpones:
            raise DomainError("authority.only_settles", field="ruling_verdict")


class _ByOnePerson(_BetweenMeetings):
    """Is dated by the office, and gives way to the board while the board is being asked."""

    def check_open(self, situation: Situation) -> None:
        super().check_open(situation)
        if situation.is_being_asked:
            raise DomainError("authority.board_is_asked")
        submitted_on = situation.submitted_on
        if submitted_on and situation.day < submitted_on:
            raise DomainError("authority.before_submission", field="decided_on", day=format_day(submitted_on))


@dataclass(frozen=True)
class Delegation(_ByOnePerson):
    """A member, a substitute or an officer decides for the board (rule F17/K16)."""

    roles: frozenset[Role]  # the decider's in the board and the office, on the day
    origin = Origin.DELEGATED

    def check_signers(self, situation: Situation, ruling: MatterRuling | None) -> None:  # noqa: ARG002
        if self.roles.isdisjoint(BOARD_ROLES | OFFICE_ROLES):
            raise DomainError("authority.not_a_delegate", field="decided_by_id")


@dataclass(frozen=True)
class UrgentDecision(_ByOnePerson):
    """Somebody on the board decides what cannot wait. It has the limits of a delegation."""

    roles: frozenset[Role]
    origin = Origin.URGENT

    def check_signers(self, situation: Situation, ruling: MatterRuling | None) -> None:  # noqa: ARG002
        if self.roles.isdisjoint(BOARD_ROLES):
            raise DomainError("authority.not_a_delegate", field="decided_by_id")


@dataclass(frozen=True)
class DelegateCorrection(Authority):
    """A delegate corrects the terms of her own ruling, by a new decision. Only the board changes the verdict."""

    mandate: Delegation | UrgentDecision
    decided_by_id: int
    origin: Origin | None  # that of the mandate

    def check_open(self, situation: Situation) -> None:
        earlier = situation.delegate_ruling
        if earlier is None:
            raise DomainError("authority.not_pending")
        if earlier.is_annulled:
            raise DomainError("authority.annulled")
        if situation.is_before_meeting:
            raise DomainError("matter.meeting_begun")
        if earlier.decided_by_id != self.decided_by_id:
            raise DomainError("authority.other_delegate", field="decided_by_id")
        if situation.day < earlier.decided_on:
            raise DomainError("authority.before_corrected", field="decided_on", day=format_day(earlier.decided_on))

    def check_ruling(self, situation: Situation, ruling: MatterRuling | None) -> None:
        earlier = situation.delegate_ruling
        if ruling is None or earlier is None or ruling.verdict is not earlier.ruling.verdict:
            raise DomainError("authority.other_verdict", field="ruling_verdict")
        if ruling.has_same_effect(earlier.ruling) and ruling.clauses == earlier.ruling.clauses:
            raise DomainError("authority.nothing_corrected", field="ruling_verdict")

    def check_signers(self, situation: Situation, ruling: MatterRuling | None) -> None:
        self.mandate.check_signers(situation, ruling)


@dataclass(frozen=True)
class PerCapsulam(_BetweenMeetings):
    """Every regular has accepted the form, and the proposal has carried (rule PC)."""

    places: int = 0
    accepted: int = 0
    is_carried: bool = False
    origin = Origin.PER_CAPSULAM

    def check_signers(self, situation: Situation, ruling: MatterRuling | None) -> None:  # noqa: ARG002
        if not (self.is_carried and self.accepted == self.places > 0):
            raise DomainError("authority.unsigned")


@dataclass(frozen=True)
class OutsideDecision(Authority):
    """The office registers, or takes back, what the board decided in minutes kept elsewhere."""

    origin = None

    def check_open(self, situation: Situation) -> None:
        """Any matter may have been decided before Klubba was used."""

    def check_ruling(self, situation: Situation, ruling: MatterRuling | None) -> None:
        if ruling is None:
            return
        if situation.has_minutes_of_day:
            raise DomainError("authority.minutes_held", field="day", day=format_day(situation.day))
        _require_no_later_paragraph(situation, field="day")
        if (since := situation.unsigned_since) and since < situation.day:  # its signing would undo this decision
            raise DomainError("authority.earlier_unsigned", field="day", day=format_day(since))

    def check_signers(self, situation: Situation, ruling: MatterRuling | None) -> None:
        """The signatures are on the minutes outside Klubba."""


def _require_signed_outcome(situation: Situation, ruling: MatterRuling, signed: MatterRuling) -> None:
    """A signed ruling that never took effect still says what the body decided, and on which version."""
    if not situation.is_within_paragraph(ruling):
        raise DomainError("authority.beyond_paragraph", field="ruling_verdict")
    if ruling.version != signed.version and not ruling.verdict.postpones:
        raise DomainError("authority.other_version", field="ruling_verdict")


def _require_latest_paragraph(situation: Situation) -> None:
    if not situation.is_open_to_body:
        raise DomainError("matter.not_open")
    if situation.has_later_ruling:
        raise DomainError("matter.later_ruling")


def _require_no_later_paragraph(situation: Situation, *, field: str) -> None:
    treated_on = situation.last_treated_on
    if treated_on and treated_on > situation.day:
        raise DomainError("authority.ruled_since", field=field, day=format_day(treated_on))


def _changes_effect(before: MatterRuling, after: MatterRuling) -> bool:
    """Return whether two rulings differ in version, an amount, a period or a condition."""
    names = {*before.terms, *after.terms} - {"reasons"}
    return before.version != after.version or any(before.terms.get(name) != after.terms.get(name) for name in names)


def list_missing_correctors(signed_as: Collection[CorrectorRole] = ()) -> list[CorrectorRole]:
    """List who has yet to sign a rättelse of anything that was decided."""
    return [role for role in _CORRECTORS if role not in signed_as]
