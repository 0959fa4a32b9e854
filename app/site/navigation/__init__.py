"""The main menu, the user menu and the menu of the public pages."""
