"""The register on the web: what everybody may read of each record."""
