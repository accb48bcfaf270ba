#!/usr/bin/env bash
# Checks that the server in this container is ready. The official images have no HTTP client, only bash and openssl.
set -u
port=${LOCKACTORS_HTTP__PORT:-8080}

ask() {
  printf 'GET /health/ready HTTP/1.0\r\nHost: localhost\r\n\r\n'
}

is_ready() {
  local status
  read -r _ status _ && [[ $status == 200 ]]
}

plain() {
  exec 3<>"/dev/tcp/127.0.0.1/$port" && ask >&3 && is_ready <&3
}

# The certificate is not verified, because the connection stays inside the container.
encrypted() {
  ask | openssl s_client -quiet -connect "127.0.0.1:$port" 2>/dev/null | is_ready
}

plain 2>/dev/null || encrypted
