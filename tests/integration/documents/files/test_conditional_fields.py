"""An own template may not keep a required field only in a block that is not always printed."""

from io import BytesIO

import docx
import pytest
from sqlalchemy import select

from app.documents.files import services as files
from app.documents.files.services.templates import list_conditional_faults, read_delivered_template
from app.documents.kinds import KINDS, PROTOKOLLSUTDRAG
from app.documents.word import ooxml
from app.kernel.core.errors import DomainError
from app.meetings.minutes.models import Extract
from tests.factories import cycle

WITH_DECISIONS = [name for name, kind in KINDS.items() if "beslut_forst" in kind.fields]


def cut_block(kind, mark):
    """Return the delivered template without one of the two blocks that print the decision."""
    document, is_cutting = docx.Document(BytesIO(read_delivered_template(kind))), False
    for element in list(document.element.body):
        text = "".join(node.text or "" for node in element.iter(ooxml.TEXT))
        is_cutting = is_cutting or text == f"{{{{{mark}beslut_forst}}}}"
        if is_cutting:
            document.element.body.remove(element)
            is_cutting = text != "{{/beslut_forst}}"
    document.save(content := BytesIO())
    return content.getvalue()


@pytest.mark.parametrize("name", WITH_DECISIONS)
@pytest.mark.parametrize("mark", ["?", "^"])
def test_the_upload_is_refused_if_the_decision_can_be_left_out(db_session, director, name, mark):
    kind = KINDS[name]

    with pytest.raises(DomainError) as refused:
        files.upload_template(db_session, actor=director, kind=kind, file=("mall.docx", cut_block(kind, mark)))

    assert refused.value.field == "template"
    assert "{{paragrafer.beslut.text}}" in str(vars(refused.value))


@pytest.mark.parametrize("kind", KINDS.values(), ids=KINDS)
def test_every_delivered_template_passes(app, kind):
    assert list_conditional_faults(kind, read_delivered_template(kind)) == []


@pytest.mark.parametrize(("mark", "count"), [("?", 1), ("^", 0)])
def test_a_template_in_the_folder_makes_no_extract_without_its_decision(
    db_session, world, office, tmp_path, monkeypatch, mark, count
):
    cycle.freeze_and_sign(db_session, world, cycle.create_closed_meeting(db_session, world))
    monkeypatch.setenv("KLUBBA_HOME", str(tmp_path))
    files.copy_template_to_folder(PROTOKOLLSUTDRAG).write_bytes(cut_block(PROTOKOLLSUTDRAG, mark))

    answer = office.post("/sammantraden/2016-11-18/utdrag", data={"numbers": "5"})

    assert (answer.status_code == 422, len(db_session.scalars(select(Extract)).all())) == (not count, count)
