"""Extract the sentences that an e-mail's sender wrote, so that copies of a confidential one can be found. Pure."""

import re

from app.documents.secret_text.domain.words import is_distinctive, list_keys, split_sentences
from app.kernel.text.emails.quotations import is_forward_subject

_HEADER = re.compile(r"(Från|From|Till|To|Kopia|Cc|Svar till|Datum|Date|Skickat|Sent|Ämne|Subject|Bilaga): (.*)")
_QUOTE_OR_SIGNATURE = re.compile(r">|--$|.*\b(skrev|wrote)\b.*:$|(med )?(vänliga? )?(hälsning|mvh\b)", re.IGNORECASE)
_POSTSCRIPT = re.compile(r"(P\.? ?)+S\b", re.IGNORECASE)
_ADDRESS = re.compile(r"[\w.+-]+@[\w.-]+\w")
_MIN_DISTINCTIVE_WORDS = 3  # an e-mail is full of short everyday sentences


def list_senders(full_text: str) -> tuple[str, ...]:
    """List the sender, and then those of the forwarded and quoted messages: by address, or else by name."""
    senders = []
    for line in full_text.casefold().splitlines():
        label, _, sender = line.partition(": ")
        if label in {"från", "from"}:
            address = _ADDRESS.search(sender)
            senders.append(address[0] if address else sender)
    return tuple(senders)


def list_own_sentences(full_text: str, *, with_forwarded: bool = True) -> list[str]:
    """List the long sentences, without headers, signature and quoted text, which is often the association's own.

    ``full_text`` is the e-mail as text, in which a "From" header begins each message of the thread. The first message
    is included. The next is included only if this one is and has a forward's subject, such as "VB:". Within a message,
    the first line of a quotation or a signature ends the included text, and a postscript resumes it.
    """
    lines = []
    is_included = is_cut = False
    includes_next_message = True
    for line in full_text.splitlines():
        header = _HEADER.match(line)
        if header and header[1] in {"Från", "From"}:
            is_included, includes_next_message, is_cut = includes_next_message, False, False
        elif header and header[1] in {"Ämne", "Subject"}:
            includes_next_message = with_forwarded and is_included and not is_cut and is_forward_subject(header[2])
        elif _QUOTE_OR_SIGNATURE.match(line):
            is_cut = True
        elif is_included and not header and (not is_cut or _POSTSCRIPT.match(line)):
            is_cut = False
            lines.append(line)
    return list_long_sentences(" ".join(lines))


def list_long_sentences(text: str) -> list[str]:
    """List the sentences with enough distinctive words (not numbers or common words) to be recognised in a copy."""
    sentences = split_sentences(text)
    return [
        sentence for sentence in sentences if sum(map(is_distinctive, list_keys(sentence))) >= _MIN_DISTINCTIVE_WORDS
    ]
