"""``make test-debian``: installs and upgrades Klubba on clean Debian servers, and uses it over https.

Each case boots a new server with scripts/debian_root.sh. Name some cases to run only those. A failure leaves its
server running, for ``debian_root.sh enter``.
"""

import ctypes
import email.policy
import json
import re
import socket
import ssl
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing
from datetime import timedelta
from http.client import HTTPConnection
from pathlib import Path
from types import SimpleNamespace

from werkzeug import Client, Request, Response

from app.config import ROOT
from app.kernel.core import clock
from tests.server.whole_year import association
from tests.server.whole_year.meetings import Meeting
from tests.server.whole_year.person import Person
from tests.support.html_client import Page

HOST = "klubba.forbundet.test"
ADDRESS = f"https://{HOST}"
SCRIPT = ("sh", str(ROOT / "scripts/debian_root.sh"))
OPTIONS = (
    f"--host {HOST} --smtp-host post.forbundet.test --smtp-user klubba --smtp-password-file password "
    "--sender klubba@forbundet.test --contact it@kommun.test --yes"
)
CHECKSUMS = "sha256sum /etc/klubba.env /etc/nginx/sites-enabled/klubba /etc/systemd/system/klubba-*"


def control(action):
    return subprocess.check_output([*SCRIPT, action], text=True).strip()


def shell(script, *, typed="", status=0, quiet=False):
    """Run a script as the server's root, without a terminal, and return its output."""
    began = time.monotonic()
    arguments = [*SCRIPT, "enter", "DEBIAN_FRONTEND=noninteractive", "setsid", "--wait", "sh", "-ec", script]
    process = subprocess.run(
        arguments, input=typed, stdout=subprocess.PIPE, stderr=subprocess.STDOUT, text=True, check=False
    )
    if not quiet:
        ending = process.stdout.splitlines()[-70:]
        print(f"$ {script}", *ending, f"({time.monotonic() - began:.0f} s)\n", sep="\n", flush=True)  # noqa: T201
    assert process.returncode == status, process.stdout[-3000:]
    return process.stdout


def wait_until(condition):
    shell(f"for second in $(seq 600); do if {condition}; then exit; fi; sleep 1; done; false", quiet=True)


def connect(pid, port):
    """Connect to the server's loopback. This moves the calling thread into the server's network for good."""
    with Path(f"/proc/{pid}/ns/net").open() as namespace:
        assert ctypes.CDLL(None).setns(namespace.fileno(), 0) == 0
    return socket.create_connection(("127.0.0.1", port))


@Request.application
def forward(request):
    """Pass a test client's request to the server: https to nginx, and http to a trial."""
    pid = control("pid")
    with ThreadPoolExecutor(1) as thread, closing(HTTPConnection(request.host)) as connection:
        connection.sock = thread.submit(connect, pid, 443 if request.is_secure else 8000).result()
        if request.is_secure:
            context = ssl.create_default_context(cafile=f"/proc/{pid}/root/etc/ssl/certs/ca-certificates.crt")
            connection.sock = context.wrap_socket(connection.sock, server_hostname=HOST)
        headers = {**request.headers, "Referer": request.host_url}
        connection.request(request.method, request.full_path.rstrip("?"), request.get_data(), headers)
        response = connection.getresponse()
        return Response(response.read(), response.status, response.getheaders())


class Browser(Client):
    def post(self, *arguments, without_token, **options):
        return super().post(*arguments, **options)


def create_person(name="Maja Ekhult", address=ADDRESS):
    app = SimpleNamespace(test_client=lambda: Browser(forward, Page))
    return Person(SimpleNamespace(app=app, address=address), name)


def read_mail(recipient, subject):
    search = f"grep -rlE '^To: .*{recipient}' /srv/mail | xargs -r grep -l '^Subject: .*{subject}'"
    wait_until(f"{search} | grep -q .")
    return email.message_from_string(shell(f"cat $({search} | head -n 1)", quiet=True), policy=email.policy.default)


def list_blocks(guide):
    return re.findall(r"```sh\n(.*?)```", shell(f"cat {guide}", quiet=True), re.DOTALL)


def set_up(output):
    """Create the association with the code in a command's output."""
    director = create_person()
    director.open("/").press("Fortsätt", code=re.search(r"skriv koden ([\w-]+)", output)[1])
    association.set_up(director)


