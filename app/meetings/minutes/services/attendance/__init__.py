"""Record who attends, arrives, leaves, serves or is recused."""
