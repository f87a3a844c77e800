#!/usr/bin/env bash
# Assembles the image's file system: the binary, a CA bundle, the licences and a non-root user.
# The Dockerfile and image.sh both use it, so that both images have the layout that tests/release/image runs.
set -euo pipefail
umask 022

fail() {
    echo "rootfs.sh: $*" >&2
    exit 1
}

# Prints the magic number and the architecture in an executable's header.
elf_kind() {
    od -An -tx1 -N4 "$1"
    od -An -tx1 -j18 -N2 "$1"
}

add_glibc() {
    local libc loader library
    libc=$(awk '$1 ~ /^libc\./ { print $3 }' <<<"$libraries")
    loader=$(awk '$1 ~ /^\// { print $1 }' <<<"$libraries")
    install -D -m 755 "$loader" "$root$loader"
    # The image has no ld.so.cache, so its loader would miss a library in another directory, such as a newer GCC's.
    # Before 2.34, glibc loads its resolver at run time, so ldd does not list it.
    for library in $(awk '$2 == "=>" { print $3 }' <<<"$libraries") "${libc%/*}"/lib{nss_dns,nss_files,resolv}.so.2; do
        if [ -f "$library" ]; then install -D -m 755 "$library" "$root${libc%/*}/${library##*/}"; fi
    done
    for notice in /usr/share/doc/{libc6,libgcc-s1}/copyright; do
        if [ -f "$notice" ]; then install -D -m 644 "$notice" "$root$notice"; fi
    done
    echo 'hosts: files dns' >"$root/etc/nsswitch.conf"
}

[ $# -eq 2 ] || fail "usage: [CA_BUNDLE=FILE] rootfs.sh BINARY NEW_DIRECTORY"
binary=$1 root=$2
[ "$(uname -s)" = Linux ] || fail "this needs Linux; use the Dockerfile on other systems"
[ -f "$binary" ] && [ "$(elf_kind "$binary")" = "$(elf_kind "$BASH")" ] ||
    fail "\"$binary\" is not a Linux executable for this machine's architecture"
# A released binary is static. The libraries are for a build that someone already has, such as that of the tests.
libraries=$(ldd "$binary" 2>/dev/null || true)
[[ $libraries != *"not found"* ]] || fail "a library is missing: $libraries"
if grep -qF test.schemaregistrar.dev/timings "$binary"; then
    echo "rootfs.sh: warning: \"$binary\" was built for tests, so resources can change its timings; rebuild it with scripts/static.sh" >&2
fi

bundle=${CA_BUNDLE:-}
for candidate in /etc/ssl/certs/ca-certificates.crt /etc/pki/tls/certs/ca-bundle.crt /etc/ssl/ca-bundle.pem; do
    if [ -z "$bundle" ] && [ -f "$candidate" ]; then bundle=$candidate; fi
done
grep -qs 'BEGIN CERTIFICATE' "$bundle" || fail "no certificates in \"$bundle\"; set CA_BUNDLE to a PEM file"

mkdir "$root"
mkdir -m 1777 "$root/tmp"
install -D -m 755 "$binary" "$root/usr/local/bin/schema-registrar"
install -D -m 644 "$bundle" "$root/etc/ssl/certs/ca-certificates.crt"
install -D -m 644 --target-directory="$root/usr/share/doc/schema-registrar" \
    "$(dirname "$0")"/../{LICENSE,THIRD-PARTY-NOTICES.txt}
if [[ $libraries == */* ]]; then add_glibc; fi

echo 'nonroot:x:65532:65532::/nonexistent:/sbin/nologin' >"$root/etc/passwd"
echo 'nonroot:x:65532:' >"$root/etc/group"
