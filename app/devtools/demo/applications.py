"""Plays the demonstration's applications through the services, each on its own days."""

from collections.abc import Iterable, Mapping
from dataclasses import replace
from datetime import date, timedelta
from typing import Any

from app.association.register.domain.matters import MatterPaper
from app.devtools.demo import ApplicationArgs, budgeting, frozen_on, office_day
from app.devtools.demo.people import Cast, build_actor
from app.devtools.demo.plans import Plan, load_application_plans
from app.devtools.seed_applications import VAGEN_VIDARE, Answers, build_answers
from app.devtools.seed_files import one_page_pdf
from app.funding.agreements import services as agreement_services
from app.funding.agreements.domain.states import SignedBy
from app.funding.agreements.queries.drafts import read_terms
from app.funding.applications.domain.access import WriterPart
from app.funding.applications.domain.states import ApplicationOutcome, DecisionKind, Stance
from app.funding.applications.models import Application, Preparation
from app.funding.applications.services import Colleague
from app.funding.applying.services import completions, drafts, invitations, submissions
from app.funding.calls import services as call_services
from app.funding.calls.services import CallFacts
from app.funding.casework.services import intake
from app.funding.initiatives import queries as initiatives
from app.funding.initiatives import services as initiative_services
from app.funding.preparation import queries as rounds
from app.funding.preparation.domain import Ground
from app.funding.preparation.services.board import agenda, briefs
from app.funding.preparation.services.group_meeting import meetings
from app.funding.preparation.services.opinions import member_opinions
from app.funding.preparation.services.opinions import rounds as round_services
from app.funding.rulings import queries as rulings
from app.funding.rulings.domain.ruling import Cell, Ruling, get_full_amounts
from app.funding.rulings.services import frame, letters, proposals
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role
from app.kernel.core.days import working_day_on_or_after, working_day_on_or_before
from app.kernel.database import db
from app.kernel.text.rich.rich_text import RichText
from app.meetings.agenda.models import Meeting
from app.meetings.minutes.queries import list_open_treatments
from app.meetings.minutes.services import set_ruling

# Days after the submission; the proposal is ready before the agenda is written.
_REGISTERED, _ASSIGNED, _OPINIONS, _GROUP_MEETS, _READY, _PROPOSED = 1, 5, 12, 20, 22, 30
_CRITERIA = (
    "Minst två slags parter delar behovet.",
    "Målen går att följa upp.",
    "Insatsen når kvinnor och män lika.",
    "Det finns en plan för vad som händer efteråt.",
)
_REASONS = {
    Stance.GRANT: "Behovet är väl beskrivet och delas av flera parter.",
    Stance.GRANT_IN_PART: "Insatsen behövs, men lokalkostnaden bör rymmas hos sökanden.",
    Stance.REJECT: "Insatsen liknar ett arbete som redan pågår.",
}


