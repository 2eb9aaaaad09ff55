/// The `bench/run` command line, with one subcommand per benchmark suite. The suites are in the
/// subpackages. Start with `Main.main`. Commands run on the main thread.
@NullMarked
package dev.verdigris.bench;

import org.jspecify.annotations.NullMarked;
