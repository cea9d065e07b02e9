#!/bin/sh
# Splits bft test into four shards with GNU parallel, and merges them (docs/testing/ci.md).
# For several hosts that share the folder, add: --sshlogin :,host-2,host-3 --workdir .
parallel bft test ./mine.ts --jobs 1 --seed 7 --shard {}/4 ::: 1 2 3 4
bft test merge ./mine.ts
