package dev.verdigris.live.plan;

import dev.verdigris.model.SqlValue;
import java.util.List;

/// A plan together with the routing values of one query.
///
/// @param plan shared by all queries of the same template
/// @param routingValues the values that distinguish this query, in the order of the plan's
///     parameters
public record BoundPlan(Plan plan, List<SqlValue> routingValues) {}
