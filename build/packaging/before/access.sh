# A user who shows a certificate, at a listener with TLS on a host that has a name.
echo '127.0.0.1 db.example' >>/etc/hosts
mkdir server && cd server
verdigris tls ca generate
verdigris tls server generate 127.0.0.1 --dns db.example
cd
verdigris tls ca generate
verdigris tls client generate --name app.example
cp -r server ca_cert.pem /var/lib/verdigris
chown -R verdigris /var/lib/verdigris
cat >>/etc/verdigris/config.toml <<END
[api.pg]
addr = "127.0.0.1:5432"
[api.pg.tls]
cert_file = "/var/lib/verdigris/server/server_cert.pem"
key_file = "/var/lib/verdigris/server/server_key.pem"
ca_file = "/var/lib/verdigris/ca_cert.pem"
[[access.users]]
name = "app"
role = "write"
certificates = ["app.example"]
END
systemctl restart verdigris
