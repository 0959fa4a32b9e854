"""A proposal is right, or is a question."""

from dataclasses import replace
from datetime import date

import pytest

from app.association.saved_mail.domain.cases import Candidate, Lead, match_names, propose_case
from app.association.saved_mail.domain.proposals import Office, propose_record
from app.kernel.text.emails import read_message
from tests.support.emails import build_eml, build_msg
from tests.support.post import with_headers

OFFICE = Office({"kansliet@forbund.example", "maj@forbund.example"}, ["Maj Lindell"])
MAJ = "Maj Lindell <maj@forbund.example>"
FORWARD = {"sender": MAJ, "subject": "VB: Remiss"}
FIRST_DAY = "Fri, 17 Feb 2017 09:00:00 +0100"
LETTER = build_eml(sender="Nils Ohlin <nils@region.example>", to=MAJ, subject="Remiss", date=FIRST_DAY)
SENT = build_eml(sender=MAJ, to="Nils Ohlin <nils@region.example>", date=FIRST_DAY)
FROM_NILS = ["in", "2017-02-17", "Nils Ohlin"]


def propose(content):
    return propose_record(read_message(content), OFFICE, date(2017, 3, 20))


def list_facts(content):
    proposal = propose(content)
    names = ("direction", "dated", "counterpart")
    return ["?" if name in proposal.unknown else str(getattr(proposal.facts, name)) for name in names]


@pytest.mark.parametrize(
    "quotation",
    [
        "Från: Nils Ohlin <nils@region.example>\nSkickat: den 17 februari 2017 09:00\nTill: Maj Lindell\nÄmne: Remiss",
        "From: Nils Ohlin [mailto:nils@region.example]\nSent: Friday, February 17, 2017 9:00 AM\nSubject: Remiss",
        "Från: Nils Ohlin <nils@region.example<mailto:nils@region.example>>\nDate: fre 17 feb. 2017 kl 09:00",
        "Ämne: | Remiss\nDatum: | Fri, 17 Feb 2017 09:00:00 +0100\nFrån: | Nils Ohlin <nils@region.example>",
        "Från: Ohlin, Nils <\nnils@region.example>\nDate: fre 17 feb. 2017 kl 09:00",
        "> Ämne: Remiss\n> Datum: 2017-02-17 09:00\n> Från: Nils Ohlin <nils@region.example>",
    ],
)
def test_post_that_is_forwarded_in_the_text_has_its_first_sender_and_day(quotation):
    content = build_eml(f"Till diariet.\n\n{quotation}\n\nSvara snart.", **FORWARD)

    letter = propose(content).letter
    assert list_facts(content) == FROM_NILS
    assert (letter.sender.email, letter.subject, letter.text) == ("nils@region.example", "Remiss", "Svara snart.")


CASES = {
    "attached": (build_eml(forwarded=LETTER, **FORWARD), FROM_NILS),
    "twice": (build_eml(forwarded=build_eml(forwarded=LETTER, **FORWARD), **FORWARD), FROM_NILS),
    "own letter": (build_eml(forwarded=SENT, **FORWARD), ["out", "2017-02-17", "Nils Ohlin"]),
    "by an outsider": (build_eml(forwarded=LETTER), ["in", "2017-03-07", "Åsa Öberg"]),
    "to an outsider": (build_eml(forwarded=LETTER, to="Bo <bo@x.example>", **FORWARD), ["out", "2017-03-07", "Bo"]),
    "to an alias": (build_eml(forwarded=LETTER, to="info@forbund.example", **FORWARD), ["?"] * 3),
    "with a copy": (with_headers(build_eml(forwarded=LETTER, **FORWARD), Cc="bo@x.example"), ["?"] * 3),
    "retitled": (build_eml("Från: Bo <bo@x.example>\nDatum: 2017-02-17", sender=MAJ), ["?"] * 3),
    "web form": (with_headers(build_eml(sender=MAJ), Reply_To="bo@x.example"), ["?"] * 3),
    "two letters": (build_eml(forwarded=LETTER, files={"b.eml": SENT}, **FORWARD), ["?"] * 3),
    "nothing quoted": (build_eml(**FORWARD), ["?"] * 3),
    "unclear day": (build_eml("From: Bo <bo@x.example>\nSent: 3/2/2017", **FORWARD), ["in", "?", "Bo"]),
    "received later": (
        with_headers(LETTER, Received="by a; 19 Feb 2017 09:00 +0100"),
        ["in", "2017-02-19", "Nils Ohlin"],
    ),
    "own name": (build_msg({0x0C1A: "Lindell, Maj"}, [{0x0C15: 1, 0x3001: "Bo"}]), ["out", "2017-03-20", "Bo"]),
    "unknown name": (build_msg({0x0C1A: "Siv Alm"}, [{0x0C15: 1, 0x3001: "Bo"}]), ["?", "2017-03-20", "?"]),
    "borrowed name": (build_eml(sender="Maj Lindell <maj@x.example>"), ["in", "2017-03-07", "Maj Lindell"]),
}


