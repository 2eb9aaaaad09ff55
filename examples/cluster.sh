# Shell functions for the examples. Set $example to the example's directory before sourcing this file.

verdigris=${VERDIGRIS:-$example/../../verdigris}
# In a checkout, the first call builds Verdigris.
"$verdigris" --version >/dev/null

data=$(mktemp -d)
pids=

stop_cluster() {
    # shellcheck disable=SC2086 # $pids is a list.
    [ -z "$pids" ] || kill $pids 2>/dev/null || true
    wait
    rm -rf "$data"
}
trap stop_cluster EXIT
trap 'exit 130' INT TERM HUP

# on NODE ARGUMENT...: runs a verdigris command against node a or b.
on() (
    cd "$data/$1"
    shift
    "$verdigris" --admin-path verdigris-data/admin.sock "$@"
)

# sql NODE SQL: runs statements in one transaction.
sql() {
    "$verdigris" exec --api-addr "$(address "$1" api)" "$2" >/dev/null
}

# query NODE SQL: prints the result as a table.
query() {
    "$verdigris" query --api-addr "$(address "$1" api)" --format table "$2"
}

# address NODE api|gossip: prints an address from the node's saved status.
address() {
    tr -d ' \n["' <"$data/$1/status.json" | sed "s/.*$2:\([0-9.:]*\).*/\1/"
}

# wait_until COMMAND...: retries the command until it succeeds. Fails if a node has exited.
wait_until() {
    attempts=0
    until "$@" >/dev/null 2>&1; do
        attempts=$((attempts + 1))
        for pid in $pids; do
            kill -0 "$pid" 2>/dev/null || attempts=failed
        done
        if [ "$attempts" = failed ] || [ "$attempts" -ge 240 ]; then
            echo "Gave up waiting for: $*" >&2
            tail -n 5 "$data"/*/log >&2
            exit 1
        fi
        sleep 0.5
    done
}

# start_node NODE PORT [PEER]: starts a node with the example's schema. Port 0 picks a free port.
start_node() {
    mkdir -p "$data/$1/schema"
    cp "$example/schema.sql" "$data/$1/schema"
    (
        cd "$data/$1"
        export VERDIGRIS__GOSSIP__BIND_ADDR=127.0.0.1:0
        [ -z "${3:-}" ] || export VERDIGRIS__GOSSIP__BOOTSTRAP="$3"
        exec "$verdigris" agent --dev --api-addr "127.0.0.1:$2" >log 2>&1
    ) &
    pids="$pids $!"
    wait_until test -S "$data/$1/verdigris-data/admin.sock"
    wait_until on "$1" status
    on "$1" status >"$data/$1/status.json"
}

has_peer() {
    curl -s "http://$(address "$1" api)/v1/health" | grep -q '"members":1'
}

# start_cluster [PORT_A PORT_B]: starts nodes a and b, and waits until they are connected.
start_cluster() {
    start_node a "${1:-0}"
    start_node b "${2:-0}" "$(address a gossip)"
    wait_until has_peer a
}

# Succeeds if both nodes have the same rows.
converged() {
    digest=$(on a db digest) && [ "$digest" = "$(on b db digest)" ]
}
