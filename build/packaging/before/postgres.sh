# The listener and the user of the page, with a password that psql finds.
echo '127.0.0.1:5470:verdigris:app:correct-horse' >.pgpass
chmod 600 .pgpass
cat >>/etc/verdigris/config.toml <<END
[api.pg]
addr = "127.0.0.1:5470"
[[access.users]]
name = "app"
role = "write"
passwords = ["$(echo correct-horse | verdigris access password)"]
END
systemctl restart verdigris
