"""A rättelse: a signed note on a § whose minutes everybody has signed."""
