"""The list of initiatives, page by page."""

from lxml import html

from app.devtools.bench import figures
from app.funding.casework.routes import lists


def test_every_initiative_is_on_one_page_the_latest_first(db_session, director, office, monkeypatch):
    figures.seed_years(db_session, director, range(2014, 2017), initiatives=1)
    monkeypatch.setattr(lists, "_ENDED_INITIATIVES_PER_PAGE", 2)

    def read(path):
        page = html.fromstring(office.get(path).text)
        return page.xpath("//*[@id='avslutade']//*[@class='list-name']/a/text()"), page.xpath("//a[@rel='next']/@href")

    assert read("/ansokningar") == (["Bron 2016", "Bron 2015"], ["/ansokningar?sida=2"])
    assert read("/ansokningar?sida=2") == (["Bron 2014"], [])
