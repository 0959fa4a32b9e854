"""The fleet's register: a folder with ``common.env`` and one ``NAME.env`` for each association."""

import fcntl
import os
import re
from collections import defaultdict
from collections.abc import Iterable, Iterator, Mapping, MutableMapping
from contextlib import ExitStack, contextmanager
from dataclasses import dataclass, field, replace
from pathlib import Path
from urllib.parse import urlsplit

from sqlalchemy.engine import make_url
from sqlalchemy.exc import ArgumentError

from app import environment
from app.config import Settings, SettingsError, data_home
from app.fleet import env_files
from app.fleet.overlaps import Layout, Overlap, list_places
from app.kernel.database import engines
from app.kernel.ops import startup

COMMON = "common"
NAME = re.compile(r"[a-z0-9][a-z0-9-]{0,39}")
NAME_RULE = "Ett namn har högst 40 tecken: a–z, siffror och bindestreck."
_HAS_LEFT = "Förbundet har lämnat driften."
_THIS_MACHINE = ("", "localhost", "127.0.0.1", "::1")


class ClosedError(Exception):
    """The association has left the fleet since the register was read."""


@dataclass(frozen=True, slots=True)
class Tenant:
    """An association of the fleet. It has either ``settings`` or a ``problem``; ``overlaps`` do not close it."""

    name: str
    file: Path
    env: Mapping[str, str] = field(default_factory=dict, repr=False)
    settings: Settings | None = field(default=None, repr=False)
    problem: str = ""
    overlaps: tuple[Overlap, ...] = ()

    @property
    def host(self) -> str:
        origin = environment.get_origin(self.env.get("KLUBBA_URL", ""))
        return (urlsplit(origin).hostname or "").rstrip(".")

    def require_settings(self) -> Settings:
        if self.settings is None:
            raise SettingsError(self.problem)
        return self.settings

    @contextmanager
    def hold_open(self) -> Iterator[None]:
        """Make ``fleet leave`` wait for the block; raise ClosedError if leaving has begun."""
        with ExitStack() as stack:
            try:
                descriptor = os.open(self.file, os.O_RDONLY)
                stack.callback(os.close, descriptor)
                fcntl.flock(descriptor, fcntl.LOCK_SH | fcntl.LOCK_NB)
            except FileNotFoundError, BlockingIOError:
                raise ClosedError from None
            except PermissionError:
                pass  # root has replaced the file; the settings are read, and leave refuses it
            yield


