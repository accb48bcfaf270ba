# shellcheck shell=bash
# Shared by upgrade.sh, extensions.sh and bench/run.sh: how to build an earlier release from the git history.
# Source build.sh first.

give_up() {
  echo "${0##*/}: $1" >&2
  exit 69
}

commit_of() { # COMMIT_OR_TAG
  git -C "${root:?}" rev-parse --verify --quiet "$1^{commit}" ||
    give_up "the history here does not hold $1. In a shallow clone, 'git fetch --unshallow' brings it."
}

take_out() { # COMMIT FOLDER
  [[ -d $2 ]] && return
  mkdir -p "$2.part"
  git -C "$root" archive "$1" | tar -x -C "$2.part" && mv "$2.part" "$2"
}

# An old release cannot be changed, so what newer tools say of its text is no error.
build_release() { # SOURCE ARTIFACTS PROJECT...
  local project
  for project in "${@:3}"; do
    dotnet_build "$1/src/$project" -v q --artifacts-path "$2" -p:TreatWarningsAsErrors=false \
      -p:MSBuildTreatWarningsAsErrors=false -p:RunAnalyzers=false || return 1
  done
}
