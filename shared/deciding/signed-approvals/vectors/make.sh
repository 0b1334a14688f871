#!/usr/bin/env bash
# Makes the vectors of tests/vectors.rs again, with ssh-keygen and new keys. The private keys are deleted.
set -euo pipefail
cd "$(dirname "$0")"
rm -f -- *.pub *.sig
keys=$(mktemp -d)
trap 'rm -r "$keys"' EXIT

make_key() { # NAME TYPE BITS
    ssh-keygen -q -t "$2" -b "$3" -N "" -C "$1" -f "$keys/$1"
    cp "$keys/$1.pub" .
}
sign() { # KEY SIGNATURE NAMESPACE [OPTION…]
    ssh-keygen -q -Y sign -f "$keys/$1" -n "$3" "${@:4}" <statement.json >"$2.sig"
}
make_key ed25519 ed25519 256
make_key stranger ed25519 256
make_key ecdsa-256 ecdsa 256
make_key ecdsa-384 ecdsa 384
make_key ecdsa-521 ecdsa 521
make_key rsa-1024 rsa 1024
make_key rsa-3072 rsa 3072

for key in ed25519 stranger ecdsa-256 ecdsa-384 ecdsa-521 rsa-1024 rsa-3072; do
    sign "$key" "$key" plangate-approval
done
sign ed25519 other-hash plangate-approval -O hashalg=sha256
sign ed25519 other-namespace file

people=$(printf ',{"person":"%s","key":"%s"}' ana "$(cut -d' ' -f1,2 ed25519.pub)" ben "$(cut -d' ' -f1,2 ecdsa-256.pub)")
list='{"schema":"plangate.approvers.v1","workspace":"ws-0000000000000001","version":1,"required":1,"approvers":['${people#,}']}'
printf '{"approvers":"%s","signatures":[]}' "${list//\"/\\\"}" >parameter.json
