"""Who may do what with published minutes: each permission is an OR of ANDs."""

from app.kernel.actor import office, permission

# Decide what is masked, preview, publish and take away.
PUBLISH_MINUTES = permission("disclosure.publish", office)
