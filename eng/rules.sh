#!/usr/bin/env bash
# Shows that each rule of the history checker can fire in a real run. A patch in tests/data/Mutants may have lines like
# "Fires: RULE in RUN ARGUMENT". For each, this script applies the patch to a copy of HEAD, and looks for that finding.
# RUN ARGUMENT is "Simulation SEEDS", "Conformance TEST_FILTER" or "Chaos SETUP". Each line takes one to three minutes.
# Usage: eng/rules.sh [RULE...]    The default is all rules.
# The rules are in tests/support/TestKit/Histories/Rule.cs and tests/Simulation/Swarm/Checks/Rule.cs.
# Exit codes: 0 every rule fired; 1 a rule did not fire, or a patch does not compile; 64 wrong arguments.
set -euo pipefail
# shellcheck source=build.sh
source "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/build.sh"

tree=$artifacts/mutants
log=$artifacts/rules.log

# Prints "PATCH RULE RUN ARGUMENT" for each line that names the rule.
claims_of() { # RULE
  (cd "$root/tests/data/Mutants" && grep -E "^Fires: $1 in " -- *.patch) | sed -E 's/\.patch:Fires:| in / /g'
}

# An injected bug may keep a run from ending.
run() { # RUN ARGUMENT
  local program=$tree/artifacts/bin/LockActors.$1/release/LockActors.$1.dll
  case $1 in
    Simulation) timeout 5m dotnet "$program" "$2" ;;
    Conformance) timeout 5m dotnet test "$program" --filter "$2" ;;
    Chaos) timeout 5m dotnet "$program" --minutes 1 --setups "$2" --seed 1 ;;
  esac
}

verdict() { # PATCH RULE RUN ARGUMENT
  git -C "$tree" checkout -q -f --detach FETCH_HEAD
  git -C "$tree" apply --unidiff-zero "$root/tests/data/Mutants/$1.patch"
  if ! dotnet_build "$(find "$tree/tests" -name "LockActors.$3.csproj")" -p:RunAnalyzers=false -v quiet >"$log" 2>&1; then
    echo "DOES NOT COMPILE: $(grep -m 1 -o 'error .*' "$log")"
    return 1
  fi
  if ! run "$3" "$4" >"$log" 2>&1 && grep -qE "\b$2, (key|at) " "$log"; then
    echo fired
  else
    cp "$log" "$artifacts/rules.$2.$3.log"
    echo "DID NOT FIRE: artifacts/rules.$2.$3.log"
    return 1
  fi
}

if [[ ${1:-} == --help || ${1:-} == -h ]]; then
  sed -n '2,7s/^# //p' "${BASH_SOURCE[0]}"
  exit 0
fi

claims=()
for rule in "${@:-[A-Za-z]+}"; do
  if ! found=$(claims_of "$rule"); then
    echo "rules.sh: no patch in tests/data/Mutants names the rule '$rule'. See eng/rules.sh --help." >&2
    exit 64
  fi
  mapfile -t -O "${#claims[@]}" claims <<<"$found"
done

[[ -d $tree ]] || git clone -q --no-checkout "$root" "$tree"
git -C "$tree" fetch -q "$root" HEAD
code=0
for claim in "${claims[@]}"; do
  read -r patch rule run argument <<<"$claim"
  printf '%-17s %-12s %-34s ' "$rule" "$run" "$patch"
  verdict "$patch" "$rule" "$run" "$argument" || code=1
done
exit "$code"
