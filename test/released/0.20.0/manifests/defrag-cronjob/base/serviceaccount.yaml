# The job does not call the Kubernetes API, so this account has no permissions and no token.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: etcdoc-defrag
  namespace: kube-system
  labels:
    app.kubernetes.io/name: etcdoc-defrag
automountServiceAccountToken: false
