#!/usr/bin/env bash
# Finds flaky tests: repeats tests on one core beside a busy loop, and reports how often each one failed.
# Usage: eng/repeat.sh [OPTION...] [PROJECT...]    It needs Linux and a Release build.
# By default, it repeats the quick tests of the projects that use real time, sockets or processes.
#   --times N         Run each test N times (30).
#   --per-process N   Start a new test process after N rounds (5). 1 is slow, but finds the failures of a cold start.
#   --jobs N          Run N test processes at once (4).
#   --filter F        Choose among the quick and medium tests, as in --filter Length=Medium.
#   --no-busy-loop    Run without the busy loop.
# Ctrl-C ends it early, with the report. The log of each process is in artifacts/repeat.
# Exit codes: 0 every run passed; 1 a run failed, or no test ran; 64 wrong arguments; 130 interrupted.
set -euo pipefail
# shellcheck source=build.sh
source "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/build.sh"
# shellcheck source=tests.sh
source "$root/eng/tests.sh"
# shellcheck source=tools.sh
source "$root/eng/tools.sh"

deterministic='Architecture.Tests|Engine.Tests|Models|Simulation'
results=$artifacts/repeat
# ASP.NET Core's rate-limiting middleware keeps every disposed server in memory, which limits the rounds of a process.
declare -A number=([--times]=30 [--per-process]=5 [--jobs]=4)
filter=
short=1
with_busy_loop=1
chosen=()

refuse() {
  echo "repeat.sh: $1 See eng/repeat.sh --help." >&2
  exit 64
}

parse() {
  while (($# > 0)); do
    case $1 in
      --help | -h)
        sed -n '2,11s/^# //p' "${BASH_SOURCE[0]}"
        exit 0
        ;;
      --times | --per-process | --jobs)
        [[ ${2:-} =~ ^[1-9][0-9]*$ ]] || refuse "$1 is '${2:-}'; it must be a whole number of at least 1."
        number[$1]=$2
        shift
        ;;
      --filter)
        filter=${2:-}
        [[ -n $filter ]] || refuse "--filter needs an expression."
        short=
        shift
        ;;
      --no-busy-loop) with_busy_loop= ;;
      *)
        grep -qxF -- "$1" <<<"$(projects)" || refuse "'$1' is neither a flag nor a test project, such as Redis.Tests."
        chosen+=("$1")
        ;;
    esac
    shift
  done
  ((${#chosen[@]} > 0)) || mapfile -t chosen < <(projects | grep -vxE "$deterministic")
}

# Child processes inherit the affinity, so the servers that the tests start share the core too.
pin_to_one_core() {
  local allowed
  allowed=$(taskset --cpu-list --pid $$)
  taskset --cpu-list --pid "${allowed##*[ ,-]}" $$ >/dev/null
}

# The loop ends with this script, even if the script is killed. Test processes that run at once already compete for the
# core, so the loop then has a low priority.
start_busy_loop() {
  nice -n $((number[--jobs] > 1 ? 15 : 0)) bash -c "while kill -0 $$ 2>/dev/null; do :; done" &
  disown
}

# RepeatingTestFramework in TestKit runs the rounds. On one core, xunit would by default run one class at a time, which
# hides tests that disturb each other.
run_process() { # PROJECT FIRST_ROUND ROUNDS
  local log=$results/$1.$2.log
  SECONDS=0
  if ! LOCKACTORS_ROUNDS=$3 test_project "$1" "$filter" --logger 'console;verbosity=normal' \
    -- xUnit.MaxParallelThreads=2 </dev/null >"$log" 2>&1; then
    grep -q '^Test Run Failed' "$log" || echo "  Failed $1, whose process crashed or hung [$SECONDS s]" >>"$log"
  fi
  echo "$1, rounds $2 to $(($2 + $3 - 1)): $(totals "$log") in $SECONDS s"
}

run_all() {
  local round left project running=0
  for ((round = 1; round <= number[--times]; round += number[--per-process])); do
    left=$((number[--times] - round + 1))
    for project in "${chosen[@]}"; do
      if ((running == number[--jobs])); then
        wait -n
        running=$((running - 1))
      fi
      run_process "$project" "$round" $((left < number[--per-process] ? left : number[--per-process])) &
      running=$((running + 1))
    done
  done
  wait
}

# Prints a test's name for each of its runs with that outcome.
tests_with() { # OUTCOME LOG...
  sed -n -E "s/^  $1 (.*) \[.*\]$/\1/p" "${@:2}"
}

totals() { # LOG...
  echo "$(tests_with Passed "$@" | wc -l) passed, $(tests_with Failed "$@" | wc -l) failed"
}

report() {
  local total
  tests_with Failed "$results"/*.log | sort | uniq -c | sort -nr | sed '1i Failures of each test:'
  total=$(totals "$results"/*.log)
  echo "$total"
  [[ $total == [1-9]*', 0 failed' ]]
}

interrupt() {
  local job
  for job in $(jobs -p); do
    kill -- "-$job" 2>/dev/null || true
  done
  report || true
  exit 130
}

cd "$root"
parse "$@"
for project in "${chosen[@]}"; do
  [[ -f $(executable "$project" "LockActors.$project") ]] || refuse "$project needs 'dotnet build -c Release' first."
done
rm -rf "$results"
mkdir -p "$results"
pin_to_one_core
[[ -z $with_busy_loop ]] || start_busy_loop
# Job control gives each test process and its servers a process group, which an interrupt can end.
set -m
trap interrupt INT TERM HUP
run_all
report
