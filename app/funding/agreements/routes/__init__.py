"""The decision letter, and the agreement from draft to signed."""
