/// The entry point of the `verdigris` command: the global options, the list of subcommands, help,
/// shell completion and error reporting. Start with `Main`, then read the class of a subcommand.
///
/// A process runs one command on its main thread. Options and operands follow the utility
/// conventions of POSIX.1-2024, XBD 12. The launcher script, `build/launcher`, locates the JDK and
/// the AOT cache.
@NullMarked
package dev.verdigris.cli;

import org.jspecify.annotations.NullMarked;
