apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: etcdoc
  namespace: kube-system
spec:
  template:
    spec:
      # The key is root's, mode 0600, and a container cannot be given one file of another owner. Root here has no capability: not
      # even DAC_OVERRIDE, so it reads the files that belong to root and to its group, and none of others.
      securityContext:
        runAsNonRoot: false
        runAsUser: 0
        runAsGroup: 0
      containers:
        - name: etcdoc
          # Three files, each mounted by itself: the directories they lie in hold keys of certificate authorities too. A file that
          # is replaced by a new one of the same name is seen after a restart (kubectl rollout restart); one that is written
          # again in place, at once.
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
