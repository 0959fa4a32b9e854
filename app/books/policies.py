"""Who may do what with the books."""

from app.kernel.actor import auditor, board, office, permission

SEE_BOOKS = permission("books.see", office, board, auditor)
FETCH_FILE = permission("books.fetch", office, auditor)  # its vouchers may name people
KEEP_BOOKS = permission("books.keep", office)
