"""What is pointed out in a good example, and who is asked to read one."""

import pytest

from app.kernel.core.actor import Actor, Role
from app.reporting.goals.domain.examples import (
    READ_EXAMPLE,
    Access,
    ExampleState,
    describe_task,
    find_identifying_words,
)


@pytest.mark.parametrize(
    ("text", "kind", "words"),
    [
        ("En person i 20 års åldern kom till oss.", "Ålder", "20 års åldern"),
        ("En 23-åring hade slutat skolan.", "Ålder", "23-åring"),
        ("Hon är 47 år och bor ensam.", "Ålder", "47 år"),
        ("En man i trettioårsåldern.", "Ålder", "trettioårsåldern"),
        ("Han är född 1987.", "Ålder", "född 1987"),
        ("Fick beskedet högfungerande autism.", "Diagnos", "autism"),
        ("En deltagare som har ryggmärgsbråck.", "Diagnos", "ryggmärgsbråck"),
        ("Hade socialfobi.", "Diagnos", "socialfobi"),
        ("Har ADHD.", "Diagnos", "ADHD"),
        ("Sjukskriven för F43.8.", "Diagnos", "F43.8"),
        ("Hade flyttat till Umeå.", "Ort eller namn", "Umeå"),
        ("Sedan började Mio på kurs.", "Ort eller namn", "Mio"),
        ("Amina, 34, fick praktik.", "Ort eller namn", "Amina"),
        ("Läste SFI och jobbar på ICA.", "Ort eller namn", "ICA"),
        ("Har 19850101 1234.", "Personnummer", "19850101 1234"),
        ("Nås på 070-174 06 05.", "Telefon eller e-post", "070-174 06 05"),
        ("Skriv till amina@example.se.", "Telefon eller e-post", "amina@example.se"),
        ("Norsjöbon fick praktik.", "Ort eller namn", "Norsjöbon"),
    ],
)
def test_age_place_and_diagnosis_are_pointed_out(text, kind, words):
    assert find_identifying_words({"situation": text}, ["Norsjö"]) == {kind: [words]}


def test_the_parties_and_spans_of_time_are_not():
    text = "Hen hade haft stöd i 12 år. Kommunen, Arbetsförmedlingen och Försäkringskassan möttes."

    assert find_identifying_words({"heading": "En plan", "situation": text}, ["Norsjö"]) == {}


@pytest.mark.parametrize(
    ("role", "person", "state", "asks_chair", "reads", "task_prefix"),
    [
        (Role.ADMINISTRATOR, 2, "asked", False, True, "Läs"),
        (Role.DIRECTOR, 1, "asked", False, True, ""),
        (Role.ADMINISTRATOR, 2, "asked", True, True, ""),
        (Role.CHAIR, 3, "asked", True, True, "Läs"),
        (Role.CHAIR, 3, "asked", False, False, ""),
        (Role.CHAIR, 3, "returned", True, False, ""),
        (Role.DIRECTOR, 1, "returned", True, True, "Skr"),
        (Role.AUDITOR, 4, "asked", True, False, ""),
    ],
)
def test_rule_anon_only_the_office_and_who_is_asked_read(role, person, state, asks_chair, reads, task_prefix):
    actor = Actor(person, person, "Någon", frozenset({(role, None)}))
    access = Access(ExampleState(state), {1}, asks_chair)

    assert (actor.may(READ_EXAMPLE, access), describe_task(actor, access)[:3]) == (reads, task_prefix)