def summon(director, days):
    meeting = Meeting(director, f"{clock.local_now() + timedelta(days=days):%Y-%m-%d}")
    meeting.add_item("Sammanträdestider", "godkänna tiderna")
    meeting.summon()


def send_summons():
    """Summon the board, and let its chair answer through the link in his e-mail."""
    summon(create_person().open("/oversikt"), days=30)
    chair = create_person("Bengt Alvik")
    message = read_mail(chair.email, "Kallelse")
    link = re.search(rf"{ADDRESS}/sammantraden/svar/\S+", message.get_body("plain").get_content())[0]
    chair.open(link).press("Jag kommer")
    assert "application/pdf" in [part.get_content_type() for part in message.walk()]


def list_warnings():
    results = json.loads(shell("klubba check --json", quiet=True))["conditions"]
    return [result["part"] for result in results if result["state"] != "rätt"]


def reboot():
    control("reboot")
    wait_until(f"curl --silent --fail '{ADDRESS}/halsa?strikt'")
    shell("for unit in klubba-web klubba-worker klubba-backup.timer; do systemctl is-active $unit; done")
    assert association.NAME in create_person().open("/forbundet").page.text
    assert list_warnings() == []


def install_by_the_guide():
    """Only the guide's first commands, with typed answers and a certificate from pebble."""
    *preparations, installer = list_blocks("klubba/docs/operations/install.md")[0].splitlines()
    assert len(preparations) <= 2
    for line in preparations:
        shell(line, typed="y\n", quiet=True)
    typed = f"{HOST}\n\npost.forbundet.test\n\nklubba@forbundet.test\nit@kommun.test\n\nklubba\nhemligt\nja\n"
    set_up(shell(installer, typed=typed))
    read_mail("it@kommun.test", "Testmeddelande")
    association.import_people(create_person().open("/oversikt"))
    send_summons()

    before = shell(CHECKSUMS)
    shell(f"{installer} --yes")
    shell("certbot renew --force-renewal --no-random-sleep-on-renew")
    shell("klubba upgrade klubba --yes")
    assert shell(CHECKSUMS) == before
    reboot()


def move_a_trial():
    """From a wheel, with a supplied certificate, a trial's data, and at first the wrong password and disk."""
    shell("apt-get install -qq python3-click git", quiet=True)
    shell("cd klubba; git init -q; git add .; git -c user.name=IT -c user.email=it@kommun.test commit -qm Copy")
    shell("python3.15 -m venv laptop; laptop/bin/pip install -q --no-compile git+file:///root/klubba")
    shell("laptop/bin/pip wheel -q --no-deps ./klubba; rm -r klubba")
    shell("systemd-run --unit trial -E KLUBBA_HOME=/root/mitt-forbund /root/laptop/bin/klubba run --empty")
    wait_until("curl --silent --fail http://127.0.0.1:8000/halsa")
    director = create_person(address="http://127.0.0.1:8000")
    association.set_up(director)
    association.import_people(director)
    summon(director, days=20)
    wait_until("[ $(grep -rl '^Subject: .*Kallelse' mitt-forbund/mail | wc -l) -ge 8 ]")
    shell("systemctl stop trial")

    installer = (
        f"python3 $(ls klubba-*.whl)/app/server install {OPTIONS} --restore mitt-forbund "
        "--certificate /srv/tls/certificate.pem --key /srv/tls/key.pem --backup-folder /srv/kopior"
    )
    assert "(Testmeddelande) misslyckades" in shell(f"echo fel >password; {installer}", status=1)
    shell(f"echo hemligt >password; {installer}")
    shell("grep -qFf mitt-forbund/secret /etc/klubba.env")
    send_summons()
    assert list_warnings() == ["Säkerhetskopia"]


