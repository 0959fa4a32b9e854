"""Reads the notes and marks of a page that shows a document with its margin."""

from dataclasses import dataclass

from lxml import html


@dataclass(frozen=True)
class ShownNote:
    """``marked`` has the text of each mark. ``presses`` has a button's URL and fields, and ``links`` a link's URL."""

    key: str
    kind: str
    title: str
    text: str
    marked: tuple[str, ...]
    presses: dict[str, tuple[str, dict[str, str]]]
    links: dict[str, str]


def _words(element) -> str:
    return " ".join(element.text_content().split())


def _read_press(form) -> tuple[str, dict[str, str]]:
    return form.get("action"), {field.get("name"): field.get("value") for field in form.iter("input")}


def list_notes(page: str) -> list[ShownNote]:
    """List the open notes in reading order. No-break spaces become ordinary ones."""
    notes = []
    for note in html.fromstring(page).xpath("//*[@data-note]"):
        key = note.get("data-note")
        marks = note.xpath("ancestor::*[@class='paper-sheet']//mark[@data-marks]")
        notes.append(
            ShownNote(
                key=key,
                kind=note.get("data-kind"),
                title=_words(note.find(".//strong")),
                text=" ".join(map(_words, note.find_class("paper-note-text"))),
                marked=tuple(_words(mark) for mark in marks if key in mark.get("data-marks").split()),
                presses={_words(form): _read_press(form) for form in note.iter("form")},
                links={_words(link): link.get("href") for link in note.iter("a")},
            )
        )
    return notes


def map_notes(page: str) -> dict[str, ShownNote]:
    return {note.key: note for note in list_notes(page)}


def map_answered(page: str) -> dict[str, tuple[str, dict[str, str]]]:
    """Map each key under "Besvarade" to the URL and the fields that take its answer back."""
    rows = html.fromstring(page).xpath("//*[@data-answered]")
    return {row.get("data-answered"): _read_press(row.find(".//form")) for row in rows}


def confirm_attendance(client, lock_url: str) -> None:
    """Answer the lock page's question about the attendance, if it is asked."""
    if note := map_notes(client.get(lock_url).text).get("attendance"):
        url, fields = note.presses["Det stämmer"]
        assert client.post(url, data=fields).status_code == 303


def decline_follow_up(client, lock_url: str) -> None:
    """Answer the lock page's question about each uppdrag that stands only in the text."""
    for note in list_notes(client.get(lock_url).text):
        if press := note.presses.get("Följ inte upp uppdraget"):
            assert client.post(press[0], data=press[1]).status_code == 303
