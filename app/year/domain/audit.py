"""The balances of a year account by account, as an auditor reads them. Pure."""

from collections import Counter

from app.books.domain.lines import Section
from app.books.domain.outcome import Outcome
from app.figures.domain.exhibits import Cell, Row, Table, Unit, Weight
from app.kernel.money import kronor
from app.kernel.words import day_words

_Key = tuple[str, str]  # an account, and the key of a line that it stands on


def _booked(outcome: Outcome | None) -> Counter[_Key]:
    """Return öre as they are booked: credit has a minus."""
    found: Counter[_Key] = Counter()
    for post in outcome.posts if outcome else ():
        found[post.account, post.line.key] += post.line.section.sign * post.ore
    return found


def _exact(ore: int | None, href: str = "") -> Cell:
    if ore is None:
        return Cell("–")
    text = kronor(ore, unit=False)
    return Cell(text if ore % 100 else f"{text},00", ore, Unit.ORE, href if ore else "")


def balances(outcome: Outcome) -> Table:
    """Return every account with the line that it is printed on, to the öre."""
    opening, closing = _booked(outcome.opening), _booked(outcome)
    began = outcome.opening.posts if outcome.opening else ()
    posts = {(one.account, one.line.key): one for one in (*began, *outcome.posts)}
    rows = []
    for key, post in sorted(posts.items()):
        known = outcome.opening is not None and post.line.section.is_balance
        printed = post.line.section is not Section.CLOSING
        cells = (
            Cell(post.line.name),
            _exact(opening[key] if known else None),
            _exact(closing[key], f"/bokforing/{outcome.year}/rader/{key[1]}" if printed else ""),
        )
        rows.append(Row("-".join(key), f"{post.account} {post.name}".strip(), cells))
    sums = (_exact(opening.total() if outcome.opening else None), _exact(closing.total()))
    rows.append(Row("total", "Summa", (Cell(""), *sums), Weight.SUM))
    columns = ("Konto", "Står på raden", "Ingående balans", "Saldo")
    remark = f"Kronor den {day_words(outcome.ends_on)}. Kredit har minustecken."
    return Table("balances", f"Saldon {outcome.year}", columns, tuple(rows), remark)
