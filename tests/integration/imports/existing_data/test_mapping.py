"""The mapping step, on the page and in the command."""

import json

from sqlalchemy import select

from app.funding.initiatives import queries as initiatives
from app.imports.existing_data.models import MovePart
from tests.factories.moving import submit_review, upload_for_import

LIST = (
    "Insats;Huvudman;Status;Beviljat 2025;Äskat 2026\n"
    "Trappan;Björkå kommun;Pågår;500 000;650 000\n"
    "Lotsen;Björkå kommun;Vilande;300 000;\n"
)


def map_choice(office, review, session, text, meaning):
    part = session.scalars(select(MovePart)).one()
    choice = next(entry for entry in part.mapping["choices"] if entry["text"] == text)
    data = review.form() | {"do": "save", f"m{part.id}-{choice['id']}": meaning}
    session.commit()
    return office.post(review.request.path, data=data, follow_redirects=True)


def test_nothing_is_saved_until_statuses_are_mapped_and_totals_confirmed(db_session, office):
    review = upload_for_import(office, text=LIST, kind="initiatives")
    assert "Läses inte in Kolumnen ”Äskat 2026”" in review.words
    assert "Välj vad ”Vilande” betyder" in submit_review(office, review).words

    answered = map_choice(office, review, db_session, "Vilande", "yes")
    mapped = map_choice(office, answered, db_session, "Äskat 2026", "2026")
    assert "Kontrollera summorna" in submit_review(office, answered).words  # those that it showed are old
    assert initiatives.list_all_initiatives(db_session) == []

    submit_review(office, mapped)
    names = sorted(initiative.name for initiative in initiatives.list_all_initiatives(db_session))
    assert names == ["Lotsen", "Trappan"]
    db_session.expire_all()
    assert db_session.execute(select(MovePart.source, MovePart.mapping)).all() == [({}, {})]


def test_command_lists_unread_parts_and_accepts_mappings(app, tmp_path):
    (path := tmp_path / "insatser.csv").write_text(LIST)

    def run(*options):
        return app.test_cli_runner().invoke(args=["import", "initiatives", str(path), "--json", *options])

    plain = run()
    assert [entry["kronor"] for entry in json.loads(plain.stdout)["unread"]] == [650_000, 300_000]
    assert "Äskat 2026" in plain.stderr
    assert "Vilande" in plain.stderr

    mapped = run("--column", "äskat 2026=2026", "--value", "Vilande=Beviljad")
    printed = json.loads(mapped.stdout)
    assert [entry["kronor_by_year"] for entry in printed["initiatives"]] == [
        {"2025": 500_000, "2026": 650_000},
        {"2025": 300_000},
    ]
    assert (printed["unread"], mapped.stderr) == ([], "")
    for wrong in ("Saknas=owner", "Status=okänt", "Status"):
        assert run("--column", wrong).exit_code == 2
