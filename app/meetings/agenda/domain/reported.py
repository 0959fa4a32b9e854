"""The wording of the item in which records are reported to the board.

A record's own words go in the titles of its annexes, which secrecy and erasure follow one by one. Only a record
without a file is quoted in the item's text.
"""

from datetime import date

from app.kernel.text.swedish import format_day

HEADING = "Meddelanden"
OTHER_HEADING = "Anmälda handlingar"  # when the office has written an item of its own under the usual one
CLAUSES = ("lägga meddelandena till handlingarna",)

SENTENCES = {
    "reported.record_gone": "Handlingen är gallrad, flyttad eller makulerad och kan inte anmälas.",
    "reported.meeting_opened": "Sammanträdet har öppnats, så anmälan kan inte längre återkallas.",
}


def name_record(number: str) -> str:
    return f"Handling {number}"


def format_title(words: str, number: str) -> str:
    return f"{words} ({number})"


def format_bullet(number: str, content: str, *, is_secret: bool) -> str:
    return f"{name_record(number)}: {'har sekretessmarkering och läses hos kansliet' if is_secret else content}"


def is_bullet_of(text: object, name: str) -> bool:
    return str(text).startswith(f"{name}:")


def describe_report(held_on: date | None) -> str:
    if held_on is None:
        return "Ska anmälas till styrelsen, men står ännu inte på någon dagordning."
    return f"Anmäld till styrelsens sammanträde den {format_day(held_on)}."
