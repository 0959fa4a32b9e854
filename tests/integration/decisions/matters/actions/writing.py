"""The machine's actions of two writers, who keep their pages open while other things happen."""

from app.meetings.minutes.domain.facts import ActKind
from app.meetings.minutes.domain.terms import Choice
from app.meetings.minutes.models import Paragraph
from tests.integration.decisions.matters.actions.registry import KR, WRITERS, action, open_paragraphs
from tests.integration.decisions.matters.checks import YEAR
from tests.integration.decisions.matters.model import BrokenInvariant, Grant
from tests.support.paragraphs import page_of


def build_editor_url(office, paragraph):
    return f"/sammantraden/{paragraph.meeting.day}/protokoll/skriv/{paragraph.place}"


@action(6, open_paragraphs(lambda p: not (p.case.is_change or p.case.is_budget)))
def open_editors(office, paragraph):
    address = build_editor_url(office, paragraph)
    for writer in WRITERS:
        form = office.get_writer(writer).get(page_of(address), follow_redirects=True).form(address)
        if f"ruling_ore_{YEAR}_0" in form:
            office.editors[writer] = (paragraph, form)


@action(25, lambda o: [w for w, (p, _) in o.editors.items() if p.is_open], kronor=(50_000, 110_000))
def save_amount(office, writer, kronor):
    """Each writer changes the amount of another year."""
    paragraph, form = office.editors.pop(writer)
    form |= {"ruling_verdict": "adopt", f"ruling_ore_{YEAR + writer}_0": str(kronor)}
    cells = {
        name.removeprefix("ruling_"): int("".join(text.split()) or 0) * KR
        for name, text in form.items()
        if name.startswith("ruling_ore_")
    }
    row = office.session.get_one(Paragraph, paragraph.id)
    before = row.ruling
    post_as_writer(office, writer, build_editor_url(office, paragraph), form)
    if row.ruling != before:
        if not cells.items() <= row.ruling["terms"].items():
            raise BrokenInvariant([("I9", f"sent {cells}, saved {row.ruling['terms']}")])
        paragraph.enter(Grant(cells[f"ore_{YEAR}_0"], sum(cells.values())))


def post_as_writer(office, writer, address, form):
    page = office.get_writer(writer).post(address, data=form)
    assert page.status_code < 500, address
    office.counts["conflicts shown"] += page.status_code == 409
    return page


def _list_ballots(office):
    return [(p, a) for p in open_paragraphs()(office) for a in p.answers if a.is_ballot]


@action(8, _list_ballots)
def open_ballot_forms(office, target):
    paragraph, answer = target
    address = f"{build_editor_url(office, paragraph)}/omrostning/{answer.id}"
    for writer in () if paragraph.is_void(answer) else WRITERS:
        form = office.get_writer(writer).get(address).form()
        office.ballot_forms[writer] = (paragraph, answer, address, form)


def _list_ballot_writers(office):
    ballots = [answer for _, answer in _list_ballots(office)]
    return [w for w, open_form in office.ballot_forms.items() if any(open_form[1] is b for b in ballots)]


@action(25, _list_ballot_writers)
def reverse_ballot(office, writer):
    """One writer swaps what ja and nej mean, the other swaps the votes."""
    paragraph, answer, address, form = office.ballot_forms.pop(writer)
    choices = [name for name in form if name.endswith("-choice")]
    if writer:
        form |= {name: "nej" if form[name] == "ja" else "ja" for name in choices}
    else:
        form["sides"] = "-".join(reversed(form["sides"].split("-")))

    def read_ballot():
        ballot = office.read_paragraph(paragraph)[1].deliberation.find(ActKind.BALLOT, answer.id)
        ayes = {key for key, choice in ballot.votes if choice is Choice.YES}
        return f"{ballot.yes.token}-{ballot.no.token}", ayes

    before = read_ballot()
    post_as_writer(office, writer, address, form)
    ayes = {int(form[n.replace("choice", "person")]) for n in choices if form[n] == "ja"}
    if (after := read_ballot()) != before:
        if after != (form["sides"], ayes):
            raise BrokenInvariant([("I9", f"sent {form['sides']} {ayes}, saved {after}")])
        token = form["sides"].split("-")[0 if len(ayes) * 2 > len(choices) else 1]
        if token != (f"motion{answer.winner}" if answer.winner in paragraph.motions else answer.winner):
            answer.winner, answer.loser = answer.loser, answer.winner
