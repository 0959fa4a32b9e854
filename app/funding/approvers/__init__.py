"""Who may check and approve payments: logins that a second person has confirmed."""
