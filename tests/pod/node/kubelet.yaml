apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration

authentication: {x509: {clientCAFile: /run/node/ca.crt}}
authorization: {mode: AlwaysAllow}
tlsCertFile: /run/node/server.crt
tlsPrivateKeyFile: /run/node/server.key

clusterDNS: [10.200.0.1]
clusterDomain: cluster.local
resolvConf: ""

# The node takes the machine as it is.
failCgroupV1: false
failSwapOn: false
makeIPTablesUtilChains: false
oomScoreAdj: 0
protectKernelDefaults: true
volumePluginDir: /run/volume-plugins

# A nearly full disk must not cost a pod, or an image that cannot be pulled again.
evictionHard: {memory.available: 0%}
imageGCHighThresholdPercent: 100
