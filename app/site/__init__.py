"""Pages that span the areas below: the dashboard, public pages, search and the handbook."""
