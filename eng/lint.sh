#!/usr/bin/env bash
# Runs ShellCheck on shell scripts and ESLint on JavaScript, except for the files in eng/lint/exempt.txt.
# Exit codes: 0 no finding, 1 a finding, 69 a linter that is needed is missing.
set -euo pipefail
root=$(cd "$(dirname "$(readlink -f "${BASH_SOURCE[0]}")")/.." && pwd)
eslint_home=$root/artifacts/tools/eslint
cd "$root"

# Not by git, because a source archive has no repository.
new_files() { # FIND-TEST...
  find . \( -name .git -o -name artifacts -o -name node_modules \) -prune -o -type f \( "$@" \) -print |
    sed 's|^\./||' | sort | grep -vxFf eng/lint/exempt.txt || true
}

unavailable() {
  echo "lint.sh: $1" >&2
  exit 69
}

run_shellcheck() { # FILE...
  command -v shellcheck >/dev/null || unavailable "shellcheck is not on PATH."
  shellcheck --external-sources --source-path=SCRIPTDIR "$@"
}

run_eslint() { # FILE...
  if [[ ! -x $eslint_home/node_modules/.bin/eslint ]]; then
    mkdir -p "$eslint_home"
    npm install --prefix "$eslint_home" --no-package-lock --no-audit --no-fund --silent \
      eslint@9 @eslint/js@9 globals@16 || unavailable "npm could not install ESLint."
  fi

  # The configuration finds its imports only beside the packages.
  cp eng/lint/eslint.config.mjs "$eslint_home"
  "$eslint_home/node_modules/.bin/eslint" --config "$eslint_home/eslint.config.mjs" --max-warnings 0 "$@"
}

mapfile -t scripts < <(new_files -name '*.sh')
mapfile -t modules < <(new_files -name '*.js' -o -name '*.mjs' -o -name '*.cjs')
code=0
((${#scripts[@]} == 0)) || run_shellcheck "${scripts[@]}" || code=1
((${#modules[@]} == 0)) || run_eslint "${modules[@]}" || code=1
exit "$code"
