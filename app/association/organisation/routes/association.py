"""The association's page, with what it still lacks, and the pages for its facts and settings."""

from collections.abc import Sequence
from datetime import date

import flask
from flask import abort, render_template, request, url_for
from sqlalchemy.orm import Session

from app.association.accounts.routes.login_pages import redirect_within_site
from app.association.organisation import queries
from app.association.organisation.domain import staff_warnings
from app.association.organisation.domain.bodies import BODY_WORDS, PARTY_WORDS
from app.association.organisation.domain.charter import Charter, diff_from_defaults, to_display_patterns
from app.association.organisation.domain.features import list_labels
from app.association.organisation.domain.offices import covers
from app.association.organisation.domain.permissions import MANAGE_ASSOCIATION, SEE_ASSOCIATION
from app.association.organisation.domain.seats import Shortcoming, check_returns, list_shortcomings
from app.association.organisation.domain.settings import CHOICE_WORDS, SETTINGS, group_shown_settings, select_subject
from app.association.organisation.forms.association import AssociationForm
from app.association.organisation.forms.settings import SettingsForm
from app.association.organisation.queries import seats as seat_queries
from app.association.organisation.queries import settings as settings_queries
from app.association.organisation.routes import pages
from app.association.organisation.services import association as association_services
from app.association.organisation.services.seat_takeover import list_offers
from app.kernel.core import clock
from app.kernel.core.actor import Role
from app.kernel.core.features import Feature
from app.kernel.core.panels import PanelLink
from app.kernel.database import audit_log, db
from app.kernel.http.authz import require_actor, requires, url_if_allowed
from app.kernel.http.ui import setting_url
from app.kernel.http.web import GET_POST, ViewResponse, flash_and_redirect, sanitize_redirect_url


@pages.get("/forbundet")
@requires(SEE_ASSOCIATION)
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
        party_words=PARTY_WORDS,
        bodies=[(body, len(seat_queries.list_seats_on(session, body_id=body.id, day=day))) for body in bodies],
        body_words=BODY_WORDS,
        outside=[seat for seat in seats if seat.body_id is None and seat.role is not Role.APPLICANT],
        boards=boards,
        missing=_list_missing_links(session, board_seats, member_boards),
        unfilled=_list_unfilled_links(session, member_boards, has_boards=bool(boards)),
        entries=audit_log.list_entries(session, association),
        may_manage=require_actor().may(MANAGE_ASSOCIATION),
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
    shortcomings = load_shortcomings(session, members, board_seats, clock.today())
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
        lines += list_address_gaps(members)
    return [PanelLink(text, href, kind="coming") for text, href in lines]


def list_address_gaps(members: Sequence[queries.MemberBoard]) -> list[tuple[str, str]]:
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


def load_shortcomings(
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
@requires(MANAGE_ASSOCIATION)
def edit() -> ViewResponse:
    """Change the association's facts."""
    stored = queries.get_association(db.session())
    form = AssociationForm(obj=stored)
    if form.validate_on_submit() and form.run_service(
        association_services.edit_association,
        actor=require_actor(),
        version=form.expected_version,
        facts=form.to_dataclass(association_services.AssociationFacts),
    ):
        return flash_and_redirect("Förbundets uppgifter är sparade.", "association.index")
    return form.render("association/organisation/edit.html")


@pages.route("/forbundet/installningar", methods=GET_POST)
@requires(SEE_ASSOCIATION)
def settings() -> ViewResponse:
    """Show the subject of the setting named in ``visa``, or all subjects. A post changes only the settings shown."""
    charter = settings_queries.get_charter(db.session())
    hidden = queries.get_hidden_features(db.session())
    setting_name = request.args.get("visa")
    groups = db.or_404(select_subject(setting_name, hidden)) if setting_name else group_shown_settings(hidden)
    back = sanitize_redirect_url(request.args.get("next"), url_for("association.settings"))
    left_out = dict.fromkeys(set(SETTINGS).difference(*groups.values()))
    may_manage = require_actor().may(MANAGE_ASSOCIATION)
    owner_id = queries.get_association(db.session()).id if may_manage else None
    form = SettingsForm.with_fields(
        left_out, obj=to_display_patterns(charter), owner_id=owner_id, owner_part="settings"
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
        charter=to_display_patterns(charter),
        default=to_display_patterns(Charter()),
        # New and upgraded associations start with different settings for the links. Payment has no default.
        changed=diff_from_defaults(charter).keys() - {"papers_by_link", "payment_rhythm"},
        may_manage=may_manage,
        groups=groups,
        setting_name=setting_name,
        back=back,
        used=list_labels(set(Feature) - hidden),
        unused=list_labels(hidden),
        words=CHOICE_WORDS,
    )
