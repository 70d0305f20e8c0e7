#!/usr/bin/env bash
# Sourced by each step. A step runs in the root of the checkout. OUT is the directory of the release,
# and WORK is an empty one for the step.
set -euo pipefail
: "${OUT:?run this through .ci/release}" "${WORK:?}"
source .ci/tools.sh

JAVA_HOME=$(deploy/find-jdk)
VERSION=$(deploy/version)
SEED=$(<"$OUT/seed")
# With CI set, a test fails if its client is missing.
export JAVA_HOME VERSION SEED CI=true DISTRIBUTION=$OUT/funes-$VERSION

fail() {
  echo "${0##*/}: $*" >&2
  exit 1
}

# build_release COMMIT: builds that release into $OUT/releases/COMMIT, unless it is there.
build_release() {
  [[ ! -d $OUT/releases/$1 ]] || return 0
  local built
  mkdir -p "$WORK/source" "$OUT/releases"
  git archive "$1" | tar -x -C "$WORK/source"
  built=$("$WORK/source/deploy/build")
  mv "${built%/bin/funes}" "$OUT/releases/$1"
  rm -rf "$WORK/source"
}

# Runs Maven tests, of which at least one must pass. Sets skipped.
run_tests() {
  local ran
  "$@" | tee "$WORK/tests.log"
  read -r ran skipped < <(awk -F '[:,]' '/Tests run: .*Skipped: [0-9]+$/ { ran += $2; skipped += $8 }
    END { print ran + 0, skipped + 0 }' "$WORK/tests.log")
  ((ran > skipped)) || fail "no test ran"
}

run_every_test() {
  run_tests "$@"
  ((skipped == 0)) || fail "$skipped tests were skipped"
}

maven() { mvn -B -ntp -am -Dsurefire.failIfNoSpecifiedTests=false "$@"; }

# start_broker TEXT COMMAND...: waits until the broker prints the text. It stops when the step ends.
start_broker() {
  "${@:2}" >"$WORK/broker.log" 2>&1 &
  broker=$!
  trap 'kill "$broker" && wait "$broker" || true' EXIT
  local deadline=$((SECONDS + 180))
  until grep -qs "$1" "$WORK/broker.log"; do
    if ((SECONDS > deadline)) || ! kill -0 "$broker"; then
      fail "the broker did not start; see $WORK/broker.log"
    fi
    sleep 1
  done
}
