package dev.verdigris.live.plan;

import dev.verdigris.sql.Expression;
import java.util.List;

/// One use of a table in a query.
///
/// @param key its primary key columns, as expressions that are valid where its source appears
record TableOccurrence(Catalog.Table table, List<Expression> key) {}
