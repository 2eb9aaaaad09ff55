/// The errors that clients receive. Start with `PgException`; `SqlStates` maps other failures to
/// it. All classes are immutable or stateless.
@NullMarked
package dev.verdigris.postgres.error;

import org.jspecify.annotations.NullMarked;
