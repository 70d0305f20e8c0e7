#!/usr/bin/env bash
# Sourced by ../release: its steps, in order. Each command is a script in this directory.

everything=.
# No step but the packages depends on the console's pages.
product='pom\.xml|\.mvn/|(?!.*/resources/dev/funes/http/console/)(proto|log-[^/]*|listeners/[^/]*|third-party/[^/]*)/(pom\.xml|src/main/|src/build/)'
tests="$product|test-support/"
# These parts of funes-chaos only read a history, and have no effect on a run.
checks='system-tests/src/main/java/dev/funes/chaos/(check/|timeline/|CheckCommand\.|history/(OpReader|HistoryLine)\.)'
faults="$product|(?!$checks)system-tests/(pom\.xml|src/main/)"

define build "$everything" build
define packages "$everything" packages
define spring-boot "$product|testkit/|examples/spring-boot/" spring-boot
for check in without-java dev compose manifests chart; do
  define "containers-$check" "$product|deploy/(?!.*\.md )|examples/testcontainers/|system-tests/src/test/containers/" containers "$check"
done
define placement 'deploy/(helm|kubernetes)/(?!.*\.md )|system-tests/src/test/containers/' placement

# The commit of the previous release, which has feature level 18.
previous_release=c1a1ffc68
define upgrade-from-18 "$product|system-tests/src/test/compatibility/rolling-upgrade" upgrade "$previous_release"

define rabbitmq "$tests|listeners/(amqp|http)/" against-rabbitmq
define mosquitto "$tests|listeners/mqtt/" against-mosquitto
define kafka "$tests|listeners/kafka/" against-kafka
define kafka-ecosystem "$tests|system-tests/" kafka-ecosystem
define jms-frameworks "$product|system-tests/src/test/jms-frameworks/" jms-frameworks
define keycloak "$product|system-tests/src/test/(keycloak|console/harness)/" keycloak

# With all workloads, one step checks safety at full load, and three check the waits.
define overload "$faults" faults safety run overload
for scenario in kill partition power-loss; do
  define "$scenario" "$faults" faults waits run "$scenario" --all-workloads --faults 20
done
define secure "$faults" faults both run power-loss --secure
# Continual moves leave too little CPU time for all workloads at once.
define moves "$faults" faults both run moves --queues --transactions --compaction
define moves-transfers "$faults" faults both run moves --transfers
define moves-resends "$faults" faults both run moves --resends
define partition-transfers "$faults" faults both run partition --transfers --faults 8
define moves-tiered "$faults" faults both run moves --tiering --backups
define moves-messaging "$faults" faults both run moves --mqtt --sqs
define leaks "$faults" faults safety run leaks
define known-bad "$faults" faults safety known-bad
define idempotence "$faults" faults safety idempotence
for scenario in freeze pause disk-full disk-fault slow-disk rot old-copy wrong-disk rolling-restart replace-node resize scale-out mixed; do
  define "$scenario" "$faults" faults both run "$scenario"
done
for scenario in wrong-clock blocked-port overlap; do
  define "$scenario" "$faults" faults both run "$scenario"
done
define overlap-upgrade "$faults" faults-upgrade "$previous_release"

# The 99th percentile of the failover time needs 100 kills of one node.
define_long many-kills "$faults" faults both run kill --faults 150
define_long long-overlap "$faults" faults safety run overlap --duration 1h
define_long long-overlap-transactions "$faults" faults safety run overlap --duration 1h --transactions --compaction --transfers
define_long planted-leak "$faults" faults safety known-bad native-leak
for dimension in partitions segments long-partition tiered queues bindings policies users schemas groups sessions retained; do
  define_long "growth-$dimension" "$product|benchmarks/(harness|load)/" growth "$dimension"
done

# shellcheck disable=SC2154  # define has filled it
for step in "${!commands[@]}"; do
  # The duplicate test records no history.
  [[ ${commands[$step]} != faults* || $step == idempotence ]] || checked_by "$checks" "$step"
done
