apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: etcdoc
  namespace: kube-system
spec:
  template:
    spec:
      containers:
        - name: etcdoc
          env:
            - name: ETCDOC_DATA_DIR
              value: /var/lib/etcd
          # The WAL contains every written object, including Secrets in plain text unless encryption at rest is enabled.
          # etcdoc keeps only names and sizes, but anyone who can exec into this pod can read the files.
          volumeMounts:
            - name: etcd-log
              mountPath: /var/lib/etcd/member/wal
              readOnly: true
          # k0s, and RKE2 with the CIS profile, run etcd as a separate user. That user owns the WAL, with mode 0600.
          securityContext:
            capabilities:
              add: [DAC_READ_SEARCH]
