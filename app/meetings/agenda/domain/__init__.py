"""Rules about a meeting, its agenda, its annexes and its summons. Pure."""
