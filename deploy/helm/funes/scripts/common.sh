#!/usr/bin/env bash
# Sourced by the other scripts.
set -euo pipefail
export config=/etc/funes/config

# True before an installation and after a removal, but not while DNS fails.
has_no_pods() { ! getent hosts "$NODES_SERVICE" && getent hosts kubernetes.default.svc && ! getent hosts "$NODES_SERVICE"; } >/dev/null

# Takes the output of `funes cluster reconcile`. The cluster is not healthy until such a change is done.
drops_a_node() { [[ $1 == *'replace node'* || $1 == *'remove node'* ]]; }
