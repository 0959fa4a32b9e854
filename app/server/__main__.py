"""``python3 SOURCE/app/server COMMAND``, where SOURCE is a checkout or a wheel."""

import os
import signal
import sys
from pathlib import Path

if __name__ == "__main__":
    source = Path(__file__).resolve().parents[2]
    sys.path[0] = str(source)  # ahead of an installed Klubba
    sys.dont_write_bytecode = True  # root leaves no files in the checkout
    try:
        from app.server.cli import commands
        from app.server.machine import Machine
    except ModuleNotFoundError as error:
        sys.exit(f"Pythonmodulen {error.name} saknas. Kör först: apt install python3-click")

    os.umask(0o022)  # the user klubba must be able to read the program
    for ending in (signal.SIGHUP, signal.SIGTERM):  # clean up as after Ctrl-C
        if signal.getsignal(ending) is not signal.SIG_IGN:  # as under nohup
            signal.signal(ending, signal.default_int_handler)
    commands(obj=Machine(Path("/"), source), prog_name=f"python3 {sys.argv[0]}")
