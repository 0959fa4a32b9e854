"""The accounts behind the amounts that are no line or section of the books. Pure."""

from collections import Counter
from collections.abc import Callable
from typing import NamedTuple

from app.books.domain.lines import ASSETS, DEBTS, Section
from app.books.domain.outcome import Outcome, Post
from app.budget.domain.plan import is_contribution
from app.figures.domain.exhibits import Table
from app.statements.domain.accounts import Books, period
from app.statements.domain.operations import is_for_initiative
from app.statements.domain.sheet import Column, Item, table, total


class Amount(NamedTuple):
    """Which posts a row is made of, and the sign that its table gives them."""

    name: str
    sign: int
    holds: Callable[[Post], int]  # −1 for a post that is taken away
    is_change: bool = False  # of balances, since the year began


def _of(section: Section) -> Callable[[Post], bool]:
    return lambda post: post.line.section is section


def _initiative(post: Post) -> bool:
    return post.line.section is Section.COST and is_for_initiative(post)


def _administration(post: Post) -> bool:
    return post.line.section in {Section.COST, Section.DEPRECIATION} and not _initiative(post)


def _fee(post: Post) -> bool:
    return is_contribution(post.line.key)


def _other_income(post: Post) -> bool:
    return post.line.section is Section.INCOME and not _fee(post)


def _equity(post: Post) -> int:
    return (post.line.section in ASSETS) - (post.line.section in DEBTS)


# No line of the books has any of these keys.
AMOUNTS = {
    "eget-kapital": Amount("Eget kapital: tillgångar minus skulder", 1, _equity),
    "insatser": Amount("Insatser", -1, _initiative),
    "ovriga-kostnader": Amount("Administration och övriga kostnader", -1, _administration),
    "andra-intakter": Amount("Andra intäkter än medlemmarnas bidrag", 1, _other_income),
    "bidrag": Amount("Medlemmarnas bidrag", 1, _fee),
    "fordringar": Amount("Förändring av fordringar", -1, _of(Section.RECEIVABLES), is_change=True),
    "skulder": Amount("Förändring av skulder", 1, _of(Section.LIABILITIES), is_change=True),
    "lan": Amount("Förändring av långfristiga skulder", 1, _of(Section.LONG_DEBT), is_change=True),
}


def _by_account(booked: Outcome, amount: Amount, sign: int) -> Counter[str]:
    found: Counter[str] = Counter()
    for post in filter(amount.holds, booked.posts):
        name = ", ".join(filter(None, (f"{post.account} {post.name}".strip(), post.object_name)))
        found[name] += sign * amount.holds(post) * post.ore
    return found


def accounts(books: Books, amount: Amount) -> Table:
    """Return the accounts, whose sum is the very amount that the table prints."""
    now, opening = books.now, books.opening(books.now)
    if amount.is_change and opening:
        began, ended = (_by_account(one, amount, 1) for one in (opening, now))
        flow = Counter({key: amount.sign * (ended[key] - began[key]) for key in {*began, *ended}})
        found = {"Vid årets början": began, str(now.ends_on): ended, "Kassaflöde": flow}
    else:
        found = {period(now): _by_account(now, amount, 1 if amount.is_change else amount.sign)}
    names = sorted({name for one in found.values() for name in one})
    columns = [
        Column(heading, {name: ore[name] for name in names} | {"total": ore.total()})
        for heading, ore in found.items()
    ]
    items = [*(Item(name, name) for name in names), total("total", "Summa")]
    return table("accounts", amount.name, items, columns)
