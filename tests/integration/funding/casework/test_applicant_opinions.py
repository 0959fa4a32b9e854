"""After the decision the applicant reads what the members said; before that it is not there."""

from app.association.organisation.domain.bodies import BodyKind
from app.funding.applications.domain.states import ApplicationState, OpinionState, Stance
from app.funding.applications.models import Opinion, Preparation
from app.kernel.core import clock
from tests.factories.applications import create_application
from tests.factories.people import create_body


def test_opinions_open_with_the_decision(db_session, world, client, fatima, new_client):
    application = create_application(db_session, state=ApplicationState.SUBMITTED, applicant=fatima)
    group = create_body(db_session, "Lokala samverkansgruppen", BodyKind.PREPARATORY)
    round_ = Preparation(application_id=application.id, number=1, body_id=group.id, assigned_at=clock.now())
    db_session.add(round_)
    db_session.flush()
    db_session.add(
        Opinion(
            preparation_id=round_.id,
            member_organisation_id=world.members[0].id,
            position=1,
            state=OpinionState.SENT,
            stance=Stance.REJECT,
            text="Behovet är redan tillgodosett.",
            sent_at=clock.now(),
            given_by="Lena Ahlmark",
        )
    )
    url = f"/ansokningar/{application.id}"
    assert client.get(f"{url}/yttranden").status_code == 404
    assert f"{url}/yttranden" not in client.get(url).text

    decided = create_application(db_session, state=ApplicationState.DECIDED, applicant=fatima)
    round_.application_id = decided.id
    url = f"/ansokningar/{decided.id}"
    assert f"{url}/yttranden" in client.get(url).text
    assert "Behovet är redan tillgodosett." in client.get(f"{url}/yttranden").words
    assert new_client().get(f"{url}/yttranden").status_code == 303
