"""The association's page, the set-up wizard, and its page header and tasks."""

from collections.abc import Callable, Iterator, Sequence
from dataclasses import dataclass
from datetime import date
from typing import Any

import flask
from flask import Blueprint, abort, g, render_template, request, url_for
from sqlalchemy.exc import SQLAlchemyError
from sqlalchemy.orm import Session

from app.association.accounts import queries as accounts
from app.association.accounts.routes import redirect_within_site, start_session
from app.association.accounts.services import PersonFacts, sessions
from app.association.organisation import domain, forms, queries
from app.association.organisation.domain import staff_warnings
from app.association.organisation.domain.features import check_features, list_labels
from app.association.organisation.domain.numbers import Numbered
from app.association.organisation.domain.offices import covers
from app.association.organisation.domain.seats import (
    Shortcoming,
    check_returns,
    group_ending_seats,
    list_shortcomings,
    normalize_organisation_number,
)
from app.association.organisation.domain.settings import CHOICE_WORDS, SETTINGS, group_shown_settings, select_subject
from app.association.organisation.forms.addresses import AddressRow, create_address_fields, read_addresses
from app.association.organisation.forms.features import FeaturesForm
from app.association.organisation.forms.settings import SettingsForm
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.services import association as association_services
from app.association.organisation.services.addresses import save_addresses
from app.association.organisation.services.features import choose_features
from app.association.organisation.services.seat_takeover import list_offers
from app.config import COMMAND
from app.kernel.core import clock
from app.kernel.core.actor import Actor, Role
from app.kernel.core.errors import DomainError, NotFound
from app.kernel.core.features import Feature
from app.kernel.core.panels import PanelLink
from app.kernel.core.settings import settings as kernel_settings
from app.kernel.core.todo import Task
from app.kernel.database import audit_log, db
from app.kernel.http.authz import PUBLIC, current_actor, require_actor, requires, url_if_allowed
from app.kernel.http.forms import Form
from app.kernel.http.ui import setting_url
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, redirect_to, sanitize_redirect_url
from app.kernel.ops import startup
from app.kernel.text.swedish import format_day, pluralize

pages = Blueprint("association", __name__)


@pages.get("/forbundet")
@requires(domain.SEE_ASSOCIATION)
def index() -> ViewResponse:
    """Show the association: facts, members, bodies, office, notice boards, what is missing."""
    session, day = db.session(), clock.today()
    members = queries.list_members(session)
    bodies = queries.list_bodies(session)
    seats = seat_queries.list_all_seats_on(session, day)
    association = queries.get_association(session)
    boards = queries.list_notice_boards(session, day)
    member_boards = queries.list_member_boards(session, day)
    board_seats = seat_queries.list_body_seats(session, body_id=queries.get_board(session).id)
    register = settings_queries.get_board_register(session)
    confirmation = register.find_confirmation(day)
    return render_template(
        "association/organisation/index.html",
        facts=association,
        members=members,
        party_words=domain.PARTY_WORDS,
        bodies=[(body, len(seat_queries.list_seats_on(session, body_id=body.id, day=day))) for body in bodies],
        body_words=domain.BODY_WORDS,
        outside=[seat for seat in seats if seat.body_id is None and seat.role is not Role.APPLICANT],
        boards=boards,
        missing=_list_missing_links(session, board_seats, member_boards),
        unfilled=_list_unfilled_links(session, member_boards, has_boards=bool(boards)),
        entries=audit_log.list_entries(session, association),
        may_manage=require_actor().may(domain.MANAGE_ASSOCIATION),
        size=register.count_seats(day) if board_seats else None,
        confirmed_seats=confirmation.seats if confirmation else None,
        size_since=register.suggest_first_day(day),
        offers=list_offers(session, board_seats, day),
    )


def _list_missing_links(
    session: Session, board_seats: list[seat_queries.SeatRow], members: Sequence[queries.MemberBoard]
) -> list[PanelLink]:
    """List what the rules say is missing today, each with its place (F1, F9, F11)."""
    board = queries.get_board(session)
    places = {
        "members": f"{url_for('association.index')}#medlemmar",
        "board": url_for("association.body", body_id=board.id),
        "term": setting_url("term_starts"),
    }
    shortcomings = _list_shortcomings(session, members, board_seats, clock.today())
    links = []
    for shortcoming in shortcomings:
        leaving = shortcoming.leaver_id and url_if_allowed("association.last_day", person_id=shortcoming.leaver_id)
        links.append(PanelLink(shortcoming.text, leaving or places[shortcoming.place], kind="warning"))
    if staff_warnings.have_auditors_resigned(seat_queries.list_seats_outside_bodies(session), clock.today()):
        links.append(PanelLink("Förbundet saknar revisor.", url_for("association.office"), kind="warning"))
    return links


