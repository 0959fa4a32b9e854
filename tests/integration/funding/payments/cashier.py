"""An initiative's money through the services alone. Amounts are kronor."""

import re
from datetime import date

from app.association.register.domain.records import RecordDirection
from app.association.register.services.records import register_record
from app.funding.agreements.queries import find_agreement
from app.funding.payments import queries
from app.funding.payments.domain.requests import RequestContent
from app.funding.payments.services import adjustments, requests
from app.funding.rulings.models import RecordedDecision
from app.kernel.core import clock as klubba_clock
from app.kernel.core.actor import Role
from tests.factories.economy import KR, RENT, STAFF, create_financed_initiative
from tests.factories.people import actor_for, create_world
from tests.factories.reports import send_report
from tests.support.effects import record_effects, refused
from tests.support.page_lint import text_of

TODAY = date(2017, 4, 3)
PERSONAL_NUMBER = "19121212-1212"


def by_line(staff=0, rent=0):
    return {STAFF: staff * KR, RENT: rent * KR}


class Cashier:
    """80 000 kr for staff and 20 000 kr for rent, on 2017-04-03."""

    def __init__(self, session, clock, last_year=2017):
        self.session, self.clock, world = session, clock, create_world(session)
        self.initiative, owner = create_financed_initiative(session, world, last_year)
        self.owner, self.director = actor_for(owner), world.actor(world.director, Role.DIRECTOR)
        self.world, self.owner_login = world, owner
        self.clerk = world.actor(world.administrator, Role.ADMINISTRATOR)
        clock.stop(f"{TODAY}T12:00")

    def effects(self):
        return record_effects(self.session, "economy.", "payment_request.")

    def refused(self, code):
        return refused(self.session, code)

    @property
    def account(self):
        self.session.flush()
        return queries.get_account(self.session, self.initiative)

    @property
    def agreement(self):
        return find_agreement(self.session, self.initiative.application_id)

    def list_changes(self):
        """Return the moves and releases as (cost, kronor, target, whether it counts)."""
        changes = queries.list_line_changes(self.session, self.initiative)
        return [(change.text, change.ore // KR, change.target, not change.struck_on) for change in changes]

    def adjust(self, service, *, actor=None, note="Enligt samtal", **values):
        version = queries.get_account_version(self.session, self.initiative)
        return service(
            self.session, adjustments.Adjustment(actor or self.clerk, self.initiative, version, note), **values
        )

    def pay(self, staff=0, rent=0, day=TODAY):
        return self.adjust(adjustments.record_earlier_payment, amounts=by_line(staff, rent), day=day)

    def release(self, staff=0, rent=0):
        self.adjust(adjustments.release_to_frame, amounts=by_line(staff, rent))

    def claim(self, kronor):
        claim = adjustments.Claim(kronor * KR, date(2017, 5, 3), "Bankgiro", "670-6600", may_exceed_debt=True)
        self.adjust(adjustments.claim_repayment, claim=claim)
        return queries.list_outstanding_claims(self.session)[0]

    def accept_final_report(self, staff, rent, statement=None):
        self.clock.stop("2018-02-01T12:00")
        for _ in range(2):
            send_report(
                self.session, self.director, self.initiative, by_line(staff, rent), accept=True, statement=statement
            )

    def save(self, staff=40_000, *, actor=None, version=0, uploads=(), removed=(), **content):
        content = {"purpose": "Löner", "giro_kind": "Bankgiro", "signatory": "Gunvor Hedlund", **content}
        content.setdefault("giro", queries.load_payee(self.session, self.initiative).giros[0].split()[1])
        return requests.save_request(
            self.session,
            actor=actor or self.owner,
            initiative=self.initiative,
            version=version,
            content_entered=RequestContent(by_line(staff), **content),
            uploads=uploads,
            removed=removed,
        )

    def step(self, service, request, actor=None, **values):
        self.session.flush()
        service(self.session, actor=actor or self.clerk, row=request, **{"version": request.version_id, **values})
        self.session.flush()
        return request

    def send(self, staff=40_000, **content):
        return self.step(requests.submit_request, self.save(staff, **content), self.owner)

    def approve(self, staff=40_000):
        request = self.step(requests.mark_request_checked, self.send(staff))
        return self.step(requests.approve_request, request, self.director)


def record_later_paragraph(session, application):
    """Return § 15 of today, about the same case."""
    record = register_record(
        session,
        actor=None,
        case_id=application.case_id,
        direction=RecordDirection.INTERNAL,
        counterpart="Styrelsen",
        content="§ 15",
    )
    paragraph = RecordedDecision(
        case_id=application.case_id,
        record_id=record.id,
        meeting_on=klubba_clock.today(),
        body_name="Styrelsen",
        paragraph_label="§ 15",
        clauses=[],
        recorded_at=klubba_clock.now(),
    )
    session.add(paragraph)
    session.flush()
    return paragraph


def read_column(page, heading):
    """Return the kronor under a heading, with the sum last."""
    (table,) = page.tree.xpath("//table[thead//th[normalize-space(translate(., '\u00ad', ''))=$name]]", name=heading)
    head, *rows = ([text_of(cell).replace("\u00ad", "") for cell in row] for row in table.iter("tr"))
    return [int(re.sub(r"\D", "", row[head.index(heading)])) for row in rows]
