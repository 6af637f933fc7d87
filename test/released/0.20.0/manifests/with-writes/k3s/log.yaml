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
            path: /var/lib/rancher/k3s/server/db/etcd/member/wal
            type: Directory