def _list_unfilled_links(
    session: Session, members: Sequence[queries.MemberBoard], *, has_boards: bool
) -> list[PanelLink]:
    """List the details that the set-up leaves for later (F7). The page that needs one warns of it."""
    lines = []
    if not settings_queries.get_charter(session).data_protection_officer:
        lines.append(("Dataskyddsombudets kontaktuppgifter saknas.", setting_url("data_protection_officer")))
    if Feature.MEETINGS not in queries.get_hidden_features(session):
        if not settings_queries.get_charter(session).appeal_court:
            court = url_for("association.court")
            lines.append(("Förvaltningsrätten som beslut överklagas till saknas.", court))
        if not has_boards:
            lines.append(("Ingen anslagstavla är registrerad.", "#anslagstavlor"))
        lines += _list_address_gaps(members)
    return [PanelLink(text, href, kind="coming") for text, href in lines]


def _list_address_gaps(members: Sequence[queries.MemberBoard]) -> list[tuple[str, str]]:
    """List the members that lack a notice board or an address, with where to add it."""
    gaps = []
    for row in members:
        if row.lacks_board:
            text = f"Anslagstavla saknas för {row.member_name}."
            href = url_if_allowed("association.member_board", member_id=row.member_id)
        elif row.needs_board and not row.registrar_email:
            text = f"Registratorns e-postadress saknas för {row.member_name}."
            href = url_if_allowed("association.member_addresses")
        elif not (row.email or row.registrar_email):
            text = f"E-postadress saknas för {row.member_name}."
            href = url_if_allowed("association.member_addresses")
        else:
            continue
        gaps.append((text, href or "#anslagstavlor"))
    return gaps


def _list_shortcomings(
    session: Session, members: Sequence[queries.MemberBoard], seats: Sequence[seat_queries.SeatRow], day: date
) -> list[Shortcoming]:
    """``seats`` are all that the board has had, has or will have."""
    register = settings_queries.get_board_register(session)
    shortcomings = list_shortcomings(
        {member.member_id: (member.member_name, member.party_type) for member in members},
        [seat for seat in seats if covers(seat, day)],
        register.charter,
        day,
        outside_region={member.member_id for member in members if member.outside_region},
        joining={membership.member_id for membership in register.memberships if membership.first_day > day},
        size=register.count_seats(day),
    )
    return [*shortcomings, *check_returns(seats, register.charter, day)]


@pages.route("/forbundet/andra", methods=GET_POST)
@requires(domain.MANAGE_ASSOCIATION)
def edit() -> ViewResponse:
    """Change the association's facts."""
    stored = queries.get_association(db.session())
    form = forms.AssociationForm(obj=stored)
    if form.validate_on_submit() and form.run_service(
        association_services.edit_association,
        actor=require_actor(),
        version=form.expected_version,
        facts=form.to_dataclass(association_services.AssociationFacts),
    ):
        return flash_and_redirect("Förbundets uppgifter är sparade.", "association.index")
    return form.render("association/organisation/edit.html")


@pages.route("/forbundet/installningar", methods=GET_POST)
@requires(domain.SEE_ASSOCIATION)
def settings() -> ViewResponse:
    """Show the subject of the setting named in ``visa``, or all subjects. A post changes only the settings shown."""
    charter = settings_queries.get_charter(db.session())
    hidden = queries.get_hidden_features(db.session())
    setting_name = request.args.get("visa")
    groups = db.or_404(select_subject(setting_name, hidden)) if setting_name else group_shown_settings(hidden)
    back = sanitize_redirect_url(request.args.get("next"), url_for("association.settings"))
    left_out = dict.fromkeys(set(SETTINGS).difference(*groups.values()))
    may_manage = require_actor().may(domain.MANAGE_ASSOCIATION)
    owner_id = queries.get_association(db.session()).id if may_manage else None
    form = SettingsForm.with_fields(
        left_out, obj=domain.to_display_patterns(charter), owner_id=owner_id, owner_part="settings"
    )
    if form.is_submitted() and not may_manage:
        abort(403)
    if form.validate_on_submit() and form.run_service(
        association_services.change_settings, actor=require_actor(), charter=form.to_charter(charter)
    ):
        flask.flash("Inställningarna är sparade.", "success")
        return redirect_within_site(back)
    return form.render(
        "association/organisation/settings.html",
        charter=domain.to_display_patterns(charter),
        default=domain.to_display_patterns(domain.Charter()),
        # New and upgraded associations start with different settings for the links. Payment has no default.
        changed=domain.diff_from_defaults(charter).keys() - {"papers_by_link", "payment_rhythm"},
        may_manage=may_manage,
        groups=groups,
        setting_name=setting_name,
        back=back,
        used=list_labels(set(Feature) - hidden),
        unused=list_labels(hidden),
        words=CHOICE_WORDS,
    )


