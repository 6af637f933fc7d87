apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: etcdoc
  namespace: kube-system
spec:
  template:
    spec:
      # The SELinux type of RKE2's API server, which can read the certificates and the pod logs.
      securityContext:
        seLinuxOptions:
          type: rke2_service_t
      containers:
        - name: etcdoc
          volumeMounts:
            - name: pod-logs
              mountPath: /var/log/pods
              readOnly: true
      volumes:
        - name: etcd-ca
          hostPath:
            path: /var/lib/rancher/rke2/server/tls/etcd/server-ca.crt
            type: File
        - name: etcd-client-cert
          hostPath:
            path: /var/lib/rancher/rke2/server/tls/etcd/client.crt
            type: File
        - name: etcd-client-key
          hostPath:
            path: /var/lib/rancher/rke2/server/tls/etcd/client.key
            type: File
        # etcd's log says why it exits. Its directory is named after the pod's UID, which changes with the manifest, so
        # the logs of all pods are mounted. The kubelet creates this path. If you set its podLogsDir, use that instead.
        - name: pod-logs
          hostPath:
            path: /var/log/pods
            type: Directory
