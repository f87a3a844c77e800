#!/usr/bin/env bash
# Process 1 of the node's namespaces. Prepares them, starts Kubernetes, and runs the command. Only isolate.sh calls it.
set -euo pipefail

if [ $$ -ne 1 ]; then
    echo "boot.sh: this changes mounts and the network, so run it only through isolate.sh" >&2
    exit 1
fi
settings=$(cd "$(dirname "$0")" && pwd)
state=$1
shift

# The state directory appears at /run/node, which the settings files name. Its usr links to Debian's unpacked packages.
mount_file_systems() {
    mount -t tmpfs tmpfs /run
    mkdir /run/node "$state"/{lib,log,logs,sysctl,cni}
    mount --bind "$state" /run/node
    mount -t overlay overlay -o ro,lowerdir=/run/node/usr:/usr /usr
    mount --bind /run/node/lib /var/lib
    mount --bind /run/node/log /var/log
    mount --bind /dev/null /dev/kmsg
    printf '127.0.0.1 localhost\n10.200.0.1 node\n' >/run/node/hosts
    mount --bind /run/node/hosts /etc/hosts
}

# These settings belong to the whole machine. The kubelet insists on certain values, so it reads them from plain files.
protect_kernel_settings() {
    for directory in /proc/sys/{fs,kernel,vm}; do
        mount --bind -o ro "$directory" "$directory"
    done
    while read -r setting value; do
        echo "$value" >"/run/node/sysctl/${setting##*/}"
        mount --bind "/run/node/sysctl/${setting##*/}" "/proc/sys/$setting"
    done <<'SETTINGS'
kernel/keys/root_maxbytes 25000000
kernel/keys/root_maxkeys 1000000
kernel/panic 10
kernel/panic_on_oops 1
vm/overcommit_memory 1
vm/panic_on_oom 0
SETTINGS
}

# Mounted from inside the namespaces, /sys shows only the node's interfaces and cgroups.
mount_own_sys() {
    local hierarchies
    hierarchies=$(findmnt --list --noheadings --types cgroup,cgroup2 --output TARGET,FSTYPE,FS-OPTIONS)
    umount --recursive /sys
    mount -t sysfs -o ro sysfs /sys
    mount -t tmpfs tmpfs /sys/fs/cgroup
    while read -r target type options; do
        mkdir "$target"
        mount -t "$type" -o "$options" "$type" "$target"
    done <<<"$hierarchies"
    mount --make-rshared /
}

# There is no default route, so nothing on the node can reach another host.
create_network() {
    ip -batch - <<'COMMANDS'
link set lo up
link add node0 up type bridge
address add 10.200.0.1/24 dev node0
link add cni0 up address 02:00:00:00:00:01 type bridge
address add 10.244.0.1/24 dev cni0
route add 10.96.0.0/24 dev cni0
COMMANDS
    echo 1 >/proc/sys/net/ipv4/ip_forward
    cp "$settings/pods.conflist" /run/node/cni
    for tool in ip{,6}tables{,-restore,-save}; do
        ln -s /usr/sbin/xtables-nft-multi "/run/node/bin/$tool"
    done
}

start() {
    "$@" >"/run/node/logs/$1.log" 2>&1 &
}

wait_for() {
    local deadline=$((SECONDS + 150))
    until "$@" >/run/node/logs/wait.log 2>&1; do
        if ((SECONDS > deadline)); then
            echo "boot.sh: \"$*\" still fails; the logs are in $state/logs" >&2
            exit 1
        fi
        sleep 0.5
    done
}

start_kubernetes() {
    start etcd --data-dir=/run/etcd --log-level=warn --logger=zap
    start kube-apiserver --etcd-servers=http://127.0.0.1:2379 --advertise-address=10.200.0.1 \
        --service-cluster-ip-range=10.96.0.0/24 --authorization-mode=RBAC --token-auth-file=/run/node/tokens.csv \
        --tls-cert-file=/run/node/server.crt --tls-private-key-file=/run/node/server.key \
        --service-account-issuer=https://kubernetes.default.svc.cluster.local \
        --service-account-key-file=/run/node/server.crt --service-account-signing-key-file=/run/node/server.key \
        --kubelet-client-certificate=/run/node/client.crt --kubelet-client-key=/run/node/client.key
    start containerd --config="$settings/containerd.toml"
    wait_for ctr version
    for image in /run/node/images/*; do
        $LOAD_IMAGE "$image" >/dev/null
    done
    wait_for kubectl get --raw=/readyz

    start kube-controller-manager --kubeconfig="$KUBECONFIG" --leader-elect=false --secure-port=0 \
        --root-ca-file=/run/node/ca.crt --flex-volume-plugin-dir=/run/volume-plugins
    start kube-scheduler --kubeconfig="$KUBECONFIG" --leader-elect=false --secure-port=0
    # Raising the limit of open files, or lowering an OOM score, needs a capability that containers often lack.
    start kubelet --kubeconfig="$KUBECONFIG" --config="$settings/kubelet.yaml" --node-ip=10.200.0.1 \
        --max-open-files="$(ulimit -Hn)"
    start kube-proxy --kubeconfig="$KUBECONFIG" --cluster-cidr=10.244.0.0/24 --oom-score-adj=0 \
        --conntrack-max-per-core=0 --conntrack-tcp-timeout-established=0 --conntrack-tcp-timeout-close-wait=0
    start coredns -conf "$settings/Corefile"
    wait_for kubectl wait --for=condition=Ready node/node --timeout=10s
}

hostname node
mount_file_systems
export PATH=/run/node/bin:/usr/sbin:/usr/bin:/sbin:/bin
export KUBECONFIG=/run/node/kubeconfig KUBECACHEDIR=/run/node/cache
export DISPOSABLE_CLUSTER=yes LOAD_IMAGE="ctr --namespace=k8s.io images import"
unset {http,https}_proxy {HTTP,HTTPS}_PROXY
protect_kernel_settings
mount_own_sys
create_network
start_kubernetes
echo "the node is ready after $SECONDS s; its logs are in $state/logs"
# Not exec, because process 1 has to reap the orphans of the containers.
"$@" &
wait $!
