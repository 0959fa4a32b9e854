"""The sentences that open an agreement: who finances the initiative, and who carries it out. Pure."""

from dataclasses import dataclass
from datetime import date

from app.funding.applications.domain.sentences import stress_amount
from app.kernel.text.rich.notation import Block
from app.kernel.text.swedish import format_day


@dataclass(frozen=True, slots=True)
class Undertaking:
    """The facts in those sentences. ``blocks`` gives them as paragraphs ("stycke") for the Word template."""

    initiative: str  # its name
    ore: int  # the new total if the agreement ``restates``, and the addition if it ``continues``
    starts_on: date | None = None
    ends_on: date | None = None
    restates: bool = False  # the agreement replaces the initiative's earlier ones
    continues: bool = False  # the agreement adds to an earlier one
    cancels: bool = False  # the initiative will not be carried out
    has_application: bool = True  # False if the board has decided on its own initiative
    owner_from: date | None = None  # the first day of an owner that takes over

    @property
    def blocks(self) -> list[Block]:
        if self.cancels:
            return [{"stycke": f"Parterna är överens om att insatsen {self.initiative} inte ska genomföras."}]
        blocks = [self._describe_financing(), {"stycke": self._describe_work()}]
        if self.owner_from:
            blocks.append({"stycke": "I beloppet ingår det som den tidigare insatsägaren har rätt till för sin tid."})
        return blocks

    def _describe_financing(self) -> Block:
        if not self.ore:
            which = "nya medel" if self.continues else "medel"
            return {"stycke": f"Förbundet lämnar inga {which} till insatsen {self.initiative}."}
        limit = "sammanlagt högst" if self.restates else "högst"
        after = ", utöver det som har beviljats tidigare." if self.continues else "."
        return stress_amount(
            f"Förbundet åtar sig att finansiera insatsen {self.initiative} med {limit} ", self.ore, after
        )

    def _describe_work(self) -> str:
        period = ""
        if self.starts_on and self.ends_on:
            first_day = self.owner_from or self.starts_on
            period = f" från den {format_day(first_day)} till och med den {format_day(self.ends_on)},"
        basis = "ansökan" if self.has_application else "förbundets beslut"
        return f"Insatsägaren åtar sig att genomföra insatsen{period} enligt {basis} och på de villkor som följer."
