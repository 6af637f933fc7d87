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
      # Without a member list, the headless Service names the hosts that can read /member.
      peers: etcdoc
      kubernetes_events: {}
    thresholds:
      checks:
        # This daemon cannot see cordons, so it waits for an ordinary restart of its etcd to finish.
        member-down: { for: 2m }
        endpoint-down: { for: 2m }
        stale: { for: 2m }
