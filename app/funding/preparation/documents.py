"""A group's report, and the brief and the office's letter to the board, as documents."""

import re
from collections import Counter
from collections.abc import Iterable, Mapping, Sequence
from dataclasses import replace
from datetime import date
from typing import Any

from sqlalchemy.orm import Session

from app.association.organisation import queries as organisation
from app.association.organisation.queries import settings as settings_queries
from app.documents.files.domain import clean_filename_part
from app.documents.word import parse_prose
from app.documents.word.vocabulary import BLOCK_KEYS
from app.funding.applications import queries as application_queries
from app.funding.applications.documents import Context, build_header, build_labelled_rows
from app.funding.applications.domain.budget import read_budget
from app.funding.applications.domain.calls import CriteriaStatus
from app.funding.applications.domain.grant_changes import CHANGE, describe_applied_amount
from app.funding.applications.domain.group_amounts import express_position
from app.funding.applications.domain.sentences import format_years
from app.funding.applications.domain.states import OFFICE_WORDS, STANCE_WORDS, ApplicationState, OpinionState, Stance
from app.funding.applications.domain.summary_line import describe_in_sentences
from app.funding.applications.models import Application, GroupMeeting, Opinion, Preparation
from app.funding.preparation import queries
from app.funding.preparation.domain import (
    GROUND_WORDS,
    OPINION_WORDS,
    Ground,
    MoneyYear,
    describe_interested_attendees,
    describe_participating_writers,
    extract_involved_parties,
)
from app.funding.preparation.models import GroupPoint
from app.funding.preparation.queries import group_meetings as meeting_queries
from app.funding.preparation.queries import summonses as summons_queries
from app.funding.reports.queries.running_results import describe_results_so_far
from app.funding.rulings import queries as ruling_queries
from app.funding.rulings.documents import (
    format_amounts_by_year,
    format_comparison,
    format_period,
    format_period_in_words,
    get_office_signatory,
)
from app.funding.rulings.domain.clauses import build_clauses, describe_application, summarize_ruling
from app.funding.rulings.domain.frame import FrameImpact, FrameYear, tabulate_frame
from app.funding.rulings.domain.positions import Position
from app.funding.rulings.domain.ruling import Ruling
from app.funding.rulings.queries.agenda import find_difference, find_placement
from app.funding.rulings.queries.frame import load_frame_years
from app.funding.rulings.queries.history import load_history
from app.funding.rulings.queries.positions import get_position
from app.kernel.core import money
from app.kernel.core.errors import DomainError
from app.kernel.database import secrecy
from app.kernel.text.clauses import REASONS_LABEL
from app.kernel.text.rich.notation import Notation
from app.kernel.text.rich.stored_text import join_texts, read_value, spell_out_links
from app.kernel.text.swedish import format_day, join_words
from app.meetings.agenda.queries.summons.sent_papers import WITHDRAWN_SENTENCE

_MAX_CELL_CHARS = 280  # In the brief; the whole text is in the case.
_WORD_END = re.compile(r"(?<!\d)\s")  # never inside an amount
_ENDINGS = {ApplicationState.WITHDRAWN: WITHDRAWN_SENTENCE, ApplicationState.DISMISSED: "Ärendet är avskrivet."}
_OTHER_HEADING = re.compile(r"(ev\S* )?(övrigt|övriga (frågor|punkter|ärenden))( \(.*\))?[.:]?", re.IGNORECASE)


