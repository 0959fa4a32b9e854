"""A group's report, and the brief and the office's letter to the board, as documents."""

from collections.abc import Iterable, Sequence
from typing import Any

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.documents.files.domain import clean_filename_part
from app.documents.word import parse_prose
from app.funding.applications import domain
from app.funding.applications import queries as application_queries
from app.funding.applications.documents import Context, head, labelled
from app.funding.applications.domain import ApplicationState, OpinionState, Stance
from app.funding.applications.domain.budget import budget_of
from app.funding.applications.domain.changes import CHANGE, applied_words
from app.funding.applications.models import Application, GroupMeeting, Opinion, Preparation
from app.funding.preparation import queries
from app.funding.preparation.domain import GROUND_WORDS, OPINION_WORDS, Ground
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.documents import (
    format_amounts_by_year,
    format_comparison,
    format_period,
    get_office_signatory,
)
from app.funding.rulings.domain import Ruling, clauses
from app.funding.rulings.domain.frame import FrameYear, YearWith
from app.kernel.core import clock, money
from app.kernel.text.swedish import format_day, join_words

_SHORT = 280  # Per opinion in the brief; the whole opinion is in the case.


def report_context(session: Session, meeting: GroupMeeting) -> Context:
    """Build the GRUPPRAPPORT template data for a group's meeting."""
    rounds = queries.treated(session, meeting.id)
    matters = sorted({one.application for one in rounds}, key=lambda one: one.id)
    numbers = ", ".join(filter(None, (one.case_number for one in matters)))
    group, day = meeting.body.name, meeting.held_on
    heading = f"Rapport från {group} den {format_day(day)}"
    return {
        **head(session, "Grupprapport", heading, numbers, by=group, day=day),
        "motesdag": format_day(meeting.held_on, "EEEE 'den' d MMMM y"),
        "plats": meeting.place,
        "narvarande": [_person(line) for line in meeting.present.splitlines() if line.strip()],
        "franvarande": [_person(line) for line in meeting.absent.splitlines() if line.strip()],
        "arenden": [_matter(number, one) for number, one in enumerate(rounds, start=1)],
        "ovrigt": parse_prose(meeting.other_points, pasted=True),
    }


def _person(line: str) -> dict[str, str]:
    """Read "Gun Berg, Norrsele kommun"."""
    name, _, organisation = line.strip().partition(", ")
    return {"namn": name, "roll": "", "organisation": organisation, "text": line.strip()}


def _matter(number: int, found: Preparation) -> Context:
    matter = found.application
    stands = position_clause(found, matter.name)
    applied = applied_words(matter.applied_ore)
    return {
        "nr": str(number),
        "rubrik": matter.name,
        "dnr": matter.case_number,
        "sokande": f"{matter.organisation} söker {applied}.",
        "anteckningar": [*parse_prose(found.notes, pasted=True), *_list_receipts(found)],
        "jav": [
            f"{one.organisation} har anmält jäv. {one.receipt}".strip()
            for one in found.opinions
            if one.state is OpinionState.RECUSED
        ],
        "stallning_inledning": f"{found.group} föreslår styrelsen" if stands else "",
        "stallning": [stands] if stands else [],
        "skal": parse_prose(found.position_text, pasted=True),
        "utan_stallning": "" if stands else f"{found.group} har inte tagit ställning.",
    }


def _list_receipts(round_: Preparation) -> list[dict[str, str]]:
    """Say which opinions the office entered, after naming every member that gave one."""
    sent = [opinion for opinion in round_.opinions if opinion.state is OpinionState.SENT]
    receipts = [
        {"stycke": f"Yttrandet från {opinion.organisation}: {opinion.receipt}"}
        for opinion in sent
        if opinion.by_office
    ]
    if not receipts:
        return []
    members = join_words(opinion.organisation for opinion in sent)
    return [{"stycke": f"{members} har yttrat sig."}, *receipts]


def position_clause(found: Preparation, name: str) -> str:
    """Format the group's position as an att-sats without "att"; empty if it has none."""
    if found.position is None:
        return ""
    amount = money.format_kronor(found.position_ore) if found.position_ore is not None else ""
    return {
        Stance.GRANT: f"bevilja ansökan om medfinansiering av {name}",
        Stance.GRANT_IN_PART: (
            f"bevilja ansökan om medfinansiering av {name} till en del, med högst {amount}"
        ),
        Stance.REJECT: f"avslå ansökan om medfinansiering av {name}",
        Stance.REFER_BACK: f"återremittera ansökan om medfinansiering av {name}",
    }[found.position]


