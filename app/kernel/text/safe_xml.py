"""Parsing XML that comes from outside."""

from lxml import etree


def parse_untrusted_xml(xml: bytes) -> etree._Element:
    """Parse XML with entities, DTDs and network access disabled. Raises XMLSyntaxError."""
    parser = etree.XMLParser(resolve_entities=False, no_network=True, load_dtd=False)
    return etree.fromstring(xml, parser)
