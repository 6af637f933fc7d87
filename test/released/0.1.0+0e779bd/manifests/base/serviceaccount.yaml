# An identity without rights: the pods ask the Kubernetes API nothing and get no token.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: etcdoc
  namespace: kube-system
  labels:
    app.kubernetes.io/name: etcdoc
automountServiceAccountToken: false
