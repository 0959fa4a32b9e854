"""Declarative formats for exporting database rows to a JSON file and importing them again.

A package describes its file as a ``Format`` with one ``FilePart`` per model. Every column is
included unless the part gives a reason to omit it, so new columns are exported automatically.
The same description drives export, validation and import (``transfer``) and the JSON Schema.
"""
