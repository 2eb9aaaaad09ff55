<% for service in sql("SELECT DISTINCT name FROM service WHERE healthy ORDER BY name") { %>
upstream <%= service.name %> {
<% for server in sql("SELECT host, port FROM service WHERE healthy AND name = ? ORDER BY host", [service.name]) { %>
    server <%= server.host %>:<%= server.port %>;
<% } %>
}
<% } %>
