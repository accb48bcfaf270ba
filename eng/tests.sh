# shellcheck shell=bash
# For test.sh: runs the test projects, several at a time, and adds up what they report.

results=$artifacts/TestResults
passed=0 failed=0 skipped=0

# Much of a test is waiting, so there may be more of them than cores.
slots=3

# Most processes here live for seconds, and spend them compiling. So the runtime neither profiles nor optimizes a method
# before its 2,000th call (7D0), maps compiled code only once, and lets idle threads sleep instead of spin.
short_lived=(
  DOTNET_TieredPGO=0 DOTNET_TC_CallCountThreshold=7D0 DOTNET_EnableWriteXorExecute=0
  DOTNET_ThreadPool_UnfairSemaphoreSpinLimit=0
)

# The longest first, so that no long one runs alone at the end. Projects that mostly wait alternate with projects that
# mostly compute, so that no core is idle.
first=(
  Server.Tests Redis.Tests Packages Grains.Tests Conformance Simulation Conformance.Orleans Cluster Engine.Tests
  Cli.Tests Client.Tests Silo.Tests
)

finish() {
  if ((passed + failed == 0)); then
    echo "No test ran."
    failed=1
  fi
  echo "$passed passed, $failed failed, $skipped skipped"
  exit $((failed > 0))
}

fail() {
  echo "FAILED: $1"
  failed=$((failed + 1))
}

# The test projects, one a line. A quick run leaves out those whose whole assembly has a length.
projects() {
  local all project
  all=$(for project in tests/*/*.csproj; do
    [[ -n $short ]] && grep -qs 'AssemblyTrait(TestLength.Name' "${project%/*}/AssemblyInfo.cs" || echo "$project"
  done | sed -E 's|.*/LockActors\.(.*)\.csproj|\1|')
  printf '%s\n' "${first[@]}" | grep -xF "$all"
  grep -vxF "$(printf '%s\n' "${first[@]}")" <<<"$all"
}

run_tests() { # FILTER
  local all=() project running=0
  rm -rf "$results"
  mkdir -p "$results/running"
  mapfile -t all < <(projects)
  echo "Running ${#all[@]} test projects, $slots at a time."
  if [[ -z $1 && -z $short ]]; then
    run_chaos &
    running=1
  fi
  for project in "${all[@]}"; do
    if ((running == slots)); then
      wait -n
      running=$((running - 1))
    fi
    run_project "$project" "${#all[@]}" "$1" &
    running=$((running + 1))
  done
  wait
}

# A program, because no everyday test may take a minute.
run_chaos() {
  local flags=(--minutes 1 --setups healthy,replicas --seed 1)
  [[ ${LOCKACTORS_LONG:-} == 1 ]] && flags=(--minutes 15)
  env "${short_lived[@]}" dotnet "$(executable Chaos LockActors.Chaos)" "${flags[@]}" >"$results/chaos.log" 2>&1
  echo $? >"$results/chaos.code"
}

count_chaos() {
  [[ -f $results/chaos.log ]] || return 0
  cat "$results/chaos.log"
  case $(cat "$results/chaos.code") in
    0) passed=$((passed + 1)) ;;
    69) skipped=$((skipped + 1)) ;;
    *) fail "chaos" ;;
  esac
}

run_project() { # PROJECT COUNT FILTER
  local log=$results/$1.log code=0
  touch "$results/running/$1"
  SECONDS=0
  test_project "$1" "$3" --logger "trx;LogFileName=$1.trx" >"$log" 2>&1 || code=$?
  rm "$results/running/$1"
  echo "$1" >>"$results/ended"
  times >"$results/$1.times"
  printf '[%2d/%d] %-20s %s in %d s (%d s of CPU)%s\n' "$(wc -l <"$results/ended")" "$2" "$1" \
    "$(summary "$results/$1.trx")" "$SECONDS" "$(cpu_seconds "$results/$1.times")" \
    "$(cd "$results/running" && printf '%s' "$(ls -m)" | sed 's/^./; still running: &/')"
  ((code == 0)) || tell_failures "$log"
  ((code == 0)) || has_failed_test "$results/$1.trx" || echo "$1 ended with exit code $code" >>"$results/broken"
}

