# Builds the server from the source, into an image that holds nothing else. It needs only Docker:
#
#     docker build --tag seesaw .
#     docker run --publish 8080:8080 --publish 8080:8080/udp seesaw
#
# On the internet, add the IPv6 network from `docs/OPERATING.md`, or all IPv6 visitors share one address's limits.
# `deploy/Dockerfile` makes the same image from a finished binary.

FROM docker.io/library/rust:1.95-bookworm AS build
# musl links the server statically, and npm has the tools that make the game small.
RUN apt-get update && apt-get install --yes --no-install-recommends musl-tools npm
WORKDIR /source
COPY . .
RUN target="$(uname -m)-unknown-linux-musl" \
    && rustup target add "$target" \
    && cargo xtask app \
    && SEESAW_APP_IS_BUILT=1 TARGET_CC=musl-gcc \
        cargo build --locked --profile dist --target "$target" --package server --features packed \
    && mv "target/$target/dist/seesaw-server" / \
    && rm -r target \
    && mkdir -p /folders/data

FROM scratch
COPY --from=build --chown=65534:65534 /folders /
COPY --from=build /seesaw-server /seesaw-server
USER 65534:65534
ENV SEESAW_METRICS=0.0.0.0:9464 SEESAW_VOLUME=/data container=oci
EXPOSE 8080 8080/udp 9464
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=5s --timeout=5s --start-period=1m CMD ["/seesaw-server", "health"]
ENTRYPOINT ["/seesaw-server"]
