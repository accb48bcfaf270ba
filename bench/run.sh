#!/usr/bin/env bash
# Builds the benchmarks in Release and runs them. Usage: bench/run.sh [FLAGS]; --help lists the flags.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=../eng/build.sh
source "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/../eng/build.sh"
# shellcheck source-path=SCRIPTDIR source=../eng/releases.sh
source "$root/eng/releases.sh"

# Builds the server of a release, and the benchmark's client process against that release.
build_against() { # COMMIT
  local folder=$artifacts/upgrade/${1:0:7} bin
  bin=${LOCKACTORS_RELEASE_BIN:-$folder/build/bin}
  export BENCH_RELEASE_SERVER=$bin/LockActors.Silo/release/LockActors.Silo.dll
  export BENCH_RELEASE_CLIENT=$folder/bench/bin/LockActors.Bench/release/LockActors.Bench.dll
  if [[ ! -f $BENCH_RELEASE_SERVER ]]; then
    [[ -z ${LOCKACTORS_RELEASE_BIN:-} ]] || give_up "LOCKACTORS_RELEASE_BIN has no build of the server."
    take_out "$1" "$folder/source" && build_release "$folder/source" "$folder/build" Silo || return 1
  fi
  dotnet_build "$root/bench/LockActors.Bench" -v q -p:ArtifactsPath="$folder/bench" -p:ReleasedBin="$bin" \
    -p:RunAnalyzers=false
}

if [[ ${1:-} == silo-faults ]]; then
  exec "$root/eng/upgrade.sh" --faults "${@:2}"
elif [[ ${1:-} == held-cost ]]; then
  exec "$root/eng/upgrade.sh" --held-cost "${@:2}"
fi

previous=
for argument in "$@"; do
  if [[ $previous == --release ]]; then
    commit=$(commit_of "$argument")
    echo "Building the benchmark against $argument ..." >&2
    build_against "$commit" >&2 || give_up "the benchmark could not be built against $argument."
  fi
  previous=$argument
done

# What measures faults is a part of the chaos program.
case ${1:-} in
  failovers | kills | file-kills | drain) name=Chaos project=tests/support/Chaos ;;
  *) name=Bench project=bench/LockActors.Bench ;;
esac

log=$artifacts/bench-build.log
mkdir -p "$artifacts"
echo "Building LockActors.$name in Release ..." >&2
if ! dotnet_build "$root/$project" -v quiet >"$log" 2>&1; then
  cat "$log" >&2
  exit 69
fi
unset MSBUILDDISABLENODEREUSE
exec dotnet "$(executable "$name" "LockActors.$name")" "$@"
