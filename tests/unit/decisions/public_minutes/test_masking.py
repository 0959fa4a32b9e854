"""Applying and validating masking decisions (rules GDPR, O3)."""

import json
from datetime import date

import pytest
from hypothesis import given
from hypothesis import strategies as st

from app.decisions.public_minutes.domain.findings import (
    Decision,
    Kind,
    Passage,
    SecrecyFinding,
    Verdict,
    explain_mask,
    format_mask,
    hash_finding_key,
    highlight_matches,
)
from app.decisions.public_minutes.domain.masking import (
    apply_masks,
    check_no_leak,
    check_provision,
    check_publishable,
    check_verdict,
    find_occurrences,
    find_sensitive_spans,
    list_findings,
    list_mask_explanations,
    list_remaining_personal_numbers,
    list_undecided,
    map_decisions_in_force,
    snapshot_sha256,
)
from app.decisions.public_minutes.domain.public_text import (
    build_anchor,
    build_search_text,
    describe_path,
    describe_signature,
    get_text,
    iter_texts,
    word_signatures,
)
from app.decisions.public_minutes.domain.publication import compute_unpublish_day
from app.documents.word import parse_prose
from app.documents.word.prose import cell_text, parse_table, split_spans
from app.kernel.core.errors import DomainError
from tests.unit.decisions.public_minutes.data import background, frozen, paragraph, public

PLAIN = (False, False, "")
TEXT = "paragrafer.0.bakgrund.0.stycke"
OSL = "26 kap. 1 § OSL"


def mask(start, end, kind=Kind.TELEPHONE, path=TEXT, provision=""):
    key = f"{kind}:{path}:{start}-{end}"
    return Decision(key, kind, Verdict.MASK, Passage(path, start, end), provision)


def decisions_in_force(*decisions):
    return map_decisions_in_force(decisions)


def catch_error(function, *args, **values):
    with pytest.raises(DomainError) as refused:
        function(*args, **values)
    return refused.value.code, refused.value.field


def test_rule_gdpr_signatures_addresses_and_figures_are_left_out_of_what_is_shown():
    data = public(paragraph(bilagor=[{"nr": "1", "titel": "Karta", "text": "Bilaga 1, Karta"}]))

    assert set(frozen()) - set(data) == {
        "justeringens_plats_och_tid",
        "justeras_senast",
        "underskrifter",
        "signatarer",
        "anslag",
        "deltagande",
    }
    assert data["forbund"] == {"namn": "Förbundet"}
    assert data["justerat"] == ["Justerat av Bo Almqvist, ordförande, den 28 november 2016."]
    assert "text" not in data["beslutande"][0]
    assert data["paragrafer"][0]["bilagor"] == [{"text": "Bilaga 1, Karta"}]


def test_the_secretary_is_shown_as_having_signed_but_the_snapshot_stays():
    roles = ("ordförande", "sekreterare")
    snapshot = {"justerat": [describe_signature("Bo Ek", role, "", "2016-11-28") for role in roles]}

    assert [sentence.split()[0] for sentence in word_signatures(snapshot)["justerat"]] == ["Justerat", "Undertecknat"]
    assert snapshot["justerat"][1] == "Justerat av Bo Ek, sekreterare, den 28 november 2016."


def test_signature_line_names_the_paragraphs_that_were_signed():
    sentence = describe_signature("Eva Öberg", "ordförande", "§§ 57–63", "2016-11-28")

    assert sentence == "Justerat av Eva Öberg, ordförande (§§ 57–63), den 28 november 2016."


def test_rule_gdpr_unknown_fields_in_the_frozen_data_are_not_published():
    data = public(paragraph(anteckning_om_person="Anna"), nytt="Anna")

    assert "Anna" not in json.dumps(data)


def test_text_beside_a_mask_keeps_its_formatting():
    text = "Ring **070-123 45 67** eller [Anna](https://x.se), _i dag_."
    blocks = parse_prose(f"{text}\nNamn | Tel\nBo | 070-123 45 67", marked=True)
    data = public(paragraph(bakgrund=blocks))
    decisions = [
        Decision(finding.key, finding.kind, Verdict.MASK, finding.passage, "") for finding in list_findings(data)
    ]

    line, table = apply_masks(data, decisions_in_force(*decisions))["paragrafer"][0]["bakgrund"]

    assert [span for span in split_spans(line["stycke"], line["utseende"]) if span[1:] != PLAIN] == [
        ("[maskat: telefonnummer]", True, False, ""),
        ("Anna", False, False, "https://x.se"),
        ("i dag", False, True, ""),
    ]
    cells = [[cell_text(cell) for cell in row] for row in parse_table(table).rows]
    assert cells == [["Bo", "[maskat: telefonnummer]"]]


