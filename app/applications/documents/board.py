"""A group's report, the brief, the letters and the agreement: contexts, properties, file names."""

from collections.abc import Iterable, Mapping, Sequence
from datetime import date
from typing import Any

from sqlalchemy.orm import Session

from app.applications import domain, models, queries
from app.applications.documents import Context, head, labelled
from app.applications.domain import ApplicationState, DecisionKind, OpinionState, Stance, agreeing
from app.applications.domain.budget import ApplicationBudget, budget_of
from app.applications.domain.calls import FrameYear, YearWith
from app.applications.domain.changing import CHANGE, Topic, applied_words, as_text
from app.applications.domain.form import ShownTable
from app.applications.domain.granting import GRANTING, OUTCOMES, Ruling, clauses
from app.applications.domain.journey import OUTCOME_SENTENCES
from app.applications.domain.preparing import GROUND_WORDS, OPINION_WORDS, Ground
from app.applications.models import Application, GroupMeeting, Opinion, Preparation
from app.applications.queries import changing, deciding, preparing
from app.association import queries as association
from app.documents.domain import in_a_name
from app.documents.engine import prose
from app.kernel import clock, money
from app.kernel.actor import Role
from app.kernel.words import day_words, listed

_SHORT = 280  # characters of one opinion in the brief; the whole opinion lies in the case


def report_context(session: Session, meeting: GroupMeeting) -> Context:
    """Return the data of a group's report as the meeting stands now, in GRUPPRAPPORT's words."""
    rounds = preparing.treated(session, meeting.id)
    matters = sorted({one.application for one in rounds}, key=lambda one: one.id)
    numbers = ", ".join(filter(None, (one.case_number for one in matters)))
    group, day = meeting.body.name, meeting.held_on
    heading = f"Rapport från {group} den {day_words(day)}"
    return {
        **head(session, "Grupprapport", heading, numbers, by=group, day=day),
        "motesdag": day_words(meeting.held_on, "EEEE 'den' d MMMM y"),
        "plats": meeting.place,
        "narvarande": [_person(line) for line in meeting.present.splitlines() if line.strip()],
        "franvarande": [_person(line) for line in meeting.absent.splitlines() if line.strip()],
        "arenden": [_matter(number, one) for number, one in enumerate(rounds, start=1)],
        "ovrigt": prose(meeting.other_points, pasted=True),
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
        "anteckningar": prose(found.notes, pasted=True),
        "jav": [
            f"{one.organisation} har anmält jäv."
            for one in found.opinions
            if one.state is OpinionState.RECUSED
        ],
        "stallning_inledning": f"{found.group} föreslår styrelsen" if stands else "",
        "stallning": [stands] if stands else [],
        "skal": prose(found.position_text, pasted=True),
        "utan_stallning": "" if stands else f"{found.group} har inte tagit ställning.",
    }


def position_clause(found: Preparation, name: str) -> str:
    """Return where the group stands as an att-sats without "att", or nothing."""
    if found.position is None:
        return ""
    amount = money.kronor(found.position_ore) if found.position_ore is not None else ""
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
    """Return the data of the brief to the board as things stand, in BEREDNINGSUNDERLAG's words.

    ``frame`` is what the office knows of the money, ``clauses`` the proposal; what
    is not known is left out.
    """
    found = preparing.standing(session, application.id)
    answers = queries.counting_answers(session, application.id)
    years = preparing.applied_years(session, application.id)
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
    return association.charter(session).proposal_words.strip().rstrip(":")


def _summary(session: Session, application: Application, answers: dict[str, Any]) -> list[Any]:
    """Return the application in short; of a change, what it would change and why."""
    table = changing.comparison(session, application)
    if table is None:
        return prose(answers.get("initiative", {}).get("summary") or "", pasted=True)
    return [
        {"mellanrubrik": "Det här ändras enligt ansökan"},
        *_compared(table),
        {"mellanrubrik": "Huvudmannens skäl"},
        *prose(answers.get(CHANGE, {}).get("reason") or "", pasted=True),
    ]


def _compared(table: ShownTable | None) -> list[Any]:
    return prose(as_text(table), marked=True) if table else []