_ANSWERS_KEY = "kom-igang"
_CODE_ENTERED_KEY = "kom-igang-kod"  # set in the signed cookie once the set-up code has been entered


@dataclass(frozen=True, slots=True)
class _Step:
    """One page of the set-up; ``start`` is what the form holds the first time."""

    name: str
    label: str
    form: type[Form]
    start: dict[str, Any]
    check: Callable[[Any], None] = lambda _form: None


def _check_number(form: forms.SetUpAssociationForm) -> None:
    """Validate the organisation number, and normalize it in the form."""
    number = form.organisation_number
    number.data = normalize_organisation_number(number.data or "")


def _check_members(form: forms.SetUpMembersForm) -> None:
    """Reject an empty member list or a repeated name."""
    names = [name for name, _ in form.to_members()]
    if not names:
        raise DomainError("association.members_missing")
    for name in names:
        if names.count(name) > 1:
            raise DomainError("association.member_exists", name=name)


_STEPS = (
    _Step("forbundet", "Förbundet", forms.SetUpAssociationForm, {}, _check_number),
    _Step(
        "medlemmar",
        "Medlemmarna",
        forms.SetUpMembersForm,
        {"employment": "Arbetsförmedlingen", "insurance": "Försäkringskassan"},
        _check_members,
    ),
    _Step("styrelsen", "Styrelsen", forms.SetUpBoardForm, {"board_name": "Styrelsen"}),
    _Step(
        "delar",
        "Delar",
        FeaturesForm,
        {"features": ["meetings", "applications"], "group_name": "Utvecklingsgruppen"},
        lambda form: check_features(form.to_features()),
    ),
    _Step("du", "Ditt konto", forms.SetUpDirectorForm, {}),
)
_BY_NAME = {step.name: step for step in _STEPS}


def _require_not_set_up() -> None:
    if queries.find_association(db.session()) is not None:
        raise NotFound


def _may_set_up() -> bool:
    """Check that the visitor has entered the set-up code; only required in production."""
    return not kernel_settings().production or _CODE_ENTERED_KEY in flask.session


def _get_saved_answers() -> dict[str, dict[str, Any]]:
    answers: dict[str, dict[str, Any]] = flask.session.get(_ANSWERS_KEY, {})
    return answers


def _build_stepper(current: str) -> list[dict[str, Any]]:
    """Return the steps as the component ``stepper`` wants them."""
    states = dict.fromkeys(_get_saved_answers(), "done") | {current: "current"}
    names = [(step.name, step.label) for step in _STEPS] + [("kontrollera", "Kontrollera")]
    return [{"label": label, "state": states.get(name, "coming"), "date": None, "note": None} for name, label in names]


def _redirect_to_next_step() -> ViewResponse:
    """Go to the first step that has not been answered, or to the check."""
    step_name = next((step.name for step in _STEPS if step.name not in _get_saved_answers()), None)
    if step_name is None:
        return redirect_to("association.set_up_check")
    return redirect_to("association.set_up_step", name=step_name)


@pages.route("/kom-igang", methods=GET_POST)
@requires(PUBLIC)
def set_up() -> ViewResponse:
    """Introduce the set-up; in production, ask for the code that the server prints."""
    _require_not_set_up()
    if _may_set_up():
        return render_template("association/organisation/set_up.html", started=bool(_get_saved_answers()))
    form = forms.SetUpCodeForm()
    if form.validate_on_submit():
        with form.catch_domain_errors():
            startup.check_set_up_code(kernel_settings().secret_key, form.code.data or "")
        if not form.summary_errors:
            flask.session[_CODE_ENTERED_KEY] = True
            return _redirect_to_next_step()
    return form.render("association/organisation/set_up_code.html", command=COMMAND)


