# Servers and tools are fetched from package registries, and kept in the user's cache folder.
# scripts/prerequisites.sh names what has to be installed first.

CACHE := $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/schema-registrar
DENY_VERSION := 0.19.0
DENY_ROOT := $(CACHE)/cargo-deny-$(DENY_VERSION)
DENY := $(DENY_ROOT)/bin/cargo-deny
TARGET := $(or $(CARGO_TARGET_DIR),target)
OPTIMISED := CARGO_INCREMENTAL=0 RUSTC_WORKSPACE_WRAPPER="$(CURDIR)/scripts/optimising-rustc.sh"

.PHONY: help demo sandbox test servers check lint fmt clippy deny advisories unit docs address notices image dist release-binary bench bench-scale fuzz fuzz-seeds
.PHONY: test-all test-rest test-extra extra-binary test-stress test-fakes test-harness test-operations test-oauth test-release test-pod test-generated
.PHONY: test-registry test-restore test-long test-soak test-random

## help: lists these targets; the Makefile describes the others
help:
	@sed -n 's/^## \([a-z-]*\): /\1|/p' Makefile | awk -F'|' '{ printf "%-9s %s\n", $$1, $$2 }'

## demo: a guided run of the operator on real servers; `make demo KEEP=1` leaves them running
demo:
	@scripts/prerequisites.sh demo
	@DEMO_KEEP=$(KEEP) cargo test --locked --test demo -- demo

## sandbox: a shell with an empty cluster, a registry and the operator, for docs/tutorial
sandbox:
	@scripts/prerequisites.sh demo
	@cargo test --locked --test demo -- --sandbox

## test: the unit and offline tests, the demo, and the main scenarios; installs the servers and tools that they need
test:
	@scripts/prerequisites.sh test
	@scripts/run-tests.sh first

## test-all: every test that CI runs
test-all: test
	@$(MAKE) --no-print-directory test-extra

# The scenarios on real servers that `make test` leaves out.
test-rest:
	@scripts/prerequisites.sh test
	@scripts/run-tests.sh rest

# The behaviour suite on the empty registry at REGISTRY_URL; ONLY selects tests, RECORD names a file.
test-registry:
	@test -n "$$REGISTRY_URL" || { echo "usage: make test-registry REGISTRY_URL=http://localhost:8081" >&2; exit 2; }
	cargo test --locked --test cluster -- --ignored --exact --quiet qualify::any_registry

# Restores a backup into the empty registry at REGISTRY_URL, and verifies it; the schemas stay there.
test-restore:
	@test -n "$$REGISTRY_URL" || { echo "usage: make test-restore REGISTRY_URL=http://localhost:8081" >&2; exit 2; }
	cargo test --locked --test cluster -- --ignored --exact --quiet qualify::restore::any_registry

# Every suite that CI runs after `make test`, with our own code optimised.
test-extra:
	@$(OPTIMISED) scripts/slow-suites.sh "$(abspath $(TARGET))/debug/schema-registrar"

# test-harness, test-operations and test-oauth in one run, so that each computes while the others wait.
extra-binary: servers
	cargo test --locked --test extra

# Outages, crashes, interrupted writes, random histories, generated repositories, chart upgrades and large fleets.
# Each runs many cases at once. More of them side by side would make requests time out on two slow cores.
test-stress: servers
	cargo test --locked --test cluster -- --test-threads=6 stress::

# The engine on generated schemas, against laws and against real decoders, and `check` on generated changes.
test-generated:
	cargo test --locked --test offline -- --test-threads=1 properties:: soundness:: hidden_breaks::

# The behaviour suite on the fakes of Confluent, Karapace and Redpanda, where their dialects matter.
test-fakes: servers
	cargo test --locked --test cluster -- --ignored qualify::the_fake

# The test servers start, keep their data and leave no process behind.
test-harness: servers
	cargo test --locked --test extra servers::

# Replicas, the webhook, API server faults, monitoring, Flux and Argo CD.
test-operations: servers
	cargo test --locked --test extra operations::

# OAuth2 and ServiceAccount tokens against Keycloak and Apicurio.
test-oauth:
	cargo test --locked --test extra oauth::