class ApplicationPlayer:
    """Plays applications one after the other; meetings ask it for those on their agenda."""

    def __init__(self, cast: Cast) -> None:
        self.session, self.cast = cast.session, cast
        self.applicant = build_actor(cast.people["fatima"], Role.APPLICANT)
        self.today = clock.today()
        self.plans = load_application_plans(self.today)
        self.made: dict[str, Application] = {}
        self.open_call_id: int | None = None

    def set_up_frames_and_calls(self, earlier_year: int) -> None:
        """Set the years' frames, and publish one open and one closed call."""
        for year in [earlier_year, *range(self.today.year, self.today.year + 4)]:
            ore = budgeting.get_frame(is_this_year=year == self.today.year)
            frame.set_frame(**self.cast.office, year=year, ore=ore, source=f"Verksamhetsplan och budget {year}")
        for title, opens, closes in (
            (f"Medel för insatser {self.today.year + 1}", -40, 35),
            (f"Medel för insatser {self.today.year}", -300, -240),
        ):
            facts = CallFacts(
                title=title,
                text="Parterna och andra som arbetar för förbundets målgrupp kan söka medel "
                "till insatser som ger samordnat stöd till arbete, studier och hälsa.",
                criteria=RichText.from_blocks([{"punkt": criterion} for criterion in _CRITERIA]),
                opens_on=self.today + timedelta(days=opens),
                closes_on=self.today + timedelta(days=closes),
                open_to_all=True,
            )
            call = call_services.create_call(**self.cast.office, facts=facts)
            call_services.publish_call(**self.cast.office, call_id=call.id)
            if closes > 0:
                self.open_call_id = call.id

    def play_pending_applications(self) -> None:
        """Play the applications not yet on an agenda: incomplete, in a group, new, a draft."""
        for key in ("trygg", "sparet", "forstudie", "kultur"):
            self.prepare(key)
        with frozen_on(working_day_on_or_before(self.today - timedelta(days=10))):
            self._create_shared_draft()

    def play_round(self) -> None:
        """Play three applications in the open call up to their group's meeting, which is today."""
        for key in ("kurs", "sprak", "skjuts"):
            plan = self.plans[key]
            received_on = office_day(self.today + timedelta(days=plan.submitted))
            application = self.write_and_submit(build_answers(plan.seed), received_on, call_id=self.open_call_id)
            with frozen_on(received_on + timedelta(days=_REGISTERED)):
                intake.register_application(**self.cast.about(application))
            round_ = self.assign_to_group(
                application, plan.group, self.today - timedelta(days=14), self.today, days_before=0
            )
            self._play_opinions(round_, plan, self.today - timedelta(days=4))

    def prepare(self, key: str, latest: date = date.max) -> Application:
        """Play an application from its draft to a proposal, as far as its plan goes."""
        plan = self.plans[key]
        received_on = office_day(min(self.today + timedelta(days=plan.submitted), latest))
        application = self.write_and_submit(build_answers(plan.seed), received_on, on_paper=plan.on_paper)
        self.made[key] = application
        if plan.asked:
            due_on = office_day(self.today + timedelta(days=5), later=True)
            with frozen_on(received_on + timedelta(days=2)):
                completions.request_completion(**self.cast.about(application), points=list(plan.asked), due_on=due_on)
        elif received_on + timedelta(days=_REGISTERED) <= self.today:
            self._play_preparation(application, plan, received_on)
        return application

    def write_and_submit(
        self, answers: Answers, received_on: date, *, on_paper: bool = False, call_id: int | None = None
    ) -> Application:
        """Write every page and submit; the office does it for what came on paper."""
        actor = self.cast.director if on_paper else self.applicant
        with frozen_on(received_on - timedelta(days=2)):
            application = self._write_draft(answers, actor, on_paper=on_paper, call_id=call_id)
        with frozen_on(received_on):
            scan = submissions.Scan("ansokan.pdf", one_page_pdf("Ansökan")) if on_paper else None
            submissions.submit_application(
                self.session,
                actor=actor,
                application_id=application.id,
                received_on=received_on if on_paper else None,
                scan=scan,
            )
        return application

    def _write_draft(
        self, answers: Answers, actor: Actor, *, on_paper: bool = False, call_id: int | None = None
    ) -> Application:
        application = drafts.create_draft(self.session, actor=actor, on_paper=on_paper, call_id=call_id)
        application_args = ApplicationArgs(session=self.session, actor=actor, application_id=application.id)
        for key, content in answers.items():
            drafts.save_section(**application_args, key=key, version=0, content=content)
        return application

    def _create_shared_draft(self) -> None:
        """Leave a draft that two people write on, with much still to answer."""
        plan = self.plans["kultur"]
        answers = build_answers(replace(plan.seed, name="Rörelse i vardagen"))
        partial_answers = {key: answers[key] for key in ("organisation", "contacts", "initiative", "need")}
        application = self._write_draft(partial_answers, self.applicant)
        person = self.cast.people["mikael"]
        invitation = invitations.invite(
            self.session,
            actor=self.applicant,
            application_id=application.id,
            colleague=Colleague(person.given_name, person.family_name, person.email, WriterPart.WRITE),
        )
        invitations.accept_invitation(self.session, actor=build_actor(person, Role.MEMBER), invitation=invitation)

    def _play_preparation(self, application: Application, plan: Plan, received_on: date) -> None:
        with frozen_on(received_on + timedelta(days=_REGISTERED)):
            intake.register_application(**self.cast.about(application))
        if plan.reserved:
            intake.set_reserved(**self.cast.about(application), reserved=True)
        if not plan.group:
            return
        meets = received_on + timedelta(days=_GROUP_MEETS)
        if plan.position is None:  # still ahead, even if holidays have moved the submission back
            meets = self.today + timedelta(days=plan.submitted + _GROUP_MEETS)
        meets = working_day_on_or_after(meets) if meets > self.today else working_day_on_or_before(meets)
        round_ = self.assign_to_group(application, plan.group, received_on + timedelta(days=_ASSIGNED), meets)
        self._play_opinions(round_, plan, received_on + timedelta(days=_OPINIONS))
        if plan.position is not None:
            present = [key for key, _ in plan.stances]
            self.record_group_position(application, plan.position, meets, present, share=plan.share)
            with frozen_on(received_on + timedelta(days=_READY)):
                round_services.close_round(**self.cast.about(application))
        if plan.proposal is not None:
            day = received_on + timedelta(days=_PROPOSED)
            self.propose(application, day, plan.proposal, share=plan.share, reasons=plan.reasons)

    def _play_opinions(self, round_: Preparation, plan: Plan, day: date) -> None:
        day = working_day_on_or_before(day)
        self.send_opinions(round_, plan.stances, day, plan.remarks)
        if plan.recused:
            opinion_args = self._build_opinion_args(round_, plan.recused)
            with frozen_on(day):
                member_opinions.submit_opinion(
                    self.session, **opinion_args, ground=Ground.PARTY, text="Organisationen är sökande."
                )

    def put_on_agenda(self, key: str, meeting: Meeting) -> None:
        """Put a prepared application on the agenda of a meeting, with its papers."""
        application = self.made.get(key) or self.prepare(key, clock.today() - timedelta(days=_PROPOSED))
        plan = self.plans.get(key)
        brief = briefs.make_brief(**self.cast.about(application))
        agenda.put_on_agenda(
            **self.cast.about(application),
            meeting_id=meeting.id,
            background=plan.seed.summary if plan else VAGEN_VIDARE["initiative"]["summary"],
            presenter=self.cast.director.name,
            papers=[MatterPaper(f"Beredningsunderlag, {application.name}", brief.id)],
        )

    def record_ruling(self, key: str) -> None:
        """Record the board's ruling on a demo application in its meeting's §."""
        application, plan = self.made[key], self.plans.get(key)
        kind = db.require(plan.decision) if plan else DecisionKind.GRANT
        amounts = self.compute_amounts(application, plan.share if plan else 100)
        requested_ruling = Ruling(kind, amounts=amounts, reasons=plan.reasons if plan else "")
        ruling = proposals.validate_proposed_ruling(self.session, application, requested_ruling)
        (treatment,) = list_open_treatments(self.session, db.require(application.case_id))
        set_ruling(
            **self.cast.on(treatment.meeting),
            paragraph_id=db.require(treatment.paragraph).id,
            ruling=rulings.build_matter_ruling(self.session, application, ruling),
        )

    def play_after_decision(self, key: str, day: date) -> None:
        """Send the letter; for a grant, sign the agreement and start and end it if due."""
        application = self.made[key]
        with frozen_on(day):
            letters.send_letter(**self.cast.about(application))
            if application.outcome is ApplicationOutcome.REJECTED:
                return
            self._draft_agreement(application)
            agreement_services.offer_agreement(**self.cast.about(application))
        signed = office_day(day + timedelta(days=10))
        with frozen_on(signed):
            agreement_services.sign_agreement(
                **self.cast.about(application),
                signed_on=signed,
                signed_by=SignedBy.ON_PAPER,
                filename="overenskommelse.pdf",
                content=one_page_pdf("Undertecknad överenskommelse"),
            )
        self._start_and_end_initiative(application)

    def _draft_agreement(self, application: Application) -> None:
        row = agreement_services.begin_agreement(**self.cast.about(application))
        terms = replace(
            read_terms(row),
            our_signatory=f"{self.cast.people['ingrid'].name}, ordförande",
            owner_signatory="Birger Norlander, förvaltningschef",
        )
        agreement_services.save_agreement(**self.cast.about(application), version=row.version_id, terms=terms)

    def _start_and_end_initiative(self, application: Application) -> None:
        """Start and end the initiative on its dates, as far as they have passed."""
        initiative = initiatives.find_initiative_for_application(self.session, application.id)
        if initiative is None:
            return
        begins = max(initiative.starts_on, initiative.grant.signed_on)  # rule AGR
        for day, service in (
            (office_day(begins, later=True), initiative_services.start_initiative),
            (initiative.ends_on, initiative_services.end_initiative),
        ):
            if day < self.today:
                with frozen_on(day):
                    service(**self.cast.office, initiative_id=initiative.id)

    def assign_to_group(
        self, application: Application, group: str, day: date, meets: date, *, days_before: int = 2
    ) -> Preparation:
        """Assign the application to a group; opinions are due ``days_before`` it meets."""
        with frozen_on(day):
            return round_services.assign_to_group(
                **self.cast.about(application),
                body_id=self.cast.groups[group].id,
                meets_on=meets,
                due_on=meets - timedelta(days=days_before),
            )

    def send_opinions(
        self,
        round_: Preparation,
        stances: Iterable[tuple[str, Stance]],
        day: date,
        remarks: Mapping[str, str] | None = None,
    ) -> None:
        """Let members send their organisations' opinions."""
        for key, stance in stances:
            partial_ore = round_.application.applied_ore * 3 // 4 // 100 * 100
            ore = partial_ore if stance is Stance.GRANT_IN_PART else None
            text = (remarks or {}).get(key, _REASONS[stance])
            opinion_args = self._build_opinion_args(round_, key)
            with frozen_on(day):
                member_opinions.submit_opinion(self.session, **opinion_args, stance=stance, ore=ore, text=text)

    def _build_opinion_args(self, round_: Preparation, key: str) -> dict[str, Any]:
        """Build the service arguments for a group member's own organisation's opinion."""
        self.session.expire(round_, ["opinions"])
        person = self.cast.people[key]
        own_opinion = next(
            opinion for opinion in round_.opinions if opinion.member_organisation.name == person.organisation
        )
        actor = build_actor(person, Role.MEMBER, round_.body_id)
        return {"actor": actor, "opinion_id": own_opinion.id}

    def record_group_position(
        self, application: Application, stance: Stance, day: date, present: Iterable[str], *, share: int = 100
    ) -> None:
        """Record the group's position on the application, and write its report."""
        round_ = db.require(rounds.find_open_round_for_update(self.session, application.id))
        partial_ore = application.applied_ore * share // 100 // 100 * 100
        with frozen_on(day):
            round_services.set_position(
                **self.cast.about(application),
                version=round_.version_id,
                stance=stance,
                ore=partial_ore if stance is Stance.GRANT_IN_PART else None,
                text=_REASONS[stance],
            )
            self._write_group_report(round_, present)

    def _write_group_report(self, round_: Preparation, present: Iterable[str]) -> None:
        """Write the group's report of the day."""
        meeting = round_.meeting
        if meeting is None:
            return
        names = [self.cast.people[key].name for key in present]
        meetings.save_meeting(
            **self.cast.office,
            meeting_id=meeting.id,
            version=meeting.version_id,
            held_on=meeting.held_on,
            place="Kansliet, Torggatan 3, Skellefteå",
            present="\n".join(names),
            absent=meeting.absent,
            other_points="Nästa möte hålls om sex veckor.",
        )
        meetings.make_report(**self.cast.office, meeting_id=meeting.id)

    def propose(
        self, application: Application, day: date, kind: DecisionKind, *, share: int = 100, reasons: str = ""
    ) -> None:
        """Write the proposal to the board."""
        with frozen_on(day):
            proposals.save_proposal(
                **self.cast.about(application),
                version=0,
                proposed_ruling=Ruling(kind, amounts=self.compute_amounts(application, share), reasons=reasons),
            )

    def compute_amounts(self, application: Application, share: int) -> dict[Cell, int]:
        """Return a share of everything that is applied for, by year and line."""
        full_amounts = get_full_amounts(rulings.list_applied_lines(self.session, application.id))
        return {cell: ore * share // 100 // 100 * 100 for cell, ore in full_amounts.items()}
