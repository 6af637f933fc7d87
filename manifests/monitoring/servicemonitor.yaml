# This needs the Prometheus Operator's CRD, so it is separate from etcdoc.yaml.
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: etcdoc
  namespace: kube-system
  labels:
    app.kubernetes.io/name: etcdoc
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: etcdoc
  namespaceSelector:
    matchNames: [kube-system]
  endpoints:
    - port: http
      path: /metrics
      # An alert waits up to one interval for its scrape.
      interval: 10s
      scrapeTimeout: 10s
      # Keep etcdoc's own `endpoint` label, which identifies a member.
      honorLabels: true
      relabelings:
        # Rename the job: the etcd mixin treats every target with `etcd` in its job name as a member.
        - targetLabel: job
          replacement: doctor
        - sourceLabels: [__meta_kubernetes_pod_node_name]
          targetLabel: node
      # If the config sets `token_file`, provide the same token from a Secret in this namespace:
      # authorization:
      #   type: Bearer
      #   credentials:
      #     name: etcdoc-token
      #     key: token
