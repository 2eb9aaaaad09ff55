/// Lets other threads cancel a session's statement or terminate the session. Start with
/// `BackendRegistry`. All classes are thread-safe.
@NullMarked
package dev.verdigris.postgres.backend;

import org.jspecify.annotations.NullMarked;
