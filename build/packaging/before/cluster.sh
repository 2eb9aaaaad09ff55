# A cluster of two nodes, both on this host.
mkdir other
cat >other.toml <<END
db = { path = "/root/other/state.db", schema_paths = ["/etc/verdigris/schema"] }
api = { bind_addr = "127.0.0.1:8081" }
admin = { uds_path = "/root/other/admin.sock" }
gossip = { bind_addr = "127.0.0.1:8788", bootstrap = ["127.0.0.1:8787"], plaintext = true }
END
systemd-run --quiet --service-type=notify --unit=other verdigris agent --config /root/other.toml
sed -i 's/^plaintext = true/&\nbootstrap = ["127.0.0.1:8788"]/' /etc/verdigris/config.toml
