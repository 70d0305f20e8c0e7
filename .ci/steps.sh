#!/usr/bin/env bash
# Sourced by run: timed steps, jobs that run beside them, and the summary. Time never fails a run.

logs=target/ci
mkdir -p "$logs"
step_times=()
declare -A job_ids=()

# Prints the idle and the total time of all cores.
cpu_ticks() { awk '{ print $5 + $6, $2 + $3 + $4 + $5 + $6 + $7 + $8 + $9; exit }' /proc/stat; }

end_step() {
  [[ -n ${step_name:-} ]] || return 0
  local idle total
  read -r idle total < <(cpu_ticks)
  step_times+=("$(printf '%5d s %3d%% idle  %s' $((SECONDS - step_began)) \
    $((100 * (idle - step_idle) / (total - step_total + 1))) "$step_name")")
}

step() {
  end_step
  step_name=$1 step_began=$SECONDS
  read -r step_idle step_total < <(cpu_ticks)
  printf '\n==> [%d s] %s\n' "$SECONDS" "$1"
}

# start_job NAME COMMAND...: each job is a process group, so that a failed run can end all of it.
start_job() {
  local TIMEFORMAT="%0R s, with %0U s of user CPU time"
  set -m
  (set +m && time "${@:2}") >"$logs/$1.log" 2>&1 </dev/null &
  set +m
  job_ids[$1]=$!
}

# Prints the job's output, and fails if the job did.
await_job() {
  local status=0
  wait "${job_ids[$1]}" || status=$?
  unset "job_ids[$1]"
  cat "$logs/$1.log"
  ((status == 0)) || {
    echo "The job '$1' failed." >&2
    return "$status"
  }
  step_times+=("                   $1, in the background: $(tail -n 1 "$logs/$1.log")")
}

print_slowest_classes() {
  echo "The slowest test classes:"
  grep -h -m 1 '<testsuite ' ./{*,*/*}/target/surefire-reports/*.xml /dev/null |
    sed -E 's/.* name="(dev\.funes\.)?([^"]*)".* time="([^"]*)".*/\3 \2/' |
    sort -rn | awk 'NR <= 25 { printf "%5d s  %s\n", $1, $2 }' || true
  echo
}

# A randomized test prints its seed to a file that a CI machine does not keep.
print_seeds_of_failures() {
  local report name
  while read -r report; do
    name=$(basename "$report" .xml)
    grep -sH -m 5 'seed[= ]-\?[0-9]' "${report%/*}/${name#TEST-}-output.txt" | sed 's|^[^:]*/||' || true
  done < <(grep -lE '<(failure|error)[ >]' ./{*,*/*}/target/surefire-reports/*.xml /dev/null)
}

# What the tests' own reports add up to, by module; the last line of every run.
print_totals() {
  # shellcheck disable=SC2016  # the dollars are awk's
  awk '
    { module = FILENAME; sub(/\/target\/.*/, "", module); sub(/^\.\//, "", module) }
    /<testcase / { tests[module]++; all++ }
    /<(failure|error)[ >]/ { failed[module]++; bad++ }
    /<skipped/ { skipped[module]++; off++ }
    END {
      printf "%-26s %6s %7s %8s\n", "module", "tests", "failed", "skipped"
      for (module in tests)
        printf "%-26s %6d %7d %8d\n", module, tests[module], failed[module], skipped[module]
      printf "tests: %d passed, %d failed, %d skipped\n", all - bad - off, bad, off
    }' ./{*,*/*}/target/surefire-reports/*.xml /dev/null
}

finish() {
  local job
  for job in "${job_ids[@]}"; do
    kill -- "-$job" 2>/dev/null || true
  done
  step "Summary"
  printf '%s\n' "${step_times[@]}" ""
  print_slowest_classes
  grep -hs '^NodeModelTest: fresh seed' system-tests/target/surefire-reports/*-output.txt /dev/null || true
  print_seeds_of_failures
  cat "$logs/slow/summary.txt" 2>/dev/null || echo "The run ended before the slow tests were complete."
  echo
  print_totals
}
