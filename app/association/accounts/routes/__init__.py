"""Pages for logging in, for one's own account, and for the office's list of people."""

from flask import Blueprint

pages = Blueprint("accounts", __name__)