@pages.route("/kom-igang/<name>", methods=GET_POST)
@requires(PUBLIC)
def set_up_step(name: str) -> ViewResponse:
    """Show one step of the set-up wizard, save its answers and go to the next."""
    _require_not_set_up()
    if not _may_set_up():
        return redirect_to("association.set_up")
    step = db.or_404(_BY_NAME.get(name))
    form = step.form(data=_get_saved_answers().get(name, step.start))
    if form.validate_on_submit():
        with form.catch_domain_errors():
            step.check(form)
        if not form.summary_errors:
            flask.session[_ANSWERS_KEY] = _get_saved_answers() | {name: form.service_kwargs}
            return _redirect_to_next_step()
    return form.render(
        f"association/organisation/set_up_{name}.html", steps=_build_stepper(name), back=_build_previous_step_url(step)
    )


def _build_previous_step_url(step: _Step) -> str:
    index = _STEPS.index(step)
    if index == 0:
        return url_for("association.set_up")
    return url_for("association.set_up_step", name=_STEPS[index - 1].name)


def _load_step_form[F: Form](form: type[F], name: str) -> F:
    """Return a step's form filled with what was kept, for reading."""
    return form(formdata=None, data=_get_saved_answers()[name])


@pages.route("/kom-igang/kontrollera", methods=GET_POST)
@requires(PUBLIC)
def set_up_check() -> ViewResponse:
    """Show all set-up answers, ask for the members' addresses and a password, and create the association."""
    _require_not_set_up()
    if not _may_set_up():
        return redirect_to("association.set_up")
    if any(step.name not in _get_saved_answers() for step in _STEPS):
        return _redirect_to_next_step()
    address_rows = [
        AddressRow(position, name, party in domain.PARTIES_WITH_BOARD)
        for position, (name, party) in enumerate(_collect_answers()["members"])
    ]
    form = forms.SetUpPasswordForm.with_fields(create_address_fields(address_rows))
    if form.validate_on_submit() and (login := form.run_for_result(_create_association, form, address_rows)):
        start_session(login)  # also forgets the answers and the code
        return flash_and_redirect("Förbundet är skapat och du är inloggad.", "overview.index")
    features_form = _load_step_form(FeaturesForm, "delar")
    features = features_form.to_features()
    answers = _collect_answers()
    party_types = {party for _, party in answers["members"]}
    answers["members"] = [(name, domain.PARTY_WORDS[party]) for name, party in answers["members"]]
    missing = [domain.MISSING_WORDS[party] for party in domain.PartyType if party not in party_types]
    steps = _build_stepper("kontrollera")
    return form.render(
        "association/organisation/set_up_check.html",
        steps=steps,
        address_rows=address_rows,
        missing=missing,
        numbered=Numbered,
        used=list_labels(features),
        group_name=features_form.group_name.data if Feature.APPLICATIONS in features else "",
        **answers,
    )


def _collect_answers() -> dict[str, Any]:
    """Return the answers of all set-up steps as arguments for the service."""
    return {
        "facts": _load_step_form(forms.SetUpAssociationForm, "forbundet").to_dataclass(
            association_services.AssociationFacts
        ),
        "members": _load_step_form(forms.SetUpMembersForm, "medlemmar").to_members(),
        "board_name": _load_step_form(forms.SetUpBoardForm, "styrelsen").board_name.data,
        "appeal_court": _load_step_form(forms.SetUpBoardForm, "styrelsen").appeal_court.data or "",
        "next_numbers": _load_step_form(forms.SetUpBoardForm, "styrelsen").to_numbers(),
        "director": _load_step_form(forms.SetUpDirectorForm, "du").to_dataclass(PersonFacts, title="förbundschef"),
    }


def _create_association(
    session: Session, form: forms.SetUpPasswordForm, address_rows: Sequence[AddressRow]
) -> sessions.SignedInAs:
    """Create the association from the saved answers, set features, log in the director."""
    if form.password.data != form.again.data:
        raise DomainError("accounts.passwords_differ", field="again")
    answers, features_form = _collect_answers(), _load_step_form(FeaturesForm, "delar")
    association_services.set_up(session, password=form.password.data or "", **answers)
    user = db.or_404(accounts.find_user_by_email(session, answers["director"].email))
    actor = sessions.build_actor(user)
    members = zip(queries.list_members(session), address_rows, strict=True)
    save_addresses(session, actor=actor, addresses={member.id: read_addresses(form, row) for member, row in members})
    choose_features(
        session, actor=actor, features=features_form.to_features(), group_name=features_form.group_name.data or ""
    )
    return sessions.open_session(session, user, user_agent=request.user_agent.string)


def _get_cached_page_head() -> queries.PageHead | None:
    """Return the association; one statement per request."""
    if "association" not in g:
        g.association = queries.find_page_head(db.session())
    head: queries.PageHead | None = g.association
    return head


