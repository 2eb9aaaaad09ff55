<%
let machines = sql(`
SELECT m.app, m.address, m.port, h.routable
FROM machines m JOIN verdigris_hosts h ON h.name = m.host
WHERE h.routable OR h.last_known
ORDER BY m.app, h.routable DESC, m.address, m.port
`);
let apps = #{};
for machine in machines {
    if machine.app !in apps {
        apps[machine.app] = [machine];
    } else if machine.routable == apps[machine.app][0].routable {
        apps[machine.app].push(machine);
    }
}
%>
server {
    listen 8000 default_server;
    return 503;
}
<% for app in apps.keys() { %>
upstream app-<%= app %> {
<% for machine in apps[app] { %>
    server <%= machine.address %>:<%= machine.port %> max_fails=0;
<% } %>
}
server {
    listen 8000;
    server_name <%= app %>.example.com;
    location / {
        proxy_pass http://app-<%= app %>;
        proxy_set_header Host $host;
        proxy_connect_timeout 1s;
    }
}
<% } %>
