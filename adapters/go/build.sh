#!/bin/sh
# Builds ./replica so that a run can be repeated. Arguments go to `go build`.
#
# Go chooses at random how to walk through a map, which case of a select to take, and when to interrupt a goroutine.
# So this builds with changed copies of a few files of Go's library, which call the code in _runtime.
# Your installation of Go stays as it is.
# Anybody can predict the random numbers of such a program, so never give it a real key.
set -eu
cd "$(dirname "$0")"
refuse() {
  echo "This adapter needs Go 1.27, $1." >&2
  exit 1
}
remedy="install it, or run GOTOOLCHAIN=go1.27.1 ./build.sh"
command -v go >/dev/null || refuse "and there is no go on the PATH"
version=$(go env GOVERSION) || refuse "and go can't get the version that it wants; $remedy"
case $version in
  go1.27 | go1.27[!0-9]*) ;;
  *) refuse "not ${version:-an older one}; $remedy" ;;
esac

copies="$PWD/.runtime"
mkdir -p "$copies"
rm -f "$copies/go"
root=$(go env GOROOT)
# Go replaces no file in its cache of modules, where it keeps the toolchains that it downloads. A link leads around that.
case $root in */golang.org/toolchain@*)
  ln -s "$root" "$copies/go"
  root="$copies/go"
  export GOROOT="$root" GOTOOLCHAIN=local PATH="$root/bin:$PATH"
esac
library="$root/src"
overlay="\"$library/internal/coverage/cfile/bft_coverage.go\": \"$PWD/_runtime/coverage.go\""
for file in clock.go limits.go random.go; do
  overlay="$overlay, \"$library/runtime/bft_$file\": \"$PWD/_runtime/$file\""
done

# include FILE: builds a file that Go otherwise ignores. The file must exist in this folder, because -cover reads no overlay.
include() {
  sed 's|^//go:build ignore$||' "$1" >"$copies/$1"
  overlay="$overlay, \"$PWD/$1\": \"$copies/$1\""
}
include bft_exact.go
# An engine without protobuf doesn't depend on it.
if go list -e -deps . 2>/dev/null | grep -qx google.golang.org/protobuf/proto; then
  include bft_protobuf.go
fi

# change FILE SCRIPT...: edits a copy with sed, and checks that each script has changed something.
change() {
  file=$1
  copy="$copies/$(echo "$file" | tr / -)"
  shift
  unknown="as Go publishes it, but $file is different in your $version; $remedy"
  cp -f "$library/$file" "$copy" 2>/dev/null || refuse "$unknown"
  for script in "$@"; do
    sed "$script" "$copy" >"$copies/changed"
    if cmp -s "$copy" "$copies/changed"; then refuse "$unknown"; fi
    mv -f "$copies/changed" "$copy"
  done
  overlay="$overlay, \"$library/$file\": \"$copy\""
}

# Maps, select, math/rand, keys and signatures follow the seed.
change runtime/rand.go 's/^func rand() uint64 {$/& if getg().m != nil { return mapSeed() }/' \
  's/globalRand.state.Init(\*seed)/globalRand.state.Init([32]byte{})/' \
  's/uint32(rand())/uint32(SeededRand())/' \
  's/^func legacy_fastrand64() uint64 {$/& return SeededRand()/'
change internal/runtime/maps/table.go '/it.entryOffset = rand()/d' \
  's/it.dirOffset = rand()/it.entryOffset, it.dirOffset = walkOffsets(typ.Hash, m.used)/' \
  '$a\
//go:linkname walkOffsets\
func walkOffsets(uint32, uint64) (uint64, uint64)'
# Each kind of processor has its own fast hash, which would give a map another order.
change internal/runtime/maps/runtime_alg.go 's/cpu\.X86\.HasAES/false \&\& &/' 's/cpu\.ARM64\.HasAES/false \&\& &/'
change sync/once.go 's/^import ($/& "runtime"/' \
  's/^func (o \*Once) doSlow(.*{$/& runtime.CountOnce(1); defer runtime.CountOnce(-1)/'
change runtime/select.go 's/cheaprandn(/randn(/' 's/^func selectgo(.*{$/& if !block { onPoll() }/'
for each in math/rand/rand.go math/rand/v2/rand.go hash/maphash/maphash.go; do
  change "$each" 's/ runtime\.rand$/ runtime.SeededRand/'
done
change crypto/internal/sysrand/rand.go 's/^import ($/& "runtime"/' \
  's/^func Read(b \[\]byte) {$/& for i := range b { b[i] = byte(runtime.SeededRand()) }; return/'
# The names of temporary files must still differ between replicas.
change os/tempfile.go 's/ runtime\.rand$/ runtime.unseededRand/'

