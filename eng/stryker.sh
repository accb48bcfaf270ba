#!/usr/bin/env bash
# Lets Stryker.NET mutate one part of the product in a copy of HEAD, and reports the mutants that no test caught.
# Usage: eng/stryker.sh PART [FILE...]    FILE narrows it: '**/JobAttempt.cs'.
# PART is engine, recovery, holders, activations, catch-up, standby, router, jobs, leases, security or sqlite.
# STRYKER_WORKERS sets how many mutants are tested at once; the default is one for each core.
# Exit codes: 0 the run ended, whatever survived; 64 wrong arguments; 69 Stryker cannot be installed.
set -euo pipefail
# shellcheck source=build.sh
source "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/build.sh"
# shellcheck source=tests.sh
source "$root/eng/tests.sh"

part=${1:-}
stryker=$artifacts/tools/stryker/dotnet-stryker
tree=$artifacts/stryker/$part-tree
report=$artifacts/stryker/$part

# The project and its files, and the test projects and their tests. A part that names test files to leave out gets the
# faster runner of eng/stryker.targets, so its other test files must also compile with xunit 3.
files=('**/*.cs')
filter=LockActors
options=()
left_out=
kept=
recovery=(LockMachine.{Load,Verify,Migration,Reconcile}.cs 'Migration/*.cs' Operations/{KeyLoader,LeaseVerifier}.cs)
case $part in
  engine)
    # The history and property tests would take minutes for each mutant.
    project=Engine tests=Engine.Tests left_out='Histories/**;PropertyTests.cs;AllocationTests.cs'
    files+=("${recovery[@]/#/!}")
    ;;
  recovery)
    # Only this part of the engine needs the actors' tests, which often detect a mutant by a slow timeout.
    project=Engine tests=Engine.Tests filter='LockActors&FullyQualifiedName!~Histories&FullyQualifiedName!~Property'
    files=("${recovery[@]}")
    options=(--test-project={LockActors.Engine.Tests,../Actors.Tests/LockActors.Actors.Tests}.csproj)
    ;;
  holders)
    project=Engine tests=Engine.Tests left_out='Histories/**;PropertyTests.cs;AllocationTests.cs'
    files=(Migration/HolderRecovery.cs 'Journal/*.cs' Leases/{HolderRecorder,UnknownHolders}.cs)
    ;;
  activations)
    project=Engine tests=Engine.Tests left_out='Histories/**;PropertyTests.cs;AllocationTests.cs'
    files=('Scopes/*.cs' LockMachine.Verify.cs Operations/{KeyLoader,LeaseVerifier}.cs Leases/Confirmation.cs)
    files+=('Knowledge/*.cs' Operations/LeaseComparer.cs)
    ;;
  catch-up)
    # The Lua script is not mutated. Its rules have patches in tests/data/Mutants.
    project=Redis tests=Redis.Tests filter='MasterCopierTests|FullyQualifiedName~LockCopyPlannerTests'
    filter+='|FullyQualifiedName~CatchUpAttemptTests'
    files=(Redlock/CatchUp/{CatchUpAttempt,CatchUpSources,LockCopyPlanner,LockReading,MasterCopier}.cs)
    ;;
  standby)
    # The tests with real clusters would take minutes for each mutant.
    project=Grains tests=Grains.Tests left_out='**/*.cs;../../samples/**/*.cs'
    kept='Standby/Rules/*.cs;Support/SiloServices.cs'
    files=(Standby/{DataLossGuard,KeyLocator,LeaseEndingRelay,PeerSilos,StandbyActors,StandbyAdmission}.cs
      Compatibility/OutdatedSilos.cs)
    ;;
  router)
    # These tests use a SimClock and fake routes. The simulation and the real clusters would take minutes.
    project=Client.Orleans tests=Grains.Tests left_out='**/*.cs;../../samples/**/*.cs'
    kept='Routing/Rules/*.cs;Standby/Rules/FakePeer.cs'
    files=(Routing/{Detour,LateAnswers,LockRouter,RepeatTurns,SilenceSurvey}.cs)
    ;;
  jobs) project=Jobs tests=Client.Tests filter=Tests.Jobs ;;
  leases)
    # Nearly every test holds a lease, so each mutant would also run the servers and the storms of other features.
    project=Client tests=Client.Tests files=(Internal/{Leases,Renewals}/'*.cs')
    left_out='Http/**;../Server.Tests/**;Jobs/**;Recipes/**;Deadlocks/**;*/FusionCache*;*/Configuration*;*/Duration*'
    ;;
  security) project=Server tests=Server.Tests filter=Tests.Security files=('Security/*.cs') ;;
  sqlite) project=Sqlite tests=Sqlite.Tests ;;
  --help | -h)
    sed -n '2,6s/^# //p' "${BASH_SOURCE[0]}"
    exit 0
    ;;
  *)
    echo "stryker.sh: the part is '$part'; it must be engine, recovery, holders, activations, catch-up, standby," \
      "router, jobs, leases, security or sqlite." >&2
    exit 64
    ;;
esac
(($# == 1)) || files=("${@:2}")
if [[ -n $left_out ]]; then
  export CustomAfterDirectoryBuildTargets=$root/eng/stryker.targets TestsLeftOut=$left_out TestsKept=$kept
  options=(--test-runner mtp)
fi

[[ -x $stryker ]] || dotnet tool install dotnet-stryker --version 5.1.0 --tool-path "${stryker%/*}" >&2 || exit 69

# Stryker replaces assemblies in the build output, so it gets a tree of its own.
[[ -d $tree ]] || git clone -q --no-checkout "$root" "$tree"
git -C "$tree" fetch -q "$root" HEAD
git -C "$tree" checkout -q -f --detach FETCH_HEAD
rm -rf "$report"
mkdir -p "$report"
cat >"$report/config.json" <<CONFIG
{
  "stryker-config": {
    "project": "LockActors.$project.csproj",
    "configuration": "Release",
    "test-case-filter": "FullyQualifiedName~$filter&Length!=Long",
    "ignore-methods": ["ConfigureAwait"],
    "ignore-mutations": ["string"],
    "reporters": ["html", "json", "dots"]
  }
}
CONFIG
cd "$tree/tests/$tests"

# Stryker aborts if "dotnet --info" takes more than 10 s, as it does on a busy machine.
export DOTNET_INFO_WAIT_TIME=300000
env RunAnalyzers=false "${short_lived[@]}" "$stryker" --config-file "$report/config.json" --output "$report" \
  --skip-version-check --concurrency "${STRYKER_WORKERS:-$(nproc)}" "${files[@]/#/--mutate=}" \
  ${options[@]+"${options[@]}"}
echo "The survivors are in $report/reports/mutation-report.html."
