/// Decides when a constraint's action, such as `ON DELETE CASCADE` or `ON CONFLICT REPLACE`, follows a
/// merge. The packages `conflicts` and `references` find the violations.
///
/// Start with `ConcurrencyEvidence`, then read `ActionPlanner`. Every object is confined to the thread
/// that owns its connection. See `docs/design/constraints.md#actions`.
@NullMarked
package dev.verdigris.crr.actions;

import org.jspecify.annotations.NullMarked;
