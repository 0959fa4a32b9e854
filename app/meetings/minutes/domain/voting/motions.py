"""Motions (yrkanden): what they are about, and the sentences that record them. Pure.

Rule K3: the minutes record the motions, the order in which they were put and the outcome. A
withdrawn motion is stored but never printed.
"""

from collections.abc import Collection, Sequence

from app.association.organisation.domain.bodies import format_mid_sentence
from app.kernel.text.clauses import is_labelled
from app.kernel.text.swedish import join_words
from app.meetings.minutes.domain.attendance.presence import Attendee, Presence, PresenceTable
from app.meetings.minutes.domain.decision import standard_clauses
from app.meetings.minutes.domain.decision.standard_clauses import Ending
from app.meetings.minutes.domain.facts import MinutesFacts, MotionFacts, ParagraphFacts
from app.meetings.minutes.domain.terms import MotionKind, Outcome

MOTION_WORDS = {
    MotionKind.APPROVAL: "Bifall",
    MotionKind.REJECTION: "Avslag",
    MotionKind.AMENDMENT: "Ändring",
    MotionKind.ADDITION: "Tillägg",
    MotionKind.REFERRAL_BACK: "Återremiss",
    MotionKind.TABLING: "Bordläggning",
}
NEEDS_TEXT = frozenset({MotionKind.AMENDMENT, MotionKind.ADDITION})
TAKES_SIDES = frozenset({MotionKind.APPROVAL, MotionKind.REJECTION})
POSTPONING = {MotionKind.TABLING: Outcome.TABLED, MotionKind.REFERRAL_BACK: Outcome.REFERRED_BACK}
_ORDINALS = ("första", "andra", "tredje", "fjärde", "femte", "sjätte")
_NOUNS = {
    MotionKind.AMENDMENT: "ändringsyrkande",
    MotionKind.ADDITION: "tilläggsyrkande",
    MotionKind.REJECTION: "avslagsyrkande",
}


def replaces_parts(motion: MotionFacts) -> bool:
    """Return whether a motion competes with the proposal: an amendment or partial rejection."""
    partial_rejection = motion.kind is MotionKind.REJECTION and bool(motion.keys)
    return motion.kind is MotionKind.AMENDMENT or partial_rejection


def overlap(keys: Collection[int], others: Collection[int]) -> bool:
    """Return whether two sets of part keys overlap; an empty set means every part."""
    return not keys or not others or not set(keys).isdisjoint(others)


def ending_of(motion: MotionFacts) -> Ending:
    """Return the ending that a motion to table or refer back asks for."""
    return motion.ending or Ending(POSTPONING[motion.kind])


def list_part_texts(paragraph: ParagraphFacts, keys: Collection[int]) -> list[str]:
    """Return the att-satser of the draft's parts with these keys; none for no keys."""
    return [text for key, text in paragraph.draft.parts.items() if key in keys]


def name_motion(facts: MinutesFacts, paragraph: ParagraphFacts, motion: MotionFacts) -> str:
    """Return "Karin Wallmarks ändringsyrkande", or "… första …" if she has moved several."""
    name = f"{to_genitive(format_names(facts, motion.movers))} {_NOUNS.get(motion.kind, 'yrkande')}"
    standing = paragraph.deliberation.active_motions
    namesake_ids = [other.id for other in standing if (other.kind, other.movers) == (motion.kind, motion.movers)]
    if not set(namesake_ids) - {motion.id}:
        return name
    if motion.kind is MotionKind.REJECTION:
        return name + standard_clauses.format_parts(list_part_texts(paragraph, motion.keys))
    if facts.keeps_old_wording(paragraph) or motion.id not in namesake_ids:
        words = motion.text or " och att ".join(text for text in _ruling_clauses(motion) if not is_labelled(text))
        return f"{name} att {words}" if words else name
    movers, _, noun = name.rpartition(" ")
    return f"{movers} {format_ordinal(namesake_ids.index(motion.id))} {noun}"


def format_ordinal(index: int) -> str:
    return _ORDINALS[index] if index < len(_ORDINALS) else f"{index + 1}:e"


def list_preferred(paragraph: ParagraphFacts, motion: MotionFacts) -> list[MotionFacts]:
    """List what the movers of a fallback motion want in the first place; nothing for other motions."""
    standing = paragraph.deliberation.active_motions if motion.is_fallback else ()
    return [other for other in standing if not other.is_fallback and set(motion.movers) <= set(other.movers)]


def _ruling_clauses(motion: MotionFacts) -> tuple[str, ...]:
    return motion.ruling.clauses if motion.ruling else ()


def list_possible_movers(table: PresenceTable, place: int) -> list[Attendee]:
    """Return who may make a motion at a §: those serving, and seat holders partly present.

    Substitutes who do not serve, co-opted persons and guests have no motions (rule K10).
    """
    serving = table.servers(place)
    return [
        person
        for person in table.attendees
        if person in serving or (person.seated and table.overall_presence(person, place) is Presence.PARTLY)
    ]


