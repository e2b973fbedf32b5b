"""Runs real proxies in front of a deployment."""

import ssl
import subprocess
from collections.abc import Iterator, Mapping
from contextlib import contextmanager
from pathlib import Path
from tempfile import mkdtemp

from .client import Api
from .model import ROOT, eventually, require, run
from .runtime import Runtime

CADDYFILE = ROOT / "packaging/proxy/Caddyfile"
PORT = 8444

# The annotations of ingress-nginx, each with its directive and the controller's default.
NGINX_SETTINGS = {
    "proxy-body-size": ("client_max_body_size", "1m"),
    "proxy-request-buffering": ("proxy_request_buffering", "on"),
    "proxy-read-timeout": ("proxy_read_timeout", "60"),
    "proxy-buffer-size": ("proxy_buffer_size", "4k"),
}


@contextmanager
def ingress_nginx(runtime: Runtime, annotations: Mapping[str, str], backend: Api) -> Iterator[Api]:
    """Runs nginx with the limits that ingress-nginx derives from an Ingress's annotations."""
    directory = Path(mkdtemp(dir=runtime.directory / "data"))
    directives = [f"{kind}_temp_path {kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi")] + [
        f"{directive} {annotations.get(f'nginx.ingress.kubernetes.io/{name}', default)};"
        for name, (directive, default) in NGINX_SETTINGS.items()]
    (directory / "nginx.conf").write_text(f"""
        daemon off; master_process off; pid nginx.pid; events {{}}
        http {{
            access_log off; proxy_http_version 1.1; {" ".join(directives)}
            server {{ listen 127.0.0.1:{PORT}; location / {{ proxy_pass http://{backend.address}; }} }}
        }}""")
    with serve(runtime, directory, "nginx", "-p", str(directory), "-c", "nginx.conf", "-e", "stderr"):
        yield Api(f"127.0.0.1:{PORT}", backend.token)


@contextmanager
def caddy(runtime: Runtime, caddyfile: str, key: str) -> Iterator[Api]:
    """Runs the text of the packaged Caddy file, with other addresses and a new certificate."""
    directory = Path(mkdtemp(dir=runtime.directory / "data"))
    run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-subj", "/CN=localhost", "-addext",
        "subjectAltName=DNS:localhost", "-keyout", "proxy.key", "-out", "proxy.pem", directory=directory)
    edges = {edge: runtime.addresses[edge] for edge in ("edge-1", "edge-2")}
    for old, new in {"images.example.com": f"localhost:{PORT}", "/etc/ssl/millrace": ".", **edges}.items():
        caddyfile = caddyfile.replace(old, new)
    options = f"admin off\nauto_https off\nocsp_stapling off\nlocal_certs\nskip_install_trust\nhttps_port {PORT}\n"
    (directory / "Caddyfile").write_text(caddyfile.replace("\ton_demand_tls", options + "\ton_demand_tls"))
    with serve(runtime, directory, "caddy", "run"):
        yield Api(f"127.0.0.1:{PORT}", key, ssl.create_default_context(cafile=directory / "proxy.pem"))


@contextmanager
def serve(runtime: Runtime, directory: Path, *command: str) -> Iterator[None]:
    environment = {**runtime.programs.environment, "HOME": str(directory)}
    with (runtime.directory / "logs" / command[0]).open("ab") as log, subprocess.Popen(
            command, env=environment, cwd=directory, stdout=log, stderr=log) as process:
        try:
            eventually(lambda: require(run("ss", "-Hltn", f"sport = {PORT}"), f"{command[0]} is not listening"),
                       lambda: require(process.poll() is None, f"{command[0]} has exited"))
            yield
        finally:
            process.kill()
