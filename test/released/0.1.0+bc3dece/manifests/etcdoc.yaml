# etcdoc on every node that runs etcd: kubectl apply -f manifests/etcdoc.yaml
# Made from manifests/base by `npm run manifests`.
---
# An identity without rights: the pods ask the Kubernetes API nothing and get no token.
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
      listen: 0.0.0.0:8080
      # The headless Service: by its name the daemons find each other, so that one of them speaks for the cluster.
      peers: etcdoc
---
# Headless: Prometheus finds each pod by it. What is not ready is listed all the same, for that is when its numbers matter.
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
    app.kubernetes.io/version: 0.1.0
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
        app.kubernetes.io/version: 0.1.0
    spec:
      serviceAccountName: etcdoc
      automountServiceAccountToken: false
      enableServiceLinks: false
      # etcd's metrics are on the loopback of the node. The port of this pod is then open on every address of the node: a firewall
      # or a token (`token_file` in the ConfigMap) says who may ask.
      hostNetwork: true
      dnsPolicy: ClusterFirstWithHostNet
      priorityClassName: system-node-critical
      terminationGracePeriodSeconds: 20
      # One of these has to hold. kubeadm and k0s label their control plane, the value is "" or "true" and of no matter. RKE2 and K3s
      # label etcd itself besides: of theirs, a server without that label runs none (split roles, or K3s on SQLite).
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
              - matchExpressions:
                  - key: node-role.kubernetes.io/master
                    operator: Exists
                  - key: node.kubernetes.io/instance-type
                    operator: NotIn
                    values: [rke2, k3s]
      # Whatever keeps other pods off these nodes, and while a node is not ready: that is when somebody has to look.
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
          image: etcdoc:0.1.0
          imagePullPolicy: IfNotPresent
          args: [serve, --config, /etc/etcdoc/config.yaml]
          env:
            - name: NODE_NAME
              valueFrom:
                fieldRef:
                  fieldPath: spec.nodeName
          ports:
            - name: http
              containerPort: 8080
              protocol: TCP
          # Its own loop, not etcd: a restart of this pod mends no etcd.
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
            # No limit on CPU: throttled, it would measure its own waiting.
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
