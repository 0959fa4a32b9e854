"""Two simultaneous saves: one is stored, the other gets a conflict with both texts."""

from concurrent.futures import ThreadPoolExecutor
from threading import Barrier

import pytest

from tests.factories.minutes import seed_minutes_opened
from tests.support.paragraphs import page_of

pytestmark = pytest.mark.both_databases

WRITE = "/sammantraden/2016-11-18/protokoll/skriv/6"
ROUNDS = 5


@pytest.mark.slow
def test_simultaneous_saves_give_one_success_and_one_conflict(client, new_client, sign_in, db_session):
    opened = seed_minutes_opened(db_session)
    browsers = {"Kansliets text": client, "Ordförandens text": new_client()}
    for browser, key in zip(browsers.values(), ("helena", "ingrid"), strict=True):
        sign_in(browser, opened.user(key))
    barrier = Barrier(len(browsers))

    def save(words, form):
        barrier.wait()
        return browsers[words].post(WRITE, data=form)

    for number in range(ROUNDS):
        forms = {
            words: browser.get(page_of(WRITE)).form(WRITE) | {"background": f"{words} {number}"}
            for words, browser in browsers.items()
        }
        db_session.commit()
        with ThreadPoolExecutor(len(browsers)) as threads:
            responses = list(threads.map(save, forms.keys(), forms.values()))

        assert sorted(response.status_code for response in responses) == [303, 409]
        conflict_page = next(response for response in responses if response.status_code == 409)
        for words in browsers:
            assert f"{words} {number}" in conflict_page.words
        db_session.expire_all()
        assert opened.facts.at(6).background in {f"{words} {number}" for words in browsers}
        db_session.commit()
