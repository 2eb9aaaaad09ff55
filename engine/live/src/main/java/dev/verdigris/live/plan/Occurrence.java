package dev.verdigris.live.plan;

import dev.verdigris.sql.Expression;
import java.util.List;

/// One use of a table in a query.
///
/// @param key the columns of its primary key, as they can be read where its source stands
record Occurrence(Catalog.Table table, List<Expression> key) {}
