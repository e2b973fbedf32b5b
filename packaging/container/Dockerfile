# Builds Millrace and installs it on a minimal Debian. From the repository root:
#   docker build -f packaging/container/Dockerfile -t millrace .
# docs/install.md describes the build arguments and the target imgproxy.
ARG BASE=debian:13-slim
ARG SDK=mcr.microsoft.com/dotnet/sdk:11.0
# The stage that provides the files: "source" compiles them, and "deb" unpacks the newest package in artifacts/package.
# Buildah 1.28 ignores this default when it selects the stages, so pass the argument there.
ARG BUILD_FROM=source

FROM ${SDK} AS sdk

# The SDK's image can have a newer glibc than BASE, so a kernel that is linked there might not start.
FROM ${BASE} AS source
RUN apt-get update \
 && apt-get install -y --no-install-recommends \
      binutils ca-certificates curl gcc libc6-dev mkdocs mkdocs-material npm python3 python3-pymdownx xz-utils zlib1g-dev \
 && rm -rf /var/lib/apt/lists/*
COPY --from=sdk /usr/share/dotnet /usr/share/dotnet
COPY . /source
RUN cd /source \
 && PATH="/usr/share/dotnet:$PATH" DOTNET_SYSTEM_GLOBALIZATION_INVARIANT=1 ./dev package --only files \
 && mv artifacts/package-root/* /unpacked \
 && rm -rf artifacts ~/.nuget ~/.local/share/NuGet

FROM ${BASE} AS deb
COPY artifacts/package/millrace_*.deb /package/
RUN dpkg -x "$(ls -t /package/millrace_*_"$(dpkg --print-architecture)".deb | head -n 1)" /unpacked

FROM ${BUILD_FROM} AS package

FROM package AS imgproxy-package
COPY packaging/container/imgproxy-omits /
RUN cd /unpacked/usr/lib/millrace && rm -r $(grep -v '^#' /imgproxy-omits)

FROM ${BASE} AS runtime
# The Liberation fonts have the metrics of Arial, Times New Roman and Courier.
RUN apt-get update \
 && apt-get satisfy -y --no-install-recommends \
      'ca-certificates, libgcc-s1, libseccomp2, libssl3t64, libstdc++6, zlib1g, libjxl0.11' \
      'libaom3, libdav1d7, libdeflate0, libwebp7' \
      'fontconfig-config, fonts-dejavu-core, fonts-liberation, fonts-noto-core, fonts-noto-cjk, fonts-noto-color-emoji, libthai0' \
 && rm -rf /var/lib/apt/lists/* \
 && useradd --uid 10001 --user-group --no-create-home --shell /usr/sbin/nologin millrace \
 && install -d -o millrace -g millrace -m 750 /data
# HEIC is optional because its codec, HEVC, is covered by patents, and the encoder is licensed under the GPL.
ARG HEIC=false
RUN case "$HEIC" in \
      false) ;; \
      true) apt-get update \
         && apt-get satisfy -y --no-install-recommends 'libheif1, libheif-plugin-libde265, libheif-plugin-x265' \
         && rm -rf /var/lib/apt/lists/* ;; \
      *) echo "The build argument HEIC must be true or false, not '$HEIC'." >&2; exit 1 ;; \
    esac
# Video is optional because some of FFmpeg's codecs are covered by patents, and Debian's build is licensed under the GPL.
ARG VIDEO=false
RUN case "$VIDEO" in \
      false) ;; \
      true) apt-get update \
         && apt-get satisfy -y --no-install-recommends 'libavformat61, libswscale8' \
         && rm -rf /var/lib/apt/lists/* ;; \
      *) echo "The build argument VIDEO must be true or false, not '$VIDEO'." >&2; exit 1 ;; \
    esac
RUN ln -s ../lib/millrace/millrace ../lib/millrace/imgproxy /usr/bin/
USER 10001:10001
EXPOSE 8080
# The runtime would otherwise create files in /tmp, which may be read-only.
ENV DOTNET_EnableDiagnostics=0

FROM runtime AS imgproxy
COPY --from=imgproxy-package /unpacked/usr/lib/millrace /usr/lib/millrace
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["imgproxy", "health"]
CMD ["imgproxy"]

# The last stage is the default target.
FROM runtime AS millrace
COPY --from=package /unpacked/usr/lib/millrace /usr/lib/millrace
COPY --from=package /unpacked/usr/share/doc/millrace /usr/share/doc/millrace
# Only /data is written to, so the root file system can be read-only.
VOLUME /data
# The address is a variable because --urls would take precedence over the user's IMGPROXY_BIND.
ENV IMGPROXY_BIND=0.0.0.0:8080
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["millrace", "health"]
ENTRYPOINT ["millrace"]
CMD ["serve", "--data", "/data", "--log", "json"]
