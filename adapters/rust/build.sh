#!/bin/sh
# Builds ./replica. Arguments go to `cargo build`.
set -eu
cd "$(dirname "$0")"
if ! command -v cargo >/dev/null; then
  echo "cargo is not on the PATH; install Rust 1.100 or later." >&2
  exit 1
fi
report=$(cargo build --release --message-format json-render-diagnostics "$@")
built=$(printf '%s\n' "$report" | sed -n 's/.*"executable":"\([^"]*\)".*/\1/p' | tail -n 1)
for crate in quanta minstant fastant; do
  case $report in *"\"name\":\"$crate\""*)
    echo "note: $crate reads the processor's counter, which bft can't simulate; take no timeout or timestamp from it." >&2
  esac
done
# A search might be running the old file.
cp "$built" replica.new
mv -f replica.new replica
