# The image contains the executable and the C library. It has no shell or package manager, and does not run as root.
#
# You can pin both base images by digest, or pull them from a mirror:
#   docker build -t etcdoc \
#     --build-arg NODE_IMAGE=docker.io/library/node:26-trixie-slim@sha256:... \
#     --build-arg RUNTIME_IMAGE=gcr.io/distroless/base-nossl-debian13:nonroot@sha256:... .
ARG NODE_IMAGE=docker.io/library/node:26-trixie-slim
ARG RUNTIME_IMAGE=gcr.io/distroless/base-nossl-debian13:nonroot

# The build stage runs without emulation. It compiles ahead of time for its own architecture, and cross-compiles for
# another one, which gives an executable that uses more CPU and memory.
FROM --platform=$BUILDPLATFORM $NODE_IMAGE AS build
WORKDIR /src
COPY package.json package-lock.json .npmrc LICENSE ./
COPY patches patches
COPY scripts scripts
RUN npm ci --ignore-scripts && npm exec patch-package
COPY src src
ARG TARGETARCH
# --build-arg BUILD_FLAGS=--no-aot builds without Bun's experimental ahead-of-time compiler.
ARG BUILD_FLAGS
RUN npm run build:binary -- ${TARGETARCH:-host} $BUILD_FLAGS \
  && if [ -d dist/no-aot ]; then cd dist/no-aot; else cd dist; fi \
  && mkdir -p /image/usr/local/bin /image/usr/share/doc/etcdoc \
  && cp etcdoc-linux-* /image/usr/local/bin/etcdoc \
  && cp /src/LICENSE THIRD-PARTY-NOTICES /image/usr/share/doc/etcdoc/

FROM $RUNTIME_IMAGE
COPY --from=build /image/ /
LABEL org.opencontainers.image.title="etcdoc" \
      org.opencontainers.image.description="top for etcd: a live monitor, health check and daemon for etcd clusters" \
      org.opencontainers.image.licenses="Apache-2.0" \
      org.opencontainers.image.version="0.20.0"
# kubectl exec and docker exec pass no locale, and without one the screen falls back to ASCII.
ENV LANG=C.UTF-8
USER 65532:65532
EXPOSE 8080
STOPSIGNAL SIGTERM
ENTRYPOINT ["/usr/local/bin/etcdoc"]
