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
            path: /var/lib/k0s/pki/etcd/ca.crt
            type: File
        - name: etcd-client-cert
          hostPath:
            path: /var/lib/k0s/pki/apiserver-etcd-client.crt
            type: File
        - name: etcd-client-key
          hostPath:
            path: /var/lib/k0s/pki/apiserver-etcd-client.key
            type: File
