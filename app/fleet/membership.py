"""Adds an association to the fleet, and lets one leave it."""

import fcntl
import os
import secrets
import shutil
import time
from collections.abc import Callable, Iterable, Iterator, Mapping, Sequence
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field
from pathlib import Path

from app.config import SettingsError, data_home
from app.documents.sealing.services import keys
from app.factory import create_app
from app.fleet import databases, env_files, handover, overlaps
from app.fleet.register import (
    COMMON,
    NAME,
    NAME_RULE,
    Register,
    Tenant,
    flag_shared_resources,
    identify_database,
    refuse_bad_settings,
)
from app.kernel.core import clock
from app.kernel.core.errors import DomainError, format_error
from app.kernel.database.storage import get_storage
from app.kernel.ops import backup, backup_database

RunCommand = Callable[[Tenant, Sequence[str]], int]
"""Runs a command of ``klubba`` for an association, and returns its exit status."""

_DRAIN_SECONDS = 600  # how long running requests and jobs are waited for


@dataclass(frozen=True, slots=True)
class Newcomer:
    name: str
    variables: Mapping[str, str] = field(repr=False)
    admin_url: str = field(default="", repr=False)  # without it, SQLite or a given DATABASE_URL
    handover: Path | None = None
    seal_holder: str = ""
    backup: Path | None = None  # restored instead of the handover's own


def add(register: Register, newcomer: Newcomer, run: RunCommand) -> Tenant:
    """Create an association's folder, database and settings file; undo all on failure.

    The settings file is written last.
    """
    name = newcomer.name
    if not NAME.fullmatch(name) or name == COMMON:
        raise SettingsError(f"Namnet {name} går inte att använda. {NAME_RULE}")
    if os.path.lexists(register.get_file(name)):
        raise SettingsError(f"Förbundet {name} finns redan: {register.get_file(name)}.")
    if not os.access(register.folder, os.W_OK):
        raise SettingsError(f"Programmets användare får inte skriva i {register.folder}.")
    tenant_variables = {"SECRET_KEY": secrets.token_urlsafe(48)}
    tenant_variables |= handover.read_settings(newcomer.handover) if newcomer.handover else {}
    tenant_variables |= newcomer.variables
    if not tenant_variables.get("KLUBBA_URL"):
        raise SettingsError("Ange förbundets adress med --url https://NAMN.")
    url = databases.build_url(newcomer.admin_url, name) if newcomer.admin_url else None
    if url:
        tenant_variables["DATABASE_URL"] = url.render_as_string(hide_password=False)
    tenant = _check_newcomer(register, name, tenant_variables)
    home = data_home(tenant.env)
    tenant_variables["KLUBBA_HOME"] = str(home)
    with ExitStack() as steps:
        steps.enter_context(_creating_folder(home))
        if url:
            steps.enter_context(databases.creating(newcomer.admin_url, url))
        if newcomer.handover:
            tenant_variables |= handover.install_keys(tenant_variables, newcomer.handover, home)
        tenant = register.build_tenant(name, tenant_variables)
        _initialize_data(tenant, newcomer, run)
        env_files.write_env_file(tenant.file, tenant_variables)
    return tenant


def _check_newcomer(register: Register, name: str, tenant_variables: Mapping[str, str]) -> Tenant:
    """Build the new tenant, refusing bad settings and resources shared with another."""
    *others, tenant = flag_shared_resources([*register.list_tenants(), register.build_tenant(name, tenant_variables)])
    refuse_bad_settings(tenant.require_settings())
    if found := register.build_layout(others).find_overlaps(name, overlaps.list_places(tenant.env)):
        raise SettingsError(f"{_describe(found)} Ge förbundet en egen mapp.")
    return tenant


@contextmanager
def _creating_folder(folder: Path) -> Iterator[None]:
    """Make an empty, private folder, and remove it if the block raises."""
    if os.path.lexists(folder) and (not folder.is_dir() or any(folder.iterdir())):
        raise SettingsError(f"{folder} finns redan och är inte en tom mapp. Välj ett annat namn.")
    try:
        folder.mkdir(mode=0o700, parents=True, exist_ok=True)
    except OSError as error:
        raise SettingsError(f"Mappen {folder} går inte att skapa ({error.strerror}).") from None
    try:
        yield
    except BaseException:
        shutil.rmtree(folder, ignore_errors=True)
        raise


