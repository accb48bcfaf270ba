#!/usr/bin/env bash
# Replaces the silos of a cluster one by one, from the release of a commit to today's build, under the load of clients
# of both, and says which promises were kept.
# Usage: eng/upgrade.sh [--delay-ms N] [--held|--held-cost|--faults|--patch|--patch-kill] FROM [COUNT]
# COUNT is the number of rounds. Each reply of Redis is delayed by N ms, by default 2; 0 turns that off.
# With --held, it only replaces an application's two silos while a client holds COUNT locks, by default 20,000. All
# processes then share one core. FROM must be 0.6 or later, or "today" for a deployment within today's build.
# --faults and --held-cost are the measurements silo-faults and held-cost of bench/README.md. COUNT is their seconds.
# With --patch, it restarts the COUNT masters of a quorum instead, by default 3, under 10,000 held locks. One silo is of
# FROM, which may be "today", and one of today's build. --patch-kill also kills the silo that copies the leases.
# Without one of these flags, it first runs eng/extensions.sh FROM.
# A release with saved locks also gets semaphores, read locks and re-entered locks, and is first upgraded and rolled
# back. During the next upgrade, a silo pauses for 3 s before and after its replacement, and at the end.
# From the second round on, silos of today's build take the place of silos of today's build.
# What is built of FROM stays in artifacts/upgrade/FROM; LOCKACTORS_RELEASE_BIN names the bin folder of a build
# elsewhere. Logs and histories of the run are in artifacts/upgrade/FROM/run, or in LOCKACTORS_RUN_FOLDER.
# Exit codes: 0 all kept, 1 not, 69 no run.
set -uo pipefail
# shellcheck source-path=SCRIPTDIR source=build.sh
source "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/build.sh"
# shellcheck source-path=SCRIPTDIR source=releases.sh
source "$root/eng/releases.sh"
# shellcheck source-path=SCRIPTDIR source=tests.sh
source "$root/eng/tests.sh"

quiet=(-v q)

build_today() {
  local project projects=(tests/support/Upgrade tests/support/UpgradeClient src/Silo src/Cli)
  [[ $program == Upgrade ]] || projects=(bench/LockActors.SiloBench tests/support/UpgradeClient)
  for project in "${projects[@]}"; do
    dotnet_build "$root/$project" "${quiet[@]}" || return 1
  done
}

delay=2
if [[ ${1:-} == --delay-ms ]] && (($# > 1)); then
  delay=$2
  shift 2
fi
program=Upgrade kind=load count=1 launcher=()
if [[ ${1:-} == --held ]]; then
  kind=held count=20000 launcher=(taskset -c 0)
  command -v taskset >/dev/null || give_up "taskset is not on PATH."
  shift
elif [[ ${1:-} == --held-cost ]]; then
  program=SiloBench kind=held-cost count=60
  shift
elif [[ ${1:-} == --faults ]]; then
  program=SiloBench kind=faults count=120
  shift
elif [[ ${1:-} == --patch || ${1:-} == --patch-kill ]]; then
  kind=${1#--} count=3
  shift
fi
if [[ $kind == load ]]; then
  # With the runtime's defaults, seven new processes keep two cores busy, and the limits on waits would measure that.
  launcher=(env "${short_lived[@]}")
fi
if (($# < 1 || $# > 2)) || [[ $1 == -* || ! $delay =~ ^[0-9]{1,4}$ ]]; then
  echo "Usage: eng/upgrade.sh [--delay-ms N] [--held|--held-cost|--faults|--patch|--patch-kill] FROM [COUNT]," \
    "where FROM is the commit or tag of a release" >&2
  exit 64
fi
command -v redis-server >/dev/null || give_up "redis-server is not on PATH."
count=${2:-$count}
silo=$artifacts/bin/LockActors.Silo/release/LockActors.Silo.dll
client=bin/LockActors.UpgradeClient/release/LockActors.UpgradeClient.dll

run() { # NAME SILO CLIENT SAVES_LOCKS
  local logs=${LOCKACTORS_RUN_FOLDER:-$artifacts/upgrade/$1/run}
  mkdir -p "$logs" && cd "$logs" || exit 69
  "${launcher[@]}" dotnet "$(executable "$program" "LockActors.$program")" "$kind" "$count" "$delay" "$@" \
    "$silo" "$artifacts/$client" "$artifacts/bin/LockActors.Cli/release/lockctl.dll"
}

if [[ $kind != load && $1 == today ]]; then
  build_today || give_up "this tree could not be built."
  run today "$silo" "$artifacts/$client" true
  exit
fi

commit=$(commit_of "$1") || exit
name=${commit:0:7}
folder=$artifacts/upgrade/$name
bin=${LOCKACTORS_RELEASE_BIN:-$folder/build/bin}
mkdir -p "$folder"
saves=false
git -C "$root" grep -q 'record SavedLock' "$commit" -- src && saves=true
[[ $kind == load || $saves == true ]] || give_up "--$kind needs release 0.6 or later."

if [[ ! -f $bin/LockActors.Silo/release/LockActors.Silo.dll || ! -d $bin/LockActors.Cli/release ]]; then
  take_out "$commit" "$folder/source" || give_up "$name could not be taken out of the history."
  build_release "$folder/source" "$folder/build" Silo Cli || give_up "$name could not be built."
fi
dotnet_build "$root/tests/support/UpgradeClient" "${quiet[@]}" -p:ArtifactsPath="$folder/client" -p:SavedLocks="$saves" \
  -p:ReleasedSilo="$bin/LockActors.Silo/release" -p:ReleasedCli="$bin/LockActors.Cli/release" ||
  give_up "the client could not be built against $name."
build_today || give_up "this tree could not be built."

extensions=0
if [[ $kind == load ]]; then
  "$root/eng/extensions.sh" "$commit"
  extensions=$?
fi

run "$name" "$bin/LockActors.Silo/release/LockActors.Silo.dll" "$folder/client/$client" "$saves" || exit
exit "$extensions"
