"""Every table that names somebody is in the copy of personal data, or left out for a reason."""

from sqlalchemy import Column

from app.kernel.database import holds
from app.kernel.database.db import Base
from app.records.personal_data.domain import ABOUT, EXCLUDED_COLUMNS, EXCLUDED_TABLES, PARTS
from app.records.personal_data.queries import find_join_path, find_referenced_key, get_column
from app.records.retention.domain.kinds import KINDS
from app.records.retention.queries.holdings import find_kind

# Rows that stand for a person: what points at them names somebody too.
IN_SOMEBODYS_PLACE = {"person", "user_account", "attendance", "per_capsulam_voter"}
ADDRESSES = {"user_id", "email", "recipient"}
COPY = "app/records/personal_data/domain.py"
RETENTION = "app/records/retention/domain/kinds.py"
HELD = [personal_table for parts in PARTS.values() for personal_table in parts]


def names_somebody(column: Column[object]) -> bool:
    key = find_referenced_key(column)
    pointing = key is not None and key.table.name in IN_SOMEBODYS_PLACE
    return pointing or column.name in ADDRESSES


def test_every_column_that_names_a_person_is_in_the_copy_or_has_a_reason(app):
    personal_columns = {
        (table.name, column.name)
        for table in Base.metadata.tables.values()
        for column in table.columns
        if names_somebody(column) and table.name not in EXCLUDED_TABLES
    }

    missing = personal_columns - {(personal_table.table, personal_table.by) for personal_table in HELD}
    excused = {
        # The same rows are found by another column, or the log tells who did it.
        ("attendance", "replaces_id"),
        ("commission", "named_person_id"),
        ("per_capsulam_voter", "replaces_id"),
        ("dispatch", "recipient"),
        ("entry_link", "email"),
        ("opinion_link", "email"),
        ("review_comment", "signer_id"),
        ("signing_request", "started_by_id"),
        ("summons_recipient", "email"),
        ("user_account", "email"),
        ("person", "email"),
        ("member_organisation", "email"),  # an authority's address
    }
    assert not missing - excused, (
        f"{sorted(missing - excused)} name a person: add a PersonalDataSource with that column as `by` to PARTS "
        f"in {COPY}, or the table to EXCLUDED_TABLES there with the reason"
    )
    assert not excused - missing, f"take {sorted(excused - missing)} off the list above: they need no excuse"


def test_personal_data_copy_refers_to_existing_tables_and_columns(app):
    tables = Base.metadata.tables
    columns = {str(column) for table in tables.values() for column in table.columns}
    for personal_table in HELD:
        assert personal_table.table in tables, f"there is no table {personal_table.table}: correct PARTS in {COPY}"
        table = tables[personal_table.table]
        for name in (personal_table.by, *personal_table.fields):
            qualified = name if "." in name else f"{table}.{name}"
            assert qualified in columns, f"there is no column {qualified}: correct PARTS in {COPY}"
            owner = get_column(personal_table, name).table
            assert owner is table or find_join_path(table, owner), (
                f"no foreign key leads from {table} to {name}: correct PARTS in {COPY}"
            )
        for name in personal_table.about:
            assert name in ABOUT, f"add the column that names a row of {name} to ABOUT in {COPY}"
            assert find_join_path(table, tables[name]), (
                f"no foreign key leads from {table} to {name}: correct its `about` in {COPY}"
            )
            assert ABOUT[name][0] in tables[name].columns, f"correct the column of {name} in ABOUT in {COPY}"
    assert set(EXCLUDED_TABLES) <= set(tables), f"take the table that is gone out of EXCLUDED_TABLES in {COPY}"


def test_every_table_about_a_person_belongs_to_one_kind_of_record(app):
    tables = [table for kind in KINDS for table in kind.tables]

    unplaced = {personal_table.table for personal_table in HELD} - set(tables)
    assert not unplaced, f"add {sorted(unplaced)} to the tables of one of KINDS in {RETENTION}"
    repeated = {table for table in tables if tables.count(table) > 1}
    assert not repeated, f"keep {sorted(repeated)} in only one of KINDS in {RETENTION}"
    unknown = set(tables) - set(Base.metadata.tables)
    assert not unknown, f"there are no tables {sorted(unknown)}: correct KINDS in {RETENTION}"


def test_every_column_that_is_declared_personal_is_in_the_copy_or_has_a_reason(app):
    copied = {str(get_column(source, name)) for source in HELD for name in (source.by, *source.fields)}
    declared = {
        str(column)
        for column, holding in holds.list_holdings(Base.metadata)
        if holding.personal and holding.stays is not holds.Stays.ACTOR and column.table.name not in EXCLUDED_TABLES
    }

    missing = declared - copied - set(EXCLUDED_COLUMNS)
    assert not missing, (
        f"{sorted(missing)} are declared personal: add them to the fields of their table in PARTS in {COPY}, "
        "or to EXCLUDED_COLUMNS there with the reason"
    )
    needless = set(EXCLUDED_COLUMNS) - (declared - copied)
    assert not needless, f"take {sorted(needless)} out of EXCLUDED_COLUMNS in {COPY}"


def test_what_is_declared_private_is_only_in_the_persons_own_copy(app):
    private = {column.table.name for column, holding in holds.list_holdings(Base.metadata) if holding.private}

    assert private
    assert private <= {source.table for source in HELD if source.private}, (
        f"add a PersonalDataSource with private=True for each table with a private column to PARTS in {COPY}"
    )
    assert private.isdisjoint(source.table for source in HELD if not source.private), (
        f"set private=True on every PersonalDataSource of {sorted(private)} in {COPY}"
    )


def test_every_table_with_typed_text_or_personal_data_has_a_kind_of_record(app):
    """The retention plan, the record of processing and the privacy notice are made from the kinds."""
    unplaced = {
        column.table.name
        for column, holding in holds.list_holdings(Base.metadata)
        if (holding.is_typed or holding.personal) and holding.erased is not holds.Erased.WITH_SOURCE
        if find_kind(column.table) is None
    }

    assert not unplaced, f"add {sorted(unplaced)} to the tables of one of KINDS in {RETENTION}"


def test_no_term_is_promised_for_text_that_is_declared_to_stay_for_good(app):
    for_good = {holds.Stays.MINUTES, holds.Stays.NOTICE, holds.Stays.AGREEMENT, holds.Stays.ANNUAL_REPORT}
    kinds = {
        str(column): find_kind(column.table)
        for column, holding in holds.list_holdings(Base.metadata)
        if holding.stays in for_good
    }

    assert kinds
    assert [name for name, kind in kinds.items() if kind.disposal or kind.fixed_term != "Bevaras"] == [], (
        f"these columns are declared to stay for good: move their tables to a preserved kind in {RETENTION}"
    )
