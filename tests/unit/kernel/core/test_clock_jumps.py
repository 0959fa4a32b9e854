"""A clock jump is distinguished from elapsed time."""

from app.kernel.core.clock_jumps import ClockJumpDetector, is_steady

HOUR = 3600.0


def test_a_clock_that_jumps_is_believed_again_after_an_hour() -> None:
    clock, counter = [1000.0], [5.0]
    pace = ClockJumpDetector(lambda: clock[0], lambda: counter[0])

    def after(counted: float, *, ahead: float = 0.0) -> bool:
        clock[0] += counted + ahead
        counter[0] += counted
        return pace.is_steady()

    assert after(60 * HOUR)  # a long weekend
    assert not after(60, ahead=14 * HOUR)
    assert not after(60)
    assert not after(60, ahead=-14 * HOUR)
    assert not after(HOUR - 1)
    assert after(1)
    assert after(60, ahead=2)  # set by a time server


def test_detector_is_not_settled_in_its_first_hour() -> None:
    counter = [5.0]
    detector = ClockJumpDetector(lambda: counter[0], lambda: counter[0])

    assert not detector.is_settled()
    counter[0] += HOUR
    assert detector.is_settled()


def test_this_machine_has_a_counter_to_hold_its_clock_against() -> None:
    assert is_steady()