# The second line from bash's times has the user and the system time of the child processes that have ended.
cpu_seconds() { # TIMES
  awk -F '[ms ]+' 'NR == 2 { printf "%d", 60 * ($1 + $3) + $2 + $4 }' "$1"
}

# The results of a run that has hung or crashed list only the tests that had ended.
has_failed_test() { # TRX
  [[ -f $1 && $(attribute "$1" executed) != "$(attribute "$1" passed)" ]]
}

test_project() { # PROJECT FILTER [OPTION...]
  local everyday='Length!=Long' filter=$2 hang=10m
  [[ ${LOCKACTORS_LONG:-} == 1 ]] && everyday='' hang=30m
  [[ -n $everyday && -n $filter ]] && filter="($filter)&$everyday"
  filter=${filter:-$everyday}
  [[ -z $short ]] || filter+='&Length!=Medium'
  env "${short_lived[@]}" dotnet test "$artifacts/bin/LockActors.$1/release/LockActors.$1.dll" \
    --results-directory "$results" --blame-hang-timeout "$hang" --blame-hang-dump-type none \
    ${filter:+--filter "$filter"} "${@:3}"
}

report_left_out() {
  [[ -n $short ]] || return 0
  echo "These were the quick tests. ./test.sh --all adds the browser, PostgreSQL, the packages, the chaos tests,"
  echo "the architecture tests, and the slower tests of processes, Redis failovers, stores and the simulation."
}

# Only a notice, because a busy machine makes any test slow.
report_slow_tests() {
  [[ ${LOCKACTORS_LONG:-} != 1 ]] || return 0
  cat "$results"/*.trx 2>/dev/null | awk '/<UnitTestResult / {
    name = $0; sub(/.* testName="/, "", name); sub(/".*/, "", name)
    time = $0; sub(/.* duration="/, "", time); sub(/".*/, "", time); split(time, part, ":")
    seconds = part[1] * 3600 + part[2] * 60 + part[3]
    if (seconds > 15) printf "Slow: %d s, %s\n", seconds, name
  }' | sort -k 2,2nr | sed -n 1,5p
}

# What a run says of its failures, without what it says of itself.
tell_failures() { # LOG
  sed -E -e '/^(VSTest version |Test run for |Starting test execution|A total of |Results File: |Additionally, path |$)/d' \
    -e '/^(Data collector .Blame. message: All tests finished |\[xUnit.net .*\[(FAIL|SKIP)\]$)/d' "$1"
}

attribute() { # FILE NAME: one of the counters
  sed -n "s/.*<Counters .*$2=\"\([0-9]*\)\".*/\1/p" "$1"
}

summary() { # TRX
  if [[ ! -f $1 ]]; then
    echo "no test"
    return
  fi
  local total executed passed
  total=$(attribute "$1" total) executed=$(attribute "$1" executed) passed=$(attribute "$1" passed)
  echo "$passed passed, $((executed - passed)) failed, $((total - executed)) skipped"
}

count_tests() {
  local trx total executed good project
  for trx in "$results"/*.trx; do
    [[ -f $trx ]] || continue
    total=$(attribute "$trx" total) executed=$(attribute "$trx" executed) good=$(attribute "$trx" passed)
    passed=$((passed + good))
    failed=$((failed + executed - good))
    skipped=$((skipped + total - executed))
  done
  describe_results NotExecuted | cut -f 2 | sort | uniq -c | sed -E 's/^ *([0-9]+) /Skipped \1: /'
  if [[ -f $results/broken ]]; then
    while read -r project; do
      fail "$project without a complete result"
    done <"$results/broken"
  fi
}

# The name of each test with an outcome, a tab, and the first line of its message.
describe_results() { # OUTCOME
  cat "$results"/*.trx 2>/dev/null | awk -v outcome="outcome=\"$1\"" '
    /<UnitTestResult / {
      name = ""
      if (index($0, outcome)) { name = $0; sub(/.* testName="/, "", name); sub(/".*/, "", name) }
    }
    name != "" && /<Message>/ {
      message = $0; gsub(/.*<Message>|<\/Message>.*/, "", message)
      print name "\t" message
      name = ""
    }'
}

# A reader who sees only the end of a long log still learns what failed.
repeat_failures() {
  describe_results Failed | cut -c 1-600 | sed 's/^/FAILED: /; s/\t/: /'
}
