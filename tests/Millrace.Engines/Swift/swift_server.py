"""Runs a small OpenStack Swift cluster for tests, without root, /etc/swift or systemd.

swift_server.py init ROOT PORT PROXY NODE...   writes the rings and configuration files
swift_server.py proxy ROOT                     runs the proxy with the S3 API
swift_server.py node ROOT N                    runs the servers and the container replicator of node N

The proxy listens on PORT, memcached on PORT+1, and the servers of node N on PORT+10*N to PORT+10*N+2.
The access key is "test:tester" and the secret key is "testing".
"""
import logging
import os
import pwd
import sys
import types
from typing import Any, List

SERVERS = ["object", "container", "account"]

# Failover tests cannot wait for Swift's default timeouts. A single node has no replacement, so it keeps the defaults.
FAST_FAILOVER = """node_timeout = 4
recoverable_node_timeout = 2
error_suppression_limit = 2"""

PROXY = """[DEFAULT]
bind_ip = {proxy}
bind_port = {port}
workers = 0
user = {user}
swift_dir = {etc}
log_level = WARNING
log_custom_handlers = swift_to_stderr.handler
[pipeline:main]
pipeline = catch_errors gatekeeper healthcheck cache listing_formats s3api tempauth
  copy slo dlo versioned_writes proxy-server
[app:proxy-server]
use = egg:swift#proxy
account_autocreate = true
conn_timeout = 1
error_suppression_interval = 3
{failover}
[filter:catch_errors]
use = egg:swift#catch_errors
[filter:gatekeeper]
use = egg:swift#gatekeeper
[filter:healthcheck]
use = egg:swift#healthcheck
[filter:cache]
use = egg:swift#memcache
memcache_servers = {proxy}:{cache}
memcache_max_connections = 20
[filter:listing_formats]
use = egg:swift#listing_formats
[filter:s3api]
use = egg:swift#s3api
location = us-east-1
auth_pipeline_check = false
# Billing tests set the clock forward to the end of a month.
allowable_clock_skew = 34560000
[filter:tempauth]
use = egg:swift#tempauth
user_test_tester = testing .admin
[filter:copy]
use = egg:swift#copy
[filter:slo]
use = egg:swift#slo
[filter:dlo]
use = egg:swift#dlo
[filter:versioned_writes]
use = egg:swift#versioned_writes
allow_versioned_writes = true
"""

SERVER = """[DEFAULT]
devices = {root}/node{node}
mount_check = false
bind_ip = {address}
bind_port = {port}
workers = 0
user = {user}
swift_dir = {etc}
log_level = WARNING
log_custom_handlers = swift_to_stderr.handler
[pipeline:main]
pipeline = {server}-server
[app:{server}-server]
use = egg:swift#{server}
# A container update that times out is deferred, and listings omit the object until the update runs.
conn_timeout = 1
container_update_timeout = 10
[container-replicator]
# rsync is not set up, so send even a large difference as rows.
per_diff = 100000
recon_cache_path = {root}/log
"""

COMMON = """[swift-hash]
swift_hash_path_prefix = test
swift_hash_path_suffix = test
[storage-policy:0]
name = standard
default = yes
"""


def write(path: str, text: str) -> None:
    with open(path, "w", encoding="utf-8") as file:
        file.write(text)


def init(root: str, port: int, proxy: str, addresses: List[str]) -> None:
    from swift.common.ring import RingBuilder

    etc = root + "/etc"
    os.makedirs(etc)
    user = pwd.getpwuid(os.getuid()).pw_name
    write(etc + "/swift.conf", COMMON)
    write(etc + "/proxy.conf", PROXY.format(
        port=port, cache=port + 1, proxy=proxy, user=user, etc=etc,
        failover=FAST_FAILOVER if len(addresses) > 1 else ""))
    for offset, server in enumerate(SERVERS):
        builder = RingBuilder(6, len(addresses), 0)
        for node, address in enumerate(addresses, 1):
            where = port + node * 10 + offset
            builder.add_dev(dict(
                id=node - 1, region=1, zone=node, ip=address, port=where, device="d%d" % node, weight=1.0,
                meta="", replication_ip=address, replication_port=where))
            os.makedirs("%s/node%d/d%d" % (root, node, node), exist_ok=True)
            write("%s/%s-%d.conf" % (etc, server, node), SERVER.format(
                root=root, node=node, address=address, port=where, user=user, etc=etc, server=server))
        builder.rebalance()
        builder.get_ring().save("%s/%s.ring.gz" % (etc, server))


def prepare(etc: str) -> None:
    def handler(
        conf: Any, name: str, console: bool, route: str, form: str, logger: logging.Logger, adapted: Any
    ) -> None:
        logger.addHandler(logging.StreamHandler(sys.stderr))

    module = types.ModuleType("swift_to_stderr")
    setattr(module, "handler", handler)
    sys.modules[module.__name__] = module
    from swift.common import storage_policy, utils

    utils.set_swift_dir(etc)
    storage_policy.reload_storage_policies()


def proxy(etc: str) -> None:
    prepare(etc)
    from swift.common.wsgi import run_wsgi

    sys.exit(run_wsgi(etc + "/proxy.conf", "proxy-server", verbose=False))


def node(etc: str, number: str) -> None:
    prepare(etc)
    import eventlet
    import eventlet.wsgi

    eventlet.monkey_patch()
    eventlet.hubs.use_hub(None)
    from configparser import ConfigParser
    from swift.common.utils import readconf
    from swift.common.wsgi import SwiftHttpProtocol, loadapp
    from swift.container.replicator import ContainerReplicator

    def serve(server: str) -> None:
        path = "%s/%s-%s.conf" % (etc, server, number)
        settings = ConfigParser()
        settings.read(path)
        address = (settings["DEFAULT"]["bind_ip"], int(settings["DEFAULT"]["bind_port"]))
        eventlet.wsgi.server(
            eventlet.listen(address, backlog=1024), loadapp(path), open(os.devnull, "w"),
            protocol=SwiftHttpProtocol, max_size=1024)

    # Every 30 seconds, the replicator sends other nodes the listing entries that they missed during an outage.
    replicator = ContainerReplicator(readconf("%s/container-%s.conf" % (etc, number), "container-replicator"))
    for thread in [eventlet.spawn(serve, server) for server in SERVERS] + [eventlet.spawn(replicator.run_forever)]:
        thread.wait()


if __name__ == "__main__":
    verb, folder = sys.argv[1], os.path.abspath(sys.argv[2])
    if verb == "init":
        init(folder, int(sys.argv[3]), sys.argv[4], sys.argv[5:])
    elif verb == "proxy":
        proxy(folder + "/etc")
    elif verb == "node":
        node(folder + "/etc", sys.argv[3])
    else:
        sys.exit(__doc__)
