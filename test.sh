#!/usr/bin/env bash
# Builds everything and runs every test. Usage: ./test.sh [--long] [--filter F]
# --long adds what only length can show: storms, many seeds, every combination.
set -uo pipefail
# eng/tests.sh uses wait -n and mapfile, and macOS ships bash 3.2.
if ((BASH_VERSINFO[0] * 100 + BASH_VERSINFO[1] < 403)); then
  echo "test.sh needs bash 4.3 or later, and this is bash $BASH_VERSION. On macOS, run 'brew install bash' and put" \
    "that bash first on PATH. README.md has a 'dotnet test' command that needs no bash." >&2
  exit 69
fi
# shellcheck source-path=SCRIPTDIR source=eng/build.sh
source "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/eng/build.sh"
# shellcheck source-path=SCRIPTDIR source=eng/tests.sh
source "$root/eng/tests.sh"
# shellcheck source-path=SCRIPTDIR source=eng/test-lengths.sh
source "$root/eng/test-lengths.sh"

solution=$root/LockActors.sln
filter=

refuse() {
  echo "test.sh: $1. Usage: ./test.sh [--long] [--filter F]" >&2
  exit 64
}

parse() {
  while (($# > 0)); do
    case $1 in
      --long) export LOCKACTORS_LONG=1 ;;
      --filter)
        [[ -n ${2:-} ]] || refuse "--filter needs an expression"
        filter=$2
        shift
        ;;
      *) refuse "unknown argument '$1'" ;;
    esac
    shift
  done
}

install_tools() {
  local missing=()
  command -v redis-server >/dev/null || missing+=(redis-server)
  command -v chromium >/dev/null || command -v chromium-browser >/dev/null || command -v google-chrome >/dev/null ||
    missing+=(chromium)
  command -v docker-compose >/dev/null || missing+=(docker-compose)
  command -v initdb >/dev/null || compgen -G '/usr/lib/postgresql/*/bin/initdb' >/dev/null || missing+=(postgresql)
  command -v pgbouncer >/dev/null || [[ -x /usr/sbin/pgbouncer ]] || missing+=(pgbouncer)
  command -v faketime >/dev/null || missing+=(faketime)
  # Where systemd runs, these packages start servers that listen on every address.
  if [[ ! -d /run/systemd/system ]]; then
    command -v promtool >/dev/null || missing+=(prometheus)
    command -v nginx >/dev/null || [[ -x /usr/sbin/nginx ]] || missing+=(nginx-light)
  fi
  ((${#missing[@]} > 0)) || return 0
  if [[ $(id -u) == 0 && -f /etc/debian_version ]]; then
    echo "Installing ${missing[*]} with apt-get."
    if apt-get update -qq >/dev/null 2>&1 &&
      DEBIAN_FRONTEND=noninteractive apt-get install -y -qq "${missing[@]}" >/dev/null 2>&1; then
      return 0
    fi
  fi
  echo "Missing here: ${missing[*]}. The tests that need them count as skipped."
}

# Only long tests use Valkey and Garnet. They look for them on PATH and in artifacts/tools.
install_other_servers() {
  [[ ${LOCKACTORS_LONG:-} == 1 ]] || return 0
  install_valkey || echo "Missing here: valkey-server. The tests that need it count as skipped."
  install_garnet || echo "Missing here: garnet-server. The tests that need it count as skipped."
}

install_valkey() {
  command -v valkey-server >/dev/null || [[ -x $artifacts/tools/valkey/bin/valkey-server ]] && return 0
  echo "Installing valkey-server."
  # Where systemd runs, the package starts a server on the port of Redis.
  if [[ $(id -u) == 0 && -f /etc/debian_version && ! -d /run/systemd/system ]] &&
    apt-get update -qq >/dev/null 2>&1 &&
    DEBIAN_FRONTEND=noninteractive apt-get install -y -qq valkey-server >/dev/null 2>&1; then
    return 0
  fi
  command -v micromamba >/dev/null &&
    micromamba create -y -p "$artifacts/tools/valkey" -c conda-forge valkey-server >/dev/null 2>&1
}

install_garnet() {
  command -v garnet-server >/dev/null || [[ -x $artifacts/tools/garnet/garnet-server ]] && return 0
  echo "Installing garnet-server."
  dotnet tool install garnet-server --version 2.2.13 --tool-path "$artifacts/tools/garnet" >/dev/null 2>&1
}

build() {
  local log=$artifacts/build.log
  echo "Restoring packages."
  if ! restore "$solution"; then
    fail "restore"
    finish
  fi
  echo "Building; the compiler checks style and formatting as well."
  dotnet build "$solution" --no-restore -c Release -v quiet -nologo >"$log" 2>&1 && return
  grep -E ': (error|warning) ' "$log" | sort -u || cat "$log"
  fail "build"
  finish
}

parse "$@"
cd "$root" || exit 1
{ install_tools; install_other_servers; } &
installing=$!
build
wait "$installing"
run_tests "$filter"
count_tests
count_chaos
check_lengths
repeat_failures
finish
