apiVersion: batch/v1
kind: CronJob
metadata:
  name: etcdoc-defrag
  namespace: kube-system
  labels:
    app.kubernetes.io/name: etcdoc-defrag
    app.kubernetes.io/version: 0.8.0
spec:
  # Early on each working day: few clients write at night, and a failure is seen some hours later. By the rule below most runs defragment
  # nothing. The clock is that of kube-controller-manager, often UTC; `timeZone` names another one.
  schedule: 17 3 * * 1-5
  concurrencyPolicy: Forbid
  # A run that could not start within an hour is left out.
  startingDeadlineSeconds: 3600
  # The log of a run is kept as long as its job: those of a week.
  successfulJobsHistoryLimit: 5
  failedJobsHistoryLimit: 5
  jobTemplate:
    metadata:
      labels:
        app.kubernetes.io/name: etcdoc-defrag
    spec:
      # etcdoc changes nothing while a member is missing or behind, and says which: a second try at once would end the same way.
      backoffLimit: 0
      # Five members with 8 GiB each take about ten minutes on fast disks. A member that is being defragmented at this time still ends it.
      activeDeadlineSeconds: 7200
      template:
        metadata:
          # Not the name that the pods of the DaemonSet have: the Service would list this pod, too.
          labels:
            app.kubernetes.io/name: etcdoc-defrag
            app.kubernetes.io/version: 0.8.0
        spec:
          restartPolicy: Never
          serviceAccountName: etcdoc-defrag
          automountServiceAccountToken: false
          enableServiceLinks: false
          # To reach the member at 127.0.0.1:2379, which names the others. This pod opens no port.
          hostNetwork: true
          # The nodes that run etcd, as in the DaemonSet.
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
          # The taints of a control plane, and no others: a node that is cordoned or not ready gets no pod.
          tolerations:
            - key: node-role.kubernetes.io/control-plane
              operator: Exists
            - key: node-role.kubernetes.io/master
              operator: Exists
            - key: node-role.kubernetes.io/etcd
              operator: Exists
            - key: CriticalAddonsOnly
              operator: Exists
          # The key is root's, mode 0600. Root here has no capability: it reads the files of root and of its group, and no others.
          securityContext:
            runAsNonRoot: false
            runAsUser: 0
            runAsGroup: 0
            seccompProfile:
              type: RuntimeDefault
          containers:
            - name: etcdoc
              image: etcdoc:0.8.0
              imagePullPolicy: IfNotPresent
              args:
                - defrag
                - --endpoints=https://127.0.0.1:2379
                - --cacert=/etc/etcd-client/ca.crt
                - --cert=/etc/etcd-client/client.crt
                - --key=/etc/etcd-client/client.key
                - --cluster
                - --auto-disalarm
                # Less than half of the file is in use, or more than 80 % of the quota is taken: then `etcdoc diagnose defrag-plan` advises it,
                # too. Not where less than 5 % of the file would come back.
                - --defrag-rule
                - >-
                  (dbSizeInUse > 100*1024*1024 && dbSizeInUse/dbSize < 0.5)
                  || (dbQuotaUsage > 0.8 && dbSizeFree/dbSize > 0.05)
              # It takes 76 MB with three members, 108 MB with five.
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
              # Three files, each mounted by itself: the directories they lie in hold keys of certificate authorities too.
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
