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
          # The SELinux type of RKE2's API server, which can read the certificates.
          securityContext:
            seLinuxOptions:
              type: rke2_service_t
          volumes:
            - name: etcd-ca
              hostPath:
                path: /var/lib/rancher/rke2/server/tls/etcd/server-ca.crt
                type: File
            - name: etcd-client-cert
              hostPath:
                path: /var/lib/rancher/rke2/server/tls/etcd/client.crt
                type: File
            - name: etcd-client-key
              hostPath:
                path: /var/lib/rancher/rke2/server/tls/etcd/client.key
                type: File
