"""Plays the demonstration's meetings through the services, each on its own days."""

from collections.abc import Callable, Mapping
from datetime import date, time, timedelta
from functools import partial

from sqlalchemy import update

from app.association.accounts.models import Person
from app.association.register.domain.records import RecordDirection
from app.association.register.services import cases as register_cases
from app.association.register.services import records as register_records
from app.decisions.notice_board import queries as notice_board_queries
from app.decisions.notice_board.services import postings
from app.decisions.notice_board.services.take_down import confirm_stayed_up, needs_confirmation, take_down_due_notices
from app.devtools.demo import between, budgeting, frozen_on, governing, meeting_events, office_day
from app.devtools.demo.applications import ApplicationPlayer
from app.devtools.demo.people import Cast, build_actor
from app.devtools.demo.plans import DemoItem, DemoMeeting
from app.devtools.seed_files import one_page_pdf
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.core.days import next_working_day, working_day_on_or_before
from app.kernel.database import db
from app.kernel.mail.outbox import OutboxMessage
from app.meetings.agenda import services as agenda_services
from app.meetings.agenda.domain.items.agenda import ItemKind
from app.meetings.agenda.domain.meeting.states import MeetingState
from app.meetings.agenda.models import Meeting
from app.meetings.agenda.services.annexes import annex_files
from app.meetings.agenda.services.items import agenda
from app.meetings.agenda.services.summons import send_summons
from app.meetings.minutes import queries as minutes_queries
from app.meetings.minutes import services as minutes
from app.meetings.minutes.domain.terms import AttestationMethod
from app.meetings.minutes.models import MinutesVersion, Paragraph
from app.meetings.minutes.services import Proof
from app.meetings.minutes.services.attendance.roll_call import set_distance
from app.meetings.minutes.services.decision.decision_clauses import list_typed_clauses
from app.meetings.minutes.services.decision.rulings import confirm_text
from app.meetings.minutes.services.lifecycle import open_and_close
from app.meetings.minutes.services.locking import minutes_lock
from app.meetings.minutes.services.paragraphs import paragraph_edits
from app.meetings.minutes.services.signatures import officers
from app.meetings.signing import services as signing

_S = MeetingState
_ORDER = list(MeetingState)
ENDS, CLOSED = time(15), time(14, 30)
_PRESIDIUM_STARTS = time(13)
_ORDINARY = DemoMeeting(0, _S.PLANNED, ())
PAPER_BEFORE = timedelta(days=60)  # older minutes were signed on paper
CLOSING_TEXTS = {  # of the fixed §§ that come from the agenda with only a heading
    "Informationsärenden": "Förbundschefen informerar om kön till samverkansteamen och om läget i insatserna.",
    "Övriga frågor": "Inga övriga frågor har anmälts.",
}


