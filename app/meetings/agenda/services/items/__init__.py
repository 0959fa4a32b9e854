"""Add, change and remove agenda items, and keep the queue of waiting matters."""
