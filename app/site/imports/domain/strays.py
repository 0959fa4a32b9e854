"""Papers that lie in an office's folder and name people, days and money without being lists. Pure.

They are read only when somebody has said what they are.
"""

import re
from collections.abc import Sequence

from app.site.imports.domain.rows import ImportRow
from app.site.imports.domain.source import Source, SourceFormat

_ANOTHER_PAPER = re.compile(
    r"(?:^|\t)(?:kallelse|dagordning|föredragningslista|inbjudan|ansökan|tjänsteskrivelse|yttrande"
    r"|överenskommelse|avtal|(?:läges|slut|delårs|revisions)rapport|årsredovisning|reglemente"
    r"|förbundsordning|delegations(?:beslut|ordning)|beslut på delegation|beslutsmeddelande"
    r"|protokollsutdrag|utdrag ur|uppföljning|faktura|rekvisition)\b",
    re.IGNORECASE,
)
_WHAT_MOVES_IN = re.compile(r"(?i)\b(?:\w*protokoll|diari\w+|dnr\t|sammanträdesplan)\b")
_TITLE = 3  # lines
_LONG = 2500  # letters
_LEAST_READ = 0.25  # of a long text


def has_another_title(source: Source) -> bool:
    """Say whether a paper calls itself a summons, an application or the like."""
    if source.form is SourceFormat.WORKBOOK:
        return False
    first = source.text.split("\n", _TITLE)[:_TITLE]
    for line in (*first, *(one.text for one in source.margins)):
        if line in first and len(re.findall(r"[\t;,|]", line)) >= _TITLE:
            break  # a list has begun
        if _ANOTHER_PAPER.search(line):
            return True
        if _WHAT_MOVES_IN.search(line):
            break
    return False


def is_mostly_unread(source: Source, rows: Sequence[ImportRow]) -> bool:
    """Say whether the rows are only a few lines of a long text, such as an annual report."""
    read = sum(map(len, {one.read for row in rows for one in row.family()}))
    length = len(source.text)
    return (
        source.form is not SourceFormat.WORKBOOK and length > _LONG and read < length * _LEAST_READ
    )
