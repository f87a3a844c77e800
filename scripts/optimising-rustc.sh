#!/usr/bin/env bash
# A RUSTC_WORKSPACE_WRAPPER that optimises the product, and not its tests. A Cargo profile cannot tell the two apart,
# and optimising the tests takes longer than running them.
set -eu

case " $* " in
# The allocator of `bombs` runs inside the code that it measures.
*" --crate-name bombs "*) exec "$@" -C opt-level=1 ;;
*" --test "* | *" --cfg test "*) exec "$@" ;;
# The tests start the binary tens of thousands of times. At a fixed address, it needs no relocation each time.
*" --crate-name schema_registrar "*" --crate-type bin "*) exec "$@" -C opt-level=1 -C relocation-model=static ;;
*" --crate-name schema_registrar "*) exec "$@" -C opt-level=1 ;;
*) exec "$@" ;;
esac
