"""An empty installation with its worker and its commands, in this process so that the clock can be moved."""

import re
import threading
from collections.abc import Iterable, Iterator
from contextlib import closing, contextmanager
from email.message import EmailMessage
from pathlib import Path
from wsgiref.types import StartResponse, WSGIEnvironment

from werkzeug.serving import make_server

from app import create_app
from app.config import Settings
from app.documents.sealing.wiring import make_awaited_pdf
from app.kernel.jobs import worker
from app.kernel.mail.transport import create_mailer
from tests.conftest import Clock, environment, prepare_app
from tests.support import processes, smtp


class Installation:
    def __init__(self, home: Path, postbox: smtp.Postbox, clock: Clock) -> None:
        self.home = home
        self.postbox = postbox
        self.clock = clock
        self._server = make_server(smtp.HOST, 0, self._answer)  # for ``klubba check``
        self.address = f"http://{smtp.HOST}:{self._server.port}"
        variables = {
            "KLUBBA_HOME": str(home),
            "KLUBBA_URL": self.address,
            "MAIL_FROM": "kansli@alvsta.example",
            "SMTP_HOST": smtp.HOST,
            "SMTP_PORT": str(postbox.port),
            "SMTP_CA_FILE": postbox.ca_file,
        }
        self._settings = Settings.from_env(variables)
        self._mailer = create_mailer(self._settings)
        self.app = create_app(self._settings)
        prepare_app(self.app)
        threading.Thread(target=self._server.serve_forever, daemon=True).start()

    def _answer(self, environ: WSGIEnvironment, start_response: StartResponse) -> Iterable[bytes]:
        return self.app(environ, start_response)

    def go_to(self, moment: str) -> None:
        """Move the clock, and let the worker do what has fallen due."""
        self.deliver_mail()
        self.clock.stop(moment)
        self.app.extensions.pop("worked_at", None)  # the throttled tasks count real seconds
        self.work()

    def work(self) -> None:
        """Run the worker until it has nothing left to do."""
        with self.app.app_context():
            worker.run_round(self._settings, self._mailer)
            for job in (*worker.awaited_jobs, *worker.long_jobs):
                while job():
                    pass
        self.deliver_mail()

    def deliver_mail(self) -> None:
        with self.app.app_context():
            worker.deliver_due_mail(self._settings, self._mailer)
            while make_awaited_pdf():  # a letter waits for its PDF
                worker.deliver_due_mail(self._settings, self._mailer)

    def list_mail(self, recipient: str) -> list[EmailMessage]:
        self.deliver_mail()
        return [message for message in self.postbox.received if recipient in message["To"]]

    def list_subjects(self, recipient: str) -> list[str]:
        return [str(message["Subject"]) for message in self.list_mail(recipient)]

    def find_link(self, recipient: str, path: str) -> str:
        """Return the newest link in the recipient's e-mail that has ``path`` in it."""
        texts = [message.get_body(("plain",)).get_content() for message in self.list_mail(recipient)]
        links = [link for text in texts for link in re.findall(rf"{re.escape(self.address)}\S+", text) if path in link]
        assert links, f"no e-mail to {recipient} has a link to {path}: {texts[-1:]}"
        return links[-1]

    def run(self, *words: str) -> str:
        """Run a command that must succeed, and return its output."""
        outcome = self.app.test_cli_runner().invoke(args=words, catch_exceptions=False)
        assert outcome.exit_code == 0, outcome.output
        return outcome.output

    def close(self) -> None:
        self._server.shutdown()
        self._server.server_close()
        self._mailer.stop()
        self.app.extensions["engine"].dispose()


@contextmanager
def start_empty(folder: Path, clock: Clock) -> Iterator[Installation]:
    """Prepare the data folder with the command that ``klubba run --empty`` does it with."""
    home = folder / "klubba"
    with environment(KLUBBA_HOME=str(home)), smtp.serving(folder, security="starttls") as postbox:
        preparation = processes.run(processes.KLUBBA, "prepare", "--empty")
        assert preparation.returncode == 0, preparation.stderr
        with closing(Installation(home, postbox, clock)) as klubba:
            yield klubba
