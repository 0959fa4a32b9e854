"""The list of initiatives, page by page."""

from lxml import html

from app.devtools.bench import figures
from app.funding.initiatives import routes


def test_every_initiative_is_on_one_page_the_latest_first(db_session, director, office, monkeypatch):
    figures.seed_years(db_session, director, range(2014, 2017), initiatives=1)
    monkeypatch.setattr(routes, "_PAGE_SIZE", 2)

    def read(path):
        page = html.fromstring(office.get(path).text)
        return page.xpath("//tbody//a/text()"), page.xpath("//a[@rel='next']/@href")

    assert read("/insatser") == (["Bron 2016", "Bron 2015"], ["/insatser?sida=2"])
    assert read("/insatser?sida=2") == read("/insatser?sida=9") == (["Bron 2014"], [])
