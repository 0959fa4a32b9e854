"""Add layout fields to the template context of minutes and summonses, such as whether the attendance fits on the cover.

The keys are Swedish, since they are the field names in Word templates. The fields are computed at each rendering and
never stored, so documents stored by earlier releases get them too, and published minutes get them from the masked text.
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
_LINES_ON_COVER = 24  # the most lines of people and signatures that fit below a letterhead
_LINES_PER_SIGNATURE = 2
_LONG_AGENDA = 800  # characters


def describe_person(person: Mapping[str, Any]) -> str:
    """Join a person's role, whom they replace, organisation and §§ into one line."""
    role = person.get("titel") or person.get("roll", "")
    if person.get("ersatter"):
        role = f"{role} för {person['ersatter']}"
    return ", ".join(filter(None, (role, person.get("organisation"), person.get("paragrafer"))))


def complete_minutes(context: Mapping[str, Value]) -> Mapping[str, Value]:
    """Add the layout fields of minutes, extracts and single §§."""
    attendance = {}
    # Count the lines of signatures and people, to see whether they fit on the cover ("kort_forsattsblad").
    cover_lines = _LINES_PER_SIGNATURE * len(as_items(context.get("underskrifter")))
    for name, people in _add_list_labels(context, _ATTENDANCE).items():
        attendance[name] = [{"uppgifter": describe_person(person), **person} for person in people]
        cover_lines += len(people)
    return {
        **context,
        **attendance,
        **_mark_secret_paragraphs(context),
        "manga_paragrafer": len(as_items(context.get("paragrafer"))) >= _MANY_PARAGRAPHS,
        "kort_forsattsblad": cover_lines <= _LINES_ON_COVER,
    }


def _mark_secret_paragraphs(context: Mapping[str, Value]) -> Mapping[str, Value]:
    """Copy each confidential §'s legal ground, which is stored in a separate list, into the § itself."""
    grounds = {as_text(mark.get("nummer")): mark.get("grund") for mark in as_items(context.get("sekretess"))}
    if not grounds:
        return {}
    rows = as_items(context.get("paragrafer"))
    return {"paragrafer": [{"sekretess": grounds.get(as_text(row.get("nummer"))), **row} for row in rows]}


def complete_summons(context: Mapping[str, Value]) -> Mapping[str, Value]:
    """Add the layout fields of a summons."""
    items = as_items(context.get("arenden"))
    agenda_length = 0  # characters in all items' backgrounds, sub-items and att-satser
    for item in items:
        for block in (*as_items(item.get("bakgrund")), *as_items(item.get("punkter")), *as_items(item.get("att"))):
            agenda_length += sum(len(as_text(text)) for text in block.values())
    secret_numbers = join_words(as_text(item.get("nr")) for item in items if item.get("sekretess"))
    return {
        **context,
        **_add_list_labels(context, _SUMMONED),
        "langa_arenden": agenda_length > _LONG_AGENDA,
        "sekretess": f"Ärende {secret_numbers}" if secret_numbers else "",
    }


def _add_list_labels(context: Mapping[str, Value], labels: Mapping[str, str]) -> dict[str, list[dict[str, Value]]]:
    """Return the lists of people, with each list's label ("etikett") on its first row only, to be printed once."""
    lists: dict[str, list[dict[str, Value]]] = {}
    for name, label in labels.items():
        if name in context:
            people = as_items(context[name])
            lists[name] = [{**person, "etikett": label if index == 0 else ""} for index, person in enumerate(people)]
    return lists