def build_group_report_context(
    session: Session, meeting: GroupMeeting, years: Sequence[MoneyYear] | None = None
) -> Context:
    """Build the GRUPPRAPPORT template data for a group's meeting.

    Without ``years`` the money left is as the stored report has it: later decisions do not outdate a report.
    It is left out if the rows that it was counted from have changed.
    """
    stored = (meeting.file_version.data if meeting.file_version else None) or {}
    rounds = queries.list_meeting_rounds(session, meeting.id)
    group, day = meeting.name, meeting.held_on
    heading = f"Rapport från {group} den {format_day(day)}"
    writers = meeting_queries.map_writer_names(session, [round_.application_id for round_ in rounds])
    points = summons_queries.list_points(session, meeting.id)
    sums = _build_report_sums(session, rounds)
    if years is None and stored.get("sammanstallning", [])[:1] == sums[:1]:  # the same table of applications
        table = [block for block in stored.get("sammanstallning", [])[1:] if "tabell" in block]
        explanation = stored.get("medel_kvar", "")
    else:
        left = {row.year: row.left for row in years or ()}
        table, explanation = _build_money(session, left, "gruppens förslag inräknade")
    return {
        **build_header(session, "Grupprapport", heading, meeting.case_number, issuer=group, day=day),
        **_describe_meeting(meeting),
        "sammanstallning": sums + table,
        "medel_kvar": explanation,
        "arenden": [
            _build_report_item(number, round_, writers[round_.application_id], meeting.present)
            for number, round_ in enumerate(rounds, start=len(points) + 1)
        ],
        "ovrigt": _build_points(meeting, points, come_last=not rounds),
    }


def build_notes_context(session: Session, meeting: GroupMeeting) -> Context:
    """Build the notes that everybody who is summoned may read: the report without the applications (rule PREP)."""
    heading = f"Anteckningar från {meeting.name} den {format_day(meeting.held_on)}"
    return {
        **build_header(
            session, "Minnesanteckningar", heading, meeting.case_number, issuer=meeting.name, day=meeting.held_on
        ),
        **_describe_meeting(meeting),
        "sammanstallning": [],
        "medel_kvar": "",
        "arenden": [],
        "ovrigt": _build_points(
            meeting,
            summons_queries.list_points(session, meeting.id),
            case_numbers=summons_queries.list_case_numbers(session, meeting.id),
        ),
    }


def _describe_meeting(meeting: GroupMeeting) -> Context:
    return {
        "motesdag": meeting.when,
        "plats": meeting.place,
        "narvarande": [_parse_attendee(line) for line in meeting.present.splitlines() if line.strip()],
        "franvarande": [_parse_attendee(line) for line in meeting.absent.splitlines() if line.strip()],
    }


def _build_points(
    meeting: GroupMeeting, own_points: Sequence[GroupPoint], *, come_last: bool = True, case_numbers: Sequence[str] = ()
) -> list[Any]:
    """Build the points as running text, which an office's own template prints too.

    They have the numbers of the summons, where the applications follow them. Övrigt has a number only at the end.
    """
    points: list[tuple[str, str]] = [(point.heading, point.note) for point in own_points]
    points += [
        (f"Ansökan, dnr {number}", "Beredningen redovisas i rapporten till styrelsen.") for number in case_numbers
    ]
    if not points:
        return parse_prose(meeting.other_points, pasted=True)
    parts = [(f"{number}. {heading}", note) for number, (heading, note) in enumerate(points, start=1)]
    other_index = max(
        (index for index, (heading, _) in enumerate(points) if _OTHER_HEADING.fullmatch(heading)), default=len(points)
    )
    if meeting.other_points and other_index == len(points):
        parts.append((f"{len(parts) + 1}. Övrigt" if come_last else "Övrigt", ""))
    blocks: list[Any] = []
    for index, (heading, note) in enumerate(parts):
        blocks += [{"mellanrubrik": heading}, *parse_prose(note, pasted=True)]
        if index == other_index:
            blocks += parse_prose(meeting.other_points, pasted=True)
    return blocks


def is_report_current(meeting: GroupMeeting, context: Context) -> bool:
    """Say whether the stored report has this content; an older report is compared in the fields that it has."""
    stored = meeting.file_version.data if meeting.file_version else None
    if not stored or len(stored["arenden"]) != len(context["arenden"]):
        return False
    items = [{key: new[key] for key in old} for old, new in zip(stored["arenden"], context["arenden"], strict=True)]
    # Earlier releases gave the report its applications' numbers.
    return bool(stored == {key: context.get(key) for key in stored} | {"arenden": items, "dnr": stored["dnr"]})


