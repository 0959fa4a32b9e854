"""Members' contributions, the budget, samråd, and the outlook for the year."""
