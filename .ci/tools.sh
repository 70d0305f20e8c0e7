#!/usr/bin/env bash
# Sourced by the other scripts: where the clients and linters are, and how to install them.

clients=system-tests/src/test/kafka-clients
amqp_clients=system-tests/src/test/amqp-clients
protocol_clients=system-tests/src/test/protocol-clients
console=system-tests/src/test/console
tutorials=examples/tutorials
tools=$PWD/target/tools
PATH=$tools/node/bin:$PATH:$tools/ops/bin:$tools/ruff/bin:$tools/prometheus/usr/bin

as_root=()
((EUID == 0)) || as_root=(sudo -n)

# Fails if packages cannot be installed here.
refresh_apt() {
  command -v apt-get >/dev/null || return 1
  ((EUID == 0)) || command -v sudo >/dev/null || return 1
  if [[ -z ${apt_is_fresh:-} ]]; then
    "${as_root[@]}" apt-get update -qq || true
    apt_is_fresh=yes
  fi
}

# Installs the first of the packages that exists.
install_one_of() {
  refresh_apt || return 1
  local package
  for package in "$@"; do
    if apt-cache show "$package" >/dev/null 2>&1 &&
      "${as_root[@]}" env DEBIAN_FRONTEND=noninteractive apt-get install -y -qq --no-install-recommends "$package"; then
      return 0
    fi
  done
  return 1
}

# A missing tool fails the run in CI. Elsewhere, the steps that need it are skipped.
missing() {
  echo "Missing: $1." >&2
  [[ -z ${CI:-} ]]
}

need() {
  command -v "$1" >/dev/null || install_one_of "$2" || missing "$1 (package $2)"
}

install_fault_tools() {
  if ((EUID == 0)); then
    need gcc gcc
    need ip iproute2
    need nft nftables
    need faketime faketime
    need nbdkit nbdkit
    need nbdfuse libnbd-bin
  else
    missing "root, for power loss and network partitions"
  fi
}

# Runs funes-chaos, and returns its exit code. A fault that it skips counts as a missing tool.
run_chaos() {
  local chaos status=0
  chaos=system-tests/target/funes-chaos-$(deploy/version)/bin/funes-chaos
  "$chaos" clean || return 1
  "$chaos" "$@" 2>&1 | tee target/funes-chaos.log || status=$?
  ! grep -w SKIPPED target/funes-chaos.log || missing "support for these faults" || return 1
  return "$status"
}

# conda_tools DIRECTORY PACKAGE...
conda_tools() {
  ! command -v micromamba >/dev/null ||
    micromamba create -y -q -p "$tools/$1" --override-channels -c conda-forge "${@:2}"
}

has_node() {
  hash -r
  node -e 'process.exitCode = parseInt(process.versions.node) >= 26 ? 0 : 1' 2>/dev/null
}

# Puts the servers and clients of Kubernetes on the path.
use_kubernetes() {
  [[ -d $tools/kubernetes ]] ||
    conda_tools kubernetes kubernetes-{server,client}=1.34 kubernetes-helm=4.2 etcd docker-compose=2.40
  PATH=$tools/kubernetes/bin:$PATH
}

# The clients, servers and linters of CI. Without one, a test says what it skips, or fails if CI is set.
install_tools() {
  mkdir -p "$tools"
  install_fault_tools
  need python3 python3
  need curl curl
  # Debian's Node.js is too old.
  has_node || conda_tools node nodejs=26
  has_node || missing "Node.js 26 or newer"
  need shellcheck shellcheck
  need kcat kcat
  need mosquitto_sub mosquitto-clients
  need /usr/sbin/mosquitto mosquitto
  need /usr/sbin/haproxy haproxy
  need /usr/bin/aws awscli
  need chromium chromium
  need systemd-analyze systemd
  need go golang-go
  [[ -d /usr/share/gocode/src/github.com/rabbitmq/amqp091-go ]] ||
    install_one_of golang-github-rabbitmq-amqp091-go-dev || missing amqp091-go
  mvn -B -ntp -q -f "$tutorials/java" clean dependency:copy-dependencies
  local module
  for module in kafka confluent_kafka pika celery boto3 paho.mqtt stomp cryptography; do
    /usr/bin/python3 -c "import $module" 2>/dev/null || install_one_of "python3-${module/[_.]/-}" ||
      echo "No python3-${module/[_.]/-} here, and it cannot be installed."
  done
  /usr/bin/python3 -c "import proton" 2>/dev/null || install_one_of python3-qpid-proton ||
    echo "No python3-qpid-proton here, and it cannot be installed."
  # Unpacked instead of installed, because the package would start a server.
  if ! command -v promtool >/dev/null && refresh_apt && (cd "$tools" && apt-get download -qq prometheus); then
    dpkg-deb -x "$tools"/prometheus_*.deb "$tools/prometheus"
  fi
  hash weed helm kubectl docker-compose actionlint 2>/dev/null ||
    conda_tools ops seaweedfs=4.18 kubernetes-client=1.34 kubernetes-helm=4.2 docker-compose=5.5 actionlint=1.7
  hash ruff mypy 2>/dev/null || conda_tools ruff ruff=0.16 mypy=2.3
  # Debian's Celery is too old for quorum queues.
  [[ -x $tools/celery/bin/celery ]] || conda_tools celery python=3.12 celery=5.6
  if command -v npm >/dev/null; then
    "$clients/install"
    local directory
    for directory in "$console" "$amqp_clients" "$protocol_clients" "$tutorials/node"; do
      (cd "$directory" && npm ci --ignore-scripts --no-audit --no-fund)
    done
  fi
}
