"""How old the newest backup is, as told among the files of the installation."""

import json
from collections.abc import Iterator
from datetime import datetime, timedelta

from app.config import COMMAND
from app.kernel import backup, clock
from app.kernel.health import Condition, State
from app.kernel.settings import settings
from app.kernel.storage import Trouble, trouble
from app.kernel.words import moment_words

PART = "Säkerhetskopia"
OLD = timedelta(days=2)
_ADVICE = "Låt datorn ta en varje natt, till en annan disk (docs/backup.md)."


def last_backup() -> Iterator[Condition]:
    """Say when the newest backup was taken, and whether something was missing in it."""
    try:
        told = json.loads((settings().storage_dir / backup.LAST).read_text("utf-8"))
        taken_at = datetime.fromisoformat(told["taken_at"])
    except FileNotFoundError:
        state = State.WARNING if settings().production else State.RIGHT
        yield Condition(PART, state, f"Ingen har tagits med {COMMAND} backup.", _ADVICE)
        return
    except OSError as error:
        why = trouble(error) or Trouble.BROKEN
        sentence = f"Det går inte att se när den togs. {why.sentence}"
        yield Condition(PART, State.WARNING, sentence, why.advice)
        return
    except (ValueError, KeyError, TypeError) as error:
        yield Condition(PART, State.WARNING, f"Det går inte att se när den togs: {error}", _ADVICE)
        return
    when = moment_words(taken_at)
    sentence = f"Den senaste togs {when} och ligger i {told['target']}."
    if clock.now() - taken_at > OLD:
        yield Condition(PART, State.WARNING, sentence, _ADVICE)
    elif told["missing"]:
        sentence = f"{sentence} {told['missing']} filer som databasen nämner fattades."
        advice = "Hämta dem ur en äldre säkerhetskopia: de ska ligga bland installationens filer."
        yield Condition(PART, State.WARNING, sentence, advice)
    else:
        yield Condition(PART, State.RIGHT, sentence)
