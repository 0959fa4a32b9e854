"""The pages of the guide and of the saved e-mail."""
