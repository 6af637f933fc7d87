apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: etcdoc
  namespace: kube-system
spec:
  template:
    spec:
      # The SELinux type of RKE2's etcd. Unlike rke2_service_t, it can list the WAL directory. The mount is read-only.
      securityContext:
        seLinuxOptions:
          type: rke2_service_db_t
      volumes:
        - name: etcd-log
          hostPath:
            path: /var/lib/rancher/rke2/server/db/etcd/member/wal
            type: Directory
