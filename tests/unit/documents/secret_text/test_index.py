"""Which words count as a copy of a confidential passage (rule O3)."""

import unicodedata

import pytest

from app.documents.secret_text.domain import Index, Passage, PassageKind
from app.documents.secret_text.domain.letters import list_own_sentences, list_senders

SENTENCE = "Tyra Holmkvist är sjukskriven för utmattning och går i terapi på vårdcentralen."


def search(text, secret=SENTENCE, kind=PassageKind.SENTENCE, **around):
    return [match.text for match in Index([Passage(kind, secret, **around)]).search(text)]


@pytest.mark.parametrize(
    "copy",
    [
        SENTENCE[:-1],
        SENTENCE[:-1].upper(),
        unicodedata.normalize("NFD", SENTENCE[:-1]),
        "Tyra\u00a0Holmkvist är sjuk-\r\nskriven för ut\u00admattning",
        "Tyra Holmkvist har varit sjukskriven sedan den 3 maj för utmattning",
        "sjukskriven för utmattning och går i terapi på vårdcentralen",
    ],
)
def test_a_sentence_or_a_part_of_it_is_found_as_one_span(copy):
    assert search(f"Obs! {copy}. Lunch ingår.") == [copy]


@pytest.mark.parametrize(
    ("secret", "text"),
    [
        (SENTENCE, "Många är sjukskrivna för utmattning, och vårdcentralen erbjuder terapi."),
        ("lägga informationen till handlingarna", "att lägga informationen till handlingarna"),
        ("bevilja 300 000 kr för 2027 enligt förslaget", "att bevilja 300 000 kr för 2027 enligt förslaget"),
        ("Intern kontroll", "Intern kontroll"),
        ("Jag ser fram emot ert svar så snart som möjligt.",) * 2,
        ("Hyra av lokal för föräldrakurs", "Vi betalar hyra. En föräldrakurs börjar i maj."),
    ],
)
def test_standard_phrases_and_shared_words_are_not(secret, text):
    assert search(text, secret) == []


def test_a_masked_name_is_found_anywhere_and_a_masked_word_only_among_its_neighbours():
    around = {"kind": PassageKind.MASK, "before": "Orsaken är ", "after": " hos ledaren."}

    assert search("Om tyra\nholmkvists resa", "Tyra Holmkvist", **around) == ["tyra\nholmkvists"]
    assert search("Berg bor vid ett berg", "Berg", **around) == ["Berg"]
    assert search("Sjukdom och ledighet anmäls. Vid sjukdom ringer du.", "sjukdom", **around) == []
    assert search("Orsaken är sjukdom hos ledaren", "sjukdom", **around) == ["sjukdom"]


def test_a_name_of_everyday_words_needs_its_capital():
    assert search("Vi tar nästa steg med Nästa steg", "Nästa steg", PassageKind.NAME) == ["Nästa steg"]
    assert search("Om växthuset", "Växthuset", PassageKind.NAME) == ["växthuset"]


def test_a_counterpart_counts_unless_it_is_an_organisation():
    names = ["Tyra Holmkvist", "Norrsele kommun", "Skatteverket"]

    assert [search(name, name, PassageKind.COUNTERPART) for name in names] == [["Tyra Holmkvist"], [], []]


@pytest.mark.parametrize("name", ["Tyra", "Holmkvist", "Tyra Holmkvist"])
def test_half_a_name_is_enough(name):
    copy = f"{name} är sjukskriven för utmattning"

    assert search(copy, "Tyra Holmkvist är sjukskriven för utmattning sedan i maj.") == [copy]


@pytest.mark.parametrize(("subject", "count"), [("Sv: Kallelse", 1), ("VB: Klagomål", 2)])
def test_a_letter_counts_without_its_signature_and_what_it_answers(subject, count):
    earlier = "Folke Rundqvist utreds för dyslexi."
    lines = ["Från: Tyra", f"Ämne: {subject}", "Hej!", SENTENCE, "Med vänlig hälsning", "Tyra, Storgatan, Älvby"]

    assert list_own_sentences("\n".join([*lines, "Från: Maj", "Ämne: Brev", earlier])) == [SENTENCE, earlier][:count]


def test_a_blank_name_matches_nothing():
    assert search("Tyra Holmkvist är här", " ", PassageKind.NAME) == []


@pytest.mark.parametrize("number", ["[maskat: personnummer]", "19811228-9874", "8112289874"])
@pytest.mark.parametrize(
    ("kind", "secret", "copy"),
    [
        (
            PassageKind.SENTENCE,
            "Tyra Holmkvist ({}) har utmattning och ångest",
            "Tyra Holmkvist () har utmattning och ångest",
        ),
        (PassageKind.SENTENCE, "Tyra Holmkvist, personnummer {}, har svår ångest", "Tyra Holmkvist har svår ångest"),
        (PassageKind.SENTENCE, "Holmkvist, {}, har ångest", "Holmkvist har ångest"),
        (PassageKind.SENTENCE, "Tyra Holmkvist {}", "Tyra Holmkvist"),
        (PassageKind.COUNTERPART, "Tyra Holmkvist ({})", "Tyra Holmkvist"),
        (PassageKind.MASK, "Tyra Holmkvist ({}) är sjuk", "Tyra Holmkvist är sjuk"),
    ],
)
def test_a_copy_is_found_when_the_personal_number_has_been_removed(kind, secret, copy, number):
    passage = Passage(kind, secret.format(number))

    assert [(match.text, match.passage) for match in Index([passage]).search(f"Obs! {copy}.")] == [(copy, passage)]


def test_a_masked_number_is_not_a_confidential_word():
    index = Index([Passage(PassageKind.SENTENCE, "Tyra Holmkvist [maskat: personnummer] har svår ångest")])

    assert index.search("Tuva Holmkvist [maskat: personnummer] har ringt") == []
    assert len(index.search("Tyra Holmkvist [maskat: personnummer] har svår ångest")) == 1


def test_the_senders_are_known_by_address_or_else_by_name():
    text = "Från: Åsa Öberg <Asa@Kommun.example>\nÄmne: VB: Brev\nSe nedan.\nFrom: Maj Lind\nHej!"

    assert list_senders(text) == ("asa@kommun.example", "maj lind")


@pytest.mark.parametrize("secret", ["Tyra Holmkvist ({}) har utmattning och ångest", "Holmkvist, {}, har ångest"])
@pytest.mark.parametrize(
    "cover", ["xxxxxx-xxxx", "ÅÅÅÅMMDD-XXXX", "811228-xxxx", "personnummer borttaget", "***", "[maskat]", "pnr struket"]
)
def test_a_copy_is_found_when_the_personal_number_has_been_written_over(secret, cover):
    assert search(secret.format(cover), secret.format("[maskat: personnummer]")) == [secret.format(cover)]


@pytest.mark.parametrize("label", ["PS", "P.S.", "Ps:", "PPS"])
def test_a_postscript_is_compared_but_not_the_signature_or_a_quoted_postscript(label):
    quoted = "PS Folke Rundqvist utreds för dyslexi."
    lines = ["Från: Tyra", "Hej!", "Mvh", "Tyra Holmkvist, Storgatan, Älvby", label, SENTENCE, f"> {quoted}"]

    (sentence,) = list_own_sentences("\n".join([*lines, "Från: Maj", quoted]))

    assert sentence.endswith(SENTENCE)
