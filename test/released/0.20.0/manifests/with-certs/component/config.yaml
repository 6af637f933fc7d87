apiVersion: v1
kind: ConfigMap
metadata:
  name: etcdoc
  namespace: kube-system
data:
  config.yaml: |
    # Connect to the local member over gRPC with the node's client certificate, and scrape its metrics on loopback.
    etcd:
      endpoints: https://127.0.0.1:2379
      ca_file: /etc/etcd-client/ca.crt
      cert_file: /etc/etcd-client/client.crt
      key_file: /etc/etcd-client/client.key
      metrics_urls: http://127.0.0.1:2381/metrics
    serve:
      listen: ':8080'
