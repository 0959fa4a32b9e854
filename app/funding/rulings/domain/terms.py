"""A ruling on an application as the fields and terms that a § holds. Pure."""

from collections.abc import Mapping, Sequence
from datetime import date

from app.association.register.domain.amounts import list_named_amounts
from app.association.register.domain.rulings import MatterRuling, TermField, Terms, TermType, Verdict
from app.association.register.domain.wording import states_reasons, word_as_release_3
from app.funding.applications.domain.states import DecisionKind
from app.funding.rulings.domain import clauses
from app.funding.rulings.domain.ruling import (
    APPLIED_PREFIX,
    GRANTING,
    AppliedLine,
    Cell,
    Ruling,
    Subject,
    can_be_granted_in_part,
    correct_lines,
    get_cell_field_name,
    get_full_amounts,
    normalise_ruling,
    parse_cell_field_name,
)
from app.kernel.core.money import format_kronor

_PROPOSED = "Föreslaget {}. För ett högre belopp väljer du Rätta eller ta bort på ärendets sida."
_VERDICTS = {
    DecisionKind.GRANT: Verdict.ADOPT,
    DecisionKind.GRANT_IN_PART: Verdict.ADOPT,
    DecisionKind.REJECT: Verdict.REJECT,
    DecisionKind.REFER_BACK: Verdict.REFER_BACK,
    DecisionKind.TABLE: Verdict.TABLE,
}
_GRANTS = (Verdict.ADOPT,)


def _get_partial_grant_cells(lines: Sequence[AppliedLine]) -> dict[Cell, int]:
    """Return what is applied for in each cell that can be granted in part."""
    return dict(sorted(get_full_amounts(lines).items())) if can_be_granted_in_part(lines) else {}


def list_fields(subject: Subject, lines: Sequence[AppliedLine]) -> tuple[TermField, ...]:
    """List a §'s input fields for a ruling: amounts, end date, conditions and reasons."""
    texts = {line.position: line.text if len(lines) > 1 else "Belopp" for line in lines}
    amounts = [
        TermField(
            get_cell_field_name(year, position),
            f"{texts[position]} {year}",
            TermType.MONEY,
            _GRANTS,
            (_PROPOSED if subject.is_board_initiated else "Sökt {}").format(format_kronor(ore)),
            default=ore,
            row=position,
        )
        for (year, position), ore in _get_partial_grant_cells(lines).items()
    ]
    if subject.new_end:
        label, default = "Slutdatum som beviljas", subject.new_end.isoformat()
        amounts.append(TermField("ends_on", label, TermType.DATE, _GRANTS, default=default))
    elif subject.asked_end:
        # Empty for the period that is applied for, as in the rulings that earlier releases stored.
        hint = f"Lämna tomt för hela den sökta perioden, till och med {subject.asked_end.isoformat()}."
        amounts.append(TermField("ends_on", "Tidigare slutdatum", TermType.DATE, _GRANTS, hint))
    return (
        *amounts,
        TermField("conditions", "Villkor", TermType.TEXT, _GRANTS, "Ett på varje rad."),
        TermField(
            "reasons",
            "Skäl",
            TermType.TEXT,
            (Verdict.ADOPT, Verdict.REJECT),
            "Behövs vid avslag. Står i beslutet och i beslutsmeddelandet, också när mindre än det sökta beviljas.",
        ),
    )


def list_revision_fields(subject: Subject, typed_amounts: Mapping[int, int]) -> tuple[TermField, ...]:
    """List the fields that only a rättelse or a new decision has. Before that, the application is corrected.

    ``typed_amounts`` are the öre applied for by year, if it was the office that typed them.
    """
    verdicts, first_day = (Verdict.ADOPT, Verdict.REJECT), _format_day(subject.starts_on)
    hint = "Ändra bara om beloppet är fel avskrivet från ansökan."
    return (
        TermField("organisation", "Sökande", TermType.TEXT, verdicts, default=subject.organisation, is_change=True),
        TermField("starts_on", "Startdatum", TermType.DATE, _GRANTS, default=first_day, is_change=True),
        *(
            TermField(f"{APPLIED_PREFIX}{year}", f"Sökt belopp {year}", TermType.MONEY, _GRANTS, hint, ore, row=-1)
            for year, ore in typed_amounts.items()
        ),
    )


