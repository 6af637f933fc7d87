apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: etcdoc
  namespace: kube-system
spec:
  template:
    spec:
      volumes:
        - name: etcd-log
          hostPath:
            path: /var/lib/k0s/etcd/member/wal
            type: Directory
