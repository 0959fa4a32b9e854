"""Lock the minutes for signing, and unlock them."""
