"""The board's rulings on applications: amounts, wording and the funding budget (ram). Pure."""
