version: v2
clean: true
inputs:
  - directory: src/collector/transport/grpc
plugins:
  - local: protoc-gen-es
    out: src/collector/transport/grpc/gen
    opt:
      - target=ts
      - import_extension=ts
