"""The upgrade withdraws words that were masked after they had been published, and reports those masked for secrecy.

``secrecy/masked-6.tar.xz`` was made with the services of commit 12fceeced on the tests' association. Four sets of
minutes were sent to the auditor and published on 21 November 2016. Never make it anew with later code.

| Meeting in October | A sentence was masked |
|---|---|
| 7 | for secrecy, a week later |
| 14 | as personal data, a week later |
| 21 | for secrecy, before the minutes were sent |
| 28 | for secrecy, a week later, and the minutes were published again |
"""

from pathlib import Path

from app import create_app
from tests.conftest import build_settings, prepare_app
from tests.support import releases
from tests.support.installations import run


def test_the_upgrade_withdraws_the_masked_words_and_the_audit_names_the_recipients(tmp_path, clock, request):
    home = releases.unpack(Path(__file__).parent / "secrecy" / "masked-6.tar.xz", tmp_path)
    app = create_app(build_settings(f"sqlite:///{home / 'klubba.sqlite3'}", home))
    request.addfinalizer(app.extensions["engine"].dispose)
    prepare_app(app)
    clock.stop("2017-01-10T10:00")

    assert run(app, "db", "upgrade").exit_code == 0

    pages = [app.test_client().get(f"/protokoll/2016/2016-10-{day}") for day in ("07", "14", "21", "28")]
    assert [page.status_code for page in pages] == [410, 410, 200, 200]
    assert [name for name in ("Granlöf", "Tjärnlund", "Myrdahl") for page in pages if name in page.text] == []
    audit = run(app, "audit", "secrecy")
    first = "Text med sekretess i § 5 den 7 oktober 2016"
    last = "Text med sekretess i § 29 den 28 oktober 2016"
    assert audit.exit_code == 1
    assert [line.split("\t")[:4] for line in audit.stdout.splitlines()] == [
        [first, "Publicerat protokoll", "2016-11-21/2017-01-10", "–"],
        [first, "Protokoll", "2016-11-21", "Rolf Revelj"],
        [last, "Publicerat protokoll", "2016-11-21/2016-11-28", "–"],
        [last, "Protokoll", "2016-11-21", "Rolf Revelj"],
    ]
    assert run(app, "audit", "verify").exit_code == 0
