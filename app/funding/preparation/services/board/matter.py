"""An application as a matter before the board.

Meetings treat applications, budgets and documents alike. ``ApplicationMatter`` translates between the two sides:

    what meetings know                              what the application keeps
    ``stage``: waiting, on the agenda, decided      ``state``, which has more steps
    ``MatterRuling``: verdict, terms, att-satser    ``Ruling``, with amounts by year; once stored, its *decision*
    ``DecisionRecorded``: the signed §              a copy of it, its *paragraph*

In the usual case it is called in this order:

       method           when                                          the state afterwards
    1. ``on_placed``    the application is put on an agenda           on the agenda
    2. ``check_ruling`` a ruling is entered, frozen or signed         unchanged
    3. ``on_signed``    any § about it is signed, and is copied       on the agenda, if this § decides it
    4. ``on_adopted``   the § grants or rejects it                    decided
       ``on_returned``  or the § tables it, or refers it back         ready for the board, or registered

``on_decided_between_meetings`` replaces steps 1, 3 and 4 for a delegate's decision. ``on_revised`` changes a decision.
These events come first in the class. The rest answers questions about the application, in groups with a heading each.
"""

from collections.abc import Mapping, Sequence
from dataclasses import replace
from datetime import date
from typing import TYPE_CHECKING

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.register.domain.matters import DecisionRecorded
from app.association.register.domain.rulings import FrameUse, MatterRuling, MatterStage, TermField, Terms, Verdict
from app.association.register.domain.wording import list_wordings
from app.decisions.matters.queries import describe_shared, shared_paragraphs
from app.decisions.matters.services import Effect, Matter
from app.funding.applications import notifications, services
from app.funding.applications import queries as application_queries
from app.funding.applications.domain.states import UNDECIDED, ApplicationEvent, ApplicationState
from app.funding.applications.models import Application
from app.funding.payments.services import adjustments
from app.funding.preparation import queries as preparation_queries
from app.funding.preparation.services.board import agenda, early_decision
from app.funding.preparation.services.opinions import rounds
from app.funding.rulings import queries
from app.funding.rulings.domain import terms as ruling_terms
from app.funding.rulings.domain.ruling import OUTCOMES, Ruling, Subject
from app.funding.rulings.queries.agenda import find_placement
from app.funding.rulings.queries.frame import list_frame_uses
from app.funding.rulings.queries.invariants import list_money_violations
from app.funding.rulings.queries.warnings import list_ruling_cautions
from app.funding.rulings.services import decisions, proposals, revisions
from app.kernel.core import clock
from app.kernel.core.actor import Actor
from app.kernel.core.errors import DomainError

if TYPE_CHECKING:
    from app.funding.rulings.models import RecordedDecision

_STAGES = {
    ApplicationState.READY_FOR_BOARD: MatterStage.WAITING,
    ApplicationState.ON_AGENDA: MatterStage.ON_AGENDA,
    ApplicationState.DECIDED: MatterStage.DECIDED,
    ApplicationState.CLOSED: MatterStage.DECIDED,
    ApplicationState.WITHDRAWN: MatterStage.ENDED,
    ApplicationState.DISMISSED: MatterStage.ENDED,
}


def find_application_matter(session: Session, case_id: int) -> Matter | None:
    application = application_queries.find_application_for_case(session, case_id)
    return ApplicationMatter(session, application) if application else None


