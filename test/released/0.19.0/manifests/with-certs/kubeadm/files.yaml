apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: etcdoc
  namespace: kube-system
spec:
  template:
    spec:
      volumes:
        - name: etcd-ca
          hostPath:
            path: /etc/kubernetes/pki/etcd/ca.crt
            type: File
        - name: etcd-client-cert
          hostPath:
            path: /etc/kubernetes/pki/etcd/healthcheck-client.crt
            type: File
        - name: etcd-client-key
          hostPath:
            path: /etc/kubernetes/pki/etcd/healthcheck-client.key
            type: File
