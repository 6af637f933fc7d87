version: v2
modules:
  - path: src/collector/transport/grpc
