"""Published minutes: findings, masking decisions, and the texts that the public reads. Pure.

Signatures, places to sign, who took part in each § as figures and the posting's form are left out
before anything is looked for (rule GDPR).
"""
