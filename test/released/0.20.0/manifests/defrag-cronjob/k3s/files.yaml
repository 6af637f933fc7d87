apiVersion: batch/v1
kind: CronJob
metadata:
  name: etcdoc-defrag
  namespace: kube-system
spec:
  jobTemplate:
    spec:
      template:
        spec:
          volumes:
            - name: etcd-ca
              hostPath:
                path: /var/lib/rancher/k3s/server/tls/etcd/server-ca.crt
                type: File
            - name: etcd-client-cert
              hostPath:
                path: /var/lib/rancher/k3s/server/tls/etcd/client.crt
                type: File
            - name: etcd-client-key
              hostPath:
                path: /var/lib/rancher/k3s/server/tls/etcd/client.key
                type: File