class Player:
    """Plays one meeting after the other with the same cast.

    Unless ``is_detailed``, it takes the shortest way through the services, and leaves a shorter log.
    """

    def __init__(self, cast: Cast, *, is_detailed: bool = True) -> None:
        self.is_detailed = is_detailed
        self.session, self.cast = cast.session, cast
        self.desk = ApplicationPlayer(cast)
        self.today = clock.today()
        self._last: date | None = None

    def play(self, demo: DemoMeeting, *, sends_decisions: bool = True) -> None:
        """Play a meeting up to its state."""
        day = self.next_day(demo.days + demo.moved_by)
        with frozen_on(min(day, clock.today()) - timedelta(days=60), 10):
            meeting = self.plan(day, demo)
        if demo.upto is _S.CANCELLED:
            reason = "För få ärenden är färdiga. De tas upp vid nästa sammanträde."
            send_summons.cancel_meeting(**self.cast.on(meeting), reason=reason)
            return
        is_signed = _ORDER.index(demo.upto) >= _ORDER.index(_S.ATTESTED)
        signed_on = office_day(day + timedelta(days=demo.signed_after)) if is_signed else None
        # On the way to each state: so many days after the meeting, at an hour, this is done.
        stages: list[tuple[MeetingState, int, int, Callable[[Meeting], object]]] = [
            (_S.DRAFTING, -20, 10, partial(self._write_agenda, demo)),
            (_S.SUMMONED, -10, 13, self.summon),
            (_S.IN_SESSION, 0, 12 if demo.is_presidium else 8, partial(self.open, signed_on=signed_on)),
            (_S.MINUTES_DRAFTING, 0, 13, partial(self._decide, demo)),
            (_S.FROZEN, 3, 9, self.freeze),
            (_S.ATTESTED, demo.signed_after, 10, self.attest),
            (_S.POSTED, demo.signed_after + 1, 10, self.post),
            (_S.FINAL, 40, 10, self.take_down),
        ]
        if demo.has_replies:
            stages.insert(2, (_S.SUMMONED, -6, 9, partial(between.reply_to_summons, self.cast)))
        for state, days, hour, act in stages:
            if _ORDER.index(state) <= _ORDER.index(demo.upto):
                with frozen_on(day + timedelta(days=days), hour):
                    act(meeting)
        if demo.upto is _S.FROZEN:  # only the secretary has signed
            with frozen_on(day + timedelta(days=4), 10):
                self.sign(self.version(meeting), self.cast.director.person_id)
        if is_signed:
            for key in demo.applications if sends_decisions else ():
                self.desk.play_after_decision(key, day + timedelta(days=demo.signed_after + 2))
            self.mark_emails_sent()

    def next_day(self, days: int) -> date:
        """Pick and remember the next meeting's working day, ``days`` from today."""
        target_day = self.today + timedelta(days=days)
        day = working_day_on_or_before(target_day) if days else target_day
        if self._last is not None and day <= self._last:  # long holidays lead to the same day
            day = next_working_day(target_day)
        self._last = day
        return day

    def plan(self, day: date, demo: DemoMeeting = _ORDINARY) -> Meeting:
        return agenda_services.create_meeting(
            **self.cast.office,
            body_id=self.cast.groups["presidium" if demo.is_presidium else "board"].id,
            held_on=day,
            starts_at=_PRESIDIUM_STARTS if demo.is_presidium else demo.starts_at,
            ends_at=ENDS,
            place=demo.place,
            digital_link=demo.digital_link,
            is_remote=bool(demo.distance_basis),
            convener_id=self.cast.people["ingrid"].id,
        )

    def _write_agenda(self, demo: DemoMeeting, meeting: Meeting) -> None:
        """Put the matters on the agenda, each with its case and a paper."""
        for item in demo.items:
            if item.application:
                self.desk.put_on_agenda(item.application, meeting)
            else:
                self._add_agenda_item(meeting, item)
        if demo.budget_year:
            budgeting.bring_before_board(self.cast, meeting, demo.budget_year, self.today)
        if demo.governs:
            governing.bring_before_board(self.cast, meeting)
        if demo.takes_up_waiting:
            meeting_events.take_up_waiting(self.cast, meeting)

    def _add_agenda_item(self, meeting: Meeting, item: DemoItem) -> None:
        added = agenda.add_item(
            **self.cast.on(meeting),
            heading=item.heading,
            kind=item.kind,
            background=item.background,
            presenter=self.cast.director.name,
            clauses=item.proposal,
            case_id=self._open_case(item),
        )
        annex_files.add_annex(
            **self.cast.on(meeting),
            item_id=added.id,
            filename=f"{item.heading.replace(' ', '-').replace(',', '').lower()}.pdf",
            content=one_page_pdf(item.heading),
            title=item.heading,
        )

    def _open_case(self, item: DemoItem) -> int | None:
        if not item.case:
            return None
        case = register_cases.open_case(
            **self.cast.office,
            heading=item.case,
            counterpart=item.counterpart,
            responsible_id=self.cast.director.person_id,
        )
        if item.counterpart:
            register_records.register_record(
                **self.cast.office,
                case_id=case.id,
                direction=RecordDirection.IN,
                counterpart=item.counterpart,
                content=item.case,
            )
        return case.id

    def summon(self, meeting: Meeting) -> None:
        """Send the summons; its mails count as sent, for the addresses are invented."""
        send_summons.send_summons(**self.cast.on(meeting), after_version=0, late_accepted=True)
        self.mark_emails_sent()

    def mark_emails_sent(self) -> None:
        """Mark all queued e-mail as sent, since the addresses are invented."""
        self.session.execute(
            update(OutboxMessage).where(OutboxMessage.sent_at.is_(None)).values(sent_at=clock.now(), attempts=1)
        )

    def open(self, meeting: Meeting, signed_on: date | None = None) -> None:
        """Open the meeting, and appoint its chair, secretary and attester. ``signed_on`` is the day they will sign."""
        open_and_close.open_meeting(**self.cast.on(meeting))
        attestation_on = signed_on or office_day(meeting.held_on + timedelta(days=7), later=True)
        attestation_time = time(11)
        if meeting.held_on == self.today and not self.is_detailed:  # a visitor signs at once
            attestation_on = self.today
            attestation_time = ENDS
        rows = self.cast.attendance(meeting)
        officers.set_duties(
            **self.cast.on(meeting),
            chair_id=rows["ingrid"],
            secretary_id=rows["helena"],
            attester_ids=[rows["karin"]],
            attestation_place="på kansliet",
            attestation_on=attestation_on,
            attestation_time=attestation_time,
        )

    def _decide(self, demo: DemoMeeting, meeting: Meeting) -> None:
        """Let the office write what the board decides about applications, and close the meeting."""
        for key in demo.applications:
            self.desk.record_ruling(key)
        if demo.distance_basis:
            set_distance(**self.cast.on(meeting), basis=demo.distance_basis)
        meeting_events.play_meeting_events(self.cast, meeting, demo)
        self.close(meeting, {item.heading: "\n".join(item.dispatch_to) for item in demo.items})

    def close(self, meeting: Meeting, sent: Mapping[str, str] | None = None) -> None:
        """Let the board decide as proposed, and close the meeting."""
        if self.is_detailed:
            self.decide_as_proposed(meeting, sent)
        else:
            for row in minutes_queries.list_paragraphs(self.session, meeting.id):
                if row.heading in CLOSING_TEXTS:
                    self._confirm(meeting, row, CLOSING_TEXTS[row.heading])
        open_and_close.close_meeting(**self.cast.on(meeting), closed_at=CLOSED)

    def decide_as_proposed(
        self, meeting: Meeting, sent: Mapping[str, str] | None = None, backgrounds: Mapping[str, str] | None = None
    ) -> None:
        """Confirm every §. ``sent`` (recipients of extracts, a line each) and ``backgrounds`` go by heading."""
        for row in minutes_queries.list_paragraphs(self.session, meeting.id):
            background = (backgrounds or {}).get(row.heading, row.background)
            self._confirm(meeting, row, background, (sent or {}).get(row.heading, ""))

    def _confirm(self, meeting: Meeting, row: Paragraph, background: str, dispatch_to: str = "") -> None:
        paragraph_edits.save_paragraph(
            **self.cast.on(meeting),
            paragraph_id=row.id,
            version=row.version_id,
            heading=row.heading,
            background=background,
            clauses=list_typed_clauses(self.session, row) if row.clauses else _decision_without_proposal(row),
            dispatch_to=dispatch_to,
            confirmed=True,
        )
        confirm_text(**self.cast.on(meeting), paragraph_id=row.id)

    def freeze(self, meeting: Meeting) -> None:
        """Freeze the minutes."""
        minutes_lock.freeze_minutes(**self.cast.on(meeting))

    def version(self, meeting: Meeting) -> MinutesVersion:
        """Return the frozen minutes."""
        return db.require(minutes_queries.find_current_version(self.session, meeting.id))

    def attest(self, meeting: Meeting) -> None:
        """Let every signer sign: on paper for older minutes, otherwise in Klubba."""
        version = self.version(meeting)
        if clock.today() >= self.today - PAPER_BEFORE:
            for signer in version.signers:
                self.sign(version, signer.person_id)
            return
        sheets = [[signer] for signer in version.signers] if self.is_detailed else [list(version.signers)]
        for signers in sheets:
            names = ", ".join(signer.name for signer in signers)
            signing.register_paper(
                **self.cast.office,
                version_id=version.id,
                person_ids=[signer.person_id for signer in signers],
                attested_on=clock.today(),
                filename="underskrift.pdf",
                content=one_page_pdf(f"Underskrift: {names}"),
                sha256=version.sha256,
            )

    def sign(self, version: MinutesVersion, person_id: int) -> None:
        """Sign the minutes in the tool as a person, with an assumed two-factor proof."""
        proof = Proof(AttestationMethod.IN_TOOL, clock.today(), assurance="password_totp")
        minutes.sign_version(
            self.session,
            actor=build_actor(self.session.get_one(Person, person_id), Role.REGULAR),
            version_id=version.id,
            person_id=person_id,
            sha256=version.sha256,
            proof=proof,
        )

    def finish(self, meeting: Meeting, *, attested_on: date) -> None:
        """Freeze, sign, post and wait until the appeal period is over."""
        steps = (0, self.freeze), (0, self.attest), (1, self.post), (40, self.take_down)
        for days, act in steps:
            with frozen_on(attested_on + timedelta(days=days), 10 if days else 9):
                act(meeting)

    def post(self, meeting: Meeting, paragraph_id: int | None = None) -> None:
        """Put the notice, or that of one §, up on the members' boards."""
        for board in notice_board_queries.list_missing_boards(self.session, meeting.id, paragraph_id):
            postings.register_postings(
                **self.cast.office,
                meeting_id=meeting.id,
                board_ids=[board.id],
                posted_on=clock.today(),
                paragraph_id=paragraph_id,
            )

    def take_down(self, _meeting: Meeting) -> None:
        """Take down every notice whose appeal period is over, for any meeting."""
        take_down_due_notices(self.session)
        for posting in notice_board_queries.list_active_postings(self.session):
            if needs_confirmation(self.session, posting):
                meeting_id = posting.minutes_version.meeting_id
                confirm_stayed_up(**self.cast.office, meeting_id=meeting_id, posting_id=posting.id)


def _decision_without_proposal(row: Paragraph) -> list[str]:
    """Return what the board decides where the summons had no proposal."""
    if row.kind not in {ItemKind.DECISION, ItemKind.ELECTION}:
        return []
    return ["anteckna informationen till protokollet"]
