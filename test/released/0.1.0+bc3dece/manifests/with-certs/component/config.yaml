apiVersion: v1
kind: ConfigMap
metadata:
  name: etcdoc
  namespace: kube-system
data:
  config.yaml: |
    # The member beside this pod, by gRPC with the client certificate of the node, and its metrics page on loopback.
    etcd:
      endpoints: https://127.0.0.1:2379
      ca_file: /etc/etcd-client/ca.crt
      cert_file: /etc/etcd-client/client.crt
      key_file: /etc/etcd-client/client.key
      metrics_urls: http://127.0.0.1:2381/metrics
    serve:
      listen: 0.0.0.0:8080