def _build_report_sums(session: Session, rounds: Sequence[Preparation]) -> list[Any]:
    """Build a table of what is applied for and what the group proposes, and a sentence on each year."""
    latest = list({round_.application_id: round_ for round_ in rounds}.values())
    if not latest:
        return []
    applied = queries.map_seen_years(session, latest)
    rows = [["Ansökan", "Ställningstagande", "Sökt", "Gruppen föreslår"]]
    applied_total = total = 0
    by_year: Counter[int] = Counter()
    for round_ in latest:
        name = " ".join(round_.application.name.split())
        if round_.application.state in _ENDINGS:
            rows.append([name, OFFICE_WORDS[round_.application.state], "–", "–"])
            continue
        applied_total += round_.seen_ore
        is_whole = round_.position is Stance.GRANT
        ore = round_.seen_ore if is_whole else round_.position_ore or 0
        total += ore
        if is_whole or round_.position_ore:
            years = applied[round_.id]
            share = express_position(round_.position, round_.position_ore, years, divisible=True)
            by_year.update(share.years or round_.share.years)
        stance = STANCE_WORDS[round_.position] if round_.position else "Har inte tagit ställning"
        proposed = "–" if round_.position in {None, Stance.REFER_BACK} else money.format_kronor(ore)
        rows.append([name, stance, money.format_kronor(round_.seen_ore), proposed])
    rows.append(["Summa", "", money.format_kronor(applied_total), money.format_kronor(total)])
    blocks: list[Any] = [_build_table(rows)]
    if total and by_year.total() == total:  # an older partial grant has no amounts by year
        blocks.append({"stycke": f"Gruppens förslag innebär {format_years(by_year)}."})
    return blocks


def _build_money(session: Session, left: Mapping[int, int | None], counted: str) -> tuple[list[Any], str]:
    """Build the table of money for the years in ``left``, and the text that explains it.

    A document is written before its applications reach the agenda. ``left`` is what remains once they are there, and
    ``counted`` says with which amounts.
    """
    years = [
        replace(row, if_agenda=left[row.year], if_here=left[row.year])
        for row in load_frame_years(session, extra_years=left)
        if row.year in left
    ]
    if all(row.frame is None for row in years):
        return [], ""
    sentences = [f"Tabellen visar ramen för insatser i kronor. Årets sista belopp är det som blir kvar, med {counted}."]
    if any(row.reserved for row in years):
        sentences.append("För en ansökan på dagordningen räknas förslaget i stället för det reserverade.")
    short_years = [row for row in years if row.frame is None or row.warning]
    sentences += [f"År {row.year}: {row.describe_shortfall(with_here=False)}" for row in short_years]
    return [_build_table(tabulate_frame(years))], " ".join(sentences)


def _build_table(rows: Iterable[Sequence[str]]) -> dict[str, Any]:
    return {"stycke": "\n".join(map("\t".join, rows)), "tabell": {"rubrikrad": True}}


def describe_excess(years: Mapping[int, int]) -> str:
    return f"Gruppens förslag överstiger det som finns kvar med {format_years(years)}."


def _parse_attendee(line: str) -> dict[str, str]:
    """Read "Gun Berg, Norrsele kommun"."""
    name, _, organisation = line.strip().partition(", ")
    return {"namn": name, "roll": "", "organisation": organisation, "text": line.strip()}


