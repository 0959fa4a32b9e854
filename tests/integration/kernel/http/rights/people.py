"""The people whom the table names."""

from datetime import date

from sqlalchemy import select

from app.association.accounts.models import User
from app.association.organisation.domain.bodies import BodyKind
from app.association.organisation.models import Body
from app.kernel.core.actor import Role
from tests.support import people

# New people, who have a seat and nothing to do with any object. Each is tried on every route.
# The words of the table that cover them:
STRANGERS = {
    "anonymous": set(),
    "administrator": {"login", "office"},
    "vice chair": {"login", "board", "regular", "chair"},
    "substitute": {"login", "board"},
    "member of another group": {"login", "group"},
    "chair of a committee": {"login", "committee"},
    "auditor": {"login", "auditor"},
    "another applicant": {"login", "applicant"},
    "former member": {"login"},
}
# People of the demonstration, with their own objects. Each is tried where the table has her word.
INVOLVED = {
    "owner": "fatima",  # writes an application and owns an initiative
    "preparer": "lena",  # sits in the group that prepares
    "signer": "ingrid",  # is summoned, leads the meetings and signs the minutes
    "director": "helena",
}


def add_strangers(session):
    """Return the logins of those of ``STRANGERS`` who have one."""
    group = Body(name="Arbetsgruppen", kind=BodyKind.PREPARATORY)
    committee = Body(name="Utskottet", kind=BodyKind.COMMITTEE)

    def add(role, body=None, **values):
        user = people.make_user(session)
        people.make_seat(session, user.person, role, body, **values)
        return user

    return {
        "administrator": add(Role.ADMINISTRATOR),
        "vice chair": add(Role.VICE_CHAIR),
        "substitute": add(Role.SUBSTITUTE),
        "member of another group": add(Role.MEMBER, group),
        "chair of a committee": add(Role.CHAIR, committee),
        "auditor": add(Role.AUDITOR),
        "another applicant": add(Role.APPLICANT),
        "former member": add(Role.REGULAR, valid_to=date(2026, 11, 30)),
    }


def find_user(session, key):
    return session.scalars(select(User).filter_by(email=f"{key}@klubba.example")).one()
