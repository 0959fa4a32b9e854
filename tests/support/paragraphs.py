"""The addresses of a § in the minutes editor."""


def page_of(action: str) -> str:
    """Return the editor's address with that § open whose form is posted to ``action``."""
    editor, _, place = action.rpartition("/")
    return f"{editor}?oppen={place}"