# One goroutine runs at a time, until it waits or has polled for long. All have the false clock.
yield_without_poll='s/^[[:space:]]*Gosched()$/mcall(gosched_m)/' # for the runtime's own calls
change runtime/proc.go 's/^func retake(now int64) uint32 {$/& if now != 0 { return 0 }/' \
  's/if procresize(procs) != nil {$/procs = 1; sched.customGOMAXPROCS = true; &/' \
  's/last := lastmoduledatap/enterBubble(); &/' \
  's/newg.startpc = fn.fn$/&; newg.bft = goroutineFacts{}/' \
  's/newg.bubble = callergp.bubble$/&; newg.bft.run = runOf(callergp)/' \
  's/mcall(park_m)$/&; onWake(gp)/' \
  's/^func Gosched() {$/& onPoll()/' "$yield_without_poll"
change runtime/debug.go 's/^func GOMAXPROCS(n int) int {$/& n = 0/' 's/^func SetDefaultGOMAXPROCS() {$/& return/'
change runtime/chan.go 's/^func selectnb.*{$/& onPoll()/'
# The seed orders timers that fire at the same time. Each timer belongs to a run.
change runtime/time.go 's/t.rand = cheaprand()/t.rand = uint32(SeededRand())/' \
  's/^func time_runtimeNow(.*{$/& onPoll()/' \
  's/^type timer struct {$/& run int/' \
  's/^func (t \*timer) modify(.*{$/& onTimerSet(t)/' \
  's/^func (t \*timer) stop(.*{$/& onTimerUse(t)/' \
  's/^func (t \*timer) unlockAndRun(.*{$/& onTimerUse(t)/' \
  's/^func (t \*timer) maybeRunChan(.*{$/& refuseEarlierRun(t.run)/'
# Who gets a mutex doesn't depend on the real clock.
change runtime/sema.go 's/^func internal_sync_nanotime() int64 {$/& return 1/'
# The false clock also moves while a goroutine waits for a mutex, a global WaitGroup or a connection.
change runtime/runtime2.go 's/bubble  *\*synctestBubble$/&; bft goroutineFacts/' \
  's/^var isIdleInSynctest = .*{/& waitReasonSyncMutexLock: true, waitReasonSyncRWMutexRLock: true, waitReasonSyncRWMutexLock: true,/' \
  's/^var isIdleInSynctest = .*{/& waitReasonSyncWaitGroupWait: true, waitReasonSelect: true,/'
change runtime/netpoll.go 's/waitReasonIOWait/reasonToWaitForIO()/'
change internal/poll/fd_unix.go 's/^import ($/& bft "runtime"/' \
  's/^func (fd \*FD) Accept(.*{$/& bft.SetAccepting(true); defer bft.SetAccepting(false)/'
# Garbage collections and signals come at other times in each process, so the engine must not notice them.
change runtime/mgc.go 's/if poolcleanup != nil {$/if false {/' "$yield_without_poll"
change runtime/mfinal.go 's/^func SetFinalizer(.*{$/& return/'
change runtime/mcleanup.go 's/^func AddCleanup.*{$/& return Cleanup{}/'
change os/signal/signal.go 's/^func Notify(.*{$/& return/'

# The program says what it can't run.
change runtime/synctest.go 's/if next == 0 {$/if next == 0 || next > horizon { onMainStuck()/'
change runtime/panic.go 's/^func fatal(s string) {$/& onFatalError(s)/' 's/preprintpanics(&p)$/BeforeCrash(); &/'
change runtime/signal_unix.go '/^func sighandler(/,/^}/s/c := &sigctxt{info, ctxt}$/&; if sig == _SIGWINCH { onLateAnswer(c, gp); return }/'
# Standard output is for bft, even before main.
change os/file.go 's/NewFile(uintptr(syscall.Stdout)/NewFile(uintptr(syscall.Stderr)/'

# Go would write a file of counters for each process that exits, even for a liar. _runtime/coverage.go does that job.
change internal/coverage/cfile/hooks.go 's/^func InitHook(istest bool) {$/& if !istest { return }/'
change runtime/coverage/coverage.go '$a\
var NewCollector = cfile.NewCollector'

flags=" $(go env GOFLAGS) $* "
if printf '%s\n' "$flags" | grep -Eq -e '-coverpkg[= ]([^ ]*,)?(all|std|runtime|\.\.\.)[, ]'; then
  echo "-coverpkg can't include Go's library, which this script changes; name your engine, as in -coverpkg=example.com/engine/..." >&2
  exit 1
fi

echo "{\"Replace\": {$overlay}}" >"$copies/overlay.json"
go build -overlay "$copies/overlay.json" -o replica "$@" .

case $flags in *" -cover"* | *" --cover"*)
  # The counters of an earlier build don't fit this one.
  rm -f "$copies"/coverage/covmeta.* "$copies"/coverage/covcounters.*
  echo "After bft test, run: go tool covdata textfmt -i ${GOCOVERDIR:-.runtime/coverage} -o cover.out && go tool cover -html cover.out"
esac
