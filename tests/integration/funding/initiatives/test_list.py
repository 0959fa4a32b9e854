"""The list of initiatives, page by page."""

from lxml import html

from app.devtools.bench import figures
from app.funding.casework.routes import lists
from app.funding.initiatives.domain import FINISHED_STATES
from app.funding.initiatives.queries import list_initiatives


def test_every_initiative_is_on_one_page_the_latest_first(db_session, director, office, monkeypatch):
    figures.seed_years(db_session, director, range(2013, 2017), initiatives=1)  # the last one's report is late
    monkeypatch.setattr(lists, "_ENDED_INITIATIVES_PER_PAGE", 2)

    def read(path):
        page = html.fromstring(office.get(path).text)
        return page.xpath("//*[@id='avslutade']//*[@class='list-name']/a/text()"), page.xpath("//a[@rel='next']/@href")

    assert read("/ansokningar") == (["Bron 2015", "Bron 2014"], ["/ansokningar?sida=2"])
    assert read("/ansokningar?sida=2") == (["Bron 2013"], [])
    assert office.get("/ansokningar").tree.xpath("//*[@id='insatser']//*[@class='list-name']/a/text()") == ["Bron 2016"]


def test_an_old_initiative_with_a_task_is_not_left_out(db_session, director):
    figures.seed_years(db_session, director, range(2013, 2017), initiatives=1)
    *_, oldest = list_initiatives(db_session, director, everything=True)

    listed = list_initiatives(db_session, director, everything=True, most_finished=1, keep=[oldest.id])

    assert [row.name for row in listed if row.state in FINISHED_STATES][1:] == ["Bron 2013"]
