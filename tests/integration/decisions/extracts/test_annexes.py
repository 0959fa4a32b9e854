"""An e-mailed extract can carry the annexes of its §, unless they must be withheld (rule O3)."""

import pytest
from sqlalchemy import select, update

from app.association.register.models import Record
from app.decisions.extracts import services
from app.documents.screening import queries as screening
from app.documents.screening.domain import to_unscreened
from app.documents.screening.services import approve_findings
from app.kernel.mail.outbox import get_status
from app.kernel.mail.statuses import MailState
from app.meetings.agenda.models import AgendaItem
from app.meetings.agenda.services.annexes import annex_withdrawal
from app.meetings.agenda.services.annexes.annex_files import add_annex
from tests.factories import cycle
from tests.factories.office_files import pdf
from tests.integration.decisions.extracts.test_corrected_recipients import Dispatcher
from tests.integration.decisions.extracts.test_several_addresses import SEND, submit

PROVISION = "26 kap. 1 § OSL"


@pytest.fixture
def desk(db_session, world, as_user, outbox, monkeypatch):
    """Signed minutes whose § 5 has a plain annex, and one with a personnummer."""
    meeting = cycle.create_summoned_meeting(db_session, world)
    item_id = db_session.scalar(select(AgendaItem.id).filter_by(heading="Förlängning av tre insatser"))
    place = {"actor": cycle.office(world), "meeting": meeting, "item_id": item_id}
    texts = {"Plan": "En plan för tre år.", "Lista": "Deltagare 19811218-9876"}
    annexes = {
        title: add_annex(db_session, **place, filename=f"{title}.pdf", content=pdf(text))
        for title, text in texts.items()
    }
    monkeypatch.setattr(cycle, "create_summoned_meeting", lambda *_: meeting)
    desk = Dispatcher(db_session, world, as_user(world.director), outbox, "Norsjö kommun")
    desk.annexes = annexes
    db_session.commit()
    return desk


def attach(desk, title, **values):
    return submit(desk, {"annex_ids": desk.annexes[title].id, **values})


def list_annex_names(message):
    return [attachment["filename"] for attachment in message.attachments[1:]]


def withdraw(desk):
    file_id = desk.annexes["Plan"].file_version_id
    annex_withdrawal.set_withdrawn(desk.session, None, meeting=desk.meeting, file_id=file_id, withdrawn=True)
    desk.session.commit()


def mark_annex(desk):
    desk.annexes["Plan"].secrecy = PROVISION
    desk.session.commit()


def mark_item(desk):
    item_id = desk.annexes["Plan"].agenda_item_id
    desk.session.execute(update(AgendaItem).filter_by(id=item_id).values(secrecy=PROVISION))
    desk.session.commit()


def test_no_annex_is_attached_unless_it_is_ticked(desk):
    offered = [box.get("value") for box in desk.office.get(SEND).tree.iter("input") if box.get("name") == "annex_ids"]

    assert offered == [str(desk.annexes[title].id) for title in ("Plan", "Lista")]
    assert submit(desk, {}).status_code == 303
    assert list_annex_names(desk.outbox()[0]) == []


def test_a_ticked_annex_follows_the_extract_also_when_it_is_sent_again_or_corrected(desk):
    attach(desk, "Plan")
    desk.send_again(address="ny@post.example")
    desk.rectify_other_text()
    desk.send()

    assert [list_annex_names(message) for message in desk.outbox()] == [["Plan.pdf"]] * 3
    assert "Protokollsutdrag § 5, expedierat med e-post, bilaga 1" in desk.session.scalars(select(Record.content))


def test_a_forgotten_annex_is_attached_when_the_extract_is_sent_again(desk):
    submit(desk, {})

    desk.send_again(annex_ids=[desk.annexes["Plan"].id])

    assert [list_annex_names(message) for message in desk.outbox()] == [[], ["Plan.pdf"]]


@pytest.mark.parametrize("withhold", [withdraw, mark_annex, mark_item])
def test_a_withheld_annex_is_refused_whatever_the_reason(desk, withhold):
    withhold(desk)

    assert "Bilaga 1, Plan" not in [label.text_content().strip() for label in desk.office.get(SEND).tree.iter("label")]
    assert attach(desk, "Plan", release_reason="Prövat.").status_code == 422
    assert desk.outbox() == []


@pytest.mark.parametrize("withhold", [withdraw, mark_annex])
def test_an_annex_that_is_withheld_later_is_not_sent_again(desk, withhold):
    attach(desk, "Plan")
    withhold(desk)

    desk.send_again(release_reason="Prövat.")

    first, second = desk.outbox()
    assert get_status(first).state is MailState.SET_ASIDE
    assert list_annex_names(second) == []


def test_a_personnummer_needs_a_reason_even_if_it_was_approved_for_the_summons(desk):
    findings = screening.list_file_findings(desk.session, {desk.annexes["Lista"].file_version.sha256: "Bilaga 2"})
    approve_findings(desk.session, actor=None, findings=findings, reason="Styrelsen behöver uppgiften.")
    desk.session.commit()

    assert "Att pröva innan utdraget skickas" in desk.office.get(SEND).words
    assert attach(desk, "Lista").status_code == 422
    assert attach(desk, "Lista", release_reason="Mottagaren behöver uppgiften.").status_code == 303
    assert [list_annex_names(message) for message in desk.outbox()] == [["Lista.pdf"]]


def test_an_unscreened_annex_cannot_be_approved(desk, monkeypatch):
    def leave_unscreened(_session, files, **_options):
        return [to_unscreened(sha256, name) for sha256, name in files.items()]

    monkeypatch.setattr(screening, "list_file_findings", leave_unscreened)

    assert attach(desk, "Plan", release_reason="Prövat.").status_code == 422
    assert desk.outbox() == []


def test_too_large_annexes_are_refused(desk, monkeypatch):
    monkeypatch.setattr(services, "MAX_ATTACHED_BYTES", 10)

    assert attach(desk, "Plan").status_code == 422
    assert desk.outbox() == []


def test_an_address_that_has_the_extract_gets_it_again_with_a_new_annex(desk):
    submit(desk, {})
    services.reopen_recipient(desk.session, actor=None, meeting_id=desk.meeting.id, recipient_id=desk.rows[0].id)
    desk.session.commit()

    attach(desk, "Plan")

    assert [len(list_annex_names(message)) for message in desk.outbox()] == [0, 1]
