"""Signs that programs leave for each other: the worker lives, a check saw this."""

from datetime import datetime
from enum import StrEnum
from typing import Any

from sqlalchemy import select
from sqlalchemy.orm import Mapped, Session, mapped_column

from app.kernel import clock
from app.kernel.db import Base


class Program(StrEnum):
    """Who leaves a sign."""

    WORKER = "worker"
    CHECK = "check"


class Sign(Base):
    """The last sign of one program: when, and what it had to tell."""

    __tablename__ = "sign"

    name: Mapped[str] = mapped_column(primary_key=True)
    at: Mapped[datetime]
    told: Mapped[dict[str, Any]]


def leave(session: Session, program: Program, **told: Any) -> None:
    """Leave a sign in place of the program's last one."""
    session.merge(Sign(name=program.value, at=clock.now(), told=told))


def left(session: Session) -> dict[Program, Sign]:
    """Return the last sign of every program that has left one."""
    return {Program(sign.name): sign for sign in session.scalars(select(Sign))}