@dataclass(frozen=True, slots=True)
class Register:
    folder: Path
    common: Mapping[str, str] = field(repr=False)

    @classmethod
    def open(cls, env: MutableMapping[str, str]) -> Register:
        """Read the common settings, and give ``env`` those that concern the whole process.

        Apart from these and KLUBBA_HOME, an association inherits nothing from the process.
        """
        environment.tidy(env)
        if not env.get(environment.FLEET):
            raise SettingsError("KLUBBA_FLEET saknas. Skriv KLUBBA_FLEET= och mappen med förbundens inställningar.")
        folder = Path(env[environment.FLEET]).expanduser().absolute()
        if not os.path.isdir(folder) or not os.access(folder, os.R_OK | os.X_OK):  # noqa: PTH112 -- never raises
            raise SettingsError(f"KLUBBA_FLEET={folder}: mappen finns inte eller får inte läsas.")
        file = folder / f"{COMMON}.env"
        common = env_files.tidy(env_files.read_env_file(file)) if file.exists() else {}
        shared = environment.PROCESS_VARIABLES | {"KLUBBA_HOME"}
        for name in shared & common.keys():
            env.setdefault(name, common[name])
        return cls(folder, common | {name: env[name] for name in shared if name in env})

    def get_file(self, name: str) -> Path:
        return self.folder / f"{name}.env"

    def list_tenants(self) -> list[Tenant]:
        """Return all associations by name; any that share a resource get a problem."""
        names = sorted(file.stem for file in self.folder.glob("[!.]*.env") if file.stem != COMMON)
        tenants = flag_shared_resources([self._read_tenant(name) for name in names])
        layout = self.build_layout(tenants)
        return [_flag_overlaps(tenant, layout) for tenant in tenants]

    def list_former_tenants(self) -> list[Tenant]:
        """Return the associations that have left or been closed by hand. Their data may still be here."""
        tenants = []
        for file in sorted([*self.folder.glob("[!.]*.env.left-*"), *self.folder.glob("[!.]*.env.closed")]):
            name = file.name.partition(".env.")[0]
            tenants.append(Tenant(name, file, self._build_env(name, _read_what_is_readable(file)), problem=_HAS_LEFT))
        return tenants

    def build_layout(self, tenants: Iterable[Tenant]) -> Layout:
        return Layout(((tenant.name, tenant.env) for tenant in tenants), (data_home(self.common), self.folder))

    def get_default_home(self, name: str) -> Path:
        return data_home(self.common) / name

    def list_unread_files(self) -> list[str]:
        """Return the files that look like settings but are not read, as after ``fleet leave``."""
        return sorted(file.name for file in self.folder.glob("[!.]*.env?*"))

    def list_ignored_variables(self) -> list[str]:
        """Return the common variables that nobody inherits: they would give one mailbox to all."""
        return sorted(name for name in self.common if name.startswith("KLUBBA_IMAP_"))

    def get_tenant(self, name: str) -> Tenant:
        tenants = {tenant.name: tenant for tenant in self.list_tenants()}
        if name not in tenants:
            known_names = ", ".join(tenants) or "inga"
            message = f"Förbundet {name} finns inte i {self.folder}. Där finns: {known_names}."
            for file in self.list_unread_files():
                if file.startswith(f"{name}.env"):
                    message += f" Filen {file} läses bara om den heter {name}.env."
            raise SettingsError(message)
        return tenants[name]

    def _read_tenant(self, name: str) -> Tenant:
        file = self.get_file(name)
        if not NAME.fullmatch(name):
            # Without its host name, so that a stray copy of a file does not close the association.
            env = self._build_env(name, _read_what_is_readable(file) | {"KLUBBA_URL": ""})
            return Tenant(name, file, env, problem=f"Byt namn på {file}. {NAME_RULE}")
        try:
            return self.build_tenant(name, env_files.read_env_file(file))
        except SettingsError as error:
            env = self._build_env(name, {"KLUBBA_URL": ""} | _read_what_is_readable(file))
            return Tenant(name, file, env, problem=error.message)

    def _build_env(self, name: str, tenant_variables: Mapping[str, str]) -> dict[str, str]:
        """Lay an association's variables over the common ones; an empty one unsets."""
        common = {key: value for key, value in self.common.items() if key not in self.list_ignored_variables()}
        tenant_variables = {
            key: value for key, value in tenant_variables.items() if key not in environment.PROCESS_VARIABLES
        }
        env = env_files.tidy({**common, "KLUBBA_HOME": "", **tenant_variables})
        env.setdefault("KLUBBA_HOME", str(self.get_default_home(name)))
        return env | {environment.FLEET_NAME: name}

    def build_tenant(self, name: str, tenant_variables: Mapping[str, str]) -> Tenant:
        """Build a tenant from its own and the common variables; errors become its problem."""
        tenant = Tenant(name, self.get_file(name), self._build_env(name, tenant_variables))
        if not tenant.host:
            problem = f"KLUBBA_URL saknas eller är ingen adress. Skriv den i {tenant.file}."
            return replace(tenant, problem=problem)
        try:
            settings = startup.load_settings(tenant.env)
            if engines.missing_sqlite_path(settings.database_url):  # perhaps DATABASE_URL is misspelt
                refuse_bad_settings(settings)
        except SettingsError as error:
            return replace(tenant, problem=error.message)
        except ArgumentError, ValueError:
            return replace(tenant, problem="DATABASE_URL går inte att tolka som en adress.")
        except OSError as error:
            return replace(tenant, problem=f"{error.filename} går inte att läsa ({error.strerror}).")
        return replace(tenant, settings=settings)


