#!/usr/bin/env bash
# Does a small experiment as a whole, with GNU parallel and as a Slurm array, as docs/examples/ci shows, and compares
# the tables. Needs root, and the Debian packages parallel and slurm-wlm. Slurm runs only on this machine, and only for this test.
set -euo pipefail
bft=${BFT:-$(cd "$(dirname "$0")/../.." && pwd)/packages/cli/bin/bft.js}
work=$(mktemp -d)
chmod 755 "$work"
started=()
trap 'kill "${started[@]}" 2>/dev/null || true; wait; rm -rf "$work"' EXIT
cd "$work"
mkdir bin state spool
printf '#!/bin/sh\nexec node %s "$@"\n' "$bft" > bin/bft
chmod +x bin/bft
export PATH="$work/bin:$PATH"

cat > small.yaml <<'YAML'
name: small
protocols: [pbft, raft]
replicas: [4, 7]
load: { rate: 50, clients: 4 }
duration: 500 ms
seeds: 2
YAML

bft experiment run small.yaml --out whole > whole.log

parallel --jobs 2 bft experiment run small.yaml --out by-parallel --jobs 1 --shard {}/5 ::: 1 2 3 4 5
bft experiment merge by-parallel
cmp whole/runs.csv by-parallel/runs.csv
echo "GNU parallel: the same table"

host=$(hostname -s)
head -c 1024 /dev/urandom > munge.key
chmod 400 munge.key
munged --foreground --force --key-file="$work/munge.key" --socket="$work/munge.socket" --pid-file="$work/munge.pid" \
  --log-file="$work/munge.log" --seed-file="$work/munge.seed" > munged.log 2>&1 & started+=($!)
cat > slurm.conf <<CONF
ClusterName=small
SlurmctldHost=$host(127.0.0.1)
CommunicationParameters=NoInAddrAny
AuthType=auth/munge
AuthInfo=socket=$work/munge.socket
SlurmUser=root
StateSaveLocation=$work/state
SlurmdSpoolDir=$work/spool
SlurmctldPidFile=$work/slurmctld.pid
SlurmdPidFile=$work/slurmd.pid
ProctrackType=proctrack/linuxproc
TaskPlugin=task/none
SelectType=select/cons_tres
SelectTypeParameters=CR_CPU
NodeName=$host NodeAddr=127.0.0.1 CPUs=$(nproc) State=UNKNOWN
PartitionName=small Nodes=ALL Default=YES State=UP
CONF
export SLURM_CONF="$work/slurm.conf"
until [ -S munge.socket ]; do sleep 0.1; done
slurmctld -D > slurmctld.log 2>&1 & started+=($!)
slurmd -D > slurmd.log 2>&1 & started+=($!)
until sinfo --noheader --format %t 2>/dev/null | grep -q idle; do sleep 0.5; done

cat > small.sh <<'SH'
#!/bin/sh
#SBATCH --array=1-5
#SBATCH --cpus-per-task=1
bft experiment run small.yaml --out by-slurm --jobs 1 --shard "$SLURM_ARRAY_TASK_ID/5"
SH
job=$(sbatch --parsable small.sh)
sbatch --wait --dependency="afterok:$job" --wrap "bft experiment merge by-slurm"
cmp whole/runs.csv by-slurm/runs.csv
echo "Slurm: the same table"
