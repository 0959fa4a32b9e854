"""How long a sign-up link lasts, and how many may be asked for. Pure."""

from datetime import timedelta

from app.kernel.core.limits import DAY, Limit

SIGN_UP_LIFETIME = timedelta(days=7)
SIGN_UP_WINDOW = timedelta(hours=1)
SIGN_UPS_PER_EMAIL = 3
SIGN_UPS_PER_ADDRESS = 10
SIGN_UPS_PER_NETWORK_A_DAY = Limit("sign-up", 40, DAY, "För många länkar har begärts från ditt nätverk i dag.")
SIGN_UPS_IN_ALL = Limit("sign-ups", 300, DAY, "Ovanligt många länkar har begärts i dag.")
SIGN_UPS_PER_EMAIL_A_DAY = Limit("sign-up-email", 10, DAY, "")  # Never shown to the visitor.
SIGN_UP_RETENTION = timedelta(days=30)
"""Questions that nobody went on with are removed after this."""
