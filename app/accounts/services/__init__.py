"""Everything that can be done with people, logins, second factors and sessions."""

from app.accounts.services.factors import (
    add_passkey,
    begin_totp,
    confirm_totp,
    own_passkey,
    remove_passkey,
    remove_totp,
    renew_recovery_codes,
    reset_second_factor,
    waiting_secret,
)
from app.accounts.services.login import (
    SecondStep,
    SignedInAs,
    begin_second_step,
    change_password,
    finish_login,
    login,
    logout,
    mark_seen,
    revoke_session,
    tidy,
    waiting_login,
)
from app.accounts.services.passkeys import begin_assertion, begin_registration
from app.accounts.services.people import (
    PersonFacts,
    close_user,
    create_first_login,
    create_person,
    edit_person,
    forgotten,
    invite,
    invite_all,
    remove_person,
    usable_invitation,
    use_invitation,
)
from app.accounts.services.strong import confirm_password, confirm_strongly
