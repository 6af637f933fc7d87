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
          # The log holds every object of the cluster as it was written, Secrets too, in clear text unless the API server encrypts them.
          # etcdoc keeps names and sizes alone; whoever may enter this pod can read the file.
          volumeMounts:
            - name: etcd-log
              mountPath: /var/lib/etcd/member/wal
              readOnly: true
          # k0s, and RKE2 with its CIS profile, run etcd as a user of its own: its log is that user's, mode 0600.
          securityContext:
            capabilities:
              add: [DAC_READ_SEARCH]
