"""Pages of the association: its facts, members, bodies, seats and settings."""

from flask import Blueprint

pages = Blueprint("association", __name__)
