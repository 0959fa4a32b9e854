"""What a browser posts for a field with the editor."""

import json
from collections.abc import Sequence

from app.kernel.text.rich.editor_tree import build_tree
from app.kernel.text.rich.notation import Block
from app.kernel.text.rich.rich_text import format_words


def written(name: str, blocks: Sequence[Block]) -> dict[str, str]:
    """Return the form values of a field in which these blocks have been written."""
    return {name: format_words(blocks), f"{name}-tree": json.dumps(build_tree(blocks))}
