# An identity without rights: the pod asks the Kubernetes API nothing and gets no token.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: etcdoc-defrag
  namespace: kube-system
  labels:
    app.kubernetes.io/name: etcdoc-defrag
automountServiceAccountToken: false