def _facts(application: Application, answers: dict[str, Any]) -> list[dict[str, str]]:
    initiative = answers.get("initiative", {})

    owner = answers.get("parties", {}).get("owner") or ""
    pairs = (
        ("Sökande", application.applicant),
        ("Huvudman", owner if owner != application.organisation and not application.topic else ""),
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
    return f"{day_words(application.starts_on)} – {day_words(application.ends_on)}"


def _amounts(years: Sequence[tuple[int, int]], total: int) -> list[dict[str, str]]:
    rows = [{"ar": str(year), "sokt": money.kronor(ore)} for year, ore in years]
    return [*rows, {"ar": "Summa", "sokt": money.kronor(total)}] if rows else []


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
        "sammanrakning": found.tally.summary,
        "yttranden": [_opinion(one) for one in found.opinions],
        "stallningstagande": found.sentence,
        "stallningstagande_skal": prose(found.position_text, pasted=True),
        "utan_beredning": "",
    }


def _opinion(one: Opinion) -> dict[str, str]:
    return {
        "medlem": one.organisation,
        "yttrande": opinion_word(one),
        "belopp": money.kronor(one.ore) if one.ore is not None else "",
        "skal": _reasons(one),
    }


def opinion_word(one: Opinion) -> str:
    """Return what an opinion says in a word: "Tillstyrker", "Jäv", "Inte lämnat"."""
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
    """Return a text for a cell of a table, its points on lines of their own."""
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
    return "" if ore is None else money.kronor(ore)


def report_filename(meeting: GroupMeeting) -> str:
    """Return the file's name: "Rapport LSG 2017-02-10.docx"."""
    return f"Rapport {_plain(meeting.body.name)} {meeting.held_on.isoformat()}.docx"


def brief_filename(application: Application) -> str:
    """Return the file's name: "Beredningsunderlag Vägen vidare 2017-02-15.docx"."""
    return f"Beredningsunderlag {_plain(application.name)} {clock.today().isoformat()}.docx"


def _plain(name: str) -> str:
    return in_a_name(name)[:60].strip()


_OPENINGS = {
    **{kind: OUTCOME_SENTENCES[outcome] for kind, outcome in OUTCOMES.items()},
    DecisionKind.REFER_BACK: "Styrelsen har återremitterat ärendet om er ansökan.",
    DecisionKind.TABLE: "Styrelsen har bordlagt ärendet om er ansökan.",
}
_AGREEMENT_COMES = (
    "Vi skriver en överenskommelse med er. Den ska vara undertecknad innan insatsen börjar.",
    "Ingenting betalas ut innan överenskommelsen är undertecknad.",
    "Kontakta oss om ni vill ändra insatsens upplägg efter beslutet.",
)
_CHANGE_COMES = (
    "Vi skickar en ny överenskommelse. Ändringen gäller när båda parter har undertecknat den.",
    "Till dess gäller den tidigare överenskommelsen.",
)
_NEXT = {
    DecisionKind.GRANT: _AGREEMENT_COMES,
    DecisionKind.GRANT_IN_PART: _AGREEMENT_COMES,
    DecisionKind.REJECT: (
        "Ärendet avslutas hos oss. Ni kan lämna en ny ansökan om förutsättningarna ändras.",
    ),
    DecisionKind.REFER_BACK: (
        "Ärendet bereds igen. Vi hör av oss om något behöver kompletteras.",
        "Styrelsen tar upp ärendet på nytt när beredningen är klar.",
    ),
    DecisionKind.TABLE: ("Styrelsen tar upp ärendet på nytt. Ni behöver inte göra något.",),
}


def _signed_by(session: Session) -> dict[str, str]:
    """Return the director, who writes for the office."""
    seats = association.office_at(session, clock.today())
    found = next((seat for seat in seats if seat.role is Role.DIRECTOR), None)
    if found is None:
        return {"namn": "Kansliet", "roll": ""}
    return {"namn": found.name, "roll": found.title or found.role_word}


def _by_year(amounts: Mapping[int, int]) -> list[dict[str, str]]:
    return [{"ar": str(year), "belopp": money.kronor(ore)} for year, ore in sorted(amounts.items())]


def _period(application: Application) -> str:
    if application.starts_on is None or application.ends_on is None:
        return ""
    return f"{application.starts_on.isoformat()} till {application.ends_on.isoformat()}"


