"""Compares what the product has stored and printed with the model. Each yields (invariant, why)."""

import io
import re
import zipfile
from collections import Counter
from datetime import date

from sqlalchemy import select

from app.decisions.assignments import queries as assignments
from app.decisions.matters.services.doubtful_rulings import list_unsettled
from app.decisions.matters.services.invariants import list_violations
from app.documents.files import services as files
from app.funding.agreements import queries as agreements
from app.funding.agreements.domain.states import AgreementState
from app.funding.applications.domain.states import ApplicationState
from app.funding.ledger.domain.entries import Ledger, Measure, Stage
from app.funding.ledger.queries import read_entries, read_grants, sum_granted_here
from app.funding.payments import queries as payments
from app.funding.payments.domain.requests import RequestState
from app.funding.payments.models import LineChange, RepaymentClaim
from app.funding.rulings import queries as rulings
from app.funding.rulings.queries import frame as frames
from app.funding.rulings.services import letters
from app.kernel.core import clock
from app.kernel.text.swedish import format_day
from app.meetings.agenda.models import AgendaItem
from app.meetings.minutes import queries as minutes
from app.meetings.minutes.models import Paragraph
from app.meetings.minutes.services.signatures import attestation
from tests.integration.decisions.matters.model import (
    POSTPONED,
    PROPOSAL,
    QUORUM,
    REJECTED,
    REJECTION,
    SEATS,
    Grant,
    Settlement,
    find_in_effect,
)
from tests.integration.decisions.matters.orders import list_possible_winners
from tests.support import measures
from tests.support.page_lint import text_of

YEAR, BUDGET_YEAR = 2017, 2018
DATED_STAGES = (Stage.GRANTED, Stage.RETURNED, Stage.APPROVED, Stage.PAID, Stage.CLAIMED, Stage.USED)


def read_verdict(case, stored):
    """Return a stored ruling in the model's terms."""
    if stored is None:
        return None
    if stored["verdict"] in {"table", "refer_back"}:
        return POSTPONED
    if case.is_budget and stored["verdict"] == "adopt":
        amended = [Grant(ore, ore) for ore in stored["terms"].values()]
        return amended[0] if amended else case.versions[stored["version"]]
    cells = {name: ore for name, ore in stored["terms"].items() if name.startswith("ore_")}
    first_year = sum(ore for name, ore in cells.items() if name.startswith(f"ore_{YEAR}"))
    return Grant(first_year, sum(cells.values()))


def check_stored(office):
    excess, held_ore = measure_payments(office)
    if excess > held_ore:
        yield "I2", f"{excess} öre approved above the agreement and not claimed back"
    violations = list_violations(office.session)
    # A payment on a payment list may have left the bank, so a cut does not stop it. It is reported
    # until the office stops it or claims it back.
    is_held = 0 < excess <= held_ore
    if is_held and not any(violation.invariant == "I2" for violation in violations):
        yield "I2", "a listed payment above the agreement is not reported"
    for violation in violations:
        if not (is_held and violation.invariant == "I2"):
            yield violation.invariant, f"audit: {violation.sentence}"
    for doubt in list_unsettled(office.session):
        yield doubt.invariant, f"audit: {doubt.sentence}"
    for case in office.cases:
        if case.is_budget:
            yield from _check_budget(office, case)
        else:
            yield from _check_effect(office, case)
            yield from _check_agendas(office, case)
    for paragraph in office.paragraphs:
        if not (paragraph.is_open or paragraph.is_text):
            yield from _check_locked(office, paragraph)
    yield from _check_seats(office)


def _check_seats(office):
    """The minutes count five seats and those who sit in them, and nothing is settled by fewer than three."""
    for paragraph in office.paragraphs:
        serving = len(office.list_serving(paragraph.meeting))
        if paragraph.is_open and paragraph.meeting.decides:
            counted = office.read_paragraph(paragraph)[0].table.quorum(paragraph.place)
            if (counted.serving, counted.seats) != (serving, SEATS):
                yield "I20", f"{serving} of {SEATS} serve, and the minutes say {counted.text}"
        elif isinstance(paragraph.verdict, Grant) and serving < QUORUM:
            yield "I20", f"{serving} of {SEATS} have settled a matter"


