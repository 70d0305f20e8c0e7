#!/usr/bin/env bash
# Sourced after common.sh. Starts Kubernetes' API server and controllers as jobs of the shell.
export KUBECONFIG=$PWD/kubeconfig KUBECACHEDIR=$PWD/cache HELM_CACHE_HOME=$PWD/cache no_proxy='*'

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
