"""What can be known of the image without a container engine."""

import re
import secrets
import socket
import tomllib
from pathlib import PurePath

import pytest
import yaml

from app.config import ROOT
from tests.server.test_command import free_port
from tests.server.test_production import wait_for
from tests.support import database, processes

ON_THE_HOST = {"nginx", "postgresql"}
IN_FULL_DEBIAN = {"postgresql-client", "ca-certificates", "tzdata", "fontconfig"}


def list_packages(path):
    line = re.search(r"apt(?:-get)? install ((?:.+\\\n)+.+)", (ROOT / path).read_text("utf-8"))[1]
    return {word for word in line.partition("&&")[0].split() if word[0].isalpha()}


def test_the_image_installs_the_documented_packages():
    for_a_fleet = re.findall(r"^apt install (.+)", (ROOT / "docs/operations/fleet.md").read_text("utf-8"), re.MULTILINE)
    documented = list_packages("docs/operations/install.md") | set(for_a_fleet)

    assert for_a_fleet == ["bubblewrap"]
    assert list_packages("Containerfile") == documented - ON_THE_HOST | IN_FULL_DEBIAN


def test_the_build_context_has_all_that_the_wheel_is_built_from():
    hatch = tomllib.loads((ROOT / "pyproject.toml").read_text("utf-8"))["tool"]["hatch"]
    wheel = hatch["build"]["targets"]["wheel"]
    sources = [*wheel["only-include"], *wheel["force-include"], wheel["hooks"]["custom"]["path"]]
    sources += re.findall(r"/source/(\S+)", (ROOT / "Containerfile").read_text("utf-8"))
    allowed = re.findall(r"^!(.+)$", (ROOT / ".dockerignore").read_text("utf-8"), re.MULTILINE)

    assert {PurePath(source).parts[0] for source in sources} <= set(allowed)
    assert all((ROOT / source).exists() for source in sources)


@pytest.mark.slow
@pytest.mark.postgres
def test_the_commands_of_the_compose_file_start(tmp_path):
    services = yaml.safe_load((ROOT / "compose.yaml").read_text("utf-8"))["services"]
    port, log = free_port(), tmp_path / "log"
    overrides = {
        "KLUBBA_URL": f"https://localhost:{port}",
        "SECRET_KEY": secrets.token_hex(32),
        "DATABASE_URL": database.create_postgresql("klubba_container"),
        "KLUBBA_HOME": str(tmp_path),
        "PORT": str(port),
    }
    assert overrides.keys() <= services["web"]["environment"].keys()
    assert "KLUBBA_BIND=0.0.0.0" in (ROOT / "Containerfile").read_text("utf-8")

    def start(name):
        env = services[name]["environment"] | overrides | {"KLUBBA_BIND": "127.0.0.2"}
        command = services[name]["command"]
        return processes.Process(processes.KLUBBA, *command, env=env, stdout=log, stderr=log)

    assert start("upgrade").wait() == 0
    running = [start("web"), start("worker")]
    try:
        wait_for(f"http://127.0.0.2:{port}/halsa", running)
        with socket.socket() as probe:
            assert probe.connect_ex(("127.0.0.1", port)) != 0
    finally:
        for process in running:
            process.terminate()
        assert [process.wait(30) for process in running] == [0, 0], log.read_text()
        database.drop_postgresql("klubba_container")
