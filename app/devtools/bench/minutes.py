"""One set of minutes, made by the application, that the years' meetings are copies of."""

from collections.abc import Mapping, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Session

from app.devtools import bench
from app.documents.files import services as files
from app.documents.files.models import FileVersion
from app.documents.kinds import PROTOKOLL
from app.meetings.agenda.queries import get_meeting_on
from app.meetings.minutes.domain.signatures.signers import SignerFacts, list_signers
from app.meetings.minutes.models import Attendance, Paragraph
from app.meetings.minutes.queries import load_minutes
from app.meetings.minutes.services.access import build_current_context
from app.meetings.minutes.services.lifecycle.open_and_close import begin_minutes


@dataclass(frozen=True, slots=True)
class SampleMinutes:
    """The Word file and data of minutes, who was at the meeting and who signs."""

    file: FileVersion
    attendance: Sequence[Mapping[str, Any]]
    signers: Sequence[SignerFacts]

    def copy_data(self, day: date, numbers: range) -> dict[str, Any]:
        """Return the frozen data of a meeting on another day, with other §§."""
        data = self.file.data or {}
        paragraphs = [
            {**paragraph, "tal": number, "nummer": f"§ {number}"}
            for number, paragraph in zip(numbers, data["paragrafer"], strict=False)
        ]
        return data | {
            "datum": day.isoformat(),
            "sammantradesdatum": day.isoformat(),
            "paragrafspann": f"§§ {numbers[0]}–{numbers[-1]}",
            "paragrafer": paragraphs,
        }


def create_sample(session: Session) -> SampleMinutes:
    """Render the large meeting's minutes as a sample, then delete their rows again."""
    meeting = get_meeting_on(session, bench.LARGE_MEETING)
    minutes = begin_minutes(session, meeting, None)
    people = session.scalars(select(Attendance).filter_by(meeting_id=meeting.id)).all()
    for person in people:
        person.present = True
    next(person for person in people if not person.chairs).attests = True
    session.flush()
    facts = load_minutes(session, meeting.id)
    context = build_current_context(session, facts)
    columns = [column.name for column in Attendance.__table__.c if column.name != "id"]
    attendance = [{name: getattr(person, name) for name in columns} for person in people]
    paragraphs = session.scalars(select(Paragraph).filter_by(meeting_id=meeting.id)).all()
    for row in (*paragraphs, *people, minutes):
        session.delete(row)
    file = files.render_and_store(session, PROTOKOLL, context, actor=None, filename="protokoll.docx")
    return SampleMinutes(file, attendance, list_signers(facts))
