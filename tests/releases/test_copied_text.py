"""Minutes that 1.1.0 left on the web with a marked record's subject are withdrawn and reported at the upgrade.

``secrecy/reported-5.tar.xz`` was made with the services of commit 8681fc555 on the tests' association. An e-mail was
reported to the board, the minutes were sent to the auditor and published, and then its case was marked. Never make it
anew with later code.
"""

from collections import Counter
from pathlib import Path

from app import create_app
from tests.conftest import build_settings, prepare_app
from tests.support import releases
from tests.support.installations import run


def test_the_upgrade_withdraws_the_minutes_and_the_audit_names_the_recipients(tmp_path, clock, request):
    home = releases.unpack(Path(__file__).parent / "secrecy" / "reported-5.tar.xz", tmp_path)
    app = create_app(build_settings(f"sqlite:///{home / 'klubba.sqlite3'}", home))
    request.addfinalizer(app.extensions["engine"].dispose)
    prepare_app(app)
    clock.stop("2017-01-10T10:00")

    run(app, "db", "upgrade")

    assert app.test_client().get("/protokoll/2016/2016-11-18").status_code == 410
    audit = run(app, "audit", "secrecy")
    lines = [line.split("\t") for line in audit.stdout.splitlines()]
    assert Counter(line[1] for line in lines) == {"Publicerat protokoll": 1, "Kallelse": 12, "Protokoll": 1}
    assert (audit.exit_code, lines[0][2], "Holmkvist" in audit.stdout) == (1, "2016-11-21/2017-01-10", False)
    assert run(app, "audit", "verify").exit_code == 0