@pytest.mark.parametrize("name", CASES)
def test_direction_day_and_counterpart(name):
    content, facts = CASES[name]

    assert list_facts(content) == facts


RENT = Candidate(27, "2026/0027", "Hyra av lokal")
THREAD = Lead(Candidate(5, "2026/0005", "Remiss"), "det är ett svar")


@pytest.mark.parametrize(
    ("subject", "lead", "case_id", "among"),
    [
        ("Utdrag, dnr KS 2026/0027", None, None, (27,)),
        ("Utdrag 2026/0027", None, None, (27,)),
        ("Hyra av lokal, vårt dnr 2026/0027", None, None, (27,)),
        ("Hyra av lokal, kommunens dnr 2026/0027", None, None, (27,)),
        ("Utdrag, ert dnr: 2026/0027", None, 27, ()),
        ("Sv: hyra av lokal (2026/0027)", None, 27, ()),
        ("Sv: ert dnr 2026/0027", THREAD, None, (5, 27)),
        ("Sv: 2026/0027", THREAD._replace(case=RENT), 27, ()),
    ],
)
def test_a_number_alone_chooses_no_case(subject, lead, case_id, among):
    proposal = propose_case(subject, [RENT], lead)

    assert (proposal.case_id, proposal.among) == (case_id, among)


@pytest.mark.parametrize(
    ("forwards", "sender", "unknown"),
    [(10, "Nils Ohlin", ()), (11, "Maj Lindell", ("direction", "dated", "counterpart"))],
)
def test_ten_forwards_are_followed_and_then_the_office_is_asked(forwards, sender, unknown):
    cover = read_message(build_eml(**FORWARD))
    message = read_message(LETTER)
    for _ in range(forwards):
        message = replace(cover, forwarded=(message,))

    proposal = propose_record(message, OFFICE, date(2017, 3, 20))

    assert (proposal.letter.sender.name, proposal.unknown) == (sender, unknown)


HEADINGS = ["Ansökan", "Utvärdering av Nästa steg", "Remiss", "Begäran om allmän handling", "Protokollsutdrag"]


@pytest.mark.parametrize(
    ("subject", "case_id", "among"),
    [
        ("Fråga om Nästa Steg", 1, ()),
        ("Vad är nästa steg?", None, ()),
        ("Nästa stegs budget", 1, ()),
        ("Nästa stege", None, ()),
        ("Anbud: utvärdering av Nästa steg", 2, ()),
        ("Remiss om bussar", None, ()),
        ("Begäran om allmän handling", None, ()),
        ("Protokollsutdrag § 4", None, (5,)),
        ("Hyra av lokal för Nästa steg", None, (27, 1)),
        ("Offert, hyra av lokal (dnr 2026/0027)", 27, ()),
        ("Nästa steg, KS 2026/0027", None, (27, 1)),
        ("", None, ()),
    ],
)
def test_a_name_in_the_subject_proposes_its_case(subject, case_id, among):
    cases = [RENT, *(Candidate(key, f"2026/{key}", heading) for key, heading in enumerate(HEADINGS, start=1))]
    matches = match_names(subject, cases, [(1, "Nästa steg"), (3, ""), (99, "Anbud")])

    proposal = propose_case(subject, [RENT] if RENT.number in subject else [], None, matches)

    assert (proposal.case_id, proposal.among) == (case_id, among)