def brief_context(
    session: Session, application: Application, *, frame: Iterable[YearWith], clauses: Sequence[str]
) -> Context:
    """Build the BEREDNINGSUNDERLAG template data for the brief to the board.

    ``frame`` is the office's figures on the money and ``clauses`` the proposal; anything unknown is
    left out.
    """
    found = queries.standing(session, application.id)
    answers = application_queries.counting_answers(session, application.id)
    years = queries.applied_years(session, application.id)
    by = found.group if found else ""
    return {
        **head(session, "Beredningsunderlag", application.name, application.case_number, by=by),
        "uppgifter": _facts(application, answers),
        "sammanfattning": _summary(session, application, answers),
        "belopp": [] if application.topic else _amounts(years, application.applied_ore),
        **_preparation(found),
        "ram": [_frame(one) for one in frame],
        "forslag_inledning": _lead(session) if clauses else "",
        "forslag": list(clauses),
    }


def _lead(session: Session) -> str:
    return organisation.get_charter(session).proposal_words.strip().rstrip(":")


def _summary(session: Session, application: Application, answers: dict[str, Any]) -> list[Any]:
    """Build the application's summary; for a change, what would change and why."""
    table = ruling_queries.comparison(session, application)
    if table is None:
        return parse_prose(answers.get("initiative", {}).get("summary") or "", pasted=True)
    return [
        {"mellanrubrik": "Sökta ändringar"},
        *format_comparison(table),
        {"mellanrubrik": "Insatsägarens skäl"},
        *parse_prose(answers.get(CHANGE, {}).get("reason") or "", pasted=True),
    ]


def _facts(application: Application, answers: dict[str, Any]) -> list[dict[str, str]]:
    initiative = answers.get("initiative", {})

    owner = answers.get("parties", {}).get("owner") or ""
    pairs = (
        ("Sökande", application.applicant),
        (
            "Insatsägare",
            owner if owner != application.organisation and not application.topic else "",
        ),
        ("Gäller", application.kind_words),
        ("Inriktning", application.direction_words),
        ("Tid", "" if application.topic else _preparation_period(application)),
        ("Kommuner", ", ".join(initiative.get("municipalities") or ())),
        ("Målgrupp", answers.get("target_group", {}).get("description") or ""),
        ("Sökt belopp", applied_words(application.applied_ore).capitalize()),
    )
    return labelled(pairs)


def _preparation_period(application: Application) -> str:
    if application.starts_on is None or application.ends_on is None:
        return ""
    return f"{format_day(application.starts_on)} – {format_day(application.ends_on)}"


def _amounts(years: Sequence[tuple[int, int]], total: int) -> list[dict[str, str]]:
    rows = [{"ar": str(year), "sokt": money.format_kronor(ore)} for year, ore in years]
    return [*rows, {"ar": "Summa", "sokt": money.format_kronor(total)}] if rows else []


def _preparation(found: Preparation | None) -> Context:
    if found is None:
        return {
            "grupp": "",
            "sammanrakning": "",
            "yttranden": [],
            "stallningstagande": "",
            "stallningstagande_skal": [],
            "utan_beredning": "Ansökan har inte beretts i någon grupp.",
        }
    return {
        "grupp": found.group,
        "sammanrakning": found.summary,
        "yttranden": [_opinion(one) for one in found.listed_opinions],
        "stallningstagande": _format_position(found),
        "stallningstagande_skal": parse_prose(found.position_text, pasted=True),
        "utan_beredning": "",
    }


def _format_position(round_: Preparation) -> str:
    if round_.position is None or round_.tally.answered:
        return round_.sentence
    day = f" vid sitt möte den {format_day(round_.meets_on)}" if round_.meets_on else ""
    return f"{round_.sentence} Gruppen tog ställning{day} utan skriftliga yttranden."


def _opinion(one: Opinion) -> dict[str, str]:
    return {
        "medlem": one.organisation,
        "yttrande": opinion_word(one),
        "belopp": money.format_kronor(one.ore) if one.ore is not None else "",
        "skal": "\n".join(filter(None, (_reasons(one), one.receipt))),
    }


