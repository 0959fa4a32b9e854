"""What a mail server adds to every e-mail is not confidential, but what a colleague passes on still is."""

import pytest

from app.association.register.domain.records import RecordDirection
from app.association.register.services import cases as register_cases
from app.documents.secret_text.queries import list_text_findings, load_check
from app.records.record_requests.services import answers
from tests.factories import cycle, saved_mail
from tests.integration.after_the_meeting import world
from tests.integration.documents.secret_text.test_copies import SECRET, desk
from tests.integration.site.search.test_files import run_worker
from tests.support.emails import build_eml

__all__ = ["desk", "world"]
BANNER = "OBSERVERA: Externt meddelande, granska avsändaradressen noggrant innan du klickar på länkar"
WRITER, OTHER = "Åsa Öberg <asa@kommun.example>", "Per Ek <per@region.example>"


def build(text, sender, subject="Fråga", **values):
    return build_eml(text, sender=sender, subject=subject, date="10 Nov 2016 10:00 +0100", **values)


def receive(desk, message):
    case = desk.run(register_cases.open_case, heading="Brev")
    record = saved_mail.register(desk.session, cycle.office(desk.world), message, case.id)
    run_worker(desk.session)
    return record


@pytest.mark.both_databases
@pytest.mark.parametrize("end", [".", ""], ids=["a sentence", "without a full stop"])
def test_a_banner_is_harmless_once_another_sender_has_it(desk, end):
    desk.mark(receive(desk, build(f"{BANNER}{end}\n\nHej!\n{SECRET}.", WRITER)))
    assert desk.list_matches(BANNER) == [BANNER]

    ordinary = receive(desk, build(f"{BANNER}{end}\n\nHej!\nVi kommer på torsdag.", OTHER))

    assert answers.list_findings(desk.session, ordinary) == []
    assert desk.list_matches(f"{BANNER}. Hej då. {SECRET}.")[-1].endswith(SECRET)
    assert desk.list_matches(BANNER) == []


ORIGINAL = build(f"Hej!\n{SECRET}.", WRITER)
COPIES = {
    "the same sender again": build(f"Som sagt.\n{SECRET}.", "ASA@kommun.example"),
    "a reply that quotes it": build(f"Tack.\n\n> {SECRET}.", OTHER, "SV: Fråga"),
    "an Outlook reply": build(f"Tack.\n\nFrån: {WRITER}\nÄmne: Fråga\n\n{SECRET}.", OTHER, "SV: Fråga"),
    "a forward": build(f"Se nedan.\n\nFrån: {WRITER}\nÄmne: Fråga\n\n{SECRET}.", OTHER, "VB: Fråga"),
    "a forward as an attachment": build("Se bilagan.", OTHER, "VB: Fråga", forwarded=ORIGINAL),
}


@pytest.mark.parametrize("name", COPIES)
def test_an_unmarked_copy_does_not_make_a_sentence_harmless(desk, name):
    desk.mark(receive(desk, ORIGINAL))

    receive(desk, COPIES[name])

    assert desk.list_matches(SECRET) == [SECRET]


def test_the_unmarked_original_of_a_marked_forward_does_not_count(desk):
    receive(desk, ORIGINAL)

    desk.mark(receive(desk, COPIES["a forward"]))

    assert desk.list_matches(SECRET) == [SECRET]


def test_another_senders_marked_email_does_not_count(desk):
    desk.mark(receive(desk, ORIGINAL))

    desk.mark(receive(desk, build(f"Hallå!\n{SECRET}.", OTHER)))

    assert desk.list_matches(SECRET) == [SECRET, SECRET]


def test_the_offices_own_email_does_not_count(desk):
    desk.mark(receive(desk, ORIGINAL))

    sent = receive(desk, build(f"Hallå!\n{SECRET}.", desk.world.director.person.email))

    assert sent.direction is RecordDirection.OUT
    assert desk.list_matches(SECRET) == [SECRET]


def test_a_long_banner_does_not_push_the_confidential_words_out_of_the_question(desk):
    banner = ". ".join(
        f"{BANNER} eller öppnar {what} från okända avsändare" for what in ("arkiv", "kalkyler", "foton", "skript")
    )
    desk.mark(receive(desk, build(f"{banner}.\n\nHej!\n{SECRET}.", WRITER)))

    (finding,) = list_text_findings(load_check(desk.session), f"{banner}. {SECRET}.", place="", where="")

    assert f"”{SECRET}”" in finding.text


def test_a_sentence_far_down_in_a_marked_email_is_found(desk):
    desk.mark(receive(desk, build("Vi ses på mötet i morgon.\n" * 600 + f"{SECRET}.", WRITER)))

    assert desk.list_matches(SECRET) == [SECRET]
