"""The code of the demonstration's authenticator app."""

from flask import Flask
from sqlalchemy.orm import Session

from app.association.accounts.domain.second_factors import compute_totp_counter
from app.association.accounts.services import authentication
from app.devtools.demo.people import FOUNDED
from app.devtools.seed_people import APP_SECRET
from app.kernel.core import clock as kernel_clock
from tests.conftest import Clock
from tests.factories.people import create_association
from tests.support.people import make_user


def test_demo_code_prints_the_current_code_only_in_the_demo(app: Flask, db_session: Session, clock: Clock) -> None:
    create_association(db_session)
    db_session.commit()
    refused = app.test_cli_runner().invoke(args=["demo-code"])
    assert "inte demonstrationen" in refused.output

    make_user(db_session).created_at = FOUNDED
    db_session.commit()
    printed = app.test_cli_runner().invoke(args=["demo-code"])
    assert printed.output.strip() == authentication.compute_totp_code(
        APP_SECRET, compute_totp_counter(kernel_clock.now())
    )
