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
