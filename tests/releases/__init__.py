"""The interfaces and stored data of every release keep working."""
