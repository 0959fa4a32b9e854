"""The association's own money: the books, the budget and the financial statements."""
