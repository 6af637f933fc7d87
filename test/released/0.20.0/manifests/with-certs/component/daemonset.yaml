apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: etcdoc
  namespace: kube-system
spec:
  template:
    spec:
      # The key belongs to root with mode 0600, so the container runs as root. It has no capabilities, not even
      # DAC_OVERRIDE, and can read only root's and its group's files.
      securityContext:
        runAsNonRoot: false
        runAsUser: 0
        runAsGroup: 0
        # With SELinux, the default container_t cannot read the host's files. Without SELinux, this has no effect.
        seLinuxOptions:
          type: spc_t
      containers:
        - name: etcdoc
          # The three files are mounted individually, because their directories also contain CA keys. A file that is
          # rewritten in place is picked up immediately. A file that is replaced needs `kubectl rollout restart`.
          volumeMounts:
            - name: etcd-ca
              mountPath: /etc/etcd-client/ca.crt
              readOnly: true
            - name: etcd-client-cert
              mountPath: /etc/etcd-client/client.crt
              readOnly: true
            - name: etcd-client-key
              mountPath: /etc/etcd-client/client.key
              readOnly: true
