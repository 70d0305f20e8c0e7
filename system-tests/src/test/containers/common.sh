#!/usr/bin/env bash
# Sourced by the checks, which run in ./sandbox.
set -Eeuo pipefail
here=$(cd "$(dirname "${BASH_SOURCE[0]}")" && pwd)
root=$(cd "$here/../../../.." && pwd)
export root
cd "$(mktemp -d "${SANDBOX:?run this through sandbox}/${0##*/}.XXX")"
trap 'echo "${0##*/}:$LINENO failed: $BASH_COMMAND" >&2' ERR

step() { echo "== $SECONDS s: $*"; }

fail() {
  echo "${0##*/}: $*" >&2
  exit 1
}

not() { ! "$@"; }

eventually() {
  local deadline=$((SECONDS + ${WAIT_SECONDS:-240}))
  until "$@" >attempt.log 2>&1; do
    ((SECONDS < deadline)) || fail "timed out: $*: $(<attempt.log)"
    sleep 1
  done
}

# prints PATTERN COMMAND...: the exit code of the command does not matter.
prints() {
  local output
  output=$("${@:2}" 2>&1 || true)
  grep -qE -- "$1" <<<"$output" || { echo "expected '$1' in: $output" >&2 && false; }
}

show_container_logs() { podman ps -aq | xargs -r -n 1 podman logs --names --tail 15 2>&1 | cut -c 1-400; }
