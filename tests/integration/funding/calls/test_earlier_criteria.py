"""The upgrade gives a sent application the criteria that the log vouches for, and otherwise none."""

from importlib import import_module
from pathlib import Path

from app.config import ROOT
from app.funding.applications.domain.states import ApplicationState
from app.kernel.database import audit_log
from tests.factories.applications import create_application
from tests.integration.funding.applying.applicant_acts import open_call


def test_criteria_come_from_the_log_or_stay_unknown(db_session, world):
    call = open_call(db_session, criteria="Tredje")

    def log(subject, action, **details):
        audit_log.record(
            db_session, actor=None, action=f"application.{action}", subject=subject, sentence="", **details
        )

    def send(*, is_logged=True, **values):
        application = create_application(db_session, state=ApplicationState.SUBMITTED, call_id=call.id, **values)
        if is_logged:
            log(application, "submit")
        return application

    before_erased_entry = send()
    log(call, "edit_call")
    second = send()
    log(call, "edit_call", before={"title": "Annan rubrik"})
    log(call, "edit_call", before={"criteria": "Andra"})
    applications = [before_erased_entry, second, send(), send(on_paper=True), send(is_logged=False)]
    db_session.flush()

    (path,) = Path(ROOT, "migrations/versions").glob("*_keep_the_criteria_of_an_application.py")
    import_module(f"migrations.versions.{path.stem}").copy_criteria(db_session.connection())

    db_session.expire_all()
    assert [row.criteria_words for row in applications] == [None, "Andra", "Tredje", None, None]
