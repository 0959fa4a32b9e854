"""Limits on pages that cost only processor time. Counted in memory, so by each web process."""

import threading
from collections import OrderedDict
from datetime import datetime

from flask import current_app, request

from app.kernel.core import clock
from app.kernel.core.actor import is_office
from app.kernel.core.limits import HOUR, MINUTE, Limit, network_of
from app.kernel.http.authz import current_actor

SEARCHES = Limit("search", 120, MINUTE, "För många sökningar har gjorts från ditt nätverk.")
SUGGESTIONS = Limit("search-suggestion", 300, MINUTE, "För många sökförslag har hämtats från ditt nätverk.")
SEAL_CHECKS = Limit("seal-check", 100, HOUR, "För många filer har kontrollerats från ditt nätverk.")

_MAX_SENDERS = 5000  # the one that was seen longest ago is forgotten
_lock = threading.Lock()


def client_network() -> str:
    return network_of(request.remote_addr or "")


def count_request(limit: Limit) -> None:
    """Count a use per user or network, and raise if over the limit; the office is exempt.

    Raises:
        LimitReached: when there is no room for it.
    """
    actor = current_actor()
    if is_office(actor, None):
        return
    key, now = (limit.name, actor.user_id if actor else client_network()), clock.now()
    with _lock:
        uses: OrderedDict[object, list[datetime]] = current_app.extensions.setdefault("recent_uses", OrderedDict())
        times = [time for time in uses.get(key, ()) if time > now - limit.window]
        limit.check(times)
        uses[key] = [now, *times]
        uses.move_to_end(key)
        if len(uses) > _MAX_SENDERS:
            uses.popitem(last=False)
