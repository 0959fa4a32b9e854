"""The commands of docs/operations/fleet.md, in order, with its unit files and real PostgreSQL."""

import ctypes
import fcntl
import http.client
import os
import re
import secrets
import shlex
import signal
import subprocess
import time
from contextlib import closing
from pathlib import Path

import pytest
from sqlalchemy import NullPool, create_engine, text
from sqlalchemy.engine import make_url
from sqlalchemy.exc import OperationalError
from sqlalchemy.orm import Session

from app.command import main
from app.config import ROOT
from app.fleet import env_files
from app.fleet.register import Register
from app.kernel.database.engines import make_engine
from app.kernel.ops import schema, startup
from tests.server.test_command import free_port
from tests.support import database, people, postgres, processes
from tests.support.fleets import Fleet

PAGE = ROOT / "docs" / "operations" / "fleet.md"
FILES = PAGE.with_suffix("")
NAMES = ("alvbygden", "kustlandet")
INSTALLING = ("apt ", "useradd ", "python3.15 -m venv ", "/opt/klubba/bin/pip ", "install -m 755 ")
OWNER = 65534 if os.geteuid() == 0 else os.geteuid()  # stands in for the user klubba

pytestmark = [
    pytest.mark.thorough(reason="it installs whole fleets; CI has tests/integration/fleet"),
    pytest.mark.postgres,
    pytest.mark.bubblewrap,
]


def read_blocks():
    blocks = re.findall(r"```sh\n(.*?)```", PAGE.read_text("utf-8"), re.DOTALL)
    return [[block] if block.startswith("(") else block.replace("\\\n", " ").splitlines() for block in blocks]


def execute_admin_sql(statement):
    engine = create_engine(postgres.url("postgres"), isolation_level="AUTOCOMMIT")
    with engine.connect() as connection:
        connection.execute(text(statement))
    engine.dispose()


class Machine:
    """Runs the page's lines in a folder instead of /, with a stand-in for systemd."""

    def __init__(self, root: Path, copies: Path) -> None:
        self.root, self.port, self.running = root, free_port(), {}
        self.register = root / "etc" / "klubba"
        self.units = root / "etc" / "systemd" / "system"
        self.units.mkdir(parents=True)
        self.env = {"PATH": os.environ["PATH"], "KLUBBA_FLEET": str(self.register)}
        self.env |= {"PYTHONPATH": str(ROOT), "WEB_WORKERS": "1"}
        self._replacements = {
            "/etc/": f"{root}/etc/",
            "/var/lib/": f"{root}/var/lib/",
            "/mnt/copies": str(copies),
            "/opt/klubba/bin/klubba": "klubba",
            "-o klubba ": f"-o {OWNER} ",
            "-R klubba: ": f"-R {OWNER} ",
            "127.0.0.1:5432": f"127.0.0.1:{make_url(postgres.url('postgres')).port}",
            "PORT=8000": f"PORT={self.port}",
            "SMTP_HOST=post.klubba.example": "",
            **{f"{name}.example": f"{name}.localhost:{self.port}" for name in NAMES},
        }
        for file in FILES.iterdir():
            (root / file.name).write_text(self._localise(file.read_text("utf-8")))

    def _localise(self, line):
        for documented, local in self._replacements.items():
            line = line.replace(documented, local)
        return line

    def follow(self, block):
        """Run a block of the manual's commands, except those that install software."""
        lines = [line for line in block if not line.startswith(INSTALLING)]
        return "".join(self._run_line(self._localise(line)) for line in lines)

    def klubba(self, *words):
        return processes.run(processes.KLUBBA, *words, env=self.env, cwd=self.root)

    def _run_line(self, line):
        if line.startswith("klubba ") and " && " in line:
            return "".join(map(self._run_line, line.split(" && ")))
        match shlex.split(line, comments=True):
            case ["klubba", *words]:
                finished = self.klubba(*words)
                assert finished.returncode == 0, finished.stdout + finished.stderr
                return finished.stdout
            case ["/bin/sh", "-c", script]:  # for the date in a backup's name
                echo = script.replace("exec ", "echo ", 1)
                return self._run_line(subprocess.check_output(["sh", "-c", echo], text=True))
            case ["systemctl", verb, *units]:
                for unit in units:
                    self._control(verb, self.units / f"{unit}.service")
            case ["runuser", "-u", "postgres", "--", "psql", "-c", statement]:
                execute_admin_sql(statement)
            case ["runuser", "-u", "postgres", "--", "createuser", *options, role]:
                rights = [option[2:] for option in options if option != "--pwprompt"]
                execute_admin_sql(f"DROP ROLE IF EXISTS {role}")
                execute_admin_sql(f"CREATE ROLE {role} LOGIN {' '.join(rights)}")
            case _:
                subprocess.run(["sh", "-ec", line], cwd=self.root, check=True)
        return ""

    def _control(self, verb, unit):
        if not unit.exists():  # an option, a timer or PostgreSQL
            return
        if verb in {"stop", "restart"} and unit in self.running:
            self.running[unit].terminate()
            assert self.running.pop(unit).wait() == 0
        if verb == "stop":
            return
        content = unit.read_text().replace("%%", "%").replace("$$", "$")
        assert f"Environment=KLUBBA_FLEET={self.register}\n" in content
        for line in re.findall(r"^ExecStart\w*=(.+)$", content, re.MULTILINE):
            if "Type=oneshot" in content:
                self._run_line(line)
            else:
                log, words = self.root / "log", line.split()[1:]
                self.running[unit] = processes.Process(
                    processes.KLUBBA, *words, env=self.env, cwd=self.root, stdout=log, stderr=log
                )

    def get(self, name, path="/halsa"):
        deadline = time.monotonic() + 60
        while True:
            try:
                with closing(http.client.HTTPConnection("127.0.0.1", self.port, 60)) as server:
                    server.request("GET", path, headers={"Host": f"{name}.localhost"})
                    response = server.getresponse()
                    return response.status, response.read().decode()
            except ConnectionError:
                assert time.monotonic() < deadline, (self.root / "log").read_text()
                time.sleep(0.1)

    def read_settings(self, name):
        return env_files.read_env_file(self.register / f"{name}.env")


