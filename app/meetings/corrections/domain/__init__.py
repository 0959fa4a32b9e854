"""Rules about rättelser of signed minutes. Pure."""
