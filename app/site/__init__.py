"""Features that span all other areas: dashboard, public pages, search, archive and imports."""