def _build_report_item(number: int, preparation: Preparation, writers: Sequence[str], present: str) -> Context:
    answers = preparation.seen_answers
    application = preparation.application
    ending = _ENDINGS.get(application.state)
    clause = "" if ending else format_position_clause(preparation, application.name)
    applied = describe_applied_amount(preparation.seen_ore)
    return {
        "nr": str(number),
        "rubrik": application.name,
        "dnr": application.case_number,
        "sokande": f"{application.organisation} {'sökte' if ending else 'söker'} {applied}.",
        "om": describe_in_sentences(answers),
        "yttranden_antal": f"Yttranden: {preparation.stance_counts}." if preparation.tally.answered else "",
        "yttranden": [_describe_opinion(row) for row in preparation.opinions if row.state is OpinionState.SENT],
        "anteckningar": [
            *parse_prose(preparation.notes, pasted=True),
            *_list_receipts(preparation),
            *_describe_call(application),
        ],
        "jav": [
            f"{opinion.organisation} har anmält jäv. {opinion.receipt}".strip()
            for opinion in preparation.opinions
            if opinion.state is OpinionState.RECUSED
        ],
        "berorda": describe_interested_attendees(present.splitlines(), extract_involved_parties(answers))
        + describe_participating_writers(writers, present.splitlines(), preparation.opinion_givers),
        "stallning_inledning": f"{preparation.group} föreslår styrelsen" if clause else "",
        "stallning": [clause] if clause else [],
        "skal": [] if ending else parse_prose(preparation.reasons, pasted=True),
        "utan_stallning": "" if clause else ending or preparation.sentence,
    }


def _describe_opinion(opinion: Opinion) -> str:
    amount = f", med {money.format_kronor(opinion.ore)}" if opinion.ore else ""
    return f"{opinion.organisation} {get_opinion_label(opinion).lower()}{amount}."


def _list_receipts(round_: Preparation) -> list[dict[str, str]]:
    """Say which opinions the office entered, after naming every member that gave one."""
    sent = [opinion for opinion in round_.opinions if opinion.state is OpinionState.SENT]
    receipts = [
        {"stycke": f"Yttrandet från {opinion.organisation}: {opinion.receipt}"} for opinion in sent if opinion.by_office
    ]
    if not receipts:
        return []
    members = join_words(opinion.organisation for opinion in sent)
    return [{"stycke": f"{members} har yttrat sig."}, *receipts]


def format_position_clause(preparation: Preparation, name: str) -> str:
    """Format the group's position as an att-sats without "att"; empty if it has none."""
    if preparation.position is None:
        return ""
    amount = money.format_kronor(preparation.position_ore) if preparation.position_ore is not None else ""
    if years := preparation.share.years:
        divided = sum(map(bool, years.values())) > 1
        amount = f"{amount}, varav {format_years(years)}" if divided else format_years(years)
    return {
        Stance.GRANT: f"bevilja ansökan om medfinansiering av {name}",
        Stance.GRANT_IN_PART: f"delvis bevilja ansökan om medfinansiering av {name}, med högst {amount}",
        Stance.REJECT: f"avslå ansökan om medfinansiering av {name}",
        Stance.REFER_BACK: f"återremittera ansökan om medfinansiering av {name}",
    }[preparation.position]


def build_brief_context(
    session: Session,
    application: Application,
    *,
    frame: Sequence[FrameImpact],
    clauses: Sequence[str],
    proposed: Ruling | None = None,
) -> Context:
    """Build the BEREDNINGSUNDERLAG template data for the brief to the board.

    ``frame`` is the office's figures on the money and ``clauses`` the proposal; anything unknown is
    left out.
    """
    preparation = queries.find_latest_round(session, application.id)
    answers = application_queries.get_effective_answers(session, application.id)
    years = queries.map_applied_years(session, [application.id])[application.id]
    about = describe_in_sentences(answers)
    summary = (
        (_build_summary(session, application, answers) or ([] if about else _quote_background(session, application)))
        + _build_results(session, application)
        + _describe_call(application)
    )
    completions = application_queries.list_completion_requests(session, application.id)
    early_opinions = preparation.describe_early_opinions(completions) if preparation else ""
    group_name = preparation.group if preparation else ""
    left = {row.year: row.after_proposal if proposed else row.after_full_grant for row in frame}
    table, explanation = _build_money(session, left, "förslaget inräknat" if proposed else "hela ansökan inräknad")
    return {
        **build_header(session, "Beredningsunderlag", application.name, application.case_number, issuer=group_name),
        "om": about,
        **_compare_with_summary(about, summary),
        "ansoker": describe_application(ruling_queries.build_subject(application), application.applied_ore),
        "uppgifter": _build_fact_rows(application, answers) + build_labelled_rows([("Komplettering", early_opinions)]),
        "sammanfattning": summary,
        "belopp": [] if application.topic else _build_amount_rows(years, application.applied_ore),
        "grupp": group_name,
        "sammanrakning": preparation.summary if preparation else "",
        "yttranden": [_build_opinion_row(opinion) for opinion in preparation.listed_opinions] if preparation else [],
        "stallningstagande": _format_position(preparation) if preparation else "",
        "utan_beredning": "" if preparation else "Ansökan har inte beretts i någon grupp.",
        "stallningstagande_skal": parse_prose(preparation.reasons if preparation else "", pasted=True)
        + _build_history(session, application),
        "medel": [*table, {"stycke": explanation}] if table else [],
        "ram": [_build_brief_frame_row(frame_year) for frame_year in frame],
        "avvikelse": _describe_deviation(get_position(preparation), proposed),
        "forslag_inledning": _get_proposal_lead_in(session) if clauses else "",
        "forslag": list(clauses),
        "underskrift": get_office_signatory(session, application),
    }


