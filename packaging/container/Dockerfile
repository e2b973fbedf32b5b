# Installs the Debian package's files on a minimal Debian. Run ./dev container, or build from the repository root:
#   ./dev package --only deb && docker build -f packaging/container/Dockerfile -t millrace .
# Add --target imgproxy for an image that replaces imgproxy's, and --build-arg HEIC=true or VIDEO=true (docs/install.md).
ARG BASE=debian:12-slim
FROM ${BASE} AS package
COPY artifacts/package/millrace_*.deb /package/
RUN dpkg -x "$(ls -t /package/millrace_*_"$(dpkg --print-architecture)".deb | head -n 1)" /unpacked

FROM ${BASE} AS runtime
# The alternatives cover Debian 12 and 13. The Liberation fonts have the metrics of Arial, Times New Roman and Courier.
RUN apt-get update \
 && apt-get satisfy -y --no-install-recommends \
      'ca-certificates, libgcc-s1, libseccomp2, libssl3t64 | libssl3, libstdc++6, zlib1g, libjxl0.11 | libjxl0.7' \
      'libaom3, libdav1d7 | libdav1d6, libdeflate0, libwebp7' \
      'fontconfig-config, fonts-dejavu-core, fonts-liberation, fonts-wqy-microhei' \
 && rm -rf /var/lib/apt/lists/* \
 && useradd --uid 10001 --user-group --no-create-home --shell /usr/sbin/nologin millrace \
 && install -d -o millrace -g millrace -m 750 /data
# HEIC is optional because its codec, HEVC, is covered by patents, and the encoder is licensed under the GPL.
ARG HEIC=false
RUN case "$HEIC" in \
      false) ;; \
      true) apt-get update \
         && apt-get satisfy -y --no-install-recommends \
              'libheif1, libheif-plugin-libde265 | libheif1 (<< 1.16), libheif-plugin-x265 | libheif1 (<< 1.16)' \
         && rm -rf /var/lib/apt/lists/* ;; \
      *) echo "The build argument HEIC must be true or false, not '$HEIC'." >&2; exit 1 ;; \
    esac
# Video is optional because some of FFmpeg's codecs are covered by patents, and Debian's build is licensed under the GPL.
ARG VIDEO=false
RUN case "$VIDEO" in \
      false) ;; \
      true) apt-get update \
         && apt-get satisfy -y --no-install-recommends 'libavformat61 | libavformat59, libswscale8 | libswscale6' \
         && rm -rf /var/lib/apt/lists/* ;; \
      *) echo "The build argument VIDEO must be true or false, not '$VIDEO'." >&2; exit 1 ;; \
    esac
COPY --from=package /unpacked/usr/lib/millrace /usr/lib/millrace
COPY --from=package /unpacked/usr/share/doc/millrace /usr/share/doc/millrace
RUN ln -s ../lib/millrace/millrace ../lib/millrace/imgproxy /usr/bin/
USER 10001:10001
EXPOSE 8080
# The runtime would otherwise create files in /tmp, which may be read-only.
ENV DOTNET_EnableDiagnostics=0

FROM runtime AS imgproxy
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["imgproxy", "health"]
CMD ["imgproxy"]

# The last stage is the default target.
FROM runtime AS millrace
# Only /data is written to, so the root file system can be read-only.
VOLUME /data
# The address is a variable because --urls would take precedence over the user's IMGPROXY_BIND.
ENV IMGPROXY_BIND=0.0.0.0:8080
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["millrace", "health"]
ENTRYPOINT ["millrace"]
CMD ["serve", "--data", "/data", "--log", "json"]
