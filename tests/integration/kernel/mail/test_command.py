"""``klubba test-mail`` reports the server's answer at once."""

import pytest

from tests.support import smtp
from tests.support.installations import run


@pytest.mark.slow
@pytest.mark.sqlite_only
def test_the_test_message_is_sent_or_the_command_fails(make_app, tmp_path):
    with smtp.serving(tmp_path, security="starttls") as box:
        box.refuses["okand@kommun.example"] = "550 5.1.1 User unknown"
        app = make_app(smtp_host=smtp.HOST, smtp_port=box.port, smtp_ca_file=box.ca_file, mail_from="a@b.example")
        results = [run(app, "test-mail", address) for address in ("it@kommun.example", "okand@kommun.example", "it@")]

    assert [result.exit_code for result in results] == [0, 1, 1]
    assert "User unknown" in results[1].output
    assert [(message["From"], message["To"]) for message in box.received] == [("a@b.example", "it@kommun.example")]
