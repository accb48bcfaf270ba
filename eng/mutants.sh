#!/usr/bin/env bash
# Injects the bugs of tests/data/Mutants into a copy of HEAD, one at a time, and names the nearest test project that fails.
# Usage: eng/mutants.sh [--layer PROJECT] [NAME...]    A name is a prefix. The default is all, which takes over an hour.
# Exit codes: 0 all were caught; 1 a bug escapes, only causes a hang or does not compile; 64 wrong arguments.
set -euo pipefail
# shellcheck source-path=SCRIPTDIR source=build.sh
source "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/build.sh"

tree=$artifacts/mutants
log=$artifacts/mutants.log
only=

# By test project: a filter for the tests that caught a fault.
declare -A catchers=()

# The test projects that reach a file, the nearest first.
layers_of() { # PATCH
  case $(sed -nE 's#^\+\+\+ b/src/(Client/Fencing|[^/]*)/.*#\1#p' "$1") in
    Engine | Abstractions | Runtime) echo Engine.Tests Actors.Tests Simulation Redis.Tests Silo.Tests ;;
    Actors) echo Actors.Tests Redis.Tests Grains.Tests Simulation Conformance ;;
    Redis) echo Redis.Tests Silo.Tests Conformance ;;
    Client) echo Client.Tests Redis.Tests Conformance Simulation ;;
    Grains | Client.Orleans) echo Grains.Tests Simulation Silo.Tests ;;
    TestingHost) echo Grains.Tests ;;
    Cli) echo Cli.Tests ;;
    Sqlite) echo Sqlite.Tests Conformance ;;
    Jobs) echo Client.Tests Simulation ;;
    Client/Fencing | EntityFrameworkCore) echo Fencing.Tests ;;
    Server) echo Server.Tests ;;
    *) echo Silo.Tests Server.Tests ;;
  esac
}

build_layer() { # PROJECT
  dotnet_build "$tree/tests/$1" --no-restore -m:1 -p:RunAnalyzers=false -v quiet >"$log" 2>&1
}

# Prints the first test that fails; false if none does.
first_failure() { # PROJECT FILTER
  DOTNET_TieredPGO=0 dotnet test "$tree/artifacts/bin/LockActors.$1/release/LockActors.$1.dll" \
    --filter "($2)&Length!=Long" --blame-hang-timeout 3m --blame-hang-dump-type none -- xUnit.StopOnFail=true \
    >"$log" 2>&1 && return 1
  grep -m 1 -oE '[A-Za-z0-9]+\.[A-Za-z0-9_]+(\(.*)? \[FAIL\]' "$log" | sed -E 's/[( ].*//' || echo "a hang or a crash"
}

# The same for a test that fails twice: one that failed by luck has caught nothing, and is named for mending.
catching_test() { # PROJECT FILTER
  local filter=$2 test
  while test=$(first_failure "$1" "$filter"); do
    cp "$log" "$log.before"
    if [[ $test == *' '* ]]; then
      echo "($1 hangs or crashes, which does not count: artifacts/mutants.$1.log)" >&2
      mv "$log.before" "$artifacts/mutants.$1.log"
      return 1
    fi
    if first_failure "$1" "FullyQualifiedName~$test" >/dev/null; then
      echo "$test"
      return
    fi
    mv "$log.before" "$artifacts/mutants.$test.log"
    echo "($test failed only once: artifacts/mutants.$test.log)" >&2
    filter="($filter)&FullyQualifiedName!~$test"
  done
  return 1
}

# Within a layer, the tests that the patch names run first, which only saves time.
hunt() { # PATCH
  local layer first test
  first=$(sed -n 's/^Try first: //p' "$1")
  for layer in ${only:-$(layers_of "$1")}; do
    build_layer "$layer" || { echo "does not compile: $(grep -m 1 -o 'error .*' "$log")" && return 1; }
    if { [[ -n $first ]] && test=$(catching_test "$layer" "$first"); } || test=$(catching_test "$layer" LockActors); then
      echo "$layer: $test"
      catchers[$layer]+="|FullyQualifiedName~$test"
      return
    fi
  done
  echo ESCAPED
  return 1
}

# A test that fails without any fault has caught nothing.
check_catchers() {
  local layer test
  git -C "$tree" checkout -q -f --detach FETCH_HEAD
  printf '%-36s ' "without a fault"
  for layer in "${!catchers[@]}"; do
    build_layer "$layer" || { echo "$layer does not compile" && return 1; }
    if test=$(first_failure "$layer" "${catchers[$layer]#|}"); then
      echo "FAILS TOO: $layer: $test"
      return 1
    fi
  done
  echo "these tests pass"
}

refuse() {
  echo "mutants.sh: $1 See eng/mutants.sh --help." >&2
  exit 64
}

if [[ ${1:-} == --help || ${1:-} == -h ]]; then
  sed -n '2,4s/^# //p' "${BASH_SOURCE[0]}"
  exit 0
fi
if [[ ${1:-} == --layer ]]; then
  only=${2:-}
  [[ -f $root/tests/$only/LockActors.$only.csproj ]] ||
    refuse "--layer is '$only'; it takes a project in tests, such as Simulation."
  shift 2
fi
for name in "$@"; do
  compgen -G "$root/tests/data/Mutants/$name*.patch" >/dev/null || refuse "no patch in tests/data/Mutants begins with '$name'."
done
[[ -d $tree ]] || git clone -q --no-checkout "$root" "$tree"
git -C "$tree" fetch -q "$root" HEAD
git -C "$tree" checkout -q -f --detach FETCH_HEAD
restore "$tree/LockActors.sln"
code=0
for name in "${@:-}"; do
  for patch in "$root/tests/data/Mutants/$name"*.patch; do
    git -C "$tree" checkout -q -f --detach FETCH_HEAD
    git -C "$tree" apply --unidiff-zero "$patch"
    printf '%-36s ' "$(basename "$patch" .patch)"
    hunt "$patch" || code=1
  done
done
check_catchers || code=1
exit "$code"
