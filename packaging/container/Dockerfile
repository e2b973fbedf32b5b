# Installs the Debian package's files on a minimal Debian. Run ./dev container, or build from the repository root:
#   ./dev package --only deb && docker build -f packaging/container/Dockerfile -t millrace .
ARG BASE=debian:12-slim
FROM ${BASE} AS package
COPY artifacts/package/millrace_*.deb /package/
RUN dpkg -x "$(ls -t /package/millrace_*_"$(dpkg --print-architecture)".deb | head -n 1)" /unpacked

FROM ${BASE}
RUN apt-get update \
 && apt-get install -y --no-install-recommends \
      ca-certificates fontconfig-config fonts-dejavu-core fonts-wqy-microhei \
      libgcc-s1 libseccomp2 libssl3 libstdc++6 zlib1g \
 && rm -rf /var/lib/apt/lists/* \
 && useradd --uid 10001 --user-group --no-create-home --shell /usr/sbin/nologin millrace \
 && install -d -o millrace -g millrace -m 750 /data
COPY --from=package /unpacked/usr/lib/millrace /usr/lib/millrace
COPY --from=package /unpacked/usr/share/doc/millrace /usr/share/doc/millrace
RUN ln -s ../lib/millrace/millrace /usr/bin/millrace
USER 10001:10001
EXPOSE 8080
VOLUME /data
# Only /data is written to, so the root file system can be read-only.
ENV DOTNET_EnableDiagnostics=0
HEALTHCHECK --interval=10s --timeout=5s --start-period=60s CMD ["millrace", "health"]
ENTRYPOINT ["millrace"]
CMD ["serve", "--urls", "http://0.0.0.0:8080", "--data", "/data", "--log", "json"]
