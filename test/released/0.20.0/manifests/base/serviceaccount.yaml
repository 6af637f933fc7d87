# The pods do not call the Kubernetes API, so this account has no permissions and no token.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: etcdoc
  namespace: kube-system
  labels:
    app.kubernetes.io/name: etcdoc
automountServiceAccountToken: false