def drop_association(name):
    database.drop_postgresql(f"klubba_{name}")
    execute_admin_sql(f"DROP ROLE IF EXISTS klubba_{name}")


@pytest.fixture
def _sole_use_of_the_names():
    """Make tests in other processes wait, since they use the same roles and databases on the one cluster."""
    with Path(os.environ[postgres.RUN_DIRECTORY], "fleet.lock").open("w") as lock:
        fcntl.flock(lock, fcntl.LOCK_EX)
        yield


@pytest.fixture
def machines(tmp_path, _sole_use_of_the_names):
    """Two operators. The test cluster trusts everybody except the associations' roles."""
    postgres.url("postgres")
    rules = Path(os.environ[postgres.RUN_DIRECTORY], "cluster", "pg_hba.conf")
    roles = ",".join(f"klubba_{name}" for name in NAMES)
    rules.write_text(f"host all {roles} 127.0.0.1/32 scram-sha-256\n{rules.read_text()}")
    execute_admin_sql("SELECT pg_reload_conf()")
    both = [Machine(tmp_path / name, tmp_path / "copies") for name in ("first", "second")]
    yield both
    for process in (process for machine in both for process in machine.running.values()):
        process.terminate()
        process.wait()
    for name in (*NAMES, "alvbygden_2"):
        drop_association(name)


def connect(machine, name, **changes):
    url = make_url(machine.read_settings(name)["DATABASE_URL"])
    return create_engine(url.set("postgresql+psycopg", **changes), poolclass=NullPool)


