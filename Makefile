# Needs Rust, Go, a JDK and Python; everything else is fetched from package registries
# and kept in the user's cache folder.

CACHE := $(or $(XDG_CACHE_HOME),$(HOME)/.cache)/schema-registrar
DENY_VERSION := 0.20.2
DENY := $(CACHE)/cargo-deny-$(DENY_VERSION)/bin/cargo-deny
TARGET := $(or $(CARGO_TARGET_DIR),target)

.PHONY: test-stress test-harness test-registry test-fakes test-extra test-operations bench-scale test-soak test-long demo sandbox test test-debug test-oauth test-release test-random image release-binary check lint fmt clippy deny unit servers bench fuzz

## demo: a guided run of the operator on real servers; `make demo KEEP=1` leaves them running
demo:
	@DEMO_KEEP=$(KEEP) cargo test --locked --test demo -- demo

## sandbox: a shell with an empty cluster, a registry and the operator, for docs/tutorial
sandbox:
	@cargo test --locked --test demo -- --sandbox

## test: lints and the main suites; installs the servers and tools that it needs
test: lint test-debug

## test-registry: the behaviour suite on the empty registry at REGISTRY_URL; ONLY selects tests, RECORD names a file
test-registry:
	@test -n "$$REGISTRY_URL" || { echo "usage: make test-registry REGISTRY_URL=http://localhost:8081" >&2; exit 2; }
	cargo test --locked --test cluster -- --ignored --exact --quiet qualify::any_registry

## test-fakes: the behaviour suite on the fakes of Confluent, Karapace and Redpanda
test-fakes: servers
	cargo test --locked --test cluster -- --ignored qualify::the_fake

## test-extra: the further suites that CI runs
test-extra:
	@$(MAKE) --no-print-directory --keep-going --jobs=1 test-stress test-fakes test-harness test-operations test-oauth test-release

## test-stress: outages, crashes, interrupted writes, random histories and large fleets
test-stress: servers
	cargo test --locked --test cluster stress::

## test-harness: the test servers start, keep their data and leave no process behind
test-harness: servers
	cargo test --locked --test harness

## test-operations: replicas, the webhook, API server faults, monitoring, Flux and Argo CD
test-operations: servers
	cargo test --locked --test operations

test-debug: servers
	cargo test --locked --no-fail-fast -- --skip=stress::

## test-oauth: OAuth2 against Keycloak
test-oauth:
	cargo test --locked --test oauth

## test-release: the tests of optimised code, from one build: resource limits, and the image
test-release:
	cargo test --locked --no-fail-fast --release --test bombs --test limits --test image

## test-long: the export and adoption of 2,000 subjects
test-long:
	cargo test --locked --test cluster -- --ignored two_thousand_subjects

## test-soak: 20 minutes of random changes and faults, with flat memory
test-soak:
	cargo test --locked --test cluster memory_stays_flat -- --ignored --nocapture

## test-random: the generated tests with a new, printed seed; REGISTRY_URL runs the histories on an empty Confluent
test-random:
	PROPERTY_SEED=$(or $(SEED),$(shell date +%s)) cargo test --locked --test properties --test soundness
	PROPERTY_SEED=$(or $(SEED),$(shell date +%s)) cargo test --locked --test cli hidden_breaks
	HISTORY_SEED=$(or $(SEED),$(shell date +%s)) HISTORY_SECONDS=$(or $(HISTORY_SECONDS),1200) HISTORY_REGISTRY="$$REGISTRY_URL" \
		cargo test --locked --test cluster random_histories -- --nocapture

IMAGE ?= schema-registrar:$(shell sed -n 's/^appVersion: //p' charts/schema-registrar/Chart.yaml)

## image: an image tarball, without a container engine; IMAGE sets its name, BINARY packs an existing build
image: $(if $(BINARY),,release-binary)
	scripts/image.sh "$(or $(BINARY),$(TARGET)/release/schema-registrar)" "$(IMAGE)" "$(TARGET)/image.tar"

release-binary:
	cargo build --locked --release

## check: lints and the tests that need no server; run it before each commit
check: lint unit

lint: fmt clippy deny

fmt:
	cargo fmt --check
	! gofmt -l tests/support/harness/go | grep .

# fuzz/ is a separate workspace. Linting it needs neither libFuzzer nor a C++ compiler.
clippy:
	cargo clippy --locked --all-targets -- -D warnings
	cargo clippy --locked --test harness --test oauth --test operations --test bombs --test image -- -D warnings
	CUSTOM_LIBFUZZER_PATH=target/none.a cargo clippy --locked --all-targets --manifest-path fuzz/Cargo.toml --target-dir $(TARGET) -- -D warnings

## deny: licences, sources and bans of the dependencies (deny.toml)
deny: $(DENY)
	$(DENY) --locked check bans licenses sources

unit:
	cargo test --locked --lib --bins --test pure
	cargo test --locked --test cli -- --skip live::

## servers: build or download every server that the tests and the demo start, and nothing else
servers:
	cargo test --locked --test harness -- --ignored --exact servers::every_server_and_tool_is_in_the_cache

# Unoptimised: compiles in a third of the time, and a check takes two seconds either way.
$(DENY):
	env -u CARGO_TARGET_DIR cargo install cargo-deny --version $(DENY_VERSION) --locked --debug --root $(CACHE)/cargo-deny-$(DENY_VERSION)

## bench: the compatibility engine, `check`, and the convergence of 1,000 Schemas against a plain HTTP loop; with REGISTRY_URL only the last, on that registry
bench:
ifeq ($(REGISTRY_URL),)
	cargo bench --locked --bench engine
	cargo bench --locked --bench check
endif
	cargo bench --locked --bench converge

## bench-scale: memory, CPU, restart and handover with up to 10,000 Schemas or consumers; ONLY=consumers skips the Schemas
bench-scale:
	cargo bench --locked --bench scale -- $(ONLY)

# Minutes for each target of `make fuzz`.
MINUTES ?= 10
FUZZ_VERSION := 0.13.2
FUZZ := $(CACHE)/cargo-fuzz-$(FUZZ_VERSION)/bin/cargo-fuzz
FUZZ_TARGETS := parse_avro parse_json parse_protobuf compare

## fuzz: fuzzes the parsers and the comparison; needs a nightly toolchain
fuzz: $(addprefix fuzz-,$(FUZZ_TARGETS))

fuzz-%: $(FUZZ)
	cargo run --quiet --manifest-path fuzz/Cargo.toml --example seeds
	RUSTUP_TOOLCHAIN=nightly $(FUZZ) run $* -- -max_total_time=$$((60 * $(MINUTES))) -timeout=10 -rss_limit_mb=1024 -max_len=20000 -dict=fuzz/dictionaries/$*

$(FUZZ):
	env -u CARGO_TARGET_DIR cargo install cargo-fuzz --version $(FUZZ_VERSION) --locked --debug --root $(CACHE)/cargo-fuzz-$(FUZZ_VERSION)
