/// Compares `verdigris load` with the `.import` command of `sqlite3`. Start with `LoadBench`, which
/// runs on the command's thread.
@NullMarked
package dev.verdigris.bench.load;

import org.jspecify.annotations.NullMarked;
