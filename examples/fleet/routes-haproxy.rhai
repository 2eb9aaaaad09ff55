<%
let machines = sql(`
SELECT m.host, h.routable,
    CASE WHEN typeof(m.app) = 'text' AND length(m.app) BETWEEN 1 AND 63
        AND trim(m.app, 'abcdefghijklmnopqrstuvwxyz0123456789-') = '' THEN m.app END AS app,
    CASE WHEN length(m.address) <= 45
        AND trim(m.address, '0123456789abcdefABCDEF.:') = '' THEN m.address END AS address,
    CASE WHEN typeof(m.port) = 'integer' THEN m.port END AS port
FROM machines m JOIN verdigris_hosts h
    ON h.name = m.host AND coalesce(h.boot_id = m.boot_id, true)
WHERE h.routable OR h.last_known
ORDER BY m.app, h.routable DESC, m.address, m.port, m.host
`);
let apps = #{};
for machine in machines {
    let server = socket_address(machine.address, machine.port);
    if machine.app == () || server == () { %>
# skipped: <%= [machine.host, machine.app, machine.address, machine.port].to_json() %>
<%  } else if machine.app !in apps {
        apps[machine.app] = #{routable: machine.routable, servers: [server]};
    } else if machine.routable == apps[machine.app].routable {
        apps[machine.app].servers.push(server);
    }
}
%>
frontend apps
    bind :8000
    use_backend app-%[req.hdr(host),field(1,:),lower]
<% for app in apps.keys() { %>
backend app-<%= app %>.example.com
    balance roundrobin
    timeout connect 1s
<% for (server, number) in apps[app].servers { %>
    server machine<%= number %> <%= server %>
<% } %>
<% } %>
