"""What every page has: Swedish dates and money, versioned assets."""

import hashlib
import re
from collections.abc import Callable, Iterable, Mapping
from datetime import date, datetime, time
from functools import cache
from pathlib import Path
from typing import Any

from flask import Flask, Response, current_app, request, url_for
from markupsafe import Markup, escape

from app.kernel import clock, money, occasion
from app.kernel.authz import csrf_token, current_actor, way
from app.kernel.components import Components
from app.kernel.history import AuditEntry
from app.kernel.hooks import Hook
from app.kernel.words import capfirst, day_words

# Markup and what is typed or chosen are passed over; the group is a date in text.
_DATE = re.compile(
    r"<(?:textarea.*?</textarea|select.*?</select|[^>]*)>|\b(\d{4}-\d\d-\d\d)\b", re.DOTALL
)


association_of_page: Hook[[], Any] = Hook("ui.association")
"""Answers with the association that the page header names; subscribed by ``association``."""


def _named(value: date | datetime, pattern: str) -> str:
    """Write a day, and which of its meetings is meant when it is not the first."""
    return day_words(_day(value), pattern) + occasion.number_in_day(value)


def swedish_date(value: date | datetime | None) -> str:
    """Write "fredag 24 februari 2017"."""
    return _named(value, "EEEE d MMMM y") if value else "—"


def long_date(value: date | datetime | None) -> str:
    """Write "24 februari 2017", for running text."""
    return _named(value, "d MMMM y") if value else "—"


def short_date(value: date | datetime | None) -> str:
    """Write "fre 24 feb 2017"."""
    return _named(value, "EEE d MMM y").replace(".", "") if value else "—"


def day_and_month(value: date | None) -> str:
    """Write "24 feb", for the steps of something; nothing when there is no day."""
    return day_words(value, "d MMM").replace(".", "") if value else ""


def iso(value: date | datetime | None) -> str:
    """Write "2017-02-24"."""
    return _day(value).isoformat() if value else "—"


def clock_time(value: time | datetime | None) -> str:
    """Write "09.00"."""
    if value is None:
        return "—"
    local = value.astimezone(clock.STOCKHOLM).time() if isinstance(value, datetime) else value
    return local.strftime("%H.%M")


def moment(value: datetime | None) -> str:
    """Write "fre 24 feb 2017 kl. 14.02"."""
    return f"{short_date(value)} kl. {clock_time(value)}" if value else "—"


def lines(text: str | None) -> Markup:
    """Write lines of plain text, an address for instance, with breaks between them."""
    return Markup("<br>").join((text or "").splitlines())


def whole_dates(text: object) -> Markup:
    """Keep each "2017-02-24" on one line: a browser breaks lines at hyphens."""
    if "-" not in (safe := escape(text)):
        return safe
    kept = _DATE.sub(lambda m: f'<span class="nowrap">{m[1]}</span>' if m[1] else m[0], safe)
    return Markup(kept)  # noqa: S704 -- escaped above


def events(entries: Iterable[AuditEntry]) -> list[dict[str, Any]]:
    """Return log rows as the component ``event_list`` wants them, with the texts they replaced."""
    return [
        {
            "when": moment(e.at),
            "iso": e.at.isoformat(),
            "who": e.actor_name,
            "text": e.sentence,
            "replaced": e.details.get("replaced", ()),
        }
        for e in entries
    ]


def _day(value: date | datetime) -> date:
    return clock.day_of(value) if isinstance(value, datetime) else value


def short_name(association: str) -> str:
    """Write an association as people call it: "Samordningsförbundet Älvbygden" is "Älvbygden"."""
    return re.sub(r"^Samordningsförbundet (i )?(?=\S)", "", association)


FILTERS: dict[str, Callable[..., Any]] = {
    "date": swedish_date,
    "long_date": long_date,
    "short_date": short_date,
    "day_and_month": day_and_month,
    "iso": iso,
    "clock": clock_time,
    "moment": moment,
    "kronor": money.kronor,
    "capfirst": capfirst,
    "events": events,
    "lines": lines,
    "whole_dates": whole_dates,
    "short_name": short_name,
}


def part(name: str, /, **facts: Any) -> Markup:
    """Return a part of a page, rendered from these facts alone."""
    return Markup(current_app.jinja_env.get_template(name).render(facts))  # noqa: S704 -- it escapes


def init_app(app: Flask) -> None:
    """Register filters and what every template can name."""
    app.jinja_env.filters.update(FILTERS)
    app.jinja_env.add_extension(Components)
    app.jinja_env.add_extension("jinja2.ext.do")
    app.jinja_env.trim_blocks = True
    app.jinja_env.lstrip_blocks = True
    # Jinja's own ChainMap is gone through at every import of a macro, a tenth of a page's time.
    shared = app.jinja_env.globals
    app.jinja_env.make_globals = lambda d: {**shared, **d} if d else shared  # type: ignore[method-assign]
    _serve_assets(app)

    @app.context_processor
    def page() -> dict[str, Any]:
        return {
            "actor": current_actor(),
            "association": next(iter(association_of_page()), None),
            "csrf_token": csrf_token,
        }

    app.jinja_env.globals.update(csrf_token=csrf_token, way=way)


_FOR_EVER = f"public, max-age={365 * 24 * 60 * 60}, immutable"
_SCRIPTS = re.compile(r"^js(-\w+)?/")
_JOINED = "css/klubba.css"
# In the order in which they apply.
_SHEETS = (
    "tokens",
    "base",
    "layout",
    "forms",
    "components",
    "workspace",
    "editor",
    "room",
    "application",
    "charts",
    "public",
    "search",
    "document",
)


def _serve_assets(app: Flask) -> None:
    """Give templates ``asset(name)``, and serve the addresses that it returns.

    They change with the files, so that browsers may keep them for ever. Scripts import each other
    by relative addresses, which lose a query: their fingerprint is one for all, in the folder name.
    The style sheets that every page has are sent as one, since it waits for the last of them.
    """
    folder = Path(app.static_folder or "")
    scripts = f"js-{_fingerprint(*sorted(folder.glob('js/*.js')))}/"
    sheets = [folder / f"css/{sheet}.css" for sheet in _SHEETS]

    # An installation lies at one address, so these never change while it runs.
    @cache
    def asset(name: str) -> str:
        if _SCRIPTS.match(name):
            return url_for("static", filename=_SCRIPTS.sub(scripts, name))
        files = sheets if name == _JOINED else [folder / name]
        return url_for("static", filename=name, v=_fingerprint(*files))

    def static(filename: str) -> Response:
        if filename == _JOINED:
            response = Response(_joined(*sheets), mimetype="text/css")
        else:
            # A page that was opened before an upgrade asks in the old folder, and is answered too.
            response = app.send_static_file(_SCRIPTS.sub("js/", filename))
        if "v" in request.args or filename.startswith(scripts):
            response.headers["Cache-Control"] = _FOR_EVER
        return response

    app.view_functions["static"] = static
    app.jinja_env.globals.update(asset=asset)


def _joined(*files: Path) -> bytes:
    return b"".join(file.read_bytes() for file in files)


def _fingerprint(*files: Path) -> str:
    return hashlib.sha256(_joined(*files)).hexdigest()[:10]


def stepper(dates: Mapping[str, str], now: int) -> list[dict[str, str]]:
    """Return steps, given as their dates by label, of which the one at ``now`` is the present."""
    return [
        {
            "label": label,
            "date": day,
            "state": "done" if at < now else "current" if at == now else "coming",
        }
        for at, (label, day) in enumerate(dates.items())
    ]