def motion_sentences(facts: MinutesFacts, place: int) -> list[str]:
    """Return the motions at a § that were not withdrawn, one sentence each (rule K3)."""
    standing = facts.at(place).deliberation.active_motions
    return [motion_sentence(facts, place, motion) for motion in standing]


def motion_sentence(facts: MinutesFacts, place: int, motion: MotionFacts) -> str:
    """Return "Karin Wallmark och Göran Lidgren yrkar avslag."."""
    paragraph = facts.at(place)
    is_preferred = any(motion in list_preferred(paragraph, other) for other in paragraph.deliberation.active_motions)
    rank = "i andra hand " if motion.is_fallback else "i första hand " if is_preferred else ""
    return f"{format_names(facts, motion.movers)} yrkar {rank}{_format_motion(facts, paragraph, motion)}."


def withdrawn_sentence(facts: MinutesFacts, motion: MotionFacts) -> str:
    """Return what the editor shows for a motion that was withdrawn; the minutes never do (K3)."""
    possessive = "sitt yrkande" if len(motion.movers) == 1 else "sitt gemensamma yrkande"
    noun = MOTION_WORDS[motion.kind].lower()
    subject = f"{noun}: {motion.text}" if motion.text else noun
    return f"{format_names(facts, motion.movers)} återtar {possessive} om {subject}."


def _format_motion(facts: MinutesFacts, paragraph: ParagraphFacts, motion: MotionFacts) -> str:
    """Word what is moved, as it follows "yrkar" in the minutes."""
    parts = list_part_texts(paragraph, motion.keys)
    if motion.kind in TAKES_SIDES:
        return _format_side(facts, paragraph, motion, parts)
    if motion.kind is MotionKind.ADDITION:
        if any(map(is_labelled, _ruling_clauses(motion))):
            return _append_paragraphs("ett tillägg till beslutet", motion)
        return f"som tillägg att {' och att '.join(_ruling_clauses(motion)) or motion.text}"
    if motion.kind in POSTPONING:
        return f"att {motion.text or _format_postponement(motion)}{standard_clauses.format_parts(parts)}"
    if motion.ruling is None:
        return f"att {motion.text}"
    *first, last = (f"att {clause}" for clause in motion.ruling.clauses if not is_labelled(clause))
    ruled = f"{'; '.join(first)}; samt {last}" if first else last
    return _append_paragraphs(f"att {motion.text}. Yrkandet innebär {ruled}" if motion.text else ruled, motion)


def _append_paragraphs(words: str, motion: MotionFacts) -> str:
    """Add the moved Skäl and Villkor on lines of their own. The caller adds the last full stop."""
    paragraphs = "\n".join(filter(is_labelled, _ruling_clauses(motion)))
    return f"{words}.\n{paragraphs.removesuffix('.')}" if paragraphs else words


def _format_postponement(motion: MotionFacts) -> str:
    ending = ending_of(motion)
    if ending.outcome is Outcome.REFERRED_BACK:
        return f"ärendet återremitteras {standard_clauses.format_referral_purpose(ending.reason)}".rstrip()
    return "ärendet bordläggs" + (f" till {standard_clauses.format_until(ending)}" if ending.until else "")


def _format_side(facts: MinutesFacts, paragraph: ParagraphFacts, motion: MotionFacts, parts: Sequence[str]) -> str:
    """Word a motion to approve or reject; its custom text is only added to that."""
    approves = motion.kind is MotionKind.APPROVAL
    lead = "bifall till" if approves else "avslag på"
    standing = paragraph.deliberation.active_motions
    target = next((other for other in standing if other.id == motion.target_id), None)
    if target is not None:
        is_own = set(motion.movers) <= set(target.movers)
        side = f"{lead} {'sitt eget yrkande' if is_own else name_motion(facts, paragraph, target)}"
    elif approves or parts:
        side = f"{lead} förslaget{standard_clauses.format_parts(parts)}"
    else:
        side = "avslag"
    return f"{side} och att {motion.text}" if motion.text else side


def format_names(facts: MinutesFacts, ids: Sequence[int]) -> str:
    """Return "Karin Wallmark och Göran Lidgren", in the order of the roster; a dash for nobody."""
    return join_words(facts.names(ids)) or "–"


def to_genitive(name: str) -> str:
    """Return the genitive: "Karin Wallmarks", "Anders Marcus"."""
    return name if name.endswith(("s", "x", "z")) else f"{name}s"


def format_body_name(facts: MinutesFacts) -> str:
    """Return the body's name as in running text: "styrelsen", "LSG"."""
    return format_mid_sentence(facts.body_name)
