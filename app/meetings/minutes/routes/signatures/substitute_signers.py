"""The page for choosing a stand-in, who signs the minutes in the place of a signer who cannot.

Locked minutes name their signers. A change therefore locks them again as a new version, which everybody must sign.
"""

from datetime import date
from typing import TYPE_CHECKING

from flask import abort, flash, render_template, request, url_for

from app.kernel.database import db
from app.kernel.http.authz import authorize, require_actor, requires
from app.kernel.http.web import GET_POST, ViewResponse, redirect_to
from app.meetings.minutes import policies, queries, routes
from app.meetings.minutes.domain.signatures.signers import list_appointed_signers
from app.meetings.minutes.domain.signatures.substitute_signers import find_appointed_signer
from app.meetings.minutes.domain.terms import ATTESTED
from app.meetings.minutes.forms.substitute_signers import StandInForm
from app.meetings.minutes.services.signatures import substitute_signers

if TYPE_CHECKING:
    from app.meetings.agenda.models import Meeting
    from app.meetings.minutes.domain.facts import MinutesFacts
    from app.meetings.minutes.domain.signatures.signers import SignerFacts
    from app.meetings.minutes.models import MinutesVersion


@routes.pages.route("/<day:day>/i-stallet", methods=GET_POST)
@requires(policies.WRITE_MINUTES)
def replace_signer(day: date) -> ViewResponse:
    """Choose or remove the stand-in for the signer in the query argument ``person``. Without one, list the signers."""
    meeting, facts = routes.load_for_writer(day)
    if meeting.state in ATTESTED:  # too late: everybody has signed
        return redirect_to("signing.attestation", day=day)
    signer = _find_signer(facts, request.args.get("person", 0, type=int))
    if signer is None:
        return _render_signers(meeting, facts)
    versions = substitute_signers.list_versions_to_relock(db.session(), facts, signer.person_id)
    if versions:
        authorize(policies.RELOCK_MINUTES, meeting)
    form = StandInForm.of(facts, signer)
    is_restoring = request.form.get("do") == "restore"  # remove the stand-in
    if is_restoring or form.validate_on_submit():
        service = substitute_signers.restore_signer if is_restoring else substitute_signers.replace_signer
        choice = {} if is_restoring else form.service_kwargs
        with form.catch_domain_errors():
            is_locked = routes.run_in_transaction(service, meeting, person_id=signer.person_id, **choice)
            return _redirect_after_change(meeting, versions, is_locked=is_locked)
    signed_names = []  # these people must sign again after the change
    for version in versions:
        signed_names += [other.name for other in version.signers if version.signature_of(other.person_id)]
    return form.render(
        "meetings/minutes/stand_in.html",
        meeting=meeting,
        signer=signer,
        stand_in=facts.attendee(facts.by_person(signer.person_id).signing_stand_in_id),
        is_locked=bool(versions),
        signed_names=list(dict.fromkeys(signed_names)),
        back=_build_return_url(meeting, versions),
    )


def _find_signer(facts: MinutesFacts, person_id: int) -> SignerFacts | None:
    """Return the appointed signer. If the id is a stand-in's, redirect to the page of the signer whom they replace."""
    signer = find_appointed_signer(facts, person_id)
    if signer is not None:
        return signer
    for appointed in list_appointed_signers(facts):
        stand_in = facts.attendee(facts.by_person(appointed.person_id).signing_stand_in_id)
        if stand_in is not None and stand_in.person_id == person_id:
            abort(redirect_to("minutes.replace_signer", day=facts.held_on, person=appointed.person_id))
    return None


def _render_signers(meeting: Meeting, facts: MinutesFacts) -> ViewResponse:
    version = queries.find_current_version(db.session(), meeting.id)
    links = []
    for signer in list_appointed_signers(facts):
        if version is not None and version.signature_of(signer.person_id):  # she has signed, and needs no stand-in
            continue
        stand_in = facts.attendee(facts.by_person(signer.person_id).signing_stand_in_id)
        links.append(
            {
                "text": f"{signer.name}, {signer.title}",
                "href": url_for("minutes.replace_signer", day=meeting.day, person=signer.person_id),
                "note": f"{stand_in.name} justerar i stället" if stand_in else "",
            }
        )
    return render_template("meetings/minutes/stand_ins.html", meeting=meeting, links=links)


def _build_return_url(meeting: Meeting, versions: list[MinutesVersion]) -> str:
    if versions:
        return url_for("signing.attestation", day=meeting.day, number=versions[0].paragraph_number)
    may_freeze = require_actor().may(policies.FREEZE_MINUTES, meeting)
    return url_for("minutes.freeze" if may_freeze else "minutes.edit", day=meeting.day)


def _redirect_after_change(meeting: Meeting, versions: list[MinutesVersion], *, is_locked: bool) -> ViewResponse:
    """``versions`` were locked before the change. ``is_locked`` is False if one of them could not be locked again."""
    if is_locked:
        flash("Bytet är sparat, och alla justerar den nya versionen." if versions else "Bytet är sparat.", "success")
        return routes.see_other(_build_return_url(meeting, versions))
    flash(
        "Bytet är sparat, men texten är upplåst: något annat har ändrats eller behöver åtgärdas. "
        "Kansliet läser igenom den och låser den igen.",
        "warning",
    )
    return routes.see_other(_build_return_url(meeting, []))
