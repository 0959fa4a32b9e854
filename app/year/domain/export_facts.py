"""What the books, the budget and the contributions answer to the national tools. Pure."""

from collections import defaultdict
from collections.abc import Iterable, Mapping
from dataclasses import dataclass

from app.association.domain import PartyType
from app.books.domain.lines import STATE, Section
from app.books.domain.outcome import Outcome, Post
from app.budget.domain.plan import FRAME_LINES, Plan, is_contribution
from app.kernel.words import listed
from app.year.domain.export_forms import TOOLS

_PARTIES = {PartyType.REGION: "region", PartyType.MUNICIPALITY: "municipalities"}
_BY_LINE = {
    "staff": "personnel",
    "rent": "rent",
    STATE: "state",
    "contributions": "unparted",
    "customers": "customers",
    "suppliers": "suppliers",
}
_PENSIONS = ("221", "222")
_MOST_ACCOUNTS = 8


@dataclass(frozen=True, slots=True)
class Fact:
    """A value, money in öre, and where it comes from."""

    value: int | str
    source: str = ""


Facts = dict[str, Fact]


def of_books(books: Outcome) -> str:
    """Say how far the books go."""
    return "Bokföringen." if books.whole_year else f"Bokföringen till och med {books.ends_on}."


def is_effort(post: Post) -> bool:
    """Say whether a cost is an initiative's, and not the administration's."""
    return post.line.key in FRAME_LINES or post.initiative_id is not None


def association_facts(
    books: Outcome | None,
    plan: Plan | None,
    decided: Mapping[str, int],
    parties: Mapping[str, PartyType],
) -> Facts:
    """Return what Uppföljning Finsam asks of the association; ``decided`` is öre by line."""
    found: Facts = {}
    booked = {key: ore for key, ore in books.lines.items() if is_contribution(key)} if books else {}
    if allotted := decided or booked:
        source = "Medlemmarnas beslutade bidrag." if decided or not books else of_books(books)
        found["allotted"] = Fact(sum(allotted.values()), source)
        for line, ore in () if allotted.get("contributions") else allotted.items():
            key = f"from_{_party(line, parties)}"
            found[key] = Fact(int(found.get(key, Fact(0)).value) + ore, source)
    if books:
        own = sum(one.ore for one in books.costs if not is_effort(one))
        found["administration_outcome"] = Fact(own, of_books(books))
        found["equity_opening"] = Fact(books.equity - books.result, "Bokföringen.")
    if books and books.whole_year:
        found["equity_closing"] = Fact(books.equity, of_books(books))
    if plan:
        own = plan.total(Section.COST) - plan.for_initiatives()
        found["administration_budget"] = Fact(own, f"Budgeten, {plan.words}.")
    return found


def _party(line: str, parties: Mapping[str, PartyType]) -> str:
    return _PARTIES.get(parties.get(line, PartyType.STATE_FK), "state")


def scb_facts(books: Outcome, parties: Mapping[str, PartyType]) -> Facts:
    """Return every amount of the räkenskapssammandrag; each krona is on one row of each part."""
    posts: defaultdict[str, list[Post]] = defaultdict(list)
    for post in books.posts:
        for key in _rows(post, parties):
            posts[key].append(post)
    keys = [
        key for block in TOOLS["scb"].blocks.values() for key in block.fields if key != "branch"
    ]
    found = {key: Fact(sum(one.ore for one in posts[key]), _accounts(posts[key])) for key in keys}
    totals = {
        "year_result": books.result,
        "assets": books.assets,
        "equity": books.equity,
        "equity_and_debts": books.assets,
    }
    return found | {key: Fact(ore) for key, ore in totals.items()}


def _rows(post: Post, parties: Mapping[str, PartyType]) -> list[str]:
    """Go by the lines where the office has placed the accounts: not all keep to Kommun-Bas."""
    line, section = post.line.key, post.line.section
    if section is Section.COST:
        paid_out = line == "board" and post.account.startswith("5")  # arvoden, not meetings
        kind = "personnel" if paid_out else _BY_LINE.get(line, "other_costs")
        return [section, "efforts" if is_effort(post) else kind]
    if section is Section.INCOME:
        other = _party(line, parties) if is_contribution(line) else "other_income"
        return [section, _BY_LINE.get(line, other)]
    if section is Section.PROVISIONS and post.account.startswith(_PENSIONS):
        return ["pensions"]
    return [_BY_LINE.get(line, section)]


def _accounts(posts: Iterable[Post]) -> str:
    accounts = sorted({one.account for one in posts})
    if len(accounts) > _MOST_ACCOUNTS:
        return f"Bokfört på {len(accounts)} konton från {accounts[0]} till {accounts[-1]}."
    return f"Bokfört på {listed(accounts)}." if accounts else ""
