"""The way of an application and the list of them. Pure."""
