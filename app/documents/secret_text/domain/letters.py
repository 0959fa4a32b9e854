"""The sentences that the writer of an e-mail has written. Pure."""

import re

from app.documents.secret_text.domain.words import is_distinctive, list_keys, split_sentences
from app.kernel.text.emails.quoting import is_forward_subject

_HEADER = re.compile(r"(Från|From|Till|To|Kopia|Cc|Svar till|Datum|Date|Skickat|Sent|Ämne|Subject|Bilaga): (.*)")
_END = re.compile(r">|--$|.*\b(skrev|wrote)\b.*:$|(med )?(vänliga? )?(hälsning|mvh\b)", re.IGNORECASE)
_FEWEST_WORDS = 3  # distinctive ones; a letter is full of short everyday sentences


def list_own_sentences(full_text: str) -> list[str]:
    """Leave out the headers, the signature and what an answer quotes, which is often the association's open text.

    Of a forwarded e-mail, the next message in the thread counts too.
    """
    lines = []
    is_own = False
    is_next_own = True
    for line in full_text.splitlines():
        header = _HEADER.match(line)
        if header and header[1] in {"Från", "From"}:
            is_own, is_next_own = is_next_own, False
        elif header and header[1] in {"Ämne", "Subject"}:
            is_next_own = is_own and is_forward_subject(header[2])
        elif _END.match(line):
            is_own = False
        elif is_own and not header:
            lines.append(line)
    return list_long_sentences(" ".join(lines))


def list_long_sentences(text: str) -> list[str]:
    sentences = split_sentences(text)
    return [sentence for sentence in sentences if sum(map(is_distinctive, list_keys(sentence))) >= _FEWEST_WORDS]