def test_from_an_empty_machine_to_two_associations_an_upgrade_and_a_move(machines, tmp_path):
    first, second = machines
    prepare, prepare_database, add, start, upgrade, leave, take_over, delete, restore, *_ = read_blocks()

    first.follow(prepare + prepare_database)
    printed = first.follow(add)
    assert first.klubba("--for", "kustlandet", "set-up-code").stdout.strip() in printed
    with pytest.raises(OperationalError, match="CONNECT"):
        connect(first, "alvbygden", database="klubba_kustlandet").connect()
    for name in NAMES:
        with Session(connect(first, name)) as session, session.begin():
            people.make_association(session).name = f"Samordningsförbundet {name.title()}"

    first.follow(start)
    for name, other in (NAMES, NAMES[::-1]):
        status, page = first.get(name, "/logga-in")
        assert (status, name.title() in page, other.title() in page) == (200, True, False)
    assert first.get("okand")[0] == 404

    time.sleep(1)  # backups are named by the second
    first.follow(upgrade)
    assert [first.get(name)[0] for name in NAMES] == [200, 200]
    assert [len(list((tmp_path / "copies" / name).iterdir())) for name in NAMES] == [2, 2]

    secret = first.read_settings("kustlandet")["SECRET_KEY"]
    seal = first.klubba("--for", "kustlandet", "sealing", "init")
    assert "Kustlandet" in seal.stdout
    first.follow(leave)
    assert [first.get(name)[0] for name in NAMES] == [200, 404]

    second.follow(prepare + start[:2])
    assert second.klubba(*shlex.split(second._localise(take_over[1]))[1:]).returncode == 1
    assert list((second.root / "var/lib/klubba").iterdir()) == []  # the role was taken
    drop_association("kustlandet")  # the two operators share the test's server
    second.follow(take_over)
    assert {path.stat().st_uid for path in (tmp_path / "copies/kustlandet-handover").rglob("*")} == {OWNER}
    assert "Kustlandet" in second.get("kustlandet", "/logga-in")[1]
    assert second.read_settings("kustlandet")["SECRET_KEY"] == secret
    seals = [machine.root / "var/lib/klubba/kustlandet/seal/seal.pem" for machine in machines]
    assert seals[0].read_bytes() == seals[1].read_bytes()
    first.follow(delete)
    assert [path.name for path in (first.root / "var/lib/klubba").iterdir()] == ["alvbygden"]

    with Session(connect(first, "alvbygden")) as session, session.begin():
        people.make_association(session).name = "Ändrat av misstag"
    own_backup = min((tmp_path / "copies/alvbygden").iterdir())
    foreign_backup = tmp_path / "copies/kustlandet-handover/backup"
    refused = first.klubba("--for", "alvbygden", "restore", str(foreign_backup))
    assert (refused.returncode, "--moved" in refused.stderr) == (1, True)
    first.follow([line.replace("BACKUP", own_backup.name) for line in restore])
    assert "Alvbygden" in first.get("alvbygden", "/logga-in")[1]


def install_single(machine):
    """Make the installation of install.md, on SQLite, with a stored file, a seal and a password file."""
    home, file = machine.root / "var/lib/klubba", machine.root / "etc/klubba.env"
    home.mkdir(parents=True)
    (home / "keys").mkdir()
    (home / "keys/smtp").write_text("hemligt")
    supplied = env_files.read_env_file(PAGE.with_name("install") / "klubba.env")
    variables = {name: machine._localise(value) for name, value in supplied.items()} | {
        "DATABASE_URL": f"sqlite:///{home}/klubba.sqlite3",
        "KLUBBA_FILES": f"{home}/files",
        "SMTP_PASSWORD_FILE": f"{home}/keys/smtp",
        "SECRET_KEY": secrets.token_hex(32),
    }
    env_files.write_env_file(file, variables)
    file.chmod(0o640)
    engine = make_engine(variables["DATABASE_URL"])
    schema.migrate(engine)
    with Session(engine) as session, session.begin():
        people.make_association(session).name = "Samordningsförbundet Fjällbygden"
    engine.dispose()
    env = {"PATH": os.environ["PATH"], **variables}
    assert processes.run(processes.KLUBBA, "sealing", "init", env=env).returncode == 0
    (home / "files").mkdir(exist_ok=True)
    (home / "files/handling").write_text("Fjällbygdens")
    return home


def read_tree(folder):
    return {path.relative_to(folder): path.read_bytes() for path in folder.rglob("*") if path.is_file()}


def for_fjallbygden(block):
    return [line.replace("kustlandet", "fjallbygden") for line in block]


def test_a_single_installation_joins_in_a_folder_of_its_own_and_leaves_with_only_that(machines):
    machine = machines[0]
    prepare, _, _, _, _, leave, _, delete, _, register, move, start = read_blocks()
    root = install_single(machine)
    before = read_tree(root)

    machine.follow(prepare + register + move)
    assert read_tree(root / "fjallbygden") == before
    assert [path.name for path in root.iterdir()] == ["fjallbygden"]
    assert {path.stat().st_uid for path in (root / "fjallbygden", machine.register / "fjallbygden.env")} == {OWNER}
    machine.follow(["klubba fleet add alvbygden --url https://alvbygden.example --seal Älvbygden"])
    assert "VARNING" not in machine.follow(start[:-1])
    (_, joined) = Register.open(dict(machine.env)).list_tenants()
    assert startup.has_association(joined.require_settings().database_url)
    assert joined.settings.smtp_password == "hemligt"

    others = read_tree(root / "alvbygden")
    for block in (register, move):  # a second time
        with pytest.raises(subprocess.CalledProcessError):
            machine.follow(block)
    machine.follow(for_fjallbygden(leave + delete))
    assert [path.name for path in root.iterdir()] == ["alvbygden"]
    assert read_tree(root / "alvbygden") == others


