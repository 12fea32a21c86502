"""nginx on this machine, with TLS and the configuration of docs/serving.md."""

import re
import socket
import ssl
import subprocess
import time
from collections.abc import Iterator
from contextlib import contextmanager
from pathlib import Path
from typing import NamedTuple

from app.base.storage.paths import get_shipped_manual
from tests.conftest import find_program

TRUSTING = {"ignore_https_errors": True}
"""For a browser, which doesn't know the certificate."""


class Proxy(NamedTuple):
    url: str
    certificate: Path
    options: tuple[str, ...]
    """Those of a ``serve`` behind it."""

    @property
    def tls(self) -> ssl.SSLContext:
        return ssl.create_default_context(cafile=self.certificate)


def write_configuration(folder: Path, outer_port: int, inner_port: int) -> Path:
    manual = (get_shipped_manual() / "serving.md").read_text(encoding="utf-8")
    server = re.search(r"```nginx\n(.+?)```", manual, re.DOTALL)[1]
    server = server.replace(":8000", f":{inner_port}").replace("listen 443", f"listen 127.0.0.1:{outer_port}")
    server = server.replace("/etc/ssl", str(folder))
    buffers = "".join(f"{kind}_temp_path {kind};" for kind in ("client_body", "proxy", "fastcgi", "uwsgi", "scgi"))
    path = folder / "nginx.conf"
    path.write_text(
        f"daemon off; master_process off; pid pid; events {{}} http {{ access_log off; {buffers} {server} }}"
    )
    return path


@contextmanager
def run_nginx(folder: Path) -> Iterator[Proxy]:
    nginx = find_program("nginx", "/usr/sbin/nginx")
    request = "req -x509 -nodes -subj /CN=localhost -addext subjectAltName=DNS:localhost -out school.pem"
    key = "-newkey ec -pkeyopt ec_paramgen_curve:P-256 -keyout school.key"  # quicker handshakes than RSA
    subprocess.run(
        [find_program("openssl"), *request.split(), *key.split()], cwd=folder, check=True, capture_output=True
    )
    with socket.create_server(("127.0.0.1", 0)) as outer, socket.create_server(("127.0.0.1", 0)) as inner:
        outer_port = outer.getsockname()[1]
        inner_port = inner.getsockname()[1]
    url = f"https://localhost:{outer_port}/chainroom"
    options = ("--port", str(inner_port), "--public-url", url, "--proxy", "127.0.0.1")
    configuration = write_configuration(folder, outer_port, inner_port)
    with subprocess.Popen([nginx, "-p", folder, "-e", "stderr", "-c", configuration]) as process:
        try:
            while not (folder / "pid").exists():
                assert process.poll() is None
                time.sleep(0.05)
            yield Proxy(url, folder / "school.pem", options)
        finally:
            process.kill()
