# Certificates for the page to revoke.
mkdir old
verdigris tls ca generate
verdigris tls server generate 127.0.0.1 --out old
verdigris tls client generate --out old
