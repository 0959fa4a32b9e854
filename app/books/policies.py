"""Who may do what with the books."""

from app.kernel.actor import auditor, board, office, permission

SEE_BOOKS = permission("books.see", office, board, auditor)
KEEP_BOOKS = permission("books.keep", office)