def _compare_with_summary(about: str, summary: Sequence[Any]) -> dict[str, bool]:
    """Flag a sentence that the summary repeats, so that only one of them is printed."""
    sentence = about.rstrip(" .…")
    words = " ".join(" ".join(block.get(key, "") for block in summary for key in BLOCK_KEYS).split()).rstrip(".")
    return {"om_ar_utdrag": sentence != words and sentence in words, "om_ar_allt": sentence == words}


def _describe_deviation(position: Position | None, proposed: Ruling | None) -> str:
    if position is None or proposed is None or not position.differs_from(proposed):
        return ""
    return (
        f"Kansliets förslag avviker från gruppens ställningstagande. {position.sentence} "
        f"Kansliet föreslår: {summarize_ruling(proposed)}."
    )


def _get_proposal_lead_in(session: Session) -> str:
    return settings_queries.get_charter(session).proposal_words.strip().rstrip(":")


def _build_summary(session: Session, application: Application, answers: dict[str, Any]) -> list[Any]:
    """Build the application's summary; for a change, what would change and why."""
    table = ruling_queries.build_comparison(session, application)
    if table is None:
        return parse_prose(read_value(answers.get("initiative", {}), "summary") or "", pasted=True)
    blocks: list[Any] = [{"mellanrubrik": "Sökta ändringar"}, *format_comparison(table)]
    if reason := read_value(answers.get(CHANGE, {}), "reason"):
        blocks += [{"mellanrubrik": "Insatsägarens skäl"}, *parse_prose(reason, pasted=True)]
    return blocks


def _quote_background(session: Session, application: Application) -> list[Any]:
    """Describe an application that came as a file with what the office has written in its open agenda item."""
    placement = find_placement(session, application)
    if placement is None or secrecy.list_grounds(session, placement.item):
        return []
    asks = describe_application(ruling_queries.build_subject(application), application.applied_ore)
    said_elsewhere = {asks, *load_history(session, application).summarize()}
    return [block for block in placement.item.background.blocks if block.get("stycke") not in said_elsewhere]


def _build_results(session: Session, application: Application) -> list[Any]:
    blocks = [{"stycke": paragraph} for paragraph in describe_results_so_far(session, application)]
    return [{"mellanrubrik": "Insatsen hittills"}, *blocks] if blocks else []


def _build_history(session: Session, application: Application) -> list[Any]:
    """Build the history as running text, which an office's own template prints too."""
    history = load_history(session, application)
    if history.is_plain:
        return []
    blocks: list[Any] = [{"mellanrubrik": "Ärendets gång"}]
    for event in history.events:
        bold_day = {"fran": 0, "till": len(format_day(event.day)), "fet": True}
        blocks.append({"stycke": event.dated_sentence, "utseende": [bold_day]})
        if event.round not in history.rounds[-1:]:  # the latest reasons are printed just above
            blocks += parse_prose(event.detail, pasted=True)
    return blocks


