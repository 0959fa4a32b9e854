"""Finding what a rättelse quotes in its §. Pure."""

from collections.abc import Sequence

# What the page prints around the stored texts.
_LABELS = (
    "att Dnr Yrkanden Propositionsordning Omröstning Namn Organisation Röst Villkor: Reservationer Anteckningar "
    "Bilagor Expedieras till"
)


def split_quotation(quotation: str, texts: Sequence[str]) -> list[str]:
    """Split a quotation into the parts that stand in each of a §'s texts; return none if a word stands in no text.

    The page shows several texts as one: the cells of a row, or a decision's lead and its att-satser.
    """
    if any(quotation in text for text in texts):
        return [quotation]
    parts, words = [], quotation.split()
    while words:
        runs = (" ".join(words[:count]).removesuffix(":") for count in range(len(words), 0, -1))
        part = next((run for run in runs if run and any(run in text for text in texts)), "")
        if part and part not in _LABELS.split():
            parts.append(part)
        elif words[0] not in _LABELS.split():
            return []
        words = words[max(len(part.split()), 1) :]
    return parts