def check_ledger(office):
    """The ledger has what the signed §§ grant and what has been paid, and the frame counts it."""
    ledger = read_grants(office.session)
    in_effect = (find_in_effect(office.paragraphs, case) for case in office.applications)
    grants = [grant for _, grant in filter(None, in_effect)]
    signed = Grant(sum(grant.first_year for grant in grants), sum(grant.total for grant in grants))
    granted = Grant(ledger.total(Measure.GRANTED, YEAR), ledger.total(Measure.GRANTED))
    if granted != signed:
        yield "I1", f"signed {signed}, in the ledger {granted}"
    by_year = ledger.by_year(Measure.GRANTED)
    if (charted := sum_granted_here(office.session, range(YEAR - 1, YEAR + 9))) != by_year:
        yield "I1", f"in the charts {charted}, in the ledger {by_year}"
    if initiative := office.find_initiative():
        requests = payments.list_requests(office.session, initiative)
        paid = sum(office.requested[row.id] for row in requests if row.state is RequestState.PAID)
        paid += sum(office.entered_payments.values())
        account = payments.get_account(office.session, initiative)
        in_ledger = ledger.total(Measure.PAID_FOR_YEAR)
        if not in_ledger == paid == account.paid:
            yield "I2", f"paid {paid}, in the ledger {in_ledger}, in the account {account.paid}"


def sum_present_amounts(office):
    """Return the year's öre at each stage now, from the model and from states, without any date."""
    in_effect = filter(None, (find_in_effect(office.paragraphs, case) for case in office.applications))
    amounts = dict.fromkeys(DATED_STAGES, 0)
    amounts[Stage.GRANTED] = sum(grant.first_year for _, grant in in_effect)
    amounts[Stage.PAID] = sum(office.entered_payments.values())
    amounts[Stage.USED] = office.accepted_ore[max(office.accepted_ore)] if office.accepted_ore else 0
    for request in office.list_requests():
        if request.state in {RequestState.APPROVED, RequestState.PAID}:
            amounts[Stage.APPROVED] += office.requested[request.id]
        if request.state is RequestState.PAID:
            amounts[Stage.PAID] += office.requested[request.id]
    if office.cases[0].is_agreed:
        claims = select(RepaymentClaim.ore).filter_by(struck_on=None)
        releases = select(LineChange.ore).filter_by(struck_on=None, target=None, year=YEAR)
        amounts[Stage.CLAIMED] = sum(office.session.scalars(claims))
        amounts[Stage.RETURNED] = sum(office.session.scalars(releases))
    return amounts


def _sum_by_stage(entries, as_of, known_on=None):
    counted = [entry for entry in Ledger.on(entries, as_of, known_on).entries if entry.year == YEAR]
    return {stage: sum(entry.ore for entry in counted if entry.stage is stage) for stage in DATED_STAGES}


def note_amounts(office):
    """Note what holds now, and what the ledger says today about each day so far and about the year's end."""
    today, entries = clock.today(), read_entries(office.session, [YEAR])
    office.amounts_by_day[today] = sum_present_amounts(office)
    days = (*office.amounts_by_day, date(YEAR, 12, 31))
    office.answers_by_day[today] = {as_of: _sum_by_stage(entries, as_of) for as_of in days}


def check_past(office):
    """What the ledger said on a day it says again when asked what was known then, whatever has happened since.

    Unless a payment has been entered late or taken back, a day's payments and debts need no known-on day.
    """
    entries = read_entries(office.session, [YEAR])
    for known_on, then in office.amounts_by_day.items():
        if (now := _sum_by_stage(entries, known_on, known_on)) != then:
            yield "I19", f"{known_on} ended with {then}, and the ledger now has {now} for that day"
        now = _sum_by_stage(entries, known_on)
        stages = [Stage.APPROVED, Stage.CLAIMED] + ([] if known_on in office.restated_days else [Stage.PAID])
        if any(now[stage] != then[stage] for stage in stages):
            yield "I19", f"{known_on} ended with {then}, and later events have made it {now}"
        for as_of, answer in office.answers_by_day[known_on].items():
            if (now := _sum_by_stage(entries, as_of, known_on)) != answer:
                yield "I19", f"on {known_on} the ledger had {answer} as of {as_of}, and now says that it had {now}"


def check_measures(office):
    """Every page that shows a measure of the initiative shows the ledger's amount."""
    if initiative := office.find_initiative():
        office.session.commit()
        places = measures.list_places(initiative, YEAR)
        compared = measures.compare_with_ledger(office.session, office.get_writer(0), initiative, YEAR, places)
        for place, (on_page, in_ledger) in compared.items():
            if on_page != in_ledger:
                yield "I8", f"{place} shows {on_page}, the ledger has {in_ledger}"


def measure_payments(office):
    """Return the öre approved beyond agreements and claims, and those that are held."""
    initiative = office.find_initiative()
    if initiative is None:
        return 0, 0
    approved, held_ore = sum(office.entered_payments.values()), 0
    for request in payments.list_requests(office.session, initiative):
        if request.state in {RequestState.APPROVED, RequestState.PAID}:
            approved += office.requested[request.id]
            is_listed = request.state is RequestState.APPROVED and request.payment.listed
            if is_listed or request.id in office.paid_while_held:
                held_ore += office.requested[request.id]
    claimed = sum(claim.outstanding for claim in payments.list_outstanding_claims(office.session, initiative))
    return approved - claimed - sum_agreed(office), held_ore