def _describe_call(application: Application) -> list[Any]:
    """Say that the call is called off, and give both sets of criteria if they differ."""
    call = application.call
    if call is None:
        return []
    blocks: list[Any] = [{"stycke": f"Utlysningen {call.title} är inställd."}] if call.is_called_off else []
    if application.criteria_status is CriteriaStatus.CHANGED:
        blocks += [
            {"stycke": application.criteria_note},
            {"mellanrubrik": "Bedömningskriterier när ansökan skickades in"},
            *parse_prose(application.criteria or "Inga kriterier.", pasted=True),
            {"mellanrubrik": "Bedömningskriterier i utlysningen nu"},
            *parse_prose(call.criteria or "Inga kriterier.", pasted=True),
        ]
    elif application.criteria_note and call.criteria:
        blocks.append({"stycke": application.criteria_note})
    return blocks


def _build_fact_rows(application: Application, answers: dict[str, Any]) -> list[dict[str, str]]:
    initiative = answers.get("initiative", {})
    target_group = read_value(answers.get("target_group", {}), "description") or ""
    owner = answers.get("parties", {}).get("owner") or ""
    pairs = (
        ("Sökande", application.applicant),
        ("Insatsägare", owner if owner != application.organisation and not application.topic else ""),
        ("Gäller", application.kind_words),
        ("Inriktning", application.direction_words),
        ("Tid", "" if application.topic else format_period_in_words(application)),
        ("Kommuner", ", ".join(initiative.get("municipalities") or ())),
        ("Målgrupp", _shorten_for_cell(spell_out_links(target_group), "Hela texten finns i ansökan.")),
        ("Sökt belopp", describe_applied_amount(application.applied_ore).capitalize()),
    )
    return build_labelled_rows(pairs)


def _build_amount_rows(years: Mapping[int, int], total: int) -> list[dict[str, str]]:
    rows = [{"ar": str(year), "sokt": money.format_kronor(ore)} for year, ore in years.items()]
    return [*rows, {"ar": "Summa", "sokt": money.format_kronor(total)}] if rows else []


def _format_position(round_: Preparation) -> str:
    if round_.position is None or round_.tally.answered or round_.is_outdated:
        return round_.sentence
    day = f" vid sitt möte den {format_day(round_.meets_on)}" if round_.meets_on else ""
    return f"{round_.sentence} Gruppen tog ställning{day} utan skriftliga yttranden."


def _build_opinion_row(opinion: Opinion) -> dict[str, str]:
    return {
        "medlem": opinion.organisation,
        "yttrande": get_opinion_label(opinion),
        "belopp": money.format_kronor(opinion.ore) if opinion.ore is not None else "",
        "skal": "\n".join(filter(None, (_format_reasons(opinion), opinion.receipt))),
    }


def get_opinion_label(opinion: Opinion) -> str:
    """Return an opinion's label: "Tillstyrker", "Jäv", "Inte lämnat"."""
    if opinion.state is OpinionState.OPEN:
        return "Inte lämnat"
    return STANCE_WORDS[opinion.stance] if opinion.stance else OPINION_WORDS[opinion.state]


def _format_reasons(opinion: Opinion) -> str:
    if opinion.state is OpinionState.OPEN:
        return ""
    if opinion.state is OpinionState.RECUSED:
        return f"{GROUND_WORDS[Ground(opinion.ground)]}."
    return _shorten_for_cell(spell_out_links(opinion.text))


def _shorten_for_cell(text: str, see: str = "Hela yttrandet finns i ärendet.") -> str:
    """Shorten a text for a table cell, keeping its points on separate lines and its own cells apart."""
    text = text.replace("\t", " | ")
    lines = "\n".join(" ".join(line.split()) for line in text.splitlines() if line.strip())
    if len(lines) <= _MAX_CELL_CHARS:
        return lines
    *_, last_end = (0, *(word.start() for word in _WORD_END.finditer(lines, 0, _MAX_CELL_CHARS)))
    return f"{lines[: last_end or _MAX_CELL_CHARS]} … (Förkortat. {see})"