def find_association_for_header() -> queries.PageHead | None:
    """Return the association for the page's head; None when the database does not answer."""
    try:
        return _get_cached_page_head()
    except SQLAlchemyError:
        # This may be the page that tells that the database is gone.
        return None


def redirect_to_set_up() -> ViewResponse | None:
    """Redirect anonymous GETs of pages to the set-up while there is no association."""
    endpoint = request.endpoint or "static"
    if request.method != "GET" or endpoint in {"static", "health", "metrics"}:
        return None
    if endpoint.startswith(("association.set_up", "handbook.")) or current_actor() is not None:
        return None
    return None if _get_cached_page_head() else redirect_to("association.set_up")


def list_association_tasks(session: Session, actor: Actor, today: date) -> list[Task]:
    """List the office's tasks about members, notice boards and seats (rules F1, F7, F9)."""
    if not actor.may(domain.MANAGE_ASSOCIATION):
        return []
    board = queries.get_board(session)
    governing = seat_queries.list_governing_seats(session, today)
    seats = [seat for seat in governing if seat.body_id == board.id]
    sitting = [seat for seat in seats if covers(seat, today)]
    tasks = [
        Task(
            text=_describe_ending_seats(names, day, seats),
            href=url_for("association.new_term")
            if 2 * len(names) > len(sitting)
            else url_for("association.body", body_id=board.id),
            due=day,
            rule="mandatperiodens slut",
        )
        for day, names in group_ending_seats(seats, today).items()
    ]
    tasks += _list_staffing_tasks(governing, today)
    has_meetings = Feature.MEETINGS not in queries.get_hidden_features(session)
    if sitting and has_meetings and not settings_queries.count_board_seats(session, today).is_confirmed:
        href = url_for("association.index", _anchor="platser")
        tasks.append(Task(text="Bekräfta antalet ordinarie platser i styrelsen", href=href))
    members = queries.list_member_boards(session, today)
    # Until a board is registered, that is the first of the first steps.
    is_new = not seats and queries.get_association(session).shows_first_steps
    if not is_new:
        tasks += _list_shortcoming_tasks(_list_shortcomings(session, members, seats, today))
    if has_meetings and _list_address_gaps(members):
        tasks.append(
            Task(
                text="Ange medlemmarnas adresser och registratorer",
                href=url_for("association.member_addresses"),
                rule="justeringen anslås hos varje kommun och region",
            )
        )
    return tasks


def _list_shortcoming_tasks(shortcomings: Sequence[Shortcoming]) -> Iterator[Task]:
    """Yield one task for the seats that run past their term, and one for all other shortcomings."""
    href = url_for("association.index")
    term_ends = [shortcoming.term_end for shortcoming in shortcomings if shortcoming.term_end]
    if term_ends:
        text = "Avsluta de uppdrag i styrelsen som gäller längre än mandatperioden"
        yield Task(text=text, href=href, due=min(term_ends), rule="mandatperiodens slut")
    if others := len(shortcomings) - len(term_ends):
        count_text = pluralize(others, "En sak saknas", "saker saknas")
        yield Task(text=f"{count_text} bland medlemmar och uppdrag i styrelsen", href=href)


def _list_staffing_tasks(seats: Sequence[seat_queries.SeatWithAccount], today: date) -> Iterator[Task]:
    href = url_for("association.office")
    last_day = seat_queries.find_last_staffed_day(seats, today)
    if today <= last_day < today + staff_warnings.NOTICE:
        rule = f"efter den {format_day(last_day)} kan ingen logga in och sköta förbundet"
        yield Task(text="Ge någon ett uppdrag på kansliet och ett konto", href=href, due=today, rule=rule)
    if staff_warnings.have_auditors_resigned(seats, today):
        yield Task(text="Begär att en ny revisor utses", href=href)


def _describe_ending_seats(names: list[str], last_day: date, seats: Sequence[seat_queries.SeatRow]) -> str:
    if len(names) == 1:
        ending = next(seat for seat in seats if (seat.name, seat.valid_to) == (names[0], last_day))
        if any(seat.person_id == ending.person_id and seat.valid_from > last_day for seat in seats):
            place = "ersättare" if ending.role is Role.SUBSTITUTE else "ledamot"
            return f"Begär att {ending.member_organisation} utser en ny {place} i styrelsen"
        return f"Begär att en efterträdare till {names[0]} utses i styrelsen"
    return "Be medlemmarna utse ledamöter och ersättare för nästa period"
