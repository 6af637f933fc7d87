apiVersion: v1
kind: ConfigMap
metadata:
  name: etcdoc
  namespace: kube-system
  labels:
    app.kubernetes.io/name: etcdoc
data:
  # The daemon reloads this file when it changes. If the new file is invalid, it logs an error and keeps the old one.
  config.yaml: |
    # Metrics only: each pod reads /metrics and /health of its local etcd over plain HTTP. It has no client certificate,
    # because that certificate bypasses the API server and is equivalent to cluster-admin. Use manifests/with-certs for
    # the checks that need gRPC (the member list, linearizable reads, planned reboots).
    etcd:
      endpoints: []
      metrics_urls: http://127.0.0.1:2381/metrics
    serve:
      listen: ':8080'
      # Without a member list, the headless Service names the hosts that can read /member.
      peers: etcdoc
    thresholds:
      checks:
        # This daemon cannot see cordons, so it waits for an ordinary restart of its etcd to finish.
        member-down: { for: 2m }
        endpoint-down: { for: 2m }
        stale: { for: 2m }