def test_mask_takes_the_formatting_of_the_hidden_text():
    data = public(paragraph(bakgrund=parse_prose("Ring 070-**123 45** 67 _nu_", marked=True)))

    [block] = apply_masks(data, decisions_in_force(mask(5, 18)))["paragrafer"][0]["bakgrund"]

    styled = [(span.text, span.bold, span.italic) for span in split_spans(block["stycke"], block["utseende"])]
    word = "[maskat: telefonnummer]"
    assert styled == [("Ring ", False, False), (word, True, False), (" ", False, False), ("nu", False, True)]


def test_link_urls_are_screened_and_left_out_of_the_search_text():
    text = "[Anna](mailto:anna@x.se)"
    data = public(paragraph(bakgrund=parse_prose(text, marked=True)))

    [finding] = list_findings(data)
    decision = Decision(finding.key, finding.kind, Verdict.MASK, finding.passage, "")
    masked_paragraph = apply_masks(data, decisions_in_force(decision))["paragrafer"][0]

    [block] = masked_paragraph["bakgrund"]
    assert [*split_spans(block["stycke"], block["utseende"])] == [("Anna", *PLAIN)]
    assert "x.se" not in build_search_text(data["paragrafer"][0])


def test_rule_gdpr_a_link_goes_with_its_masked_words():
    data = public(paragraph(bakgrund=parse_prose("[Brevet](https://x.se/stina-ek) kom", marked=True)))

    assert "stina-ek" not in str(apply_masks(data, decisions_in_force(mask(0, 6, Kind.PERSONAL_DATA))))


def test_masked_passage_is_replaced_by_its_reason():
    data = public(background("Ring 070-123 45 67 i dag."))

    snapshot = apply_masks(data, decisions_in_force(mask(5, 18)))

    assert snapshot["paragrafer"][0]["bakgrund"] == [{"stycke": "Ring [maskat: telefonnummer] i dag."}]
    assert data["paragrafer"][0]["bakgrund"] == [{"stycke": "Ring 070-123 45 67 i dag."}]


@pytest.mark.parametrize(
    ("decisions", "text"),
    [
        ([mask(0, 3), mask(1, 5)], "[maskat: telefonnummer]fghij"),
        ([mask(1, 3), mask(0, 5)], "[maskat: telefonnummer]fghij"),
        ([mask(0, 2), mask(2, 4)], "[maskat: telefonnummer][maskat: telefonnummer]efghij"),
        (
            [mask(2, 3), mask(6, 8, Kind.CONFIDENTIALITY, provision=OSL)],
            f"ab[maskat: telefonnummer]def[maskat: sekretess, {OSL}]ij",
        ),
    ],
)
def test_overlapping_masks_merge_and_others_stay_separate(decisions, text):
    snapshot = apply_masks(public(background("abcdefghij")), decisions_in_force(*decisions))

    assert snapshot["paragrafer"][0]["bakgrund"][0]["stycke"] == text


def test_rule_gdpr_what_is_masked_in_a_paragraph_is_masked_where_its_correction_quotes_it():
    data = public(background("Bo Ek yrkar avslag."), paragraph(58))
    for row in data["paragrafer"]:
        row["rattelser"] = ["”Bo\u00a0Ek yrkar avslag” ska vara ”Bo Ek yrkar bifall”."]

    masked_paragraph, other = apply_masks(data, decisions_in_force(mask(0, 5, Kind.PERSONAL_DATA)))["paragrafer"]

    word = "[maskat: personuppgift]"
    assert masked_paragraph["rattelser"] == [f"”{word} yrkar avslag” ska vara ”{word} yrkar bifall”."]
    assert other["rattelser"] == data["paragrafer"][1]["rattelser"]


def test_rule_o3_wholly_masked_paragraph_keeps_only_number_and_case():
    data = public(
        paragraph(57, narvaro=["Stängda dörrar."], beslut=["bevilja"], beslut_inledning="Beslut"), paragraph(58)
    )
    whole = Decision("k", Kind.CONFIDENTIALITY, Verdict.MASK, Passage("paragrafer.0"), OSL)

    masked_paragraph, other = apply_masks(data, decisions_in_force(whole))["paragrafer"]

    word = f"[maskat: sekretess, {OSL}]"
    assert (masked_paragraph["nummer"], masked_paragraph["dnr"], masked_paragraph["rubrik"]) == (
        "§ 57",
        "2016/0044",
        word,
    )
    assert [text for _, text in iter_texts(masked_paragraph)] == [word, word]
    assert other == data["paragrafer"][1]


