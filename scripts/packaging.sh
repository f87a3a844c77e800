# shellcheck shell=bash
# Functions that image.sh and dist.sh share.

fail() {
    echo "${0##*/}: $*" >&2
    exit 1
}

# Fixed order, owner and times give the same checksum for the same input.
archive() {
    tar --create --format=gnu --sort=name --owner=0 --group=0 --numeric-owner --mtime=@0 --mode=u+w,go=rX "$@"
}

# This machine's architecture, as images name it.
architecture() {
    case $(uname -m) in
        x86_64) echo amd64 ;;
        aarch64 | arm64) echo arm64 ;;
        *) fail "unsupported architecture $(uname -m)" ;;
    esac
}
