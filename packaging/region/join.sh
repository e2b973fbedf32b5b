#!/bin/sh
# shellcheck disable=SC1091,SC2154 # region.env defines the host lists and the functions
# Adds a region to an existing installation. Run the steps one by one, or all of them with `sh steps.sh`.
# docs/operate/multiple-regions.md explains the procedure. Requires root SSH access to every host, millrace on this machine,
# an owner's token in MILLRACE_TOKEN, and the package as millrace.deb in this directory.
set -e
cd "$(dirname "$0")"
. ./region.env

# 0. Check that no host belongs to another region
for host in $millrace; do
  ssh root@"$host" 'secret=/etc/millrace/region.secret
    if [ -e /etc/millrace/postgres.password ] || { [ -e $secret ] && ! cmp -s - $secret; }; then
      echo "$(hostname) belongs to another region" >&2; exit 1
    fi' <secrets/region.secret
done

# 1. Install RabbitMQ with its configuration, its certificate and the shared Erlang cookie
for host in $queue; do
  ssh -n root@"$host" 'apt-get update -qq && apt-get install -y -qq rabbitmq-server && systemctl stop rabbitmq-server'
  send "$host" rabbitmq
  ssh root@"$host" 'install -o rabbitmq -g rabbitmq -m 400 /dev/stdin /var/lib/rabbitmq/.erlang.cookie' <secrets/erlang.cookie
  ssh -n root@"$host" 'systemctl start rabbitmq-server'
done

# 2. Form the RabbitMQ cluster, create the user and, on 4.x, set the policy that preserves dead letters
for host in $queue_others; do
  ssh -n root@"$host" "rabbitmqctl stop_app && rabbitmqctl join_cluster rabbit@${queue_first%%.*} && rabbitmqctl start_app"
done
ssh root@"$queue_first" 'rabbitmqctl add_user millrace' <secrets/rabbit.password
ssh -n root@"$queue_first" 'rabbitmqctl set_permissions millrace ".*" ".*" ".*"'
ssh root@"$queue_first" sh <<'END'
case $(rabbitmqctl version) in
  3.*) ;;
  *) rabbitmqctl set_policy --apply-to queues millrace.v1-dead '^millrace\.v1\.dead' '{"delivery-limit": -1}' ;;
esac
END

# 3. Create the region record and save its feed credential
export MILLRACE_MANAGEMENT="${management%%,*}"
regions=$(millrace regions list --json)
if ! echo "$regions" | grep -q '"name"'; then
  echo 'Create a record for the existing region first; see docs/operate/multiple-regions.md.' >&2; false
elif [ ! -s secrets/feed.credential ]; then
  created=$(millrace regions create "$region_name" --url "$region_url" --store "$region_store" ${region_ledger:+--ledger "$region_ledger"} --json)
  echo "$created" | sed -n 's/^ *"credential": "\(.*\)".*/\1/p' >secrets/feed.credential
fi
millrace init region

# 4. Install the Millrace package, settings and secrets on every host that runs a role
for host in $millrace; do
  ssh root@"$host" 'cat >/tmp/millrace.deb' <millrace.deb
  ssh -n root@"$host" 'apt-get update -qq && apt-get install -y -qq /tmp/millrace.deb'
  send "$host"
done

# 5. Start the workers, edges and webhook senders, and wait until an edge is ready
for host in $worker; do ssh -n root@"$host" 'systemctl enable --now millrace-worker'; done
for host in $edge; do ssh -n root@"$host" 'systemctl enable --now millrace-edge'; done
for host in $webhooks; do ssh -n root@"$host" 'systemctl enable --now millrace-webhooks'; done
until millrace health --server "http://$edge_first:8080"; do sleep 1; done