def install_1_1_0():
    """The commands of 1.1.0's guide, and its manual steps."""
    blocks = list_blocks("klubba-1.1.0/docs/operations/install.md")
    build, packages, database, permissions, services, certificate, nginx, checks, backups = blocks
    settings = f"""
        sed "s/^SECRET_KEY=.*/SECRET_KEY=$(openssl rand -hex 32)/; s/post.klubba.example/post.forbundet.test/
            s/klubba.example/{HOST}/" klubba.env >/etc/klubba.env
        printf 'SMTP_USERNAME=klubba\\nSMTP_PASSWORD=hemligt\\n' >>/etc/klubba.env
        printf 'agree-tos = true\\nemail = it@kommun.test\\nno-eff-email = true\\n' >>~/.config/letsencrypt/cli.ini
        sed -i 's/klubba[.]example/{HOST}/; s#ssl/certs/klubba.pem#letsencrypt/live/{HOST}/fullchain.pem#
            s#ssl/private/klubba.key#letsencrypt/live/{HOST}/privkey.pem#' nginx.conf
    """
    shell(f"apt-get install -qq python3-venv; cd klubba-1.1.0; {build}", quiet=True)
    certificate = certificate.replace("klubba.example", HOST)
    for block in (packages.replace("VERSION", "1.1.0"), database, settings, permissions, services, certificate, nginx):
        shell(f"cd klubba-dist\n{block}", typed="y\n", quiet=True)
    wait_until(f"curl --silent --fail {ADDRESS}/halsa")
    set_up(shell(checks.splitlines()[0]))
    shell(backups)


def read_python_version(python="/opt/klubba/bin/python"):
    return shell(f"{python} --version", quiet=True)


def assert_1_1_0_runs():
    wait_until(f"curl --silent --fail {ADDRESS}/halsa")
    assert "1.1.0" in shell("/opt/klubba/bin/klubba --version")
    assert read_python_version() == read_python_version("/usr/bin/python3")
    assert association.NAME in create_person().open("/forbundet").page.text


def refuse_unusable_pythons(upgrade):
    link = "/usr/local/bin/python3.15"
    assert "saknas i /usr/local/bin" in shell(f"mv {link} python-link; {upgrade}", status=1)
    assert "inte kan läsa" in shell(f"cp -L python-link /home/python; ln -s /home/python {link}; {upgrade}", status=1)
    assert "köras av alla" in shell(f"rm {link}; install -m 700 /home/python {link}; {upgrade}", status=1)
    shell(f"mv python-link {link}; test ! -e /var/lib/klubba-install")


def roll_back():
    """The guide's steps for PostgreSQL, with the last backup that 1.1.0 took."""
    blocks = list_blocks("klubba/docs/operations/upgrade.md")
    (program,) = [block for block in blocks if "klubba-OLD" in block]
    (database,) = [block for block in blocks if "klubba_rolled_back" in block]
    shell("systemctl stop klubba-web klubba-worker")
    shell(f"cd klubba-dist\n{program.replace('OLD', '1.1.0')}", quiet=True)
    shell(database.replace("/mnt/copies/BACKUP", "$(ls -d /mnt/copies/klubba-2* | tail -n 1)"))
    shell("klubba audit verify; systemctl start klubba-web klubba-worker")
    assert_1_1_0_runs()


def upgrade_1_1_0():
    """From Debian's Python, which also runs the upgrade: refusals, two failures, the upgrade and the way back."""
    install_1_1_0()
    before = shell(CHECKSUMS)
    upgrade = "/opt/klubba/bin/python klubba/app/server upgrade --yes"
    refuse_unusable_pythons(upgrade)
    assert "(Säkerhetskopia) misslyckades" in shell(f"chown root /mnt/copies; {upgrade}", status=1)
    shell("systemctl is-active klubba-web")
    shell("chown klubba /mnt/copies")

    shell("cp -a klubba broken; echo 'raise SystemExit(\"Broken migration\")' >broken/migrations/env.py")
    assert "Broken migration" in shell(upgrade.replace("klubba/app", "broken/app"), status=1)
    assert_1_1_0_runs()

    assert "sites-enabled/klubba har redigerats" in shell(upgrade)
    assert read_python_version() == read_python_version("python3.15")
    assert shell(CHECKSUMS) == before
    shell("cp /var/lib/klubba-install/proposed/etc/nginx/sites-enabled/klubba /etc/nginx/sites-enabled/")
    reboot()
    association.import_people(create_person().open("/oversikt"))
    send_summons()
    roll_back()


CASES = {"install": install_by_the_guide, "trial": move_a_trial, "upgrade": upgrade_1_1_0}

if __name__ == "__main__":
    for name in sys.argv[1:] or CASES:
        case = CASES[name]
        control("boot")
        case()
        control("stop")
        print(f"{name}: passed", flush=True)  # noqa: T201
