#!/usr/bin/env bash
# Replaces the silos of a cluster one by one, from the release of a commit to today's build, under the load of clients
# of both, and says which promises were kept. Usage: eng/upgrade.sh FROM [ROUNDS]
# A release with saved locks also gets semaphores and read locks, and is first upgraded and rolled back.
# From the second round on, silos of today's build take the place of silos of today's build.
# What is built of FROM stays in artifacts/upgrade/FROM; LOCKACTORS_RELEASE_BIN names the bin folder of a build
# elsewhere. Logs and histories of the run are in artifacts/upgrade/FROM/run. Exit codes: 0 all kept, 1 not, 69 no run.
set -uo pipefail
# shellcheck source-path=SCRIPTDIR source=build.sh
source "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/build.sh"

quiet=(-v q)

give_up() {
  echo "upgrade.sh: $1" >&2
  exit 69
}

take_out() { # COMMIT FOLDER
  [[ -d $2 ]] && return
  mkdir -p "$2.part"
  git -C "$root" archive "$1" | tar -x -C "$2.part" && mv "$2.part" "$2"
}

# An old release cannot be changed, so what newer tools say of its text is no error.
build_release() { # SOURCE ARTIFACTS
  local project
  for project in Silo Cli; do
    dotnet_build "$1/src/$project" "${quiet[@]}" --artifacts-path "$2" -p:TreatWarningsAsErrors=false \
      -p:MSBuildTreatWarningsAsErrors=false || return 1
  done
}

build_today() {
  local project
  for project in src/Silo tests/Upgrade tests/UpgradeClient; do
    dotnet_build "$root/$project" "${quiet[@]}" || return 1
  done
}

if (($# < 1 || $# > 2)); then
  echo "Usage: eng/upgrade.sh FROM [ROUNDS], where FROM is the commit or tag of a release" >&2
  exit 64
fi
command -v redis-server >/dev/null || give_up "redis-server is not on PATH."
commit=$(git -C "$root" rev-parse --verify --quiet "$1^{commit}") ||
  give_up "the history here does not hold $1. In a shallow clone, 'git fetch --unshallow' brings it."
name=${commit:0:7}
folder=$artifacts/upgrade/$name
bin=${LOCKACTORS_RELEASE_BIN:-$folder/build/bin}
mkdir -p "$folder/run"
saves=false
git -C "$root" grep -q 'record SavedLock' "$commit" -- src && saves=true

if [[ ! -f $bin/LockActors.Silo/release/LockActors.Silo.dll || ! -d $bin/LockActors.Cli/release ]]; then
  take_out "$commit" "$folder/source" || give_up "$name could not be taken out of the history."
  build_release "$folder/source" "$folder/build" || give_up "$name could not be built."
fi
dotnet_build "$root/tests/UpgradeClient" "${quiet[@]}" -p:ArtifactsPath="$folder/client" -p:SavedLocks="$saves" \
  -p:ReleasedSilo="$bin/LockActors.Silo/release" -p:ReleasedCli="$bin/LockActors.Cli/release" ||
  give_up "the client could not be built against $name."
build_today || give_up "this tree could not be built."

client=bin/LockActors.UpgradeClient/release/LockActors.UpgradeClient.dll
cd "$folder/run" || exit 69
dotnet "$artifacts/bin/LockActors.Upgrade/release/LockActors.Upgrade.dll" "$name" \
  "$bin/LockActors.Silo/release/LockActors.Silo.dll" "$folder/client/$client" \
  "$artifacts/bin/LockActors.Silo/release/LockActors.Silo.dll" "$artifacts/$client" "${2:-1}" "$saves"
