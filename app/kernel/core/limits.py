"""Rate limits for anonymous visitors and self-registered users (docs/reference/limits.md)."""

import ipaddress
from collections.abc import Sequence
from dataclasses import dataclass
from datetime import datetime, timedelta

from app.kernel.core import clock
from app.kernel.core.errors import LimitReached

MINUTE, HOUR, DAY = timedelta(minutes=1), timedelta(hours=1), timedelta(days=1)
_IPV6_PREFIX = 64


@dataclass(frozen=True, slots=True)
class Limit:
    """At most ``most`` times within ``window``. ``refusal`` is the Swedish error message."""

    name: str
    most: int
    window: timedelta
    refusal: str

    def check(self, times: Sequence[datetime]) -> None:
        """Raise LimitReached if ``times`` has reached the limit.

        ``times`` are the uses within the window, newest first.
        """
        if len(times) < self.most:
            return
        free_at = (times[self.most - 1] + self.window + MINUTE).astimezone(clock.STOCKHOLM)
        day = "" if free_at.date() == clock.today() else f"{free_at.date()} "
        when = "om en minut" if self.window <= MINUTE else f"{day}kl. {free_at:%H.%M}"
        raise LimitReached("limit.reached", what=self.refusal, when=when)


def network_of(address: str) -> str:
    """Return the IPv4 address or IPv6 /64 network that counts as one sender.

    A single IPv6 subscriber has a whole /64 to choose from.
    """
    try:
        parsed = ipaddress.ip_address(address.strip("[]"))
    except ValueError:
        return address
    if isinstance(parsed, ipaddress.IPv4Address):
        return str(parsed)
    if parsed.ipv4_mapped:
        return str(parsed.ipv4_mapped)
    return str(ipaddress.IPv6Network((int(parsed), _IPV6_PREFIX), strict=False))
