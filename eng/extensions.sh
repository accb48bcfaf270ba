#!/usr/bin/env bash
# Runs the programs of tests/support/UpgradeExtensions on a release and on the working tree. Usage: eng/extensions.sh [FROM...]
# FROM is the commit or tag of a release. The default is every release.
# Each program runs four times, and reads what its earlier runs stored:
#   released     built against the release, and run on it
#   upgraded     the same binary on the assemblies of the working tree
#   rebuilt      built against the working tree, and run on it
#   rolled-back  on the release again
# Logs are in artifacts/upgrade/FROM/extensions/run. Exit codes: 0 all as expected, 1 not, 69 no run.
set -uo pipefail
# shellcheck source-path=SCRIPTDIR source=build.sh
source "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/build.sh"
# shellcheck source-path=SCRIPTDIR source=releases.sh
source "$root/eng/releases.sh"

project=$root/tests/support/UpgradeExtensions
output=bin/LockActors.UpgradeExtensions/release
assembly=LockActors.UpgradeExtensions.dll
status=0

# Prints the program and the text of each known failure.
known_failures() { # RELEASE STEP
  sed -n -E "s/^$1 +([a-z-]+,)*$2(,[a-z-]+)* +//p" "$project/known-failures.txt"
}

build_against() { # RELEASE
  local folder=$artifacts/upgrade/$1 bin part
  bin=${LOCKACTORS_RELEASE_BIN:-$folder/build/bin}
  for part in Grains Client.Orleans EntityFrameworkCore; do
    # Release 0.1 has no package for EF Core.
    if [[ ! -f $bin/LockActors.$part/release/LockActors.$part.dll && -n $(git -C "$root" ls-tree "$1" "src/$part") ]]; then
      take_out "$1" "$folder/source" && build_release "$folder/source" "$folder/build" "$part" || return 1
    fi
  done
  dotnet_build "$project" -v q -p:ArtifactsPath="$folder/extensions" -p:ReleasedBin="$bin" -p:RunAnalyzers=false \
    -p:LeftOut="$(known_failures "$1" build | awk '{ printf "Programs/%s.cs:", $1 }')"
}

run_step() { # RELEASE STEP BINARIES PROGRAM...
  local run=$artifacts/upgrade/$1/extensions/run program expected result verdict
  dotnet "$3/$assembly" "$run/stored" "$2" "${@:4}" >"$run/$2.log" 2>&1
  for program in "${@:4}"; do
    expected=$(known_failures "$1" "$2" | sed -n -E "s/^$program +//p")
    result=$(sed -n "s/^$program: //p" "$run/$2.log")
    if [[ -z $expected && $result == passed ]]; then
      verdict=passed
    elif [[ -n $expected && $result == failed*"$expected"* ]]; then
      verdict="known failure: $expected"
    else
      verdict="UNEXPECTED: ${result:-no result, see $run/$2.log}"
      status=1
    fi
    printf '%s  %-12s %-20s %s\n' "$1" "$2" "$program" "$verdict"
  done
}

check_release() { # RELEASE
  local folder=$artifacts/upgrade/$1/extensions file program programs=()
  build_against "$1" || give_up "the programs could not be built against $1."
  for file in "$project"/Programs/*.cs; do
    program=$(basename "$file" .cs)
    if grep -q "^$program " <(known_failures "$1" build); then
      printf '%s  %-12s %-20s %s\n' "$1" build "$program" "left out: it does not compile with this release"
    else
      programs+=("$program")
    fi
  done
  if ! { rm -rf "$folder/run" && mkdir "$folder/run" && cp -R "$artifacts/$output" "$folder/run/upgraded" &&
    cp "$folder/$output/$assembly" "$folder/run/upgraded"; }; then
    give_up "$folder/run could not be prepared."
  fi
  run_step "$1" released "$folder/$output" "${programs[@]}"
  run_step "$1" upgraded "$folder/run/upgraded" "${programs[@]}"
  run_step "$1" rebuilt "$artifacts/$output" "${programs[@]}"
  run_step "$1" rolled-back "$folder/$output" "${programs[@]}"
}

if [[ ${1:-} == --help || ${1:-} == -h ]]; then
  sed -n '2,9s/^# //p' "${BASH_SOURCE[0]}"
  exit 0
fi
if (($# == 0)); then
  for baseline in "$root"/tests/Architecture.Tests/Released/*/; do
    set -- "$@" "$(basename "$baseline")"
  done
fi
dotnet_build "$project" -v q || give_up "this tree could not be built."
for release in "$@"; do
  commit=$(commit_of "$release") || exit
  check_release "${commit:0:7}"
done
exit "$status"
