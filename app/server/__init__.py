"""Installs and upgrades a Debian server (docs/operations/install.md).

This package runs straight from a checkout or a wheel, before Klubba is installed. It may therefore need
nothing but the standard library and click, in Debian's versions: it runs on Python 3.11, which Klubba itself does not.
"""
