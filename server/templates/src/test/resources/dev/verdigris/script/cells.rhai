<% for (row, i) in sql("SELECT * FROM kinds") { %>
<%= i %>:<% for cell in row { %> <%= cell.name() %>=<%= cell.value() %><% } %>

<% } %>
<%= hostname() %>