"""Add, refer to and withdraw annexes."""
