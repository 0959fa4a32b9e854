"""Fields that only arrange what a meeting's document already says.

They are computed when the document is rendered and never stored, so the data of earlier releases
gets them too, and published minutes get them from the masked text.
"""

from collections.abc import Mapping
from typing import Any

from app.documents.word.vocabulary import Value, as_items, as_text
from app.kernel.text.swedish import join_words

_ATTENDANCE = {
    "beslutande": "Beslutande",
    "ej_tjanstgorande": "Ej tjänstgörande ersättare",
    "ovriga": "Övriga deltagande",
    "franvarande": "Frånvarande ledamöter",
}
_SUMMONED = {"ledamoter": "Ledamöter", "ersattare": "Ersättare", "ovriga": "Övriga", "for_kannedom": "För kännedom"}
_MANY_PARAGRAPHS = 10
_LINES_ON_COVER = 24  # of people and signatures, that leave room for a letterhead
_LINES_PER_SIGNATURE = 2
_LONG_AGENDA = 800  # characters of background


def describe_person(person: Mapping[str, Any]) -> str:
    """Join a person's role, whom they replace, organisation and §§ into one line."""
    role = person.get("titel") or person.get("roll", "")
    if person.get("ersatter"):
        role = f"{role} för {person['ersatter']}"
    return ", ".join(filter(None, (role, person.get("organisation"), person.get("paragrafer"))))


def complete_minutes(context: Mapping[str, Value]) -> Mapping[str, Value]:
    """Add the layout fields of minutes, extracts and single §§."""
    lists = {
        name: [{"uppgifter": describe_person(person), **person} for person in people]
        for name, people in _label_first(context, _ATTENDANCE).items()
    }
    lines = sum(map(len, lists.values())) + _LINES_PER_SIGNATURE * len(as_items(context.get("underskrifter")))
    return {
        **context,
        **lists,
        **_mark_secret_paragraphs(context),
        "manga_paragrafer": len(as_items(context.get("paragrafer"))) >= _MANY_PARAGRAPHS,
        "kort_forsattsblad": lines <= _LINES_ON_COVER,
    }


def _mark_secret_paragraphs(context: Mapping[str, Value]) -> Mapping[str, Value]:
    """Give each secret § its ground. The marks are stored beside the §§, whose data is compared and published."""
    grounds = {as_text(mark.get("nummer")): mark.get("grund") for mark in as_items(context.get("sekretess"))}
    if not grounds:
        return {}
    rows = as_items(context.get("paragrafer"))
    return {"paragrafer": [{"sekretess": grounds.get(as_text(row.get("nummer"))), **row} for row in rows]}


def complete_summons(context: Mapping[str, Value]) -> Mapping[str, Value]:
    """Add the layout fields of a summons."""
    blocks = (
        block
        for item in as_items(context.get("arenden"))
        for block in (*as_items(item.get("bakgrund")), *as_items(item.get("punkter")), *as_items(item.get("att")))
    )
    length = sum(len(as_text(text)) for block in blocks for text in block.values())
    secret = join_words(as_text(item.get("nr")) for item in as_items(context.get("arenden")) if item.get("sekretess"))
    return {
        **context,
        **_label_first(context, _SUMMONED),
        "langa_arenden": length > _LONG_AGENDA,
        "sekretess": secret and f"Ärende {secret}",
    }


def _label_first(context: Mapping[str, Value], labels: Mapping[str, str]) -> dict[str, list[dict[str, Value]]]:
    """Return the lists of people, each with its label on the first row."""
    return {
        name: [{**person, "etikett": "" if index else label} for index, person in enumerate(as_items(context[name]))]
        for name, label in labels.items()
        if name in context
    }