def test_the_latest_decision_holds_and_what_is_undone_is_undecided_again():
    data = public(background("Ring 070-123 45 67."))
    all_findings = list_findings(data)
    first = Decision(all_findings[0].key, Kind.TELEPHONE, Verdict.MASK, all_findings[0].passage)
    keep = Decision(all_findings[0].key, Kind.TELEPHONE, Verdict.STAND, all_findings[0].passage, reason="Växel")
    undone = Decision(all_findings[0].key, Kind.TELEPHONE, Verdict.UNDONE, all_findings[0].passage)

    assert list_undecided(all_findings, decisions_in_force()) == all_findings
    assert decisions_in_force(first, keep) == {all_findings[0].key: keep}
    assert apply_masks(data, decisions_in_force(first, keep)) == data
    assert list_undecided(all_findings, decisions_in_force(first, undone)) == all_findings


def _finding(kind, text="070-123 45 67"):
    return SecrecyFinding("k", kind, Passage(TEXT, 0, 3), "§ 57, Bakgrund", text=text)


def test_rule_gdpr_apparent_personnummer_stays_visible_only_with_an_explanation():
    finding = _finding(Kind.PERSONAL_NUMBER)

    assert catch_error(check_verdict, finding, Verdict.STAND) == ("disclosure.no_other_number", "reason")
    check_verdict(finding, Verdict.STAND, reason="Det är en period")
    check_verdict(finding, Verdict.MASK)


def test_rule_gdpr_verdicts_require_a_reason_or_a_provision():
    telephone, secret = _finding(Kind.TELEPHONE), _finding(Kind.CONFIDENTIALITY, "")

    assert catch_error(check_verdict, telephone, Verdict.STAND, reason=" ") == ("disclosure.no_reason", "reason")
    assert catch_error(check_verdict, secret, Verdict.STAND) == ("disclosure.no_trial", "reason")
    assert catch_error(check_verdict, secret, Verdict.MASK, provision=" ") == ("disclosure.no_provision", "provision")
    check_verdict(telephone, Verdict.STAND, reason="Kansliets växel")
    check_verdict(secret, Verdict.STAND, reason="Prövat: inget hemligt.")
    check_verdict(secret, Verdict.MASK, provision=OSL)
    check_provision(OSL)


def test_rule_gdpr_reason_and_provision_may_not_reveal_the_masked_text():
    assert catch_error(check_no_leak, "Storgatan", reason="på storgatan") == ("disclosure.holds_masked", "reason")
    assert catch_error(check_no_leak, "", provision="811228-9874") == ("disclosure.holds_number", "provision")
    check_no_leak("", reason="vad som helst")


def test_a_passage_is_masked_everywhere_in_the_part_that_is_chosen():
    data = public(
        paragraph(57, bakgrund=[{"stycke": "Anna, Anna"}], beslut=["anställa Anna"]),
        background("Anna"),
        plats_och_tid="Hos Anna",
    )

    assert find_occurrences(data, place=0, part="bakgrund", text=" Anna ") == [
        Passage(TEXT, 0, 4),
        Passage(TEXT, 6, 10),
    ]
    assert len(find_occurrences(data, place=0, part="", text="Anna")) == 3
    assert find_occurrences(data, place=0, part="bakgrund", text="Anna,\u00a0Anna") == [Passage(TEXT, 0, 10)]
    assert find_occurrences(data, place=None, part="plats_och_tid", text="Anna") == [Passage("plats_och_tid", 4, 8)]
    assert catch_error(find_occurrences, data, place=1, part="beslut", text="Anna") == ("disclosure.not_there", "text")
    assert catch_error(find_occurrences, data, place=0, part="", text=" A ") == ("disclosure.too_short", "text")


def test_rule_gdpr_nothing_is_published_while_something_is_undecided_or_a_number_left():
    data = public(background(" ".join(["811228-9874"] * 7)))
    all_findings = list_findings(data)
    decisions = {finding.key: mask(finding.passage.start, finding.passage.end) for finding in all_findings}

    with pytest.raises(DomainError) as refused:
        check_publishable(data, all_findings, {})
    assert refused.value.code == "disclosure.undecided"
    assert str(refused.value.details["left"]).endswith(" och 2 till.")
    with pytest.raises(DomainError) as few:
        check_publishable(data, all_findings[:1], {})
    assert few.value.details["left"] == "avgör först personnummer i § 57, Bakgrund."
    with pytest.raises(DomainError) as number_left:
        check_publishable(data, all_findings, decisions)
    assert number_left.value.details["places"] == "§ 57, Bakgrund"
    check_publishable(apply_masks(data, decisions), all_findings, decisions)


