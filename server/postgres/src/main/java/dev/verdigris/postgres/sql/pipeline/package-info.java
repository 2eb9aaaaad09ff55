/// The steps that turn one parsed statement into SQL for SQLite. Start with `Pipeline`, which lists
/// them. Objects last for one translation, which can run on any thread.
@NullMarked
package dev.verdigris.postgres.sql.pipeline;

import org.jspecify.annotations.NullMarked;
