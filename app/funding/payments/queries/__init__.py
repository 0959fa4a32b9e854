"""Re-export the commonly used queries for an initiative's payment requests, payments and balances."""

from app.funding.payments.queries.balances import (
    compute_due_now,
    get_account,
    get_account_version,
    list_claimed_costs,
    lock_initiative,
    map_reported_usage,
    may_have_unrecorded_payments,
)
from app.funding.payments.queries.changed_grants import (
    find_last_ruling_day,
    has_offered_change_agreement,
    list_lowered_initiatives,
    map_committed_by_line,
    map_lowering_changes,
    map_moved_by_line,
    map_released_by_line,
    sum_already_returned_by_year,
)
from app.funding.payments.queries.entries import (
    get_association_giro,
    get_payment_list,
    list_line_changes,
    list_outstanding_claims,
    list_paid_in_or_for_year,
    list_paid_in_year,
    list_payment_lists,
    list_payments,
    list_payments_for_case,
    list_payments_to_void,
    list_waivers,
    list_with_missing_payments,
    map_voidable_entries,
)
from app.funding.payments.queries.participants import (
    list_next_approvers,
    list_presidium,
    list_void_confirmers,
    load_participants,
)
from app.funding.payments.queries.payees import Payee, load_payee
from app.funding.payments.queries.requests import (
    build_confidential_filter,
    check_amounts,
    check_costs_decided,
    check_invoice,
    check_overdue_reports,
    check_request,
    find_open_request,
    get_request,
    get_unreserved_account,
    is_owners_to_send,
    is_request_confidential,
    list_former_payees,
    list_holds,
    list_requests,
    list_requests_in_states,
    map_reserved,
)
from app.funding.payments.queries.settlements import (
    is_settled_against,
    list_ending_initiatives,
    map_unsettled_initiatives,
)
from app.funding.payments.queries.years import list_accounts_for_year, list_payment_years, list_year_accounts
