package dev.verdigris.live.plan;

import dev.verdigris.model.SqlValue;
import java.util.List;

/// The plan for one query.
///
/// @param plan the same for all queries of one shape
/// @param routes what tells this one apart from them, in the order of the plan's parameters
public record Planned(Plan plan, List<SqlValue> routes) {}
