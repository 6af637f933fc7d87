apiVersion: v1
kind: ConfigMap
metadata:
  name: etcdoc
  namespace: kube-system
  labels:
    app.kubernetes.io/name: etcdoc
data:
  # The daemon looks at this file again when it changes; a file it cannot use is said in the log, and the one before stays in force.
  config.yaml: |
    # Metrics only: each pod reads the page that the etcd beside it serves on loopback without TLS, and nothing else. Whoever holds
    # an etcd client certificate reads and writes every object of the cluster, secrets and roles included, past the API server: it
    # is cluster-admin. manifests/with-certs mounts one, for what only the gRPC side tells (alarms, the members beside the one
    # here, a read through the leader). Without a certificate every call would be one that etcd refuses, and logs: none is made.
    etcd:
      endpoints: []
      metrics_urls: http://127.0.0.1:2381/metrics
    serve:
      listen: ':8080'
      # The headless Service: by its name the daemons find each other, so that one of them speaks for the cluster.
      peers: etcdoc
