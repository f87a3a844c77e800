#!/bin/sh
# Applies this checkout to $REGISTRY, and records the commit in the ref $APPLIED_REF on origin.
set -eu

exec schema-registrar apply --registry "$REGISTRY" --applied-ref "$APPLIED_REF" "$@"
