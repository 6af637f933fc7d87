# For the Prometheus operator. Apart from etcdoc.yaml, because kubectl applies nothing of a file with a kind that the cluster lacks.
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
      interval: 30s
      scrapeTimeout: 10s
      # etcdoc has a label `endpoint` of its own, that of a member.
      honorLabels: true
      relabelings:
        # Not the service's name: the etcd mixin counts every target as a member whose job has `etcd` in its name.
        - targetLabel: job
          replacement: doctor
        - sourceLabels: [__meta_kubernetes_pod_node_name]
          targetLabel: node
      # With `token_file` in the configuration, the same token from a Secret in this namespace:
      # authorization:
      #   type: Bearer
      #   credentials:
      #     name: etcdoc-token
      #     key: token
