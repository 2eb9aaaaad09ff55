<%= sql("SELECT * FROM kinds;").to_json() %>
<%= sql("SELECT * FROM kinds;").to_json(#{row_values_as_array: true}) %>