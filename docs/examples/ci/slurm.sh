#!/bin/sh
# Splits bft test into forty shards on Slurm, and merges them (docs/testing/ci.md).
# A shard with a finding exits with 1, which Slurm counts as a failure. With afterany, the merge still runs.
# For an experiment, use afterok, and give each task --mem=4G.
job=$(sbatch --parsable --array=1-40 --wrap 'bft test ./mine.ts --jobs 1 --seed $SLURM_ARRAY_JOB_ID --shard $SLURM_ARRAY_TASK_ID/40')
sbatch --dependency="afterany:${job%%;*}" --wrap "bft test merge ./mine.ts"