def official_letter_context(
    session: Session,
    application: Application,
    ruling: Ruling,
    *,
    frame: Sequence[FrameYear],
) -> Context:
    """Return the data of the office's letter to the board, in TJANSTESKRIVELSE's words."""
    lines = deciding.lines_of(session, application.id)
    answers = queries.answers(session, application.id)
    found = preparing.standing(session, application.id)
    prepared = found.sentence if found else "Ansökan har inte beretts i någon grupp."
    heading = f"{application.about}, {application.name}"

    return {
        **head(session, "Tjänsteskrivelse", heading, application.case_number),
        "till": association.board(session).name,
        "sokande": application.applicant,
        "insats": application.name,
        "slag": application.kind_words,
        "period": _period(application),
        "sokt": applied_words(application.applied_ore).capitalize(),
        "sokt_per_ar": _by_year(budget_of(answers.get("budget")).applied),
        "sammanfattning": _summary(session, application, answers),
        "beredning": prose(
            f"{prepared}\n\n{found.position_text if found else ''}".strip(), pasted=True
        ),
        "ram": _frame_rows(frame, ruling, proposed=application.state is ApplicationState.ON_AGENDA),
        "skal": prose(ruling.reasons, pasted=True),
        "foreslas_inledning": _lead(session),
        "forslag": list(clauses(ruling, deciding.matter_of(application), lines)),
        "underskrift": _signed_by(session),
    }


def _frame_rows(
    frame: Sequence[FrameYear], ruling: Ruling, *, proposed: bool
) -> list[dict[str, str]]:
    """Return the years that the ruling takes from; a row adds up from the frame to what is left.

    ``proposed`` says that what is on agendas holds the ruling already.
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
        "ram": money.kronor(one.frame) if one.frame is not None else "saknas",
        "beslutat": money.kronor(one.decided),
        "reserverat": money.kronor(one.elsewhere),
        "andra": money.kronor(others),
        "forslag": money.kronor(asked),
        "kvar": money.kronor(one.if_here) if one.if_here is not None else "okänt",
    }


def letter_context(
    session: Session,
    application: Application,
    row: models.ApplicationDecision,
    paragraph: models.RecordedDecision,
    *,
    appeal_ends: date | None,
) -> Context:
    """Return the data of the letter about a decision in effect, in BESLUTSMEDDELANDE's words."""
    ruling = deciding.ruling_of(row)
    charter = association.charter(session)
    # The answer to a change goes to the owner that asked for it, also when another takes over.
    asking = (application.extends if application.topic else None) or application
    organisation = queries.answers(session, asking.id).get("organisation", {})
    table = changing.comparison(session, application) if row.kind in GRANTING else None
    label = paragraph.paragraph_label.replace(" ", money.HARD_SPACE)
    where = f"den {day_words(paragraph.meeting_on)}, {label}"
    heading = f"Beslut om er ansökan, {application.name}"
    return {
        **head(
            session, "Beslutsmeddelande", heading, application.case_number, by=paragraph.body_name
        ),
        "mottagare": {
            "namn": asking.organisation,
            "adress": _address_lines(organisation.get("postal_address") or ""),
        },
        "insats": application.name,
        "inledning": _OPENINGS[DecisionKind.GRANT_IN_PART if row.ends_on else row.kind],
        "beslutet": where,
        "beslut_inledning": charter.decision_words.strip().rstrip(":"),
        "beslut": list(paragraph.clauses),  # the words that were attested
        "belopp": _by_year(ruling.by_year) if ruling.total and not table else [],
        "summa": money.kronor(ruling.total) if ruling.total and not table else "",
        "andring": _compared(table),
        "skal": prose(" ".join(ruling.reasons.split())),
        "nu": list(_CHANGE_COMES if table else _NEXT[row.kind]),
        # Rule A5: whoever is refused something is told how to appeal; the charter has the words.
        "overklagande": _how_to_appeal(charter.how_to_appeal, appeal_ends)
        if row.kind in OUTCOMES
        else "",
        "underskrift": _signed_by(session),
    }


def _how_to_appeal(text: str, last_day: date | None) -> str:
    known = (
        f"Sista dagen att överklaga det här beslutet är den {day_words(last_day)}."
        if last_day
        else ""
    )
    return "\n".join(filter(None, [text, known]))


def _address_lines(address: str) -> str:
    return "\n".join(part.strip() for part in address.replace("\n", ",").split(",") if part.strip())


