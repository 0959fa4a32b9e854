"""Every filled cell of a balance list or a pasted budget is used or listed.

Each cell has a value of its own, so that it can be looked for in what the reader gives.
"""

import random
import re

from app.finance.books import documents
from app.finance.budget.domain import pasted_budget
from tests.factories.office_xml import excel_file

SEEDS = range(40)


class Cells:
    def __init__(self, seed):
        self.chance = random.Random(seed)
        self.written = []

    def amount(self):
        self.written.append(str(self.chance.randrange(10**7, 10**8)))
        return self.written[-1]

    def word(self):
        self.written.append("X" + "".join(self.chance.choices("bcdfghjklmnpqvwz", k=9)))
        return self.written[-1]

    def stray(self):
        return self.chance.choice([str, str, self.amount, self.word])()

    def disturb(self, header, rows):
        """Add columns on the right, cells without a heading, and rows anywhere."""
        extra = self.chance.sample(["Utfall 2019", "Kommentar", ""], self.chance.randrange(3))
        table = [header + extra, *(row + [self.stray() for _ in extra] for row in rows)]
        for _ in range(self.chance.randrange(4)):
            stray = self.chance.choice(
                [
                    lambda: [self.word()],
                    lambda: [self.word(), "", self.word()],
                    lambda: [f"{self.word()} {self.amount()} kr"],
                    lambda: ["", "", self.amount()],
                ]
            )()
            table.insert(self.chance.randrange(len(table) + 1), stray)
        return table

    def list_missing(self, reading):
        text = re.sub(r"\\xa0|\s", "", repr(reading))  # kronor are the beginning of öre
        return [cell for cell in self.written if cell not in text]


def test_every_cell_of_a_balance_list_is_used_or_listed():
    for seed in SEEDS:
        cells = Cells(seed)
        rows = [[str(4010 + n), cells.word(), cells.amount()] for n in range(seed % 6 + 1)]
        rows.append(["1930", cells.word(), str(-sum(int(row[2]) for row in rows))])
        table = cells.disturb(["Konto", "Namn", "Saldo"], rows)

        def add_sheet(book, _, cells=cells):
            if cells.chance.random() < 0.3:
                book.add_worksheet("Övrigt").write_row(0, 0, [cells.word(), cells.amount()])

        assert cells.list_missing(documents.parse_books_file(excel_file(table, add_sheet))) == [], table


def test_every_cell_of_a_pasted_budget_is_used_or_listed():
    for seed in SEEDS:
        cells = Cells(seed)
        rows = [[cells.word(), cells.amount(), cells.amount()] for _ in range(seed % 6 + 1)]
        table = cells.disturb(["Post", "2026", "2027"], rows)

        assert cells.list_missing(pasted_budget.parse_pasted_table(table, 2026)) == [], table
