"""Proposes the case that an e-mail belongs to, with a reason to show the user. Pure.

The evidence, strongest first, is a ``Lead`` from outside the subject (such as the thread), a case number in the
subject, and a case's name in the subject. Other authorities number their cases in the same way, so a number counts only
if the subject calls it ours or also matches the case's heading. If the evidence conflicts, the user chooses.
"""

import re
from collections.abc import Iterable, Sequence
from typing import NamedTuple

from app.kernel.text.swedish import join_words

_LABEL = r"(?:dnr|diarienummer|diarienr|ärende|ärendenummer|ärendenr|ref|referens|beteckning)"
_OURS = rf"\b(?:er|ert|din|ditt|förbundets) {_LABEL}"
_CALLED_OURS = re.compile(rf"{_OURS}[.: ]*$", re.IGNORECASE)
_FILLER = re.compile(rf"\b(?:{_LABEL}|sv|re|vb|fwd?|ang|angående|om|extern)\b")  # says nothing about the case
_OUR_NUMBER = re.compile(rf"{_OURS}[.: ]+(\S+(?: \S+)?)", re.IGNORECASE)
# Shorter headings ("Remiss"), and those of requests for records, recur in unrelated cases.
_MIN_HEADING_LENGTH = 10
_RECURRING_HEADING = re.compile(r"begäran om (allmän|utlämn|att få)")


class Candidate(NamedTuple):
    id: int
    number: str
    heading: str


class Lead(NamedTuple):
    """A case suggested by something other than the subject. ``why`` completes the sentence "… eftersom"."""

    case: Candidate
    why: str


class NameMatch(NamedTuple):
    """A case whose heading, or whose initiative's name, is in a subject."""

    case: Candidate
    name: str
    is_distinct: bool = True  # a heading of one word may only say what kind of case it is


class CaseProposal(NamedTuple):
    """A proposed case, or a choice ``among`` several. With neither, a new case is proposed."""

    case_id: int | None
    reason: str
    among: tuple[int, ...] = ()


def match_names(subject: str, cases: Sequence[Candidate], initiatives: Iterable[tuple[int, str]]) -> list[NameMatch]:
    """List the cases that a subject names. ``initiatives`` are pairs of a case's id and an initiative's name.

    A name must stand there whole, word for word. An initiative's name does not count in lower case, since many are
    everyday phrases ("Nästa steg"). A match that is part of a longer one is dropped.
    """
    original = _pad_words(subject)
    folded = original.casefold()
    case_by_id = {case.id: case for case in cases}
    matches = {}
    for case in cases:
        heading = _pad_words(case.heading).casefold()
        if heading in folded and len(heading.strip()) >= _MIN_HEADING_LENGTH and not _RECURRING_HEADING.search(heading):
            matches[case.id] = NameMatch(case, case.heading, is_distinct=len(heading.split()) > 1)
    for case_id, name in initiatives:
        words = _pad_words(name).casefold()
        genitive = f"{words.rstrip()}s "
        # ``form`` is in lower case. If the folded subject has it more often, the original has it with a capital.
        is_named = words.strip() and any(folded.count(form) > original.count(form) for form in (words, genitive))
        if case_id in case_by_id and is_named:
            matches.setdefault(case_id, NameMatch(case_by_id[case_id], name))
    phrases = {match: _pad_words(match.name).casefold() for match in matches.values()}
    return [
        match
        for match, phrase in phrases.items()
        if not any(phrase in other and phrase != other for other in phrases.values())
    ]


def _pad_words(text: str) -> str:
    """Return the words with a space on both sides of each, so that ``in`` compares whole words."""
    return " ".join(["", *re.findall(r"\w+", text), ""])


def extract_our_numbers(text: str) -> str:
    """Return the words that follow the first "ert dnr", or the like, in a message's text."""
    match = _OUR_NUMBER.search(text)
    return match[1] if match else ""


def propose_case(
    subject: str, by_number: Sequence[Candidate], lead: Lead | None, matches: Sequence[NameMatch] = ()
) -> CaseProposal:
    """Weigh the evidence. ``by_number`` are the cases whose numbers are in the subject, ``matches`` those it names."""
    others = [case for case in by_number if lead is None or case.id != lead.case.id]
    numbers = join_words(case.number for case in others)
    if lead and others:
        why = f"{lead.why} ({lead.case.number}), medan ämnesraden nämner {numbers}"
        return _let_user_choose(why, [lead.case, *others])
    if lead:
        return CaseProposal(lead.case.id, f"Ärendet föreslås eftersom {lead.why}.")
    by_name = [match.case for match in matches]
    ours = [case for case in by_number if _is_ours(subject, case)]
    if not ours:  # a number also counts if the subject names the same case
        ours = [case for case in by_number if case in by_name]
    if len(ours) == 1:
        return CaseProposal(ours[0].id, f"Ärendet föreslås eftersom ämnesraden nämner {ours[0].number}.")
    if by_number:
        return _let_user_choose(f"{numbers} i ämnesraden kan vara någon annans diarienummer", [*by_number, *by_name])
    return _propose_by_name(matches)


def _propose_by_name(matches: Sequence[NameMatch]) -> CaseProposal:
    if len(matches) == 1 and matches[0].is_distinct:
        return CaseProposal(matches[0].case.id, f"Ärendet föreslås eftersom ämnesraden nämner ”{matches[0].name}”.")
    if matches:
        return _let_user_choose("ämnesraden kan passa mer än ett ärende", [match.case for match in matches])
    return CaseProposal(None, "Klubba hittar inget ärende som meddelandet hör till.")


def _let_user_choose(why: str, cases: Sequence[Candidate]) -> CaseProposal:
    return CaseProposal(None, f"Inget ärende föreslås eftersom {why}.", tuple(case.id for case in cases))


def _is_ours(subject: str, case: Candidate) -> bool:
    """Return whether the number follows "ert dnr" or the like, or the subject's other words are all in the heading."""
    before = subject.partition(case.number)[0]
    if _CALLED_OURS.search(before):
        return True
    other_words = _list_words(subject.replace(case.number, " "))
    return bool(other_words) and other_words <= _list_words(case.heading)


def _list_words(text: str) -> set[str]:
    return set(re.findall(r"\w+", _FILLER.sub(" ", text.casefold())))
