# A cluster with a node for the page to revoke.
token=$(verdigris init --advertise 127.0.0.1 | cut -d ' ' -f 3)
verdigris join "$token" --name web-3 --advertise 127.0.0.1:8788 --config web-3/config.toml --no-start
