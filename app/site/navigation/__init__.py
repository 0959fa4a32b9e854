"""The menus, and the pages and handbook sections that the search finds by everyday words."""
