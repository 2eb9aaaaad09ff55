# Certificates for the page to revoke.
mkdir old
verdigris tls ca generate
verdigris tls server generate 127.0.0.1 --out old
verdigris tls client generate --out old
# A cluster with a node for the page to revoke.
token=$(verdigris init --advertise 127.0.0.1 | cut -d ' ' -f 3)
verdigris join "$token" --name web-3 --advertise 127.0.0.1:8788 --config web-3/config.toml --no-start