class ApplicationMatter(Matter):
    needs_meeting = False  # unlike a budget, it can be decided by a delegate or per capsulam

    def __init__(self, session: Session, application: Application) -> None:
        super().__init__(session, application_queries.get_case_id(application))
        self.application = application

    # Events, from the agenda to the signed decision.

    def call_up(self, actor: Actor, meeting_id: int) -> None:
        """Store the brief, and put the application on a meeting's agenda with its papers."""
        session, application = self.session, self.application
        briefs = [] if application.is_board_initiated else [agenda.make_brief_paper(session, actor, application)]
        agenda.put_on_agenda(
            session,
            actor=actor,
            application_id=application.id,
            meeting_id=meeting_id,
            background=agenda.build_default_background(session, application),
            papers=(*briefs, *agenda.list_application_papers(session, application)),
        )

    def on_placed(self, actor: Actor | None, held_on: date) -> None:
        """Note the meeting's date, close the group's finished round, and mark the application as on the agenda.

        No request for completion is open: it would have kept the application off the agenda, or has been withdrawn.
        """
        if proposal := queries.find_proposal(self.session, self.application.id):
            proposal.meeting_on = held_on
        if self._has_group_position():
            rounds.close_round(self.session, actor=actor, application_id=self.application.id, is_on_agenda=True)
        if self.application.state is ApplicationState.READY_FOR_BOARD:
            services.advance_application(
                self.session,
                actor,
                self.application,
                ApplicationEvent.PUT_ON_AGENDA,
                f"lade ärendet på dagordningen den {held_on.isoformat()}",
                proposal_made=True,
                completion_open=False,
            )

    def on_left(self, actor: Actor | None) -> None:
        """Let the application wait for the board again, since it was taken off the agenda."""
        if proposal := queries.find_proposal(self.session, self.application.id):
            proposal.meeting_on = None
        log_text = "tog ärendet från dagordningen; det är åter klart för styrelsen"
        services.advance_application(self.session, actor, self.application, ApplicationEvent.TAKE_OFF_AGENDA, log_text)

    def on_signed(self, signed: DecisionRecorded, *, is_decisive: bool) -> None:
        """Record the §. If it is the one that decides, the application then waits only for its ruling."""
        settles_it = is_decisive and self.stage is not MatterStage.DECIDED  # or it is a revision, for ``on_revised``
        decisions.record_paragraph(self.session, self.application, signed, settles_application=settles_it)
        if settles_it:
            self._advance_to_agenda(None, signed.meeting_on)

    def _advance_to_agenda(self, actor: Actor | None, held_on: date) -> None:
        """Bring the state up to "on the agenda", the only one from which a meeting can decide an application.

        Usually it is already there, and nothing changes. But the board may decide an application that the group is
        still preparing. Its state then goes from "in preparation" through "ready for the board" to "on the agenda".
        """
        if self.stage is MatterStage.PREPARING:
            early_decision.end_preparation(self.session, actor, self.application)
        self.on_placed(actor, held_on)

    def on_adopted(self, actor: Actor | None, ruling: MatterRuling, signed: DecisionRecorded) -> None:
        """Record the grant or the rejection on the application."""
        self._apply(actor, ruling, signed)

    def on_returned(self, actor: Actor | None, ruling: MatterRuling, signed: DecisionRecorded) -> None:
        """Record that the application is tabled or referred back."""
        self._apply(actor, ruling, signed)

    def _apply(self, actor: Actor | None, ruling: MatterRuling, signed: DecisionRecorded) -> None:
        """Store the ruling, which makes the application decided, or lets it wait again if it is postponed."""
        paragraph = self._ensure_ready_for_ruling(actor, ruling, signed)
        decisions.apply_ruling(self.session, actor, self.application, self._to_application_ruling(ruling), paragraph)
        # The office may have released unused money from the grant. If the grant is now lower, that may no longer fit.
        adjustments.void_releases_after_decision(self.session, self.case_id)

    def _ensure_ready_for_ruling(
        self, actor: Actor | None, ruling: MatterRuling, signed: DecisionRecorded
    ) -> RecordedDecision:
        """Make sure that the § is copied and the state is "on the agenda", and return the copy.

        Usually ``on_signed`` has just done both, and this changes nothing. It is needed when a § decided nothing at
        its signing and got its ruling later, by a rättelse for example.
        """
        paragraph = decisions.record_paragraph(self.session, self.application, signed, settles_application=True)
        was_in_preparation = self.stage is MatterStage.PREPARING
        self._advance_to_agenda(actor, signed.meeting_on)
        if was_in_preparation and not ruling.verdict.postpones:
            # Ending the preparation discards the applicant's unsent changes, so the amounts may be others now.
            self.check_ruling(ruling)
        return paragraph

    def on_decided_between_meetings(
        self, actor: Actor | None, ruling: MatterRuling, decision: DecisionRecorded
    ) -> None:
        """Record a decision by a delegate, or by the board per capsulam."""
        session, application = self.session, self.application
        if self._has_group_position():
            rounds.close_round(session, actor=actor, application_id=application.id)
        recorded = decisions.record_paragraph(session, application, decision, settles_application=True)
        decisions.apply_ruling(
            session, actor, application, self._to_application_ruling(ruling), recorded, logged_as="beslutet"
        )
        adjustments.void_releases_after_decision(session, self.case_id)

    def on_revised(
        self, actor: Actor | None, ruling: MatterRuling, signed: DecisionRecorded, *, clauses: Sequence[str], cause: str
    ) -> None:
        """Replace the decision in effect, after a rättelse or a new decision."""
        session, application = self.session, self.application
        new_ruling = self._to_application_ruling(ruling)
        revisions.check_revision(session, application, new_ruling)
        paragraph = decisions.record_paragraph(session, application, signed, settles_application=False)
        revisions.revise_decision(session, actor, application, new_ruling, paragraph, clauses=clauses, cause=cause)

    def lock(self) -> None:
        self.session.flush()
        self.session.refresh(self.application, with_for_update={"of": Application})

    # What the application is called, and how far it has come.

    @property
    def title(self) -> str:
        return f"{'insatsen' if self.application.is_board_initiated else 'ansökan'} {self.application.name}"

    @property
    def own_name(self) -> str:
        return self.application.name

    @property
    def names(self) -> tuple[str, ...]:
        """The names that a rättelse may correct in the text of a § without changing the decision.

        The applicant's name is one of them only if the ruling has no field for it.
        """
        names = tuple(filter(None, [self.application.name, *self.application.former_names]))
        return names if self._revision_fields else (self.application.applicant, *names)

    @property
    def path(self) -> str:
        return f"/ansokningar/{self.application.id}"

    @property
    def submitted_on(self) -> date | None:
        return clock.local_date(self.application.submitted_at) if self.application.submitted_at else None

    @property
    def stage(self) -> MatterStage:
        """The application's state, in the few steps that all matters share."""
        if self.application.moved_in or self.application.declined_on:
            return MatterStage.ENDED
        if self._has_group_position():
            return MatterStage.WAITING
        return _STAGES.get(self.application.state, MatterStage.PREPARING)

    def _has_group_position(self) -> bool:
        """Return whether the group has taken its position and the round only needs closing."""
        if self.application.state is not ApplicationState.IN_PREPARATION:
            return False
        latest_round = preparation_queries.find_latest_round(self.session, self.application.id)
        return latest_round is not None and latest_round.open and latest_round.position is not None

    @property
    def accepts_ruling(self) -> bool:
        """The board may decide any application that has come in, prepared or not."""
        return self.is_undecided or super().accepts_ruling

    @property
    def is_undecided(self) -> bool:
        return self.application.state in UNDECIDED

    @property
    def is_prepared(self) -> bool:
        """Whether nothing is awaited from the applicant or the group. Only then may a delegate decide."""
        if application_queries.find_open_completion_request(self.session, self.application.id):
            return False
        is_before_board = self.stage in {MatterStage.WAITING, MatterStage.ON_AGENDA}
        return is_before_board or self.application.state is ApplicationState.REGISTERED

    def is_decided_by(self, body_id: int) -> bool:
        return body_id == self.application.delegated_body_id or super().is_decided_by(body_id)

    # Entering and checking a ruling.

    def find_proposed_ruling(self) -> MatterRuling | None:
        """Return the office's proposal for a decision."""
        proposal = queries.find_proposal(self.session, self.application.id)
        return self._to_matter_ruling(queries.read_ruling(proposal)) if proposal else None

    def find_changed_proposal(self) -> MatterRuling | None:
        """Return the office's proposal, if it has been changed since it was put on the agenda."""
        placement = find_placement(self.session, self.application)
        if placement is None or not placement.differs:
            return None
        return self._to_matter_ruling(queries.read_ruling(placement.proposal))

    @property
    def verdict_labels(self) -> Mapping[Verdict, str]:
        return {Verdict.ADOPT: "Bevilja", Verdict.REJECT: "Avslå"}

    @property
    def fields(self) -> tuple[TermField, ...]:
        """The fields in which the secretary enters the terms: amounts, conditions, reasons and so on."""
        lines = queries.list_applied_lines(self.session, self.application.id)
        return (*ruling_terms.list_fields(self._subject, lines), *self._revision_fields)

    @property
    def _revision_fields(self) -> tuple[TermField, ...]:
        """The applicant, the start and a file's amounts. Once it is decided, only a new ruling can correct them.

        An extension or a change has no such field, since it inherits from its initiative.
        """
        is_revisable = self.stage is MatterStage.DECIDED and self.application.extends_id is None
        if not is_revisable:
            return ()
        line, *others = queries.list_applied_lines(self.session, self.application.id)
        is_typed = self.application.is_received_file and not (others or self.application.is_board_initiated)
        return ruling_terms.list_revision_fields(self._subject, line.years if is_typed else {})

    def build_ruling(self, verdict: Verdict, terms: Terms) -> MatterRuling:
        """Build a ruling, with its att-satser, from the values of ``fields``.

        The corrected facts are left out if they are unchanged, unless the decision in effect states them.
        """
        in_effect = queries.find_decision_in_effect(self.session, self.application.id)
        corrected = self._to_matter_ruling(queries.read_ruling(in_effect)).terms if in_effect else {}
        stated = dict(terms)
        for field in self._revision_fields:
            if terms.get(field.name) in {None, field.default} and field.name not in corrected:
                stated.pop(field.name, None)
        return self._reword(MatterRuling(verdict, stated))

    def check_ruling(self, ruling: MatterRuling) -> None:
        """Raise if the ruling is outdated, invalid or not allowed as a revision."""
        # If the application has changed since the ruling was entered, the same terms may now grant other amounts.
        reworded = self._reword(ruling)
        if not (reworded.has_same_effect(ruling) and ruling_terms.shows_amounts(ruling, reworded)):
            raise DomainError("matter.outdated")
        application_ruling = self._to_application_ruling(ruling)
        try:
            checked = proposals.validate_proposed_ruling(self.session, self.application, application_ruling)
        except DomainError as error:
            if error.field == "kind":  # only the office's proposal form has that field
                error.field = None
            raise
        if self.stage is MatterStage.DECIDED:
            revisions.check_revision(self.session, self.application, checked)

    def summarize(self, ruling: MatterRuling) -> str:
        """Compare the total granted with the total applied for, in a sentence."""
        lines = queries.list_applied_lines(self.session, self.application.id)
        return ruling_terms.summarize(self._to_application_ruling(ruling), lines)

    def list_cautions(self, ruling: MatterRuling) -> list[str]:
        lines = queries.list_applied_lines(self.session, self.application.id)
        cautions = list_ruling_cautions(self.session, self.application, self._to_application_ruling(ruling), lines)
        if self.is_undecided and self.application.has_unchecked_background:
            cautions.append("ansökan har rättats sedan rubriken eller bakgrunden skrevs om. Kontrollera texten.")
        return cautions

    def list_frame_uses(self, ruling: MatterRuling) -> list[FrameUse]:
        """List the amounts that the ruling would take from each year's funds for applications."""
        return list_frame_uses(self.session, self.application, self._to_application_ruling(ruling))

    def approve_numbers(self, actor: Actor, ruling: MatterRuling, reason: str) -> None:
        """Record that numbers in the ruling's texts only look like personnummer."""
        place = notifications.get_screening_place(self.application)
        services.approve_false_positives(
            self.session, actor=actor, place=place, where="beslutet", texts=ruling.terms, reason=reason
        )

    # The decision in effect, for rättelser and the audit.

    def find_ruling_in_effect(self, record_id: int) -> MatterRuling | None:
        """Return the grant or rejection in effect, if it comes from the § with this record in the register."""
        decision = queries.find_decision_in_effect(self.session, self.application.id)
        if decision is None or decision.record_id != record_id or decision.kind not in OUTCOMES:
            return None
        current, *former = self._list_wordings(queries.read_ruling(decision))
        # Choose the wording that the signed § has, since a rättelse quotes and protects its att-satser.
        if former and (recorded := queries.find_decision_with_paragraph(self.session, self.application.id)):
            signed_decision, paragraph = recorded
            signed_clauses = set(queries.get_clauses(signed_decision, paragraph))
            return max([current, *former], key=lambda wording: len(signed_clauses.intersection(wording.clauses)))
        return current

    def list_effects(self) -> list[Effect]:
        """Return the ruling in effect with its §, for the audit that compares them."""
        recorded = queries.find_decision_with_paragraph(self.session, self.application.id)
        if recorded is None:
            return []
        decision, paragraph = recorded
        if decision.kind not in OUTCOMES and self.stage is MatterStage.ENDED:
            return []  # nothing rests on a postponement of an application that has ended
        ruling = self._to_matter_ruling(queries.read_ruling(decision))
        ground = queries.find_ground(self.session, decision)
        return [Effect(paragraph.record_id, ruling, ground, tuple(paragraph.clauses))]

    def list_violations(self) -> list[tuple[str, str]]:
        return list_money_violations(self.session, self.application)

    # A § without a usable ruling, such as one that an earlier release stored as plain text. Its ruling is found by
    # comparing its att-satser with those of likely rulings, in each *wording* that a release has given them.

    def list_printed_rulings(self) -> list[MatterRuling]:
        """List each wording of the decision stored with the application. A signed text is compared with them."""
        stated = queries.find_decision(self.session, self.application.id)
        return self._list_wordings(queries.read_ruling(stated)) if stated else []

    def list_worded_rulings(self) -> list[MatterRuling]:
        """List those wordings, and then those of the office's proposal. A text not yet signed may be either."""
        proposal = queries.find_proposal(self.session, self.application.id)
        proposed = self._list_wordings(queries.read_ruling(proposal)) if proposal else []
        return [*self.list_printed_rulings(), *proposed]

    def _list_wordings(self, ruling: Ruling) -> list[MatterRuling]:
        """Return the ruling as it is worded now, and as earlier releases did if that differs."""
        current = self._to_matter_ruling(ruling)
        return [replace(current, clauses=clauses) for clauses in list_wordings(current.clauses, ruling.reasons)]

    def await_ruling(self, signed: DecisionRecorded | None) -> None:
        """Store nothing: ``on_signed`` has recorded the §, and ``find_awaiting`` sees that it has no ruling."""

    def find_awaiting(self) -> DecisionRecorded | None:
        """Return the signed § whose ruling two people have yet to enter."""
        if self.stage is not MatterStage.ON_AGENDA:
            return None
        paragraph = queries.find_paragraph_awaiting_ruling(self.session, self.application)
        if paragraph is None:
            link = (
                shared_paragraphs.find_shared(self.session, self.case_id)
                if self.application.is_board_initiated
                else None
            )
            return describe_shared(self.session, link) if link and not link.applied_at else None
        body_id = self.application.delegated_body_id or organisation.get_board(self.session).id
        return DecisionRecorded(
            self.case_id,
            paragraph.record_id,
            paragraph.meeting_on,
            body_id,
            paragraph.body_name,
            paragraph.paragraph_label,
            tuple(paragraph.clauses),
            text_only=True,
        )

    # Translation between the meeting's ``MatterRuling`` and the application's ``Ruling``.

    def _to_application_ruling(self, ruling: MatterRuling) -> Ruling:
        lines = queries.list_applied_lines(self.session, self.application.id)
        return ruling_terms.from_terms(ruling.verdict, ruling.terms, self._subject, lines)

    def _to_matter_ruling(self, ruling: Ruling) -> MatterRuling:
        return queries.build_matter_ruling(self.session, self.application, ruling)

    def _reword(self, ruling: MatterRuling) -> MatterRuling:
        """Return the ruling as its verdict and terms would be worded for the application as it is now."""
        return self._to_matter_ruling(self._to_application_ruling(ruling))

    @property
    def _subject(self) -> Subject:
        """The applicant, initiative and period that a ruling's att-satser name."""
        return queries.build_subject(self.application)