def sum_agreed(office):
    agreed = (case for case in office.cases if case.is_agreed)
    return sum(find_in_effect(office.paragraphs, case)[1].first_year for case in agreed)


def _get_record_id(office, decision):
    return (decision if isinstance(decision, Settlement) else office.session.get_one(Paragraph, decision.id)).record_id


def _check_effect(office, case):
    application = office.get_application(case)
    paragraph, grant = find_in_effect(office.paragraphs, case) or (None, None)
    record_id = paragraph and _get_record_id(office, paragraph)
    if application.decision_record_id != record_id:
        yield "I3", f"rests on record {application.decision_record_id}, not on {record_id}"
    elif grant:
        by_year = rulings.sum_granted_by_year(office.session, [application.id])
        lines = Grant(by_year.get(YEAR, 0), sum(by_year.values()))
        if (lines, application.granted_ore) != (grant, grant.total):
            yield "I1", f"signed {grant}, lines {lines}, granted {application.granted_ore}"


def _check_budget(office, case):
    paragraph, grant = find_in_effect(office.paragraphs, case) or (None, REJECTED)
    record_id = _get_record_id(office, paragraph) if grant.total else None
    frame = frames.find_frame(office.session, BUDGET_YEAR)
    if (adopted_by_id := office.find_budget().adopted_by_id) != record_id:
        yield "I3", f"the budget rests on record {adopted_by_id}, not on {record_id}"
    elif (frame.ore if frame else 0) != grant.total:
        yield "I1", f"signed {grant}, frame {frame and frame.ore}"


def _check_agendas(office, case):
    items = office.session.scalars(select(AgendaItem).where(AgendaItem.case_id == case.case_id))
    signed = {p.meeting.id for p in office.paragraphs if p.case is case and p.is_signed}
    live = {m.id for m in office.meetings if m.decides and m.state != "cancelled"} - signed
    dropped = {p.meeting.id for p in office.paragraphs if p.case is case and p.is_dropped}
    proposed = Counter(i.meeting_id for i in items if i.ruling and i.meeting_id in live - dropped)
    state = office.get_application(case).state
    if case.settlement and proposed:
        yield "I12", f"settled by {case.settlement.label}, and proposed at the meetings {list(proposed)}"
    elif proposed.total() > 1 or (proposed and state is ApplicationState.READY_FOR_BOARD):
        yield "I6", f"{state}, and proposed at the meetings {list(proposed.elements())}"


def _check_locked(office, paragraph):
    row = office.session.get_one(Paragraph, paragraph.id)
    if any(map(paragraph.is_void, paragraph.answers)):
        yield "I5", "a question names a motion that is not printed"
    elif (verdict := read_verdict(paragraph.case, row.ruling)) != paragraph.verdict and paragraph.meeting.decides:
        yield "I4", f"{paragraph.verdict} won, {verdict} is locked"
    elif isinstance(paragraph.verdict, Grant):
        yield from _check_motions(paragraph, row)
    commissions = assignments.list_for_paragraph(office.session, paragraph.id)
    registered = {
        commission.id: (commission.what, commission.person_id, commission.due_on) for commission in commissions
    }
    printed = [text for text in row.texts if text.startswith("uppdra")]
    is_printed = len(printed) == len(registered) and all(
        any(task in text and normalize_spaces(format_day(due_on)) in normalize_spaces(text) for text in printed)
        for task, _, due_on in paragraph.assignments.values()
    )
    states_match = all(commission.stands == paragraph.is_signed for commission in commissions)
    if registered != paragraph.assignments or not is_printed or not states_match:
        yield "I7", f"given {paragraph.assignments}, registered {registered}, printed {printed}"


def _check_motions(paragraph, row):
    winner, results = paragraph.find_winner() or PROPOSAL, paragraph.list_results()
    if winner not in list_possible_winners(results):
        yield "I14", f"{winner} is locked after {results}"
    if winner in paragraph.motions and paragraph.verdict == (paragraph.proposed or paragraph.entered):
        yield "I16", "an amendment won, and changes nothing"
    standing = [motion for motion in paragraph.motions.values() if not motion.withdrawn]
    if winner == PROPOSAL and any(m.kind == "approval" for m in standing) and not row.draft["confirmation"]:
        yield "I16", "nobody was asked about the words of a motion that won"
    if paragraph.verdict != REJECTED and all(side != REJECTION for side, _ in results):
        for motion in (motion for motion in standing if motion.kind == "condition"):
            has_won = [a.winner for a in paragraph.answers if motion.id in {a.winner, a.loser}][-1:] == [motion.id]
            counts = {text.count(motion.words) for text in (" ".join(row.texts), row.ruling["terms"]["conditions"])}
            if counts != {int(has_won)}:
                yield "I17", f"won: {has_won}, but the condition is printed or ruled {counts} times"


