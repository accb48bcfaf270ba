#!/usr/bin/env bash
# Runs the same random histories through the engine of a commit and that of this tree, and compares every decision.
# Usage: eng/compare-decisions.sh COMMIT [HISTORIES]
# COMMIT must be later than release 0.10, so that it has the internal members that tests/support/Decisions uses.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=build.sh
source "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/build.sh"

commit=$(git -C "$root" rev-parse --short "${1:?Usage: eng/compare-decisions.sh COMMIT [HISTORIES]}")
histories=${2:-3000}
earlier=$artifacts/decisions/$commit
log=$artifacts/decisions/build.log

decide() { # TREE ARGUMENT...
  dotnet "$1/artifacts/bin/LockActors.Decisions/release/LockActors.Decisions.dll" "${@:2}"
}

mkdir -p "$earlier/tests/support/TestKit/Stores"
git -C "$root" archive "$commit" | tar -x -C "$earlier"
cp -r "$root/tests/support/Decisions" "$earlier/tests/support"
cp "$root/tests/support/TestKit/Some.cs" "$earlier/tests/support/TestKit"
cp "$root/tests/support/TestKit/Stores/SimLeaseStore.cs" "$earlier/tests/support/TestKit/Stores"
for tree in "$root" "$earlier"; do
  dotnet_build "$tree/tests/support/Decisions" -p:RunAnalyzers=false -v quiet >"$log" ||
    { cat "$log" && exit 1; }
  decide "$tree" hashes "$histories" >"$tree/artifacts/decisions.txt"
done

mapfile -t seeds < <(paste "$artifacts/decisions.txt" "$earlier/artifacts/decisions.txt" | awk '$2 != $4 { print $1 }')
echo "$((histories - ${#seeds[@]})) of $histories histories are alike."
if ((${#seeds[@]} > 0)); then
  echo "The first difference, in history ${seeds[0]}:"
  diff -U 8 <(decide "$earlier" show "${seeds[0]}") <(decide "$root" show "${seeds[0]}") | sed -n 3,20p
fi