# Resource limits and the image, with our own code optimised.
test-release: servers
	$(OPTIMISED) cargo test --locked --no-fail-fast --test bombs --test release

# The stress tests at their full sizes and with all their cases, and the export and adoption of 2,000 subjects.
test-long: servers
	FULL_SIZE=1 cargo test --locked --test cluster -- --test-threads=6 --include-ignored --skip memory_stays_flat stress::

# 20 minutes of random changes and faults, with flat memory.
test-soak:
	cargo test --locked --test cluster memory_stays_flat -- --ignored --nocapture

# The generated tests with a new, printed seed; REGISTRY_URL runs the histories on an empty Confluent.
test-random: export FULL_SIZE = 1
test-random:
	PROPERTY_SEED=$(or $(SEED),$(shell date +%s)) cargo test --locked --test offline -- properties:: soundness:: hidden_breaks::
	PROPERTY_SEED=$(or $(SEED),$(shell date +%s)) cargo test --locked --test cluster random_losses
	PROPERTY_SEED=$(or $(SEED),$(shell date +%s)) cargo test --locked --test cluster -- --include-ignored stress::gate stress::bindings stress::apply_histories stress::layouts project_subjects
	HISTORY_SEED=$(or $(SEED),$(shell date +%s)) HISTORY_SECONDS=$(or $(HISTORY_SECONDS),1200) HISTORY_REGISTRY="$$REGISTRY_URL" \
		cargo test --locked --test cluster random_histories -- --nocapture
	HISTORY_SEED=$(or $(SEED),$(shell date +%s)) HISTORY_SECONDS=$(or $(HISTORY_SECONDS),600) \
		cargo test --locked --test cluster random_id_histories -- --nocapture
	HISTORY_SEED=$(or $(SEED),$(shell date +%s)) cargo test --locked --test cluster -- --include-ignored random_releases correction_histories level_histories late_histories
	HISTORY_SEED=$(or $(SEED),$(shell date +%s)) HISTORY_SECONDS=$(or $(HISTORY_SECONDS),120) \
		cargo test --locked --test cluster -- --include-ignored stress::pipelines
	HISTORY_SEED=$(or $(SEED),$(shell date +%s)) HISTORY_SECONDS=$(or $(HISTORY_SECONDS),300) \
		cargo test --locked --test cluster random_rollouts -- --nocapture

## docs: the manual as a site in target/site, with its links checked
docs:
	scripts/site.sh "$(TARGET)/site"

# Replaces the placeholder in every file with the repository that Cargo.toml names.
address:
	scripts/address.sh

ABOUT_VERSION := 0.9.3
ABOUT_ROOT := $(CACHE)/cargo-about-$(ABOUT_VERSION)
ABOUT := $(ABOUT_ROOT)/bin/cargo-about

# Writes THIRD-PARTY-NOTICES.txt, the licences of the dependencies, which each tarball and image has.
notices: $(ABOUT)
	scripts/notices.sh $(ABOUT)

$(ABOUT):
	env -u CARGO_TARGET_DIR cargo install cargo-about --version $(ABOUT_VERSION) --features cli --locked --root $(ABOUT_ROOT)

IMAGE ?= schema-registrar:$(shell sed -n 's/^appVersion: //p' charts/schema-registrar/Chart.yaml)

# A command that prints the path of the image's binary, which it builds unless BINARY names one.
IMAGE_BINARY = $(if $(BINARY),echo "$(BINARY)",scripts/static.sh)

## image: an image tarball, without a container engine; IMAGE sets its name, BINARY packs an existing build
image:
	binary=$$($(IMAGE_BINARY)) && scripts/image.sh "$$binary" "$(IMAGE)" "$(TARGET)/image.tar"

# The architectures that get a tarball. Without any, the one tarball has the image's binary.
STATIC ?= $(if $(BINARY),,amd64 arm64)

## dist: the files of a release in target/dist
dist:
	binary=$$($(IMAGE_BINARY)) && scripts/dist.sh "$$binary" "$(IMAGE)" "$(TARGET)/dist" $(STATIC)

# The files of a release in real pods, on a new node that needs root, or in KUBECONFIG's cluster with DISPOSABLE_CLUSTER=yes.
test-pod: STATIC =
test-pod: dist
ifeq ($(DISPOSABLE_CLUSTER),yes)
	cargo test --locked --test pod -- --test-threads=1 $(ONLY)
