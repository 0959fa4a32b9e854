"""The health check reports when authenticator secrets were encrypted with another key."""

from sqlalchemy.orm import Session

from app.association.accounts.models import User
from app.association.accounts.services import authentication
from app.association.accounts.services.authentication import check_authenticator_apps
from app.kernel.database.encryption import get_fernet
from app.kernel.health.conditions import HealthState
from tests.factories import people as factory
from tests.support.second_factor import SECRET, enrol


def test_health_check_reports_undecryptable_authenticator_secrets(db_session: Session, asa: User) -> None:
    totp = enrol(db_session, asa)
    db_session.commit()
    (healthy,) = check_authenticator_apps()
    assert healthy.state is HealthState.OK

    totp.secret = get_fernet("en annan hemlighet", authentication._ENCRYPTION_CONTEXT).encrypt(SECRET.encode()).decode()
    db_session.commit()
    (stopped,) = check_authenticator_apps()
    assert stopped.state is HealthState.STOPPED
    assert stopped.sentence.startswith("1 av 1 autentiseringsappar kan inte kontrolleras")
    assert "Sätt tillbaka den förra SECRET_KEY" in stopped.advice

    bo = factory.create_person(db_session, "Bo Berg", email="bo@alvbygden.example")
    enrol(db_session, factory.create_login(db_session, bo))
    db_session.commit()
    (warned,) = check_authenticator_apps()
    assert (warned.state, warned.sentence[:6]) == (HealthState.WARNING, "1 av 2")
