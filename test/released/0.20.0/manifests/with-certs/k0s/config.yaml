apiVersion: v1
kind: ConfigMap
metadata:
  name: etcdoc
  namespace: kube-system
data:
  config.yaml: |
    # k0s has no separate metrics listener. It serves metrics on the client port, behind the same certificate.
    etcd:
      endpoints: https://127.0.0.1:2379
      ca_file: /etc/etcd-client/ca.crt
      cert_file: /etc/etcd-client/client.crt
      key_file: /etc/etcd-client/client.key
      metrics_urls: https://127.0.0.1:2379/metrics
    serve:
      listen: ':8080'
