#!/usr/bin/env bash
# Sourced after common.sh. Starts Kubernetes' API server and controllers, without a scheduler or a kubelet.
export KUBECONFIG=$PWD/kubeconfig KUBECACHEDIR=$PWD/cache HELM_CACHE_HOME=$PWD/cache no_proxy='*'

stop_kubernetes() {
  (($1 == 0)) || { kubectl get pods -A; show_container_logs; } || true
  jobs -p | xargs -r kill -9 2>/dev/null || true
  disown -a
  podman rm -afv -t 0 >/dev/null
}
trap 'stop_kubernetes $?' EXIT

token=$(openssl rand -hex 16)
echo "$token,admin,1,system:masters" >tokens
openssl genrsa -out accounts.key 2048
etcd --unsafe-no-fsync 2>etcd.log &
kube-apiserver --etcd-servers http://127.0.0.1:2379 --bind-address 127.0.0.1 --advertise-address 127.0.0.1 \
  --endpoint-reconciler-type none --service-cluster-ip-range 10.96.0.0/24 --cert-dir certs --token-auth-file tokens \
  --service-account-key-file accounts.key --service-account-signing-key-file accounts.key \
  --service-account-issuer https://localhost 2>api.log &
{
  kubectl config set-cluster test --server https://127.0.0.1:6443 --certificate-authority certs/apiserver.crt
  kubectl config set-credentials test --token "$token"
  kubectl config set-context test --cluster test --user test --namespace funes
  kubectl config use-context test
} >/dev/null
eventually kubectl get --raw /readyz
kube-controller-manager --kubeconfig "$KUBECONFIG" --leader-elect=false --secure-port 0 \
  --controllers statefulset,deployment,replicaset,job,cronjob,disruption,garbagecollector,namespace,serviceaccount,pvc-protection 2>controllers.log &
kubectl apply -f "${root:?}/deploy/kubernetes/namespace.yaml"
kubectl label namespace funes pod-security.kubernetes.io/warn=restricted
eventually kubectl get serviceaccount default

start_pod_runner() {
  podman network exists pods || podman network create --disable-dns --subnet 10.244.0.0/16 pods
  kubectl proxy >/dev/null &
  eventually curl -fs localhost:8001/readyz
  /usr/bin/python3 -Bu "${here:?}/pod_runner.py" >pods.log &
}

admin_pod() { podman ps -q --filter name=funes-admin; }
