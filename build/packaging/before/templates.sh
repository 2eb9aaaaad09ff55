# The page's first template, its table with a row, and the nginx that reads what is made of it.
awk '/^```/ { if (wanted) exit; open = !open; wanted = open && $0 == "```"; next } wanted' \
    /docs/guides/templates.md >upstreams.rhai
echo 'CREATE TABLE apps (name TEXT NOT NULL PRIMARY KEY, host TEXT, port INTEGER);' \
    >/etc/verdigris/schema/apps.sql
systemctl reload verdigris
verdigris exec "INSERT INTO apps VALUES ('web', '127.0.0.1', 8001)"
systemctl start nginx