def test_one_that_joined_in_the_common_folder_is_reported_and_cannot_take_the_others_with_it(machines):
    machine = machines[0]
    prepare, _, _, _, _, leave, _, delete, _, register, move, _ = read_blocks()
    root = install_single(machine)
    machine.follow(prepare + register)  # all that the guide of 0.3.0 asked for
    machine.follow(["klubba fleet add backup --url https://alvbygden.example"])  # named as one of its folders
    warning = f"VARNING fjallbygden: Hemmappen {root} omfattar data som tillhör backup"

    assert warning in machine.follow(["klubba fleet list"])
    left = machine.klubba(*shlex.split(machine._localise(for_fjallbygden(leave)[0]))[1:])
    assert (left.returncode, warning in left.stderr) == (0, True)
    before, others = read_tree(root), read_tree(root / "backup")
    with pytest.raises(AssertionError, match="får inte raderas"):
        machine.follow(for_fjallbygden(delete))
    assert read_tree(root) == before

    (settings,) = machine.register.glob("fjallbygden.env.left-*")
    machine.follow([move[0].replace("$name.env\n", f"{settings.name}\n", 1), *for_fjallbygden(delete)])
    assert [path.name for path in root.iterdir()] == ["backup"]
    assert read_tree(root / "backup") == others != {}


def run_locked_out(*words):
    """Run the command from a folder that it may not enter, as after root's ``runuser``."""
    Path.cwd().chmod(0)
    version_3, no_capabilities = (ctypes.c_uint32 * 2)(0x20080522, 0), (ctypes.c_uint32 * 6)()
    assert ctypes.CDLL(None).capset(version_3, no_capabilities) == 0  # or root enters anyway
    main(list(words))


def test_the_web_server_starts_from_a_folder_that_only_root_can_read(machines, tmp_path):
    machine, private = machines[0], tmp_path / "private"
    fleet, log = Fleet(tmp_path / "fleet"), machine.root / "log"
    fleet.create("a", KLUBBA_URL=f"http://a.localhost:{machine.port}")
    private.mkdir()
    env = machine.env | fleet.env | {"PORT": str(machine.port)}

    machine.running["web"] = processes.Process(run_locked_out, "web", env=env, cwd=private, stdout=log, stderr=log)

    try:
        assert machine.get("a")[0] == 200
    finally:
        private.chmod(0o700)


def test_an_upgrade_of_all_goes_on_past_one_that_fails(tmp_path):
    fleet = Fleet(tmp_path)
    fleet.create("a").write_bytes(b"no database" * 1000)
    engine = make_engine(f"sqlite:///{fleet.write('b')}/klubba.sqlite3")
    fleet.create("c")
    schema.migrate(engine, "001")
    engine.dispose()

    def klubba(*words):
        return processes.run(processes.KLUBBA, *words, env={"PATH": os.environ["PATH"], **fleet.env})

    def list_up():
        lines = klubba("fleet", "list", "--prometheus").stdout
        return dict(re.findall(r'klubba_fleet_up\{association="(\w)"\} (\d)', lines))

    assert list_up() == {"a": "0", "b": "0", "c": "1"}
    upgraded = klubba("fleet", "each", "db", "upgrade")

    assert upgraded.returncode == 1
    assert upgraded.stderr.endswith("1 av 3 förbund: a.\n")
    assert list_up() == {"a": "0", "b": "1", "c": "1"}
    assert "--for" in klubba("db", "upgrade").stderr


def test_sighup_during_leave_reopens_the_association(tmp_path):
    fleet = Fleet(tmp_path)
    fleet.create("a")
    (tenant,) = fleet.list_tenants()
    words = ("fleet", "leave", "a", str(tmp_path / "out"))

    with tenant.hold_open(), processes.running(processes.KLUBBA, *words, env=fleet.env) as leaving:
        deadline = time.monotonic() + 60
        while tenant.file.exists():
            assert time.monotonic() < deadline
            time.sleep(0.05)
        time.sleep(0.2)
        os.kill(leaving.pid, signal.SIGHUP)
        assert leaving.wait() == 1

    assert (tenant.file.exists(), (tmp_path / "out").exists()) == (True, False)
