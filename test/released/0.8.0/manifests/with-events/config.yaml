apiVersion: v1
kind: ConfigMap
metadata:
  name: etcdoc
  namespace: kube-system
data:
  config.yaml: |
    # Metrics only, as in the base.
    etcd:
      endpoints: []
      metrics_urls: http://127.0.0.1:2381/metrics
    serve:
      listen: ':8080'
      # The headless Service: by its name the daemons find each other, so that one of them speaks for the cluster.
      peers: etcdoc
      kubernetes_events: {}
