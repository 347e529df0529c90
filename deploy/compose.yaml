# Seesaw on the internet. The server obtains its own certificate, answers STUN and relays.
#
#     echo DOMAIN=games.example > deploy/.env
#
# To start, and for each new version:
#
#     cargo xtask dist
#     docker compose --file deploy/compose.yaml up --build --detach --remove-orphans
#
# Instead of running `cargo xtask dist`, you can copy `seesaw-server` from a release's archive into this folder.
#
# The domain's A and AAAA records must lead to this machine, and its ports below must be open.
name: seesaw

services:
  server:
    # With `BUILD_FROM=..` in `.env`, Docker compiles the server, and you can leave out `cargo xtask dist`.
    build: ${BUILD_FROM:-.}
    restart: unless-stopped
    # Docker's default driver never deletes a log.
    logging: { driver: local }
    ports: ["80:80", "443:443", "443:443/udp"]
    # Each variable that `seesaw-server --help` names can be set in `.env`. Three of them have a short name too.
    env_file: [{ path: .env, required: false }]
    environment:
      # The last fallback is deliberately invalid, so that the server's error shows it as a hint. With `:?` instead,
      # Compose would require DOMAIN even if SEESAW_DOMAIN is set.
      SEESAW_DOMAIN: ${SEESAW_DOMAIN:-${DOMAIN:-set DOMAIN in .env to the name that players open}}
      SEESAW_STATE: ${SEESAW_STATE:-/counts}
      # An empty value switches the world counter off.
      SEESAW_STORE: ${STORE-${SEESAW_STORE-/counts/counter}}
      # `/counts/rooms` keeps the rooms of applications.
      SEESAW_KEEP_ROOMS: ${KEEP_ROOMS:-${SEESAW_KEEP_ROOMS-}}
    volumes: ["counts:/counts"]
    # Run as root, who owns a new volume. The only capability left is to listen on ports below 1024.
    user: "0:0"
    read_only: true
    cap_drop: [ALL]
    cap_add: [NET_BIND_SERVICE]
    security_opt: ["no-new-privileges:true"]
    # Each client is an open file.
    ulimits:
      nofile: 65536
    networks: [front]

volumes:
  counts:

networks:
  front:
    # Without IPv6 here, Docker would give all players with IPv6 one address. It needs Docker 27.
    enable_ipv6: true
    ipam:
      config: [{ subnet: 172.28.0.0/24 }, { subnet: "fd6b:2c94:e1a7::/64" }]
