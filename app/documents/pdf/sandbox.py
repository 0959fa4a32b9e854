"""Confines the programs that open strangers' files, when the process belongs to a fleet.

Their user can read every association's settings. Under bubblewrap they see the installed programs
and one working folder, and have neither network nor environment. Without a working bubblewrap
they do not run at all.
"""

import errno
import os
import shutil
import subprocess
from collections.abc import Iterator, Sequence
from pathlib import Path

from app import environment
from app.kernel.health import conditions
from app.kernel.health.conditions import CheckResult, HealthState

COMPONENT = "Sandlåda"
_PROBE_TIMEOUT = 10  # seconds
_OPTIONS = (
    *("--unshare-all", "--die-with-parent", "--new-session", "--cap-drop", "ALL"),
    *("--proc", "/proc", "--dev", "/dev", "--tmpfs", "/tmp"),  # noqa: S108 -- the sandbox's own
)
_VARIABLES = {
    "PATH": "/usr/bin:/bin",
    "HOME": "/tmp",  # noqa: S108 -- as above
    "LANG": "C.UTF-8",
    "OMP_THREAD_LIMIT": "1",
}
# Not all of /usr, /etc or /opt, where an operator may keep settings and data.
_READABLE = (
    *("/bin", "/lib", "/lib64", "/usr/bin", "/usr/lib", "/usr/lib64", "/usr/share"),
    *("/etc/alternatives", "/etc/ld.so.cache", "/etc/localtime"),
    *("/etc/fonts", "/usr/local/share/fonts", "/var/cache/fontconfig"),
    *("/etc/libreoffice", "/var/lib/libreoffice"),
)


def is_required() -> bool:
    """Return whether programs must be sandboxed, which they must in a fleet."""
    return bool(os.environ.get(environment.FLEET))


def confine(command: Sequence[str], folder: Path | None = None, *, readable: Sequence[str] = ()) -> list[str]:
    """In a fleet, wrap a command in a sandbox with no network that writes to ``folder``.

    ``readable`` are paths that it needs besides the installed programs. Outside a fleet the command
    is returned unchanged.
    """
    if not is_required():
        return list(command)
    if not (bubblewrap := shutil.which("bwrap")):
        raise FileNotFoundError(errno.ENOENT, os.strerror(errno.ENOENT), "bwrap")
    program = Path(shutil.which(command[0]) or command[0]).resolve()
    paths = [*_READABLE, *readable]
    if program.parent.name == "program":  # LibreOffice's own packages, under /opt
        paths.append(str(program.parents[1]))
    # Not bubblewrap's --clearenv: its own first process in the sandbox would keep the variables.
    variables = [f"{name}={value}" for name, value in _VARIABLES.items()]
    arguments = ["/usr/bin/env", "-i", *variables, bubblewrap, *_OPTIONS]
    for path in paths:
        arguments += ["--ro-bind-try", path, path]
    if folder:
        arguments += ["--bind", str(folder), str(folder)]
    return [*arguments, "--", str(program), *command[1:]]


@conditions.component(COMPONENT)
def check_sandbox() -> Iterator[CheckResult]:
    """Health check: bubblewrap can start. Reports nothing outside a fleet."""
    if not is_required():
        return
    try:
        subprocess.run(confine(["true"]), capture_output=True, timeout=_PROBE_TIMEOUT, check=True)  # noqa: S603 -- a fixed command
    except (OSError, subprocess.SubprocessError) as error:
        error_text = " ".join((getattr(error, "stderr", None) or b"").decode(errors="replace").split())
        yield CheckResult(
            COMPONENT,
            HealthState.STOPPED,
            "Sandlådan går inte att starta: inga PDF:er skapas och inga skannade sidor läses.",
            "Installera bubblewrap, och tillåt användarnamnrymder (user namespaces). På Ubuntu behöver bwrap "
            "en profil i AppArmor som tillåter dem."
            + (f" Programmet svarade: {error_text[:300]}" if error_text else ""),
        )
    else:
        yield CheckResult(COMPONENT, HealthState.OK, "LibreOffice, Tesseract och bildomvandlingen körs i sandlåda.")
