"""Requests are served in the order in which they came, and slow work holds up only those who need it."""

import threading
import time
from concurrent.futures import ThreadPoolExecutor
from queue import SimpleQueue

import pytest
from werkzeug import Client, Response

from app.kernel.core.workload import Workload, announce
from app.kernel.http import admission


def test_a_long_queue_keeps_its_order_while_its_requests_look_at_the_clock(monkeypatch):
    monkeypatch.setattr(admission, "_POLL_SECONDS", 0.002)
    monkeypatch.setattr(admission, "_STALLED_SECONDS", 600)
    begun = SimpleQueue()
    may_end = threading.Semaphore(0)

    def application(environ, start_response):
        begun.put(int(environ["QUERY_STRING"]))
        assert may_end.acquire(timeout=60)
        return Response()(environ, start_response)

    door = admission.Admission(application)
    with ThreadPoolExecutor(30) as pool:
        requests = []
        for number in range(30):
            requests.append(pool.submit(Client(door).get, f"/?{number}"))
            while len(door._reading._turns) <= number:
                time.sleep(0.001)
        order = sorted(begun.get(timeout=60) for _ in range(4))
        for _ in range(26):
            may_end.release()
            order.append(begun.get(timeout=60))
        may_end.release(4)

    assert order == list(range(30))
    assert {request.result().status_code for request in requests} == {200}


class HangingSite:
    """A site whose path names the work that a request needs. That work lasts until ``release`` is set."""

    def __init__(self):
        self.release, self.working = threading.Event(), SimpleQueue()
        self.queues = admission.Admission(self.answer)

    def answer(self, environ, start_response):
        if (workload := Workload.__members__.get(environ["PATH_INFO"][1:])) is not None:
            announce(workload)
            self.working.put(workload)
            assert self.release.wait(60)
        return Response()(environ, start_response)

    def ask(self, path, method="GET"):
        return Client(self.queues).open(path, method=method).status_code


@pytest.mark.parametrize(
    ("method", "slow", "count", "running", "others"),
    [
        ("GET", "/PARSING", 30, 1, ["/", "/static/app.css"]),
        ("GET", "/CONVERSION", 6, 2, ["/"]),
        ("POST", "/CONVERSION", 6, 6, ["/"]),
        ("GET", "/PAGE", 16, 4, ["/static/app.css"] * 30),
    ],
)
def test_slow_work_holds_up_only_those_who_need_it(monkeypatch, method, slow, count, running, others):
    monkeypatch.setattr(admission, "_POLL_SECONDS", 0.002)
    monkeypatch.setattr(admission, "_STALLED_SECONDS", 0)
    site = HangingSite()

    with ThreadPoolExecutor(count + 1) as pool:
        try:
            waiting = []
            for number in range(count):
                waiting.append(pool.submit(site.ask, slow, method))
                if number < running:
                    site.working.get(timeout=30)
                time.sleep(0.005)
            answers = [pool.submit(site.ask, path, method).result(30) for path in others]
            assert site.working.empty()
        finally:
            site.release.set()

    assert set(answers) == {200}
    assert [request.result() for request in waiting] == [200] * count


def test_an_annex_is_parsed_while_conversions_hang():
    site = HangingSite()

    with ThreadPoolExecutor(5) as pool:
        try:
            for path in ["/CONVERSION"] * 4 + ["/PARSING"]:
                pool.submit(site.ask, path)
            working = sorted(site.working.get(timeout=30) for _ in range(3))
        finally:
            site.release.set()

    assert working == [Workload.PARSING, Workload.CONVERSION, Workload.CONVERSION]