def _read_what_is_readable(file: Path) -> dict[str, str]:
    try:
        return env_files.read_env_file(file)
    except env_files.BadLineError as error:
        return error.values
    except SettingsError:
        return {}


def _flag_overlaps(tenant: Tenant, layout: Layout) -> Tenant:
    """Give the tenant its overlaps, and tell its application of them for the health check."""
    overlaps = tuple(layout.find_overlaps(tenant.name, list_places(tenant.env)))
    if not overlaps:
        return tenant
    places = ", ".join(f"{overlap.place.label} {overlap.place.path}" for overlap in overlaps)
    return replace(
        tenant,
        overlaps=overlaps,
        env={**tenant.env, environment.FLEET_OVERLAP: places},
        settings=replace(tenant.settings, fleet_overlap=places) if tenant.settings else None,
    )


def refuse_bad_settings(settings: Settings) -> None:
    """Raise SettingsError for settings that a new installation may not start with."""
    if problems := [problem for problem in startup.find_problems(settings) if problem.refused]:
        raise SettingsError(" ".join(f"{problem.sentence} {problem.advice}" for problem in problems))


def flag_shared_resources(tenants: Iterable[Tenant]) -> list[Tenant]:
    """Mark every association that shares a host, database or other resource as faulty.

    All of them are marked, since there is no way to know which one owns it.
    """
    by_name = {tenant.name: tenant for tenant in tenants}
    owners = defaultdict(list)
    for tenant in by_name.values():
        for resource in _list_resources(tenant):
            owners[resource].append(tenant.name)
    for (label, _), names in owners.items():
        for name in names if len(names) > 1 else ():
            if by_name[name].settings:
                problem = f"{' och '.join(names)} har samma {label}. Varje förbund behöver sin egen."
                by_name[name] = replace(by_name[name], settings=None, problem=problem)
    return list(by_name.values())


def _list_resources(tenant: Tenant) -> Iterator[tuple[str, object]]:
    """Yield (Swedish label, identity) for each resource that tenants must not share."""
    if tenant.host:
        yield "värdadress (KLUBBA_URL)", tenant.host
    if not (settings := tenant.settings):
        return
    yield "hemmapp (KLUBBA_HOME)", data_home(tenant.env).resolve()
    yield "databas (DATABASE_URL)", identify_database(settings.database_url)
    yield "hemlighet (SECRET_KEY)", settings.secret_key
    yield "filmapp (KLUBBA_FILES)", settings.storage_dir.resolve()
    yield "sigillmapp (mappen ovanför KLUBBA_FILES)", settings.storage_dir.parent.resolve()
    if settings.s3:
        yield "bucket (KLUBBA_S3_BUCKET)", (settings.s3.url, settings.s3.bucket)
    if settings.imap:
        yield "brevlåda (KLUBBA_IMAP_USERNAME)", settings.imap.identity
    if settings.seal.key_file:
        yield "sigillnyckel (KLUBBA_SEAL_KEY)", settings.seal.key_file.resolve()


def identify_database(database_url: str) -> object:
    """Return a key for comparing databases: the SQLite path, or host, port and name."""
    url = make_url(database_url)
    if url.get_backend_name() == "sqlite":
        return Path(url.database or "").resolve()
    host = str(url.query.get("host") or url.host or "").lower()
    is_local = host in _THIS_MACHINE or host.startswith("/")
    port = str(url.query.get("port") or url.port or 5432)
    return "" if is_local else host, port, url.query.get("dbname") or url.database or url.username


def enter(tenant: Tenant, env: MutableMapping[str, str]) -> None:
    """Make a process's environment that of one association."""
    tenant.require_settings()
    for name in list(filter(environment.is_setting, env)):
        del env[name]
    env.update(tenant.env)
