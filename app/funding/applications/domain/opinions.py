"""Count a round's opinions and describe the group's position. Pure."""

from collections import Counter
from collections.abc import Iterable
from dataclasses import dataclass
from datetime import date
from enum import StrEnum

from app.funding.applications.domain.states import STANCE_WORDS, OpinionState, Stance
from app.kernel.core.money import format_kronor
from app.kernel.text.swedish import format_day, join_words


class Unity(StrEnum):
    """Whether the member organisations agree (rule PREP)."""

    AGREED = "agreed"
    DIVIDED = "divided"
    INCOMPLETE = "incomplete"


UNITY_WORDS = {Unity.AGREED: "eniga", Unity.DIVIDED: "delade meningar"}


class Channel(StrEnum):
    """How the office received an opinion that it entered itself."""

    EMAIL = "email"
    TELEPHONE = "telephone"
    LETTER = "letter"
    MEETING = "meeting"


CHANNEL_WORDS = {
    Channel.EMAIL: "per e-post",
    Channel.TELEPHONE: "per telefon",
    Channel.LETTER: "per brev",
    Channel.MEETING: "vid ett möte",
}


def format_receipt(channel: Channel, day: date, given_by: str) -> str:
    """Describe how, when and from whom the office received an opinion that it entered."""
    sender = f" av {given_by}" if given_by else ""
    return f"Lämnat {CHANNEL_WORDS[channel]} den {format_day(day)}{sender}. Registrerat av kansliet."


def describe_early_opinions(members: list[str], changed_on: date, verb: str) -> str:
    if not members:
        return ""
    return f"{join_words(members)} yttrade sig innan ansökan {verb} den {format_day(changed_on)}."


@dataclass(frozen=True, slots=True)
class CountedOpinion:
    """A member organisation's opinion for the tally; ``ore`` only for a partial grant."""

    state: OpinionState
    stance: Stance | None = None
    ore: int | None = None


@dataclass(frozen=True, slots=True)
class Tally:
    """Opinion counts; the recused are counted separately and not waited for (rule PREP)."""

    expected: int
    answered: int
    recused: int
    unity: Unity

    @property
    def progress(self) -> str:
        """The response count without the stances: "5 av 7 har svarat (1 med jäv)".

        A recusal is an answer here, so that the numbers are those of the list of members.
        """
        recused = f" ({self.recused} med jäv)" if self.recused else ""
        return f"{self.answered + self.recused} av {self.expected + self.recused} har svarat{recused}"

    @property
    def summary(self) -> str:
        """The response count and unity: "5 av 7 har svarat, delade meningar"."""
        unity = f", {UNITY_WORDS[self.unity]}" if self.unity in UNITY_WORDS else ""
        return f"{self.progress}{unity}"


def tally_opinions(counted_opinions: Iterable[CountedOpinion]) -> Tally:
    """Count the opinions: agreed, divided or incomplete (rule PREP).

    Two that differ make it divided whatever the others will say; it is agreed only when everybody
    who is not recused has said the same, with the same amount (öre) when it is in part.
    """
    opinions = list(counted_opinions)
    sent = _filter_sent(opinions)
    recused_count = sum(opinion.state is OpinionState.RECUSED for opinion in opinions)
    asked_count = len(opinions) - recused_count
    positions = {(opinion.stance, opinion.ore) for opinion in sent}
    unity = Unity.AGREED
    if len(positions) > 1:
        unity = Unity.DIVIDED
    elif not sent or len(sent) < asked_count:
        unity = Unity.INCOMPLETE
    return Tally(asked_count, len(sent), recused_count, unity)


def describe_stances(opinions: Iterable[CountedOpinion], *, expects_more: bool) -> str:
    """Count each stance, the recusals and, with ``expects_more``, the missing answers; empty if there are none."""
    listed = list(opinions)
    sent = Counter(opinion.stance for opinion in _filter_sent(listed))
    states = Counter(opinion.state for opinion in listed)
    counts = [(sent[stance], word.lower().split()[-1]) for stance, word in STANCE_WORDS.items()]
    counts += [(states[OpinionState.RECUSED], "jäv"), (states[OpinionState.OPEN] if expects_more else 0, "utan svar")]
    return ", ".join(f"{count} {word}" for count, word in counts if count)


def _filter_sent(opinions: Iterable[CountedOpinion]) -> list[CountedOpinion]:
    return [opinion for opinion in opinions if opinion.state is OpinionState.SENT]


def propose_position(opinions: Iterable[CountedOpinion]) -> tuple[Stance | None, int | None]:
    """Return the most common sent stance and, for a partial grant, the lowest öre.

    Both are None when nobody has answered or the top two stances tie (rule PREP). This is only a
    proposal: the group's own position is written by hand.
    """
    sent = _filter_sent(opinions)
    ranked = Counter(opinion.stance for opinion in sent).most_common(2)
    if not ranked or (len(ranked) > 1 and ranked[0][1] == ranked[1][1]):
        return None, None
    stance = ranked[0][0]
    amounts = [opinion.ore for opinion in sent if opinion.stance is Stance.GRANT_IN_PART and opinion.ore is not None]
    return stance, min(amounts) if stance is Stance.GRANT_IN_PART else None


def describe_position(group: str, stance: Stance | None, ore: int | None = None) -> str:
    """Describe a group's stance in a Swedish sentence, or say that it has none yet."""
    if stance is None:
        return f"{group} har inte tagit ställning."
    return {
        Stance.GRANT: f"{group} tillstyrker ansökan.",
        Stance.GRANT_IN_PART: (f"{group} tillstyrker ansökan delvis, med högst {format_kronor(ore or 0)}."),
        Stance.REJECT: f"{group} avstyrker ansökan.",
        Stance.REFER_BACK: f"{group} föreslår att ansökan återremitteras.",
    }[stance]


def describe_past_position(group: str, stance: Stance, ore: int | None, applied_ore: int) -> str:
    """Describe a stance together with the amount that was applied for when it was taken."""
    application = "ansökan"
    if applied_ore > 0:
        application = f"ansökan om {format_kronor(applied_ore)}"
    return {
        Stance.GRANT: f"{group} tillstyrkte {application}.",
        Stance.GRANT_IN_PART: f"{group} tillstyrkte {application} delvis, med högst {format_kronor(ore or 0)}.",
        Stance.REJECT: f"{group} avstyrkte {application}.",
        Stance.REFER_BACK: f"{group} föreslog att {application} skulle återremitteras.",
    }[stance]
