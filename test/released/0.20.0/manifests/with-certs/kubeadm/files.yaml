apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: etcdoc
  namespace: kube-system
spec:
  template:
    spec:
      containers:
        - name: etcdoc
          volumeMounts:
            - name: pod-logs
              mountPath: /var/log/pods
              readOnly: true
      volumes:
        - name: etcd-ca
          hostPath:
            path: /etc/kubernetes/pki/etcd/ca.crt
            type: File
        - name: etcd-client-cert
          hostPath:
            path: /etc/kubernetes/pki/etcd/healthcheck-client.crt
            type: File
        - name: etcd-client-key
          hostPath:
            path: /etc/kubernetes/pki/etcd/healthcheck-client.key
            type: File
        # etcd's log says why it exits. Its directory is named after the pod's UID, which changes with the manifest, so
        # the logs of all pods are mounted. The kubelet creates this path. If you set its podLogsDir, use that instead.
        - name: pod-logs
          hostPath:
            path: /var/log/pods
            type: Directory
