"""A secret item or § says so in the summons, the minutes and an extract."""

from io import BytesIO

import docx
import pytest

from app.decisions.public_minutes.domain.public_text import build_public_snapshot
from app.documents.files import services as files
from app.documents.kinds import KALLELSE, PROTOKOLLSUTDRAG
from app.meetings.agenda.documents import build_summons_context
from app.meetings.agenda.models import AgendaItem
from app.meetings.minutes import queries
from app.meetings.minutes.services.signatures import attestation
from tests.factories import cycle

GROUND = "39 kap. 2 § OSL"


def list_marks(content):
    """Return each line about secrecy. One that is not on the front comes with the heading above it."""
    lines = ["".join(p.xpath(".//w:t/text()")) for p in docx.Document(BytesIO(content)).element.xpath("//w:p")]
    return [(lines[n - 1], line) if ":" in line else line for n, line in enumerate(lines) if "Sekretess" in line]


@pytest.mark.slow
def test_the_ground_is_printed_at_the_item_and_on_the_first_page_but_is_not_published(db_session, world):
    meeting = cycle.create_closed_meeting(db_session, world)
    paragraph = queries.list_paragraphs(db_session, meeting.id)[4]
    item = db_session.get(AgendaItem, paragraph.agenda_item_id)
    item.secrecy = GROUND
    db_session.commit()
    version = cycle.freeze_and_sign(db_session, world, meeting)
    label = version.data["paragrafer"][4]["nummer"]

    def render_extract(number):
        _, context = attestation.prepare_extract(db_session, actor=None, meeting=meeting, numbers=[number])
        return files.render_document(db_session, PROTOKOLLSUTDRAG, context).content

    summons = files.render_document(db_session, KALLELSE, build_summons_context(db_session, meeting, None))
    marks = [f"Sekretess{label} ({GROUND})", (f"{label}{paragraph.heading}", f"Sekretess: {GROUND}")]
    assert list_marks(summons.content) == ["SekretessÄrende 5", (f"5. {item.heading}", f"Sekretess: {GROUND}")]
    assert list_marks(files.read_content(version.file_version)) == list_marks(render_extract(paragraph.number)) == marks
    assert list_marks(render_extract(paragraph.number - 1)) == []
    assert GROUND not in str(build_public_snapshot(version.data, signed=[]))