else
	cargo test --locked --test pod -- --ignored --exact node::suite_passes_on_a_new_node
endif

# A build for this machine's C library, for BINARY.
release-binary:
	cargo build --locked --release

## check: the lints and the quick tests; run it before each commit
check: lint unit

lint: fmt clippy deny

fmt:
	cargo fmt --all --check
	! gofmt -l tests/support/harness/go | grep .

# The variable keeps libFuzzer from being built, so linting needs no C++ compiler.
# --all-targets would leave out the suites that a plain `cargo test` does not run. --benches includes the unit tests.
clippy:
	CUSTOM_LIBFUZZER_PATH=target/none.a cargo clippy --locked --workspace --lib --bins --examples --benches --test '*' -- -D warnings

# Licences, sources and bans of the dependencies (deny.toml).
deny: $(DENY)
	$(DENY) --locked check bans licenses sources

# Known vulnerabilities of the dependencies; downloads the RustSec database.
advisories: $(DENY)
	$(DENY) --locked check advisories

unit:
	cargo test --locked --lib -- --quiet
	cargo test --locked --test offline -- --quiet pure::

# Installs the servers and tools of `make test`, and nothing else.
servers:
	cargo test --locked --test cluster -- --ignored --exact --quiet setup::install

# From conda-forge, or else compiled. Unoptimised, it compiles in a third of the time and still checks in two seconds.
$(DENY):
	micromamba create --yes --quiet --override-channels --channel=conda-forge --prefix $(DENY_ROOT) cargo-deny=$(DENY_VERSION) || \
		env -u CARGO_TARGET_DIR cargo install cargo-deny --version $(DENY_VERSION) --locked --debug --root $(DENY_ROOT)

## bench: the benchmarks of docs/reference/figures.md
# With REGISTRY_URL, only the convergence and `apply` (ONLY=apply) run, on that disposable registry. With RESTORE_URL too, backup and restore run instead.
bench:
ifneq ($(RESTORE_URL),)
	cargo bench --locked --bench backup
else
ifeq ($(REGISTRY_URL),)
	cargo bench --locked --bench engine
	cargo bench --locked --bench check
	cargo bench --locked --bench history
	cargo bench --locked --bench apply
endif
	cargo bench --locked --bench converge
endif

# The operator's memory, CPU, restart and handover. ONLY selects schemas, consumers, pods, levels, drift or ids; ONLY=large has 100,000 Schemas.
bench-scale:
ifneq ($(ONLY),ids)
	cargo bench --locked --bench scale -- $(ONLY)
endif
ifeq ($(filter schemas large consumers pods levels drift,$(ONLY)),)
	cargo bench --locked --bench ids
endif

# Minutes for each target of `make fuzz`.
MINUTES ?= 10
FUZZ_VERSION := 0.13.2
FUZZ := $(CACHE)/cargo-fuzz-$(FUZZ_VERSION)/bin/cargo-fuzz
FUZZ_TARGETS := parse_avro parse_json parse_protobuf compare consumers policies rejections
# The targets without a dictionary of their own take the same input as `compare`.
FUZZ_DICTIONARY = $(firstword $(wildcard fuzz/dictionaries/$*) fuzz/dictionaries/compare)

# Fuzzes the code that reads a team's text; `make fuzz-policies` runs one target.
fuzz: $(addprefix fuzz-,$(FUZZ_TARGETS))

# We have no unsafe code for a sanitizer to check, and without one the stable toolchain suffices.
fuzz-%: $(FUZZ) fuzz-seeds
	$(OPTIMISED) $(FUZZ) run --dev --sanitizer none $* -- \
		-max_total_time=$$((60 * $(MINUTES))) -timeout=10 -rss_limit_mb=1024 -max_len=20000 -dict=$(FUZZ_DICTIONARY)

fuzz-seeds:
	cargo run --locked --quiet --package schema-registrar-fuzz --example seeds

$(FUZZ):
	env -u CARGO_TARGET_DIR cargo install cargo-fuzz --version $(FUZZ_VERSION) --locked --debug --root $(CACHE)/cargo-fuzz-$(FUZZ_VERSION)
