#!/usr/bin/env bash
# Runs seeds of the simulations on all cores, and prints the findings by promise, with the smallest run of each rule.
# Usage: eng/sweep.sh [--from SEED] [--count N]    By default, it runs 10,000 seeds, from one that the commit selects.
#   N seeds of the swarm (at least 2, within 1 to 30,000,000), and a hundredth as many of each other simulation.
# Exit codes: 0 no seed has a finding; 1 a seed has one, or the build has failed; 64 wrong arguments, or no Redis.
set -euo pipefail
# shellcheck source=build.sh
source "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/build.sh"

refuse() {
  echo "sweep.sh: $1 See eng/sweep.sh --help." >&2
  exit 64
}

# The suite's seeds are below a million, and those of the swarm end at 30 million.
seed_of_commit() {
  local commit
  commit=$(git -C "$root" rev-parse HEAD 2>/dev/null) || refuse "this is no git checkout, so --from is required."
  echo $((1000001 + 16#${commit:0:8} % 28000000))
}

from=
count=10000
while (($# > 0)); do
  case $1 in
    --help | -h) sed -n '2,5s/^# //p' "${BASH_SOURCE[0]}" && exit 0 ;;
    --from | --count) [[ ${2:-} =~ ^[0-9]+$ ]] || refuse "$1 is '${2:-}'; it takes a whole number." ;;&
    --from) from=$2 ;;
    --count) count=$2 ;;
    *) refuse "'$1' is no option." ;;
  esac
  shift 2
done
command -v redis-server >/dev/null || refuse "redis-server is not on PATH; it runs the Lua scripts of some seeds."
[[ -n $from ]] || from=$(seed_of_commit)

project=$root/tests/Simulation/LockActors.Simulation.csproj
echo "Building the simulation ..." >&2
restore "$project"
dotnet_build "$project" --no-restore -v quiet >"$artifacts/sweep-build.log" 2>&1 ||
  { cat "$artifacts/sweep-build.log" >&2 && exit 1; }
exec dotnet "$(executable Simulation LockActors.Simulation)" sweep "$from" "$count"
