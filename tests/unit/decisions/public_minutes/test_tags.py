"""The state tags of the page where minutes are published."""

from app.decisions.public_minutes.domain.publication import choose_masking_tag, choose_version_tag


def test_only_the_latest_version_is_published_and_any_may_be_unpublished():
    assert choose_version_tag(is_unpublished=False, is_latest=True) == ("done", "Publicerad")
    assert choose_version_tag(is_unpublished=False, is_latest=False) == ("coming", "Ersatt")
    assert choose_version_tag(is_unpublished=True, is_latest=True) == ("skipped", "Avpublicerad")
    assert choose_version_tag(is_unpublished=True, is_latest=False) == ("skipped", "Avpublicerad")


def test_a_decided_finding_says_how_much_is_masked():
    assert choose_masking_tag(is_masked=False, is_whole=True) == ("done", "Omaskat")
    assert choose_masking_tag(is_masked=True, is_whole=False) == ("locked", "Maskat")
    assert choose_masking_tag(is_masked=True, is_whole=True) == ("locked", "Hela paragrafen maskad")
