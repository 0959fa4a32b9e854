"""Proposing, stating what the board decided, telling the applicant, setting the frame."""
