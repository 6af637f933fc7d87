apiVersion: batch/v1
kind: CronJob
metadata:
  name: etcdoc-defrag
  namespace: kube-system
  labels:
    app.kubernetes.io/name: etcdoc-defrag
    app.kubernetes.io/version: 0.20.0
spec:
  # Runs early on weekdays, when load is low and someone will notice a failure soon. Most runs defragment nothing (see
  # the rule below). The time zone is that of kube-controller-manager, often UTC, unless you set `timeZone`.
  schedule: 17 3 * * 1-5
  concurrencyPolicy: Forbid
  # Skip a run that cannot start within an hour.
  startingDeadlineSeconds: 3600
  # Keep a week of jobs and their logs.
  successfulJobsHistoryLimit: 5
  failedJobsHistoryLimit: 5
  jobTemplate:
    metadata:
      labels:
        app.kubernetes.io/name: etcdoc-defrag
    spec:
      # etcdoc refuses to run while a member is down or lagging, so an immediate retry would fail too.
      backoffLimit: 0
      # Five members of 8 GiB take about ten minutes on fast disks. etcd finishes a running defragmentation even after
      # this deadline.
      activeDeadlineSeconds: 7200
      template:
        metadata:
          # This name differs from the DaemonSet's, so that the Service does not select this pod.
          labels:
            app.kubernetes.io/name: etcdoc-defrag
            app.kubernetes.io/version: 0.20.0
        spec:
          restartPolicy: Never
          serviceAccountName: etcdoc-defrag
          automountServiceAccountToken: false
          enableServiceLinks: false
          # The job connects to 127.0.0.1:2379 and discovers the other members there. It opens no port.
          hostNetwork: true
          # Select the etcd nodes, as the DaemonSet does. Every release with this CronJob API has the control-plane label.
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
          # Tolerate only control-plane taints, so that the job avoids cordoned and not-ready nodes.
          tolerations:
            - key: node-role.kubernetes.io/control-plane
              operator: Exists
            - key: node-role.kubernetes.io/master
              operator: Exists
            - key: node-role.kubernetes.io/etcd
              operator: Exists
            - key: CriticalAddonsOnly
              operator: Exists
          # The key belongs to root with mode 0600. Without capabilities, root can read only its own and its group's
          # files.
          securityContext:
            runAsNonRoot: false
            runAsUser: 0
            runAsGroup: 0
            # With SELinux, the default container_t cannot read the host's files. Without SELinux, this has no effect.
            seLinuxOptions:
              type: spc_t
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: etcdoc
              image: etcdoc:0.20.0
              imagePullPolicy: IfNotPresent
              args:
                - defrag
                - --endpoints=https://127.0.0.1:2379
                - --cacert=/etc/etcd-client/ca.crt
                - --cert=/etc/etcd-client/client.crt
                - --key=/etc/etcd-client/client.key
                - --cluster
                # The API server compacts every five minutes, and keeps the history since then for its clients.
                - --compaction=false
                - --auto-disalarm
                # Defragment when less than half of the file is in use, or the file exceeds 80% of the quota, as `etcdoc
                # diagnose defrag-plan` advises. Skip members that would shrink by less than 5%.
                - --defrag-rule
                - >-
                  (dbSizeInUse > 100*1024*1024 && dbSizeInUse/dbSize < 0.5)
                  || (dbQuotaUsage > 0.8 && dbSizeFree/dbSize > 0.05)
              # The job uses 76 MB with three members and 108 MB with five.
              resources:
                requests:
                  cpu: 20m
                  memory: 128Mi
                limits:
                  memory: 256Mi
              securityContext:
                allowPrivilegeEscalation: false
                readOnlyRootFilesystem: true
                capabilities:
                  drop: [ALL]
              # The three files are mounted individually, because their directories also contain CA keys.
              volumeMounts:
                - name: etcd-ca
                  mountPath: /etc/etcd-client/ca.crt
                  readOnly: true
                - name: etcd-client-cert
                  mountPath: /etc/etcd-client/client.crt
                  readOnly: true
                - name: etcd-client-key
                  mountPath: /etc/etcd-client/client.key
                  readOnly: true
