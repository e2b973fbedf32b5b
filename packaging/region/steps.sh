#!/bin/sh
# shellcheck disable=SC1091,SC2154 # region.env defines the host lists and the functions
# Sets up a region on fresh Debian or Ubuntu hosts and converts a test image. Run the steps one by one, or all of them with
# `sh region/steps.sh`. See docs/operate/regions.md. Requires root SSH access to every host, millrace on this
# machine, and two files in this directory: the package as millrace.deb and a test image as photo.jpg.
set -e
cd "$(dirname "$0")"
. ./region.env

# 0. Check that no host has the seal file of another installation
for host in $manage $bill; do
  ssh root@"$host" 'new=$(cat); for seal in /var/lib/millrace-*/seal; do
    [ ! -e "$seal" ] || [ "$(cat "$seal")" = "$new" ] || { echo "$seal belongs to another installation; use init region --join" >&2; exit 1; }
  done' <secrets/seal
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

# 3. Install PostgreSQL, create the role and database, allow remote connections, and turn on TLS
ssh -n root@"$database" 'apt-get update -qq && apt-get install -y -qq postgresql'
ssh root@"$database" 'cd / && runuser -u postgres -- psql -q -v ON_ERROR_STOP=1' <secrets/postgres.sql
ssh root@"$database" sh <<'END'
cd /
echo 'host millrace millrace all scram-sha-256' >>"$(runuser -u postgres -- psql -Atc 'SHOW hba_file')"
systemctl restart postgresql
END
configure_database "$database"

# 4. Install the Millrace package, settings and secrets on every host that runs a role
for host in $millrace; do
  ssh root@"$host" 'cat >/tmp/millrace.deb' <millrace.deb
  ssh -n root@"$host" 'apt-get update -qq && apt-get install -y -qq /tmp/millrace.deb'
  send "$host"
done

# With the argument "prepare", the region stays empty for `millrace move` (docs/operate/move-to-a-region.md).
[ "${1:-}" != prepare ] || exit 0

# 5. Start management with the same seal file on every replica, and fetch the owner's token
for host in $manage; do
  ssh -n root@"$host" 'install -d -o millrace -g millrace -m 750 /var/lib/millrace-manage'
  ssh root@"$host" 'seal=/var/lib/millrace-manage/seal
    if [ -e $seal ]; then cmp - $seal; else install -o millrace -g millrace -m 600 /dev/stdin $seal; fi' <secrets/seal
  ssh -n root@"$host" 'systemctl enable --now millrace-manage'
done
ssh -n root@"$manage_first" 'cat /var/lib/millrace-manage/first-owner.token' >secrets/owner.token
ssh -n root@"$manage_first" 'rm /var/lib/millrace-manage/first-owner.token'

# 6. Create a plan, a tenant and a key
MILLRACE_MANAGEMENT=${management%%,*} MILLRACE_TOKEN=$(cat secrets/owner.token)
export MILLRACE_MANAGEMENT MILLRACE_TOKEN
millrace plans put standard standard.json
tenant=$(millrace tenants create --name first --plan standard --json | sed -n 's/^ *"id": "\(.*\)".*/\1/p')
millrace keys create "$tenant" --json | sed -n 's/^ *"key": "\(.*\)".*/\1/p' >secrets/first.key

# 7. Start the workers, edges, webhook senders and billing
for host in $worker; do ssh -n root@"$host" 'systemctl enable --now millrace-worker'; done
for host in $edge; do ssh -n root@"$host" 'systemctl enable --now millrace-edge'; done
for host in $webhooks; do ssh -n root@"$host" 'systemctl enable --now millrace-webhooks'; done
for host in $bill; do
  ssh -n root@"$host" 'install -d -o millrace -g millrace -m 750 /var/lib/millrace-bill'
  ssh root@"$host" 'seal=/var/lib/millrace-bill/seal
    if [ -e $seal ]; then cmp - $seal; else install -o millrace -g millrace -m 600 /dev/stdin $seal; fi' <secrets/seal
  ssh -n root@"$host" 'systemctl enable --now millrace-bill'
done

# 8. Wait until an edge is ready, then convert an image
until millrace health --server "http://$edge_first:8080"; do sleep 1; done
curl -sS --fail-with-body -H "Authorization: Bearer $(cat secrets/first.key)" --data-binary @photo.jpg \
  "http://$edge_first:8080/v1/images:convert?width=300&format=webp" -o first.webp