@given(st.lists(st.sampled_from(["811228-9874", "070-123 45 67", "a@b.example", "Anna", ", ", "\n", "å"]), max_size=12))
def test_rule_gdpr_masking_all_that_is_found_leaves_nothing_to_find(words):
    data = public(background(" ".join(words)))
    decisions = {
        finding.key: Decision(finding.key, finding.kind, Verdict.MASK, finding.passage)
        for finding in list_findings(data)
    }
    snapshot = apply_masks(data, decisions)

    assert list_remaining_personal_numbers(snapshot) == []
    assert not [text for _, text in iter_texts(snapshot) if find_sensitive_spans(text)]


def test_every_reason_is_explained_once_in_words():
    word = format_mask(Kind.CONFIDENTIALITY, OSL)
    data = public(background(f"{format_mask(Kind.EMAIL)} {format_mask(Kind.TELEPHONE)} {word} {word}"))

    mail, telephone, secret = list_mask_explanations(data)

    assert mail.startswith("E-postadresser")
    assert telephone.startswith("Telefonnummer")
    assert secret == f"Uppgiften omfattas av sekretess ({OSL})."
    assert explain_mask("sekretess") == "Sekretess."
    assert format_mask(Kind.CONFIDENTIALITY, " [1] ") == "[maskat: sekretess, 1]"


def test_a_snapshot_has_one_hash_whatever_the_order_of_its_keys():
    data = public()
    turned = dict(reversed(data.items()))

    assert snapshot_sha256(data) == snapshot_sha256(turned)
    assert snapshot_sha256(data) != snapshot_sha256(public(background("Annat.")))
    assert len(hash_finding_key("k")) == 12


def test_paths_have_labels_and_paragraphs_have_anchors_and_search_text():
    data = public(paragraph(63, nummer="§ 63/2026"))

    assert describe_path(data, "paragrafer.0") == "§ 63/2026"
    assert describe_path(data, "paragrafer.0.forslag_inledning") == "§ 63/2026, Förslag"
    assert describe_path(data, "forbund.namn") == "Första sidan, Sidhuvud"
    assert build_anchor("§ 63/2026") == "p-63-2026"
    assert build_anchor("Nvsf 88") == "p-Nvsf-88"
    assert build_search_text(data["paragrafer"][0]) == "Ansökan om medel"
    with_decision = paragraph(beslut_inledning="Förbundet beslutar", beslut=["bevilja 90 000 kr"])
    assert build_search_text(public(with_decision)["paragrafer"][0]) == "Ansökan om medel\nbevilja 90 000 kr"


@pytest.mark.parametrize(
    ("published", "months", "last"),
    [
        (date(2016, 11, 21), 60, date(2021, 11, 21)),
        (date(2016, 8, 31), 6, date(2017, 2, 28)),
        (date(2016, 12, 31), 2, date(2017, 2, 28)),
        (date(2019, 12, 31), 2, date(2020, 2, 29)),
        (date(2016, 11, 21), 0, None),
    ],
)
def test_publication_ends_on_the_same_day_so_many_months_later(published, months, last):
    assert compute_unpublish_day(published, months) == last


def test_what_was_searched_for_is_marked_in_the_words_around_it():
    text = " ".join(["ord"] * 60) + " Återgång i arbete, återgång " + " ".join(["slut"] * 60)

    pieces = highlight_matches(text, ["återgång"])

    assert [piece.text for piece in pieces if piece.hit] == ["Återgång", "återgång"]
    assert pieces[0].text == "… "
    assert pieces[-1].text == " …"
    assert len("".join(piece.text for piece in pieces)) < 320
    assert "".join(piece.text for piece in highlight_matches("Kort text", ["saknas"])) == "Kort text"
    assert highlight_matches("", ["x"]) == []
    assert [p.text for p in highlight_matches("a b", [" "])] == ["a b"]


@given(st.text(max_size=400), st.text(min_size=1, max_size=10))
def test_a_highlight_is_a_part_of_the_text(text, search_words):
    excerpt = "".join(piece.text for piece in highlight_matches(text, search_words)).strip("… ")

    assert excerpt in " ".join(text.split())


def test_absent_members_are_published_as_the_signed_minutes_have_them():
    away = {"namn": "Ulla Marklén", "roll": "ledamot", "organisation": "Malå", "text": "Ulla, led"}
    assert public(franvarande=[away])["franvarande"] == [
        {"namn": "Ulla Marklén", "roll": "ledamot", "organisation": "Malå"}
    ]
    assert public()["franvarande"] == []  # minutes from before they were listed


def test_a_path_that_the_minutes_lack_has_no_text():
    minutes = {"paragrafer": [{"rubrik": "Ekonomi"}]}
    paths = ("paragrafer.0.rubrik", "paragrafer.1.rubrik", "paragrafer.0.bakgrund")

    assert [get_text(minutes, path) for path in paths] == ["Ekonomi", "", ""]
