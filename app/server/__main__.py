"""Starts the installer, as root: ``python3 SOURCE/app/server COMMAND``, where SOURCE is a checkout or a wheel."""

import os
import signal
import sys
from pathlib import Path

if __name__ == "__main__":
    source = Path(__file__).resolve().parents[2]
    sys.path[0] = str(source)  # import ``app`` from SOURCE, not from an installed Klubba
    sys.dont_write_bytecode = True  # or root would leave its own __pycache__ folders in the checkout
    try:
        from app.server.cli import commands
        from app.server.machine import Machine
    except ModuleNotFoundError as error:
        sys.exit(f"Pythonmodulen {error.name} saknas. Kör först: apt install python3-click")

    os.umask(0o022)  # the user klubba must be able to read the program
    for stop_signal in (signal.SIGHUP, signal.SIGTERM):  # clean up as after Ctrl-C
        if signal.getsignal(stop_signal) is not signal.SIG_IGN:  # nohup ignores SIGHUP, which must stay so
            signal.signal(stop_signal, signal.default_int_handler)
    commands(obj=Machine(Path("/"), source), prog_name=f"python3 {sys.argv[0]}")
