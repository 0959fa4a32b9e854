"""Requests that wait for a thread are served in the order in which they came."""

import threading
import time
from concurrent.futures import ThreadPoolExecutor
from queue import SimpleQueue

from werkzeug import Client, Response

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
