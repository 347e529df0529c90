# The server in an image that holds nothing else. `cargo xtask dist` builds the static binary, with
# the app inside it, and puts it beside this file:
#
#     cargo xtask dist
#     docker build --tag seesaw deploy
#     docker network create --ipv6 --subnet fd6b:2c94:e1a7:1::/64 seesaw
#     docker run --network seesaw --publish 8080:8080 --publish 8080:8080/udp \
#         --volume seesaw:/data --env SEESAW_STORE=/data/counter seesaw
#
# Without that network, or before Docker 27, all IPv6 visitors share one address's limits.
# The image has no shell. `docker run seesaw --help` lists the options; each has a variable too.

# Without a shell, only WORKDIR can make an empty folder, and only COPY can give it an owner.
FROM scratch AS copied
WORKDIR /folders/data
COPY seesaw-server /

# A downloaded binary may have lost its execute permission. BuildKit can restore it while copying, but the classic
# builder rejects the option. So ONBUILD defers the step until another stage builds on this one. The next stage does
# so only under BuildKit, which sets BUILDPLATFORM.
FROM copied AS copied-executable
ONBUILD COPY --chmod=0755 seesaw-server /

FROM copied${BUILDPLATFORM:+-executable} AS files

FROM scratch
# A new volume takes the owner of the folder on which it is mounted.
COPY --from=files --chown=65534:65534 /folders /
COPY --from=files /seesaw-server /seesaw-server
# Run as the user `nobody`, because the server needs no privileges.
# It writes only where SEESAW_STORE, SEESAW_KEEP_ROOMS and SEESAW_STATE say.
USER 65534:65534
ENV SEESAW_METRICS=0.0.0.0:9464 SEESAW_VOLUME=/data container=oci
EXPOSE 8080 8080/udp 9464
STOPSIGNAL SIGTERM
HEALTHCHECK --interval=5s --timeout=5s --start-period=1m CMD ["/seesaw-server", "health"]
ENTRYPOINT ["/seesaw-server"]