def agreement_context(
    session: Session,
    application: Application,
    terms: agreeing.Terms,
    granted: Mapping[int, int],
    moved: Mapping[tuple[str, int], int],
) -> Context:
    """Return the data of the agreement, in OVERENSKOMMELSE's words; amounts are öre.

    ``moved`` is what the office has moved between costs since the change was begun.
    """
    answers = queries.answers(session, application.id)
    organisation = answers.get("organisation", {})
    heading = f"Överenskommelse om insatsen {application.name}"
    top = head(session, "Överenskommelse", heading, application.case_number)
    table = changing.comparison(session, application)
    nothing = dict.fromkeys(("ar", "kostnad", "dag"), "–")
    nothing_new = nothing | {"belopp": "Inga medel" if table else "Inga nya medel"}
    cancels = application.topic is Topic.CANCEL
    return {
        **top,
        "huvudman": {
            "namn": application.organisation,
            "orgnr": application.organisation_number,
            "adress": organisation.get("postal_address") or "",
        },
        "insats": application.name,
        "inriktning": application.direction_words,
        "period": "Genomförs inte" if cancels else _period(application),
        "beslutet": _decision(application),
        "beviljat": money.kronor(sum(granted.values())),
        "beviljat_per_ar": _by_year(granted) or [nothing_new],
        "forlanger": _follows(session, application) + _moves(moved),
        "andring": _compared(table),
        "mal": []
        if cancels
        else [_goal(one) for one in answers.get("goals", {}).get("goals") or ()],
        "budget": _budget_rows(terms.budget) or [nothing_new],
        "rapporter": [
            {"dag": one.due_on.isoformat(), "slag": "Slutrapport" if one.final else "Lägesrapport"}
            for one in terms.reports
        ]
        or [
            {
                "dag": "–",
                "slag": "Inga rapporter" if table else "Som i den tidigare överenskommelsen",
            }
        ],
        "utbetalningar": [
            {"dag": one.due_on.isoformat(), "belopp": money.kronor(one.ore)}
            for one in terms.payments
        ]
        or [nothing_new],
        "utbetalningar_summa": money.kronor(sum(one.ore for one in terms.payments)),
        "villkor": prose(terms.terms, pasted=True),
        "underskrifter": [
            {"part": top["forbund"]["namn"], "ort_datum": "", "namn": terms.our_signatory},
            {"part": application.organisation, "ort_datum": "", "namn": terms.owner_signatory},
        ],
    }


def _follows(session: Session, application: Application) -> str:
    """Return which agreement a later one changes or replaces, and the §§ behind it."""
    earlier = deciding.chain(session, application)[:0:-1]
    if not earlier:
        return ""
    cited = listed(map(_decision, earlier))
    does = "ersätter" if application.topic else "ändrar"
    return f"Överenskommelsen om insatsen {earlier[-1].name} enligt {cited}, som den {does}."


def _decision(application: Application) -> str:
    label, decided_on = application.paragraph_label, application.decided_on
    return f"{label} den {day_words(decided_on)}" if decided_on else label


def _moves(moved: Mapping[tuple[str, int], int]) -> str:
    told = listed(
        f"{money.kronor(abs(ore))} {'till' if ore > 0 else 'från'} {text} {year}"
        for (text, year), ore in sorted(moved.items(), key=lambda one: (one[0][1], one[1]))
    )
    return (
        f" Budgeten har också med det som kansliet har flyttat under tiden: {told}."
        if moved
        else ""
    )


def _goal(answer: Mapping[str, Any]) -> dict[str, str]:
    return {
        "mal": answer.get("goal") or "",
        "indikator": answer.get("indicator") or "",
        "varde": answer.get("target") or "",
    }


def _budget_rows(budget: ApplicationBudget) -> list[dict[str, str]]:
    rows: list[dict[str, str]] = []
    for year in sorted(budget.periods):
        costs = [cost for cost in budget.costs if cost.amounts.get(year)]
        rows += [
            {
                "ar": year,
                "kostnad": cost.words,
                "belopp": money.kronor(cost.amounts[year]),
            }
            for cost in costs
        ]
        total = sum(cost.amounts[year] for cost in costs)
        rows.append({"ar": "", "kostnad": f"Summa {year}", "belopp": money.kronor(total)})
    return rows


def board_filename(context: Context) -> str:
    """Return the name of the file: "Beslutsmeddelande Vägen vidare.docx"."""
    return f"{context['dokumenttyp']} {in_a_name(context['insats'])}".strip() + ".docx"
