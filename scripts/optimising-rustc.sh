#!/usr/bin/env bash
# A RUSTC_WORKSPACE_WRAPPER that optimises the product, and not its tests. A Cargo profile cannot tell the two apart,
# and optimising the tests takes longer than running them.
set -eu

case " $* " in
# The allocator of `bombs` runs inside the code that it measures.
*" --crate-name bombs "*) exec "$@" -C opt-level=1 ;;
*" --test "* | *" --cfg test "*) exec "$@" ;;
*" --crate-name schema_registrar "*) exec "$@" -C opt-level=1 ;;
*) exec "$@" ;;
esac