def opinion_word(one: Opinion) -> str:
    """Return an opinion's label: "Tillstyrker", "Jäv", "Inte lämnat"."""
    if one.state is OpinionState.OPEN:
        return "Inte lämnat"
    return domain.STANCE_WORDS[one.stance] if one.stance else OPINION_WORDS[one.state]


def _reasons(one: Opinion) -> str:
    if one.state is OpinionState.OPEN:
        return ""
    if one.state is OpinionState.RECUSED:
        return f"{GROUND_WORDS[Ground(one.ground)]}."
    return _shortened(one.text)


def _shortened(text: str) -> str:
    """Shorten a text for a table cell, keeping its points on separate lines."""
    lines = "\n".join(" ".join(line.split()) for line in text.splitlines() if line.strip())
    return lines if len(lines) <= _SHORT else f"{lines[:_SHORT].rsplit(maxsplit=1)[0]} …"


def _frame(year: YearWith) -> dict[str, str]:
    return {
        "ar": str(year.year),
        "ram": _kronor(year.frame),
        "kvar": _kronor(year.before),
        "efter": _kronor(year.after),
        "anmarkning": year.warning,
    }


def _kronor(ore: int | None) -> str:
    return "" if ore is None else money.format_kronor(ore)


def report_filename(meeting: GroupMeeting) -> str:
    """Return the file's name: "Rapport LSG 2017-02-10.docx"."""
    return f"Rapport {_plain(meeting.body.name)} {meeting.held_on.isoformat()}.docx"


def brief_filename(application: Application) -> str:
    """Return the file's name: "Beredningsunderlag Vägen vidare 2017-02-15.docx"."""
    return f"Beredningsunderlag {_plain(application.name)} {clock.today().isoformat()}.docx"


def _plain(name: str) -> str:
    return clean_filename_part(name)[:60].strip()


def official_letter_context(
    session: Session,
    application: Application,
    ruling: Ruling,
    *,
    frame: Sequence[FrameYear],
) -> Context:
    """Build the TJANSTESKRIVELSE template data for the office's letter to the board."""
    lines = ruling_queries.lines_of(session, application.id)
    answers = application_queries.answers(session, application.id)
    found = queries.standing(session, application.id)
    prepared = found.sentence if found else "Ansökan har inte beretts i någon grupp."
    heading = f"{application.about}, {application.name}"

    return {
        **head(session, "Tjänsteskrivelse", heading, application.case_number),
        "till": organisation.get_board(session).name,
        "sokande": application.applicant,
        "insats": application.name,
        "slag": application.kind_words,
        "period": format_period(application),
        "sokt": applied_words(application.applied_ore).capitalize(),
        "sokt_per_ar": format_amounts_by_year(budget_of(answers.get("budget")).applied),
        "sammanfattning": _summary(session, application, answers),
        "beredning": parse_prose(
            f"{prepared}\n\n{found.position_text if found else ''}".strip(), pasted=True
        ),
        "ram": _frame_rows(frame, ruling, proposed=application.state is ApplicationState.ON_AGENDA),
        "skal": parse_prose(ruling.reasons, pasted=True),
        "foreslas_inledning": _lead(session),
        "forslag": list(clauses(ruling, ruling_queries.matter_of(application), lines)),
        "underskrift": get_office_signatory(session),
    }


def _frame_rows(
    frame: Sequence[FrameYear], ruling: Ruling, *, proposed: bool
) -> list[dict[str, str]]:
    """Build a row, from frame to remainder, for each year that the ruling draws on.

    ``proposed`` means that the amount on agendas already includes the ruling.
    """
    asked = ruling.by_year
    return [
        _frame_row(one, asked[one.year], others=one.on_agenda - proposed * asked[one.year])
        for one in frame
        if asked.get(one.year)
    ]


def _frame_row(one: FrameYear, asked: int, *, others: int) -> dict[str, str]:
    return {
        "ar": str(one.year),
        "ram": money.format_kronor(one.frame) if one.frame is not None else "saknas",
        "beslutat": money.format_kronor(one.decided),
        "reserverat": money.format_kronor(one.elsewhere),
        "andra": money.format_kronor(others),
        "forslag": money.format_kronor(asked),
        "kvar": money.format_kronor(one.if_here) if one.if_here is not None else "okänt",
    }
