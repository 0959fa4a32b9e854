"""The balances of a year account by account, as an auditor reads them. Pure."""

from collections import Counter

from app.books.domain.lines import Section
from app.books.domain.outcome import Outcome
from app.books.domain.showing import to_the_ore
from app.figures.domain.exhibits import Cell, Row, Table, Weight
from app.kernel.money import summed
from app.kernel.words import day_words

_Key = tuple[str, str]  # an account, and the key of a line that it stands on


def _booked(outcome: Outcome | None) -> Counter[_Key]:
    """Return öre as they are booked: credit has a minus."""
    posts = outcome.posts if outcome else ()
    return summed(((one.account, one.line.key), one.line.section.sign * one.ore) for one in posts)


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
            to_the_ore(opening[key] if known else None),
            to_the_ore(
                closing[key], f"/bokforing/{outcome.year}/rader/{key[1]}" if printed else ""
            ),
        )
        rows.append(Row("-".join(key), post.account_words, cells))
    sums = (to_the_ore(opening.total() if outcome.opening else None), to_the_ore(closing.total()))
    rows.append(Row("total", "Summa", (Cell(""), *sums), Weight.SUM))
    columns = ("Konto", "Står på raden", "Ingående balans", "Saldo")
    remark = f"Kronor den {day_words(outcome.ends_on)}. Kredit har minustecken."
    return Table("balances", f"Saldon {outcome.year}", columns, tuple(rows), remark)
