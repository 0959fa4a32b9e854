"""When an invoice number repeats an earlier one."""

import pytest

from app.funding.payments.domain.review import repeats_invoice


@pytest.mark.parametrize(
    ("new", "earlier", "is_repeat"),
    [
        ("40117", "40117", True),
        ("f 107", "F-107", True),
        ("Faktura nr. 040117", "40 117", True),
        ("40118", "40117, 40118 och 40119", True),
        ("40117", "40117 del 1", True),
        ("40117, del 2", "40117 Del 2", True),
        ("DEL-12", "del 12", True),
        ("40117 (påminnelse)", "40117", True),
        ("40117", "40117 kopia", True),
        ("40117 påminnelse, del 2", "40117", False),
        ("40117 B", "40117 A", False),
        ("40117 del 2", "40117", False),
        ("40117 del 2", "40117 del 1", False),
        ("40118, del 2", "40117, del 2", False),
        ("F-108", "F-107", False),
        ("saknas", "saknas", False),
        ("", "", False),
    ],
)
def test_rule_pay_an_invoice_is_known_in_any_spelling_unless_another_part_is_stated(new, earlier, is_repeat):
    assert repeats_invoice(new, earlier) is is_repeat