def _initialize_data(tenant: Tenant, newcomer: Newcomer, run: RunCommand) -> None:
    """Migrate the new database or restore the handover, then check the bucket and seal."""
    settings, command = tenant.require_settings(), ["db", "upgrade"]
    if newcomer.handover:
        source = newcomer.backup or newcomer.handover / handover.BACKUP
        is_dump = backup.read_manifest(source).database == backup_database.DUMP_FILENAME
        if is_dump and settings.database_url.startswith("sqlite"):
            raise SettingsError("Kopian är av en PostgreSQL-databas. Lägg till --postgresql.")
        is_moved = newcomer.backup is None or "KLUBBA_URL" in newcomer.variables
        command = ["restore", str(source), "--verify", *["--moved"] * is_moved]
    if run(tenant, command):
        raise SettingsError(f"Förbundet {tenant.name} har inte lagts till.")
    with create_app(settings).app_context():
        if settings.s3:
            get_storage().probe()
        if newcomer.seal_holder:
            try:
                keys.get_seal_key(newcomer.seal_holder)
            except DomainError as error:
                raise SettingsError(format_error(error)) from None


def leave(tenant: Tenant, folder: Path, run: RunCommand) -> Path:
    """Close the association, write its handover, and return where its settings now are.

    Nothing is deleted. If the handover cannot be written, the association opens again.
    """
    tenant.require_settings()
    if copied := [overlap for overlap in tenant.overlaps if overlap.place.is_backed_up]:
        raise SettingsError(
            f"{_describe(copied)} Andra förbunds data kunde följa med, så {tenant.name} är kvar. {overlaps.ADVICE}"
        )
    tenant_variables = env_files.read_env_file(tenant.file)
    with _creating_folder(folder), _closing(tenant.file) as closed_file:
        if run(tenant, ["backup", str(folder / handover.BACKUP)]):
            raise SettingsError(f"Säkerhetskopian misslyckades, så {tenant.name} är kvar.")
        handover.write_settings(tenant, tenant_variables, folder)
    return closed_file


def list_leftovers(register: Register, name: str) -> list[overlaps.Place]:
    """Return the folders and files that an association has left behind, once it is sure that they are its alone.

    Raises:
        SettingsError: it has not left, somebody's settings cannot be read, or they hold what belongs to another.
    """
    present, former = register.list_tenants(), register.list_former_tenants()
    if any(tenant.name == name for tenant in present):
        raise SettingsError(f"Förbundet {name} är kvar i driften. Radera ingenting.")
    if not (own := [tenant for tenant in former if tenant.name == name]):
        raise SettingsError(f"Inget förbund med namnet {name} har lämnat driften. Radera ingenting.")
    for tenant in (*present, *former):
        env_files.read_env_file(tenant.file)  # or nobody knows where its data is
    own_databases = {identify_database(tenant.env["DATABASE_URL"]) for tenant in own if "DATABASE_URL" in tenant.env}
    for tenant in present:
        if tenant.settings and identify_database(tenant.settings.database_url) in own_databases:
            raise SettingsError(f"Förbundet {tenant.name} använder samma databas. Radera ingenting.")
    places = [place for tenant in own for place in overlaps.list_places(tenant.env)]
    places.append(overlaps.Place("Hemmappen", register.get_default_home(name)))  # which the guide deletes
    places = [place for place in dict.fromkeys(places) if os.path.lexists(place.path)]
    if found := register.build_layout([*present, *former]).find_overlaps(name, places):
        raise SettingsError(f"{_describe(found)} {overlaps.ADVICE}")
    return places


def _describe(found: Iterable[overlaps.Overlap]) -> str:
    return " ".join(overlap.sentence for overlap in found)


@contextmanager
def _closing(file: Path) -> Iterator[Path]:
    """Rename the file, which stops new work, and wait for ``Tenant.hold_open`` blocks."""
    closed_file = file.with_name(f"{file.name}.left-{clock.local_now():%Y%m%d-%H%M%S}")
    if not os.access(file.parent, os.W_OK):
        raise SettingsError(f"Programmets användare får inte skriva i {file.parent}.")
    with file.open("rb") as lock:
        file.rename(closed_file)
        try:
            _lock_exclusively(lock.fileno())
            yield closed_file
        except BaseException:
            closed_file.rename(file)
            raise


def _lock_exclusively(descriptor: int) -> None:
    """Wait up to ``_DRAIN_SECONDS`` for an exclusive file lock, or raise SettingsError."""
    deadline = time.monotonic() + _DRAIN_SECONDS
    while time.monotonic() < deadline:
        try:
            return fcntl.flock(descriptor, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            time.sleep(0.1)
    raise SettingsError("Förbundet har arbete som inte blir klart, och är kvar. Försök igen senare.")