def normalize_spaces(text):
    return " ".join(text.split())


def _read_word(content):
    with zipfile.ZipFile(io.BytesIO(content)) as archive:
        parts = (name for name in archive.namelist() if re.match(r"word/(document|header)", name))
        xml = "".join(archive.read(name).decode() for name in parts)
    return normalize_spaces(re.sub(r"<[^>]+>", "", re.sub(r"</w:p>|<w:tab/>|<w:br/>", " ", xml)))


def _format_amount(ore):
    return f"{ore // 100:,} kr".replace(",", " ")


def check_documents(office):
    """Read the Word files and the public page about each grant in effect."""
    page = office.visitor.get("/beviljade-insatser")
    sections = [normalize_spaces(text_of(section)) for section in page.tree.iter("section")]
    for case in office.applications:
        paragraph, grant = find_in_effect(office.paragraphs, case) or (None, None)
        case_number = office.get_application(case).case_number
        public = " ".join(text for text in sections if f"Ärende {case_number}" in text)
        if not grant or not grant.total:
            if public:
                yield "I8", f"the public page lists what is not granted: {public}"
            continue
        if isinstance(paragraph, Settlement):
            yield from _check_settlement(office, case, paragraph, public)
            continue
        day = paragraph.meeting.decided_on
        number = office.session.get_one(Paragraph, paragraph.id).number
        dated, cited = f"(?:{day}|{normalize_spaces(format_day(day))})", rf"§ {number}\b"
        patterns = {
            "amount": rf"(?<!\d){_format_amount(grant.total)}",
            "§": cited,
            "date": dated,
            "body": paragraph.meeting.body,
        }
        documents = {"public page": public, **_read_documents(office, case, paragraph, number)}
        for name, text in documents.items():
            # These have other dates too, so the decision's must stand beside its §.
            citation = {"citation": f"{dated}, {cited}|{cited}\\D{{1,12}}{dated}"}
            is_copy = name in {"minutes", "extract"}
            for fact, pattern in (patterns | ({} if is_copy else citation)).items():
                # Signed minutes stay as they are; the extract prints the rättelse.
                is_outdated = (name, fact) == ("minutes", "amount") and paragraph.corrected
                if not (is_outdated or re.search(pattern, text, re.IGNORECASE)):
                    yield "I8", f"the {name} lacks the {fact} {pattern}: {text}"
        office.counts["documents read"] += len(documents)


def _check_settlement(office, case, settlement, public):
    """The letter, the agreement and the public page name the amount, the decision and who made it."""
    stored = _list_letter_and_agreement(office, case)
    documents = {name: _read_word(files.read_content(row.file_version)) for name, row in stored.items()}
    for name, text in (documents | {"public page": public}).items():
        for fact in (_format_amount(settlement.grant.total), settlement.label, settlement.decider):
            if fact.casefold() not in text.casefold():
                yield "I8", f"the {name} lacks {fact}: {text}"
    if settlement.decider != "Styrelsen" and re.search("[Ss]tyrelsen (har )?beslut", documents["letter"]):
        yield "I8", f"the letter says that the board decided: {documents['letter']}"


def _list_letter_and_agreement(office, case):
    session = office.session
    decision = rulings.find_decision_in_effect(session, case.application_id)
    letter = rulings.find_letter(session, decision.id) or letters.send_letter(
        session, actor=office.actor, application_id=case.application_id
    )
    session.flush()
    agreement = agreements.find_agreement(session, case.application_id)
    # A signed agreement is never rewritten; a later cut stands beside it.
    is_current = case.offered_for == find_in_effect(office.paragraphs, case)
    if agreement and (agreement.state is AgreementState.OFFERED or (case.is_agreed and is_current)):
        return {"letter": letter, "agreement": agreement}
    return {"letter": letter}


def _read_documents(office, case, paragraph, number):
    session, meeting = office.session, office.get_meeting(paragraph.meeting)
    by_itself = paragraph.id if paragraph.meeting.state != "attested" else None
    stored = {"minutes": minutes.find_current_version(session, meeting.id, by_itself)}
    stored |= _list_letter_and_agreement(office, case)
    contents = {name: files.read_content(row.file_version) for name, row in stored.items()}
    extract = attestation.make_extract(session, actor=office.actor, meeting=meeting, numbers=[number])
    session.flush()
    contents["extract"] = files.read_content(extract.file_version)
    return {name: _read_word(content) for name, content in contents.items()}
