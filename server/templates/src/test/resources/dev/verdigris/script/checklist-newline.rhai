/* What there is to do */

<% for task in sql("SELECT name, done_at FROM tasks") { %>
[<% if task.done_at.is_null() { %> <% } else { %>X<% } %>] <%= task.name %>
<% } %>
