"""Reading a file as the page and the command do, without an application."""

import pytest

from app.finance.books import documents
from app.finance.books.domain.error_messages import SENTENCES
from app.kernel.core.errors import DomainError


@pytest.fixture
def refusal():
    """Return a function that gives the error message with which a file is refused."""

    def get_error_message(content: bytes, read=documents.parse_books_file) -> str:
        with pytest.raises(DomainError) as caught:
            read(content)
        return " ".join(SENTENCES[caught.value.code].format_map(caught.value.details).split())

    return get_error_message
