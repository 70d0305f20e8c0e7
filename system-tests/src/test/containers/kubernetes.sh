#!/usr/bin/env bash
# Sourced after common.sh. Starts Kubernetes without a scheduler or a kubelet, for pods in Podman.

stop_kubernetes() {
  (($1 == 0)) || { kubectl get pods -A; show_container_logs; } || true
  jobs -p | xargs -r kill -9 2>/dev/null || true
  disown -a
  podman rm -afv -t 0 >/dev/null
}
trap 'stop_kubernetes $?' EXIT

# shellcheck source-path=SCRIPTDIR
source "${here:?}/control-plane.sh"

start_pod_runner() {
  podman network exists pods || podman network create --disable-dns --subnet 10.244.0.0/16 pods
  kubectl proxy >/dev/null &
  eventually curl -fs localhost:8001/readyz
  /usr/bin/python3 -Bu "${here:?}/pod_runner.py" >pods.log &
}

admin_pod() { podman ps -q --filter name=funes-admin; }
