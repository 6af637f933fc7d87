# etcdoc on every node that runs etcd: kubectl apply -f manifests/etcdoc.yaml
# Generated from manifests/base by `npm run generate`.
---
# The pods do not call the Kubernetes API, so this account has no permissions and no token.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: etcdoc
  namespace: kube-system
  labels:
    app.kubernetes.io/name: etcdoc
automountServiceAccountToken: false
---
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
---
# Prometheus discovers each pod through this headless Service, including pods that are not ready.
apiVersion: v1
kind: Service
metadata:
  name: etcdoc
  namespace: kube-system
  labels:
    app.kubernetes.io/name: etcdoc
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: etcdoc
  ports:
    - name: http
      port: 8080
      targetPort: http
      protocol: TCP
---
apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: etcdoc
  namespace: kube-system
  labels:
    app.kubernetes.io/name: etcdoc
    app.kubernetes.io/version: 0.20.0
spec:
  selector:
    matchLabels:
      app.kubernetes.io/name: etcdoc
  updateStrategy:
    type: RollingUpdate
    rollingUpdate:
      maxUnavailable: 1
  template:
    metadata:
      labels:
        app.kubernetes.io/name: etcdoc
        app.kubernetes.io/version: 0.20.0
    spec:
      serviceAccountName: etcdoc
      automountServiceAccountToken: false
      enableServiceLinks: false
      # etcd serves metrics on the node's loopback interface. With hostNetwork, this pod's port is open on every node
      # address. Restrict it with a firewall or a token (`token_file` in the ConfigMap).
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      priorityClassName: system-node-critical
      terminationGracePeriodSeconds: 20
      # Any one term is enough. kubeadm and k0s label control-plane nodes. RKE2 and K3s also label etcd nodes, and their
      # servers without that label run no etcd (split roles, or K3s on SQLite).
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
              - matchExpressions:
                  - key: node-role.kubernetes.io/etcd
                    operator: Exists
              - matchExpressions:
                  - key: node-role.kubernetes.io/control-plane
                    operator: Exists
                  - key: node.kubernetes.io/instance-type
                    operator: NotIn
                    values: [rke2, k3s]
      # Tolerate every taint: monitoring matters most on nodes that are not ready.
      tolerations:
        - operator: Exists
      securityContext:
        runAsNonRoot: true
        runAsUser: 65532
        runAsGroup: 65532
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: etcdoc
          image: etcdoc:0.20.0
          imagePullPolicy: IfNotPresent
          args: [serve, --config, /etc/etcdoc/config.yaml]
          env:
            - name: NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
            - name: POD_NAMESPACE
              valueFrom:
                fieldRef:
                  fieldPath: metadata.namespace
          ports:
            - name: http
              containerPort: 8080
              protocol: TCP
          # This probes etcdoc's own loop, not etcd. Restarting this pod would not fix etcd.
          livenessProbe:
            httpGet:
              path: /livez
              port: http
            initialDelaySeconds: 10
            periodSeconds: 20
            timeoutSeconds: 5
            failureThreshold: 3
          readinessProbe:
            httpGet:
              path: /readyz
              port: http
            periodSeconds: 15
            timeoutSeconds: 5
          resources:
            requests:
              cpu: 20m
              memory: 128Mi
            # There is no CPU limit, because throttling would distort the latency measurements.
            limits:
              memory: 256Mi
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities:
              drop: [ALL]
          volumeMounts:
            - name: config
              mountPath: /etc/etcdoc
              readOnly: true
      volumes:
        - name: config
          configMap:
            name: etcdoc
