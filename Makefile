.DEFAULT_GOAL := help
.PHONY: help run backup test test-system test-all sure sure-static types lint bench kills newest mutants lock update advisories docs migration first-migration release install base dev
PYTHON ?= python3
PYTEST_WORKERS ?= 2
export PYTHON
unexport PYTHONDONTWRITEBYTECODE  # without its cache every start of Python takes twice the time
BIN := .venv/bin
PYTEST = $(BIN)/pytest -n $(PYTEST_WORKERS) --dist worksteal

help:  ## Show what there is
	@grep -hE '^[a-z-]+:.*## ' $(MAKEFILE_LIST) | sed -E 's/^([a-z-]+):.*## /  make \1\t/' | expand -t 24

install: base  ## Make .venv with what the running system needs

run: base  ## Start Klubba with a demonstration association (PORT, DATABASE_URL)
	@$(BIN)/klubba run

backup: base  ## Copy database and files while people write (to=DIRECTORY, otherwise var/backup)
	@$(BIN)/klubba backup $(to)

test: dev  ## Run the tests that need only Python
	$(PYTEST) --tier python

test-system: dev  ## Install PostgreSQL, a browser, LibreOffice and nginx, and run the tests that need them
	@sh scripts/system_packages.sh
	$(PYTEST) --tier system

test-all: test test-system  ## Run every test

sure: sure-static  ## Format, lint, types, imports, templates, docs, then tests on both databases with coverage
	@sh scripts/system_packages.sh
	$(PYTEST) --databases both --cov --cov-report=json:.coverage.json --cov-report=
	$(BIN)/python scripts/coverage_gate.py .coverage.json
	MACHINE_RUNS=30 $(BIN)/pytest tests/integration/decisions/matters/test_machine.py -k every_action

sure-static: lint types  ## The gates that run no tests

types: dev
	$(BIN)/mypy

lint: dev
	$(BIN)/ruff format --check .
	$(BIN)/ruff check .
	$(BIN)/lint-imports --no-cache
	$(BIN)/djlint templates --lint
	$(BIN)/python -m app.devtools.docs --check
	@$(BIN)/python -m tests.architecture.shape

bench: dev  ## Measure pages and documents against their floors (docs/development/benchmarks.md)
	$(BIN)/klubba bench
	$(BIN)/python -m tests.crowd
	$(BIN)/python -m tests.fleet_load

kills: dev  ## Kill web, worker, backup and PDF making while people work, and look for losses
	$(BIN)/python -m tests.kills

newest: dev  ## Make and check the documents on the newest Python and LibreOffice; before each release
	@sh scripts/newest.sh

mutants: dev  ## Measure what the unit tests of the domains miss: make mutants m="register agenda"
	$(BIN)/mutmut run $(foreach name,$(m),"app.$(if $(wildcard app/$(name)/),$(name).*,*.$(name)).domain*")
	@$(BIN)/mutmut results | grep -v "not checked" || echo "The unit tests notice every change."

docs: dev  ## Write docs/reference/rules.md, docs/reference/permissions.csv and docs/reference/state/ anew
	$(BIN)/python -m app.devtools.docs

migration: dev  ## Write the next migration from the models: make migration m="add case number"
	$(BIN)/python scripts/migration.py "$(m)" $(renamed)

release: dev  ## Make a release, to be read and committed: make release version=0.2.0
	$(BIN)/python scripts/release.py "$(version)"

first-migration:
	@echo 'Migration 001 is released and stands. Write the next one: make migration m="what it does"' >&2
	@exit 1

lock: dev  ## Lock requirements/*.in with hashes
	$(BIN)/uv pip compile $(UPGRADE) --quiet --generate-hashes --universal --python-version 3.11 --no-header --no-emit-index-url --no-emit-find-links requirements/base.in -o requirements/base.txt
	$(BIN)/uv pip compile $(UPGRADE) --quiet --generate-hashes --universal --python-version 3.11 --no-header --no-emit-index-url --no-emit-find-links --constraint requirements/base.txt requirements/s3.in -o requirements/s3.txt
	$(BIN)/uv pip compile $(UPGRADE) --quiet --generate-hashes --universal --python-version 3.11 --no-header --no-emit-index-url --no-emit-find-links --override requirements/overrides.txt --constraint requirements/base.txt --constraint requirements/s3.txt requirements/dev.in -o requirements/dev.txt
	$(BIN)/uv pip compile $(UPGRADE) --quiet --generate-hashes --universal --python-version 3.11 --no-header --no-emit-index-url --no-emit-find-links --no-deps requirements/editor.in -o requirements/editor.txt

update: UPGRADE = $(if $(p),$(addprefix --upgrade-package ,$(p)),--upgrade)
update: lock  ## Lock the newest versions, of everything or of some: make update p="flask lxml"

advisories:  ## Ask osv.dev for known vulnerabilities in the locked versions
	$(PYTHON) scripts/advisories.py

base:
	@sh scripts/environment.sh base

dev:
	@sh scripts/environment.sh dev