def from_terms(verdict: Verdict, terms: Terms, subject: Subject, lines: Sequence[AppliedLine]) -> Ruling:
    """Build a ruling from a §'s terms; amounts other than those applied for grant in part."""
    if verdict is Verdict.TABLE:
        return Ruling(DecisionKind.TABLE, table_to=_parse_day(terms.get("until")))
    if verdict is Verdict.REFER_BACK:
        return Ruling(DecisionKind.REFER_BACK, refer_to=str(terms.get("reason") or ""))
    corrected = {
        int(name.removeprefix(APPLIED_PREFIX)): int(ore or 0)
        for name, ore in terms.items()
        if name.startswith(APPLIED_PREFIX)
    }
    lines = correct_lines(lines, corrected)
    applied = _get_partial_grant_cells(lines)
    amounts = {cell: int(terms.get(get_cell_field_name(*cell)) or 0) for cell in applied}
    granted = DecisionKind.GRANT if amounts == applied else DecisionKind.GRANT_IN_PART
    ends_on = _parse_day(terms.get("ends_on"))
    ruling = Ruling(
        granted if verdict is Verdict.ADOPT else DecisionKind.REJECT,
        amounts,
        conditions=tuple(str(terms.get("conditions") or "").splitlines()),
        reasons=str(terms.get("reasons") or ""),
        ends_on=None if ends_on == subject.asked_end else ends_on,
        organisation=" ".join(str(terms.get("organisation") or "").split()),
        starts_on=_parse_day(terms.get("starts_on")),
        applied=corrected,
    )
    return normalise_ruling(ruling, tuple(lines))


def to_matter_ruling(ruling: Ruling, subject: Subject, lines: Sequence[AppliedLine]) -> MatterRuling:
    verdict = _VERDICTS[ruling.kind]
    terms: dict[str, int | str | None] = {"reasons": ruling.reasons}
    if verdict.postpones:
        terms = {"reason": ruling.refer_to, "until": _format_day(ruling.table_to)}
    elif verdict is Verdict.ADOPT:
        terms |= {get_cell_field_name(*cell): ruling.amounts.get(cell, 0) for cell in _get_partial_grant_cells(lines)}
        terms |= {"conditions": "\n".join(ruling.conditions)}
        terms |= {"ends_on": _format_day(ruling.ends_on or subject.new_end)}
    revised = {"organisation": ruling.organisation, "starts_on": _format_day(ruling.starts_on)}
    terms |= {name: value for name, value in revised.items() if value}
    terms |= {f"{APPLIED_PREFIX}{year}": ore for year, ore in ruling.applied.items()}
    return MatterRuling(verdict, terms, clauses.build_clauses(ruling, subject, lines))


def is_same(placed: MatterRuling, proposed: Ruling, subject: Subject) -> bool:
    """Return whether an agenda item's ruling is a proposal, without looking up what is applied for."""
    own = to_matter_ruling(proposed, subject, ())
    amounts = {name: ore for name, ore in placed.terms.items() if isinstance(ore, int)}
    words = {name: term for name, term in placed.terms.items() if name not in amounts}
    own_amounts = {get_cell_field_name(*cell): ore for cell, ore in proposed.amounts.items() if ore}
    # What cannot be granted in part has no amounts among its terms.
    has_same_amounts = not amounts or own_amounts == {name: ore for name, ore in amounts.items() if ore}
    return (placed.verdict, words) == (own.verdict, own.terms) and has_same_amounts


def read_amounts(placed: MatterRuling) -> dict[Cell, int] | None:
    """Return what a ruling grants; None for all that is applied for, when that cannot be granted in part."""
    if placed.verdict is not Verdict.ADOPT:
        return {}
    granted = {name: ore for name, ore in placed.terms.items() if not name.startswith(APPLIED_PREFIX)}
    cells = {parse_cell_field_name(name): ore for name, ore in granted.items() if isinstance(ore, int)}
    return {cell: ore for cell, ore in cells.items() if ore} if cells else None


def lacks_reasons(placed: MatterRuling) -> bool:
    """Return whether a ruling has reasons that its att-satser leave out, as 0.3.0 did for a partial grant."""
    reasons = str(placed.terms.get("reasons") or "")
    is_grant = placed.verdict is Verdict.ADOPT
    return is_grant and bool(reasons) and not states_reasons(placed.clauses, reasons)


def shows_amounts(stored: MatterRuling, effect: MatterRuling) -> bool:
    """Return whether stored att-satser name every amount that their ruling would grant today.

    Equal terms are not enough: the amounts of a change that moves money are not among them.
    """
    reasons = str(effect.terms.get("reasons") or "")
    shown, granted = (list_named_amounts(word_as_release_3(each.clauses, reasons)) for each in (stored, effect))
    return effect.verdict is not Verdict.ADOPT or set(granted) <= set(shown)


def summarize(ruling: Ruling, lines: Sequence[AppliedLine]) -> str:
    """Return "Sammanlagt 500 000 kr, 100 000 kr mindre än sökt"; "" where nothing is summed."""
    applied = sum(_get_partial_grant_cells(correct_lines(lines, ruling.applied)).values())
    if ruling.kind not in GRANTING or not applied:
        return ""
    shortfall = applied - ruling.total
    difference = f"{format_kronor(abs(shortfall))} {'mindre' if shortfall > 0 else 'mer'} än sökt"
    return f"Sammanlagt {format_kronor(ruling.total)}, {difference if shortfall else 'som sökt'}"


def _parse_day(term: int | str | None) -> date | None:
    return date.fromisoformat(str(term)) if term else None


def _format_day(day: date | None) -> str | None:
    return day.isoformat() if day else None
