# Runs a single server. The first startup writes an API key to the volume. From the repository root:
#   docker compose up --wait
#   docker compose exec millrace cat /data/first.key
services:
  millrace:
    image: millrace
    # Docker Hub has no official image of this name.
    pull_policy: build
    build:
      context: ../..
      dockerfile: packaging/container/Dockerfile
      # Set BUILD_FROM=deb in the environment to use the package in artifacts/package instead of compiling.
      args: [BUILD_FROM]
    ports: ["127.0.0.1:8080:8080"]
    volumes:
      - data:/data
      # To serve local:/// sources through signed URLs, uncomment the next two lines (see docs/guides/sources.md).
      # - ./images:/images:ro
    # environment: { IMGPROXY_KEY: …, IMGPROXY_SALT: …, IMGPROXY_LOCAL_FILESYSTEM_ROOT: /images }
    # Behind a reverse proxy, also set Proxies__Trusted__0 to the gateway of the container's network.
    read_only: true
    # Kernels share the font cache.
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]
    mem_limit: 6g
    stop_grace_period: 1m
    restart: unless-stopped
volumes:
  data:
