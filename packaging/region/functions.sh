# shellcheck shell=sh
# shellcheck disable=SC1091,SC2029,SC2154 # the variables above are meant to expand on this machine

# send HOST [DIRECTORY]: copies HOST/millrace, or another directory, to the host's /etc, for the group of that name.
send() (
  directory=${2:-millrace}
  [ -d "$1/$directory" ] || { echo "send: $PWD/$1/$directory does not exist" >&2; exit 1; }
  tar -C "$1" -c --mode=g+rX "$directory" |
    ssh root@"$1" "tar -x --no-same-owner --no-overwrite-dir -C /etc && chgrp -R $directory /etc/$directory"
)

# configure_database HOST: makes PostgreSQL use the host's certificate, if the region has issued one for it.
configure_database() {
  [ -e region.conf ] || { echo "configure_database: $PWD is not the region's directory" >&2; return 1; }
  [ -d "$1/postgres" ] || return 0
  send "$1" postgres &&
    ssh root@"$1" 'cd / && runuser -u postgres -- psql -q -o /dev/null -v ON_ERROR_STOP=1' <"$1/postgres/tls.sql"
}

# start_roles: after `millrace move --final`, sends the hosts their files and the server's seal, and starts all roles.
start_roles() (
  [ -s secrets/owner.token ] || { echo "start_roles: run 'millrace move --final' first" >&2; exit 1; }
  [ -e .move/marker ] || { echo "start_roles: the server has been used since the final copy; repeat 'millrace move --final'" >&2; exit 1; }
  millrace init region --out . >/dev/null && . ./region.env || exit
  for machine in $millrace; do
    ssh -n root@"$machine" 'command -v millrace' >/dev/null ||
      { echo "start_roles: $machine is unreachable or has no millrace; run 'sh steps.sh prepare' first" >&2; exit 1; }
  done
  # start ROLE HOSTS
  start() {
    for machine in $2; do
      send "$machine" || exit
      if [ "$1" = manage ] || [ "$1" = bill ]; then
        ssh -n root@"$machine" "install -d -o millrace -g millrace -m 750 /var/lib/millrace-$1" || exit
        ssh root@"$machine" "seal=/var/lib/millrace-$1/seal"'
          if [ -e $seal ]; then cmp - $seal; else install -o millrace -g millrace -m 600 /dev/stdin $seal; fi' <secrets/seal || exit
      fi
      ssh -n root@"$machine" "systemctl enable --now millrace-$1" || exit
      echo "$1 on $machine has started"
    done
  }
  start manage "$manage"
  start worker "$worker"
  start edge "$edge"
  start webhooks "$webhooks"
  start bill "$bill"
)

# deploy ROLE…: generates and sends the files of the roles, and restarts one host at a time. Stops at a host that does not recover.
deploy() (
  [ $# != 0 ] || { echo 'deploy: name roles: database, queue, manage, worker, edge, webhooks or bill' >&2; exit 1; }
  # The files and the host lists must be current.
  millrace init region --out . >/dev/null && . ./region.env || exit
  wait_for() {
    tries=0
    until reason=$("$@" 2>&1); do
      tries=$((tries + 1))
      [ $tries -lt 120 ] || { echo "deploy: stopped at $host: $reason" >&2; exit 1; }
      sleep 1
    done
  }
  # restart_all HOSTS SCHEME PORT
  restart_all() {
    for host in $1; do
      send "$host" && ssh -n root@"$host" "systemctl restart millrace-$role" || exit
      wait_for millrace health --server "$2://$host:$3"
      echo "$role on $host is ready"
    done
  }
  for role; do
    case $role in
      database) for host in $database $database_others; do configure_database "$host" || exit; done ;;
      queue)
        for host in $queue; do
          [ -z "$queue_others" ] || wait_for ssh -n root@"$host" 'rabbitmq-queues check_if_node_is_quorum_critical'
          send "$host" rabbitmq && ssh -n root@"$host" 'systemctl restart rabbitmq-server' || exit
          echo "$role on $host is ready"
        done ;;
      manage) restart_all "$manage" "$region_scheme" 9300 ;;
      worker) restart_all "$worker" http 9100 ;;
      edge) restart_all "$edge" http 8080 ;;
      webhooks) restart_all "$webhooks" http 9200 ;;
      bill) restart_all "$bill" http 9400 ;;
      *) echo "deploy: '$role' is not a role" >&2; exit 1 ;;
    esac
  done
)
