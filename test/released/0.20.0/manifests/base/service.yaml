# Prometheus discovers each pod through this headless Service, including pods that are not ready.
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