def _build_brief_frame_row(year: FrameImpact) -> dict[str, str]:
    amounts = {
        "ram": year.frame,
        "kvar": year.before,
        "foreslaget": year.proposed,
        "enligt_forslaget": year.after_proposal,
        "efter": year.after_full_grant,
    }
    texts = {name: "" if ore is None else money.format_kronor(ore) for name, ore in amounts.items()}
    return {"ar": str(year.year), **texts, "anmarkning": year.warning}


def build_report_title(meeting: GroupMeeting) -> str:
    return f"Rapport från {meeting.name} {meeting.held_on.isoformat()}"


def build_filename(kind: str, name: str, day: date) -> str:
    """Return a file's name: "Rapport LSG 2017-02-10.docx"."""
    return f"{kind} {clean_filename_part(name)[:60].strip()} {day.isoformat()}.docx"


def build_official_letter(session: Session, application: Application) -> Context:
    """Build the TJANSTESKRIVELSE template data for the office's letter to the board, from the saved proposal.

    Raises:
        DomainError: ``application.no_proposal``.
    """
    proposal = ruling_queries.find_proposal(session, application.id)
    if proposal is None:
        raise DomainError("application.no_proposal")
    ruling = ruling_queries.read_ruling(proposal)
    lines = ruling_queries.list_applied_lines(session, application.id)
    answers = application_queries.get_answers(session, application.id)
    preparation = queries.find_latest_round(session, application.id)
    position_text = preparation.sentence if preparation else "Ansökan har inte beretts i någon grupp."
    heading = f"{application.about}, {application.name}"
    clauses = build_clauses(ruling, ruling_queries.build_subject(application), lines)
    has_reasons = any(clause.startswith(REASONS_LABEL) for clause in clauses)

    return {
        **build_header(session, "Tjänsteskrivelse", heading, application.case_number),
        "till": organisation.get_board(session).name,
        "sokande": application.applicant,
        "insats": application.name,
        "slag": application.kind_words,
        "period": format_period(application),
        "sokt": describe_applied_amount(application.applied_ore).capitalize(),
        "sokt_per_ar": format_amounts_by_year(read_budget(answers.get("budget")).applied),
        "sammanfattning": _build_summary(session, application, answers)
        + _build_results(session, application)
        + _describe_call(application),
        "beredning": parse_prose(
            join_texts((position_text, preparation.reasons if preparation else ""), Notation.PASTED), pasted=True
        )
        + _build_history(session, application),
        "ram": _build_frame_rows(session, application, ruling),
        "skal": [] if has_reasons else parse_prose(ruling.reasons, pasted=True),
        "foreslas_inledning": _get_proposal_lead_in(session),
        "forslag": list(clauses),
        "underskrift": get_office_signatory(session, application),
    }


def _build_frame_rows(session: Session, application: Application, ruling: Ruling) -> list[dict[str, str]]:
    """Build a row, from frame to remainder, for each year that the ruling draws on."""
    counted = None  # what the amount on agendas already includes for the application
    if application.state is ApplicationState.ON_AGENDA:
        difference = find_difference(session, application)
        counted = (difference.placed if difference else ruling).by_year
    frame = load_frame_years(session, application=application, ruling=ruling)
    return [_build_frame_row(row, ore, counted) for row in frame if (ore := ruling.by_year.get(row.year))]


def _build_frame_row(frame_year: FrameYear, proposed_ore: int, counted: Mapping[int, int] | None) -> dict[str, str]:
    other_proposals_ore = frame_year.on_agenda - (counted or {}).get(frame_year.year, 0)
    uncounted = 0 if counted is None else proposed_ore - counted.get(frame_year.year, 0)
    return {
        "ar": str(frame_year.year),
        "ram": money.format_kronor(frame_year.frame) if frame_year.frame is not None else "saknas",
        "beslutat": money.format_kronor(frame_year.decided),
        "reserverat": money.format_kronor(frame_year.elsewhere),
        "andra": money.format_kronor(other_proposals_ore),
        "forslag": money.format_kronor(proposed_ore),
        "kvar": money.format_kronor(frame_year.if_here - uncounted) if frame_year.if_here is not None else "okänt",
    }
